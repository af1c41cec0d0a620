//SOURCES KeepOptions.java
//SOURCES Retention.java
//SOURCES RetentionView.java
//SOURCES SnapshotPruner.java

/**
 * Which sets of snapshots are kept, why, and in which order the others are deleted. Only {@code SnapshotPruner} calls AWS.
 */
package scripts.retention;
