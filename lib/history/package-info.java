//SOURCES CopyOrder.java
//SOURCES DatabaseComparison.java
//SOURCES LoggedEntry.java
//SOURCES Position.java
//SOURCES RaftPosition.java
//SOURCES RecordSource.java
//SOURCES ShownWrites.java
//SOURCES StoredKeys.java
//SOURCES StoredWrite.java
//SOURCES WalComparison.java
//SOURCES Write.java
//SOURCES Writes.java

/** Raft positions, and whether one copy of etcd data includes the writes of another. */
package history;
