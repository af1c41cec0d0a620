//SOURCES EtcdRetention.java
//SOURCES FailedSnapshots.java
//SOURCES KeepOptions.java
//SOURCES Policy.java
//SOURCES PruneWatch.java
//SOURCES Recheck.java
//SOURCES Retention.java
//SOURCES RetentionPlanner.java
//SOURCES RetentionReport.java
//SOURCES RetentionRules.java
//SOURCES RetentionView.java
//SOURCES SetReason.java
//SOURCES SnapshotPruner.java
//SOURCES TimeLimit.java

/**
 * Which sets of snapshots are kept, why, and in which order the others are deleted.
 * Only {@code SnapshotPruner} changes anything.
 */
package scripts.retention;
