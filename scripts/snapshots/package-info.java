//SOURCES SnapshotTaker.java

/** Takes the snapshots of a snapshot set, for snapshot-all. */
package scripts.snapshots;
