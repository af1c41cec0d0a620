//SOURCES EtcdRetention.java
//SOURCES FailedSnapshots.java
//SOURCES KeepOptions.java
//SOURCES Policy.java
//SOURCES Retention.java
//SOURCES RetentionPlanner.java
//SOURCES RetentionView.java
//SOURCES SetReason.java
//SOURCES SnapshotPruner.java

/**
 * Which sets of snapshots are kept, why, and in which order the others are deleted. Only {@code SnapshotPruner} calls AWS.
 */
package scripts.retention;
