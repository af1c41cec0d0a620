//SOURCES BlockingSnapshots.java
//SOURCES ClusterSnapshots.java
//SOURCES MissingSnapshots.java
//SOURCES SetName.java
//SOURCES SetProtection.java
//SOURCES SnapshotRun.java
//SOURCES SnapshotTaker.java
//SOURCES Turns.java

/** The steps of snapshot-all. */
package scripts.snapshots;
