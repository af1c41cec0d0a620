//SOURCES ClusterSnapshots.java
//SOURCES SnapshotRun.java
//SOURCES SnapshotTaker.java

/** The steps of snapshot-all. */
package scripts.snapshots;
