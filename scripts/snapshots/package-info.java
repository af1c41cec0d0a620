//SOURCES ClusterSnapshots.java
//SOURCES MissingSnapshots.java
//SOURCES SnapshotRun.java
//SOURCES SnapshotTaker.java
//SOURCES Turns.java

/** The steps of snapshot-all. */
package scripts.snapshots;
