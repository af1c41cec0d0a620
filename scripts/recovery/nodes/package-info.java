//FILES runbooks/commands.sh=../../../runbooks/commands.sh
//FILES runbooks/on-a-node.sh=../../../runbooks/on-a-node.sh
//SOURCES ClusterShell.java
//SOURCES CommandsFile.java
//SOURCES Lines.java
//SOURCES NodeActions.java
//SOURCES NodeCommands.java
//SOURCES NodeLocks.java
//SOURCES NodeQueries.java

/** Typed calls to the functions of {@code runbooks/commands.sh}. */
package scripts.recovery.nodes;
