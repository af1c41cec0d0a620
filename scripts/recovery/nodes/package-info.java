//SOURCES Answers.java
//SOURCES ClusterShell.java
//SOURCES CommandsFile.java
//SOURCES EtcdJson.java
//SOURCES EtcdctlError.java
//SOURCES Fields.java
//SOURCES Frame.java
//SOURCES Lines.java
//SOURCES MemberParser.java
//SOURCES NodeActions.java
//SOURCES NodeCommands.java
//SOURCES NodeLocks.java
//SOURCES NodeParser.java
//SOURCES NodeQueries.java
//SOURCES StrayParser.java
//SOURCES VolumeParser.java
//FILES runbooks/commands.sh=../../../runbooks/commands.sh
//FILES runbooks/on-a-node.sh=../../../runbooks/on-a-node.sh

/** Typed calls to the functions of {@code runbooks/commands.sh}. */
package scripts.recovery.nodes;
