//SOURCES CopyPlan.java
//SOURCES DailyCopy.java
//SOURCES Destination.java
//SOURCES SetToCopy.java
//SOURCES SnapshotCopier.java

/**
 * How a set of snapshots comes into another region, where it can be restored when this one is lost.
 * Only {@code SnapshotCopier} and {@code Destination} call AWS.
 */
package scripts.copies;
