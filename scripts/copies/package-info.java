//SOURCES CopyPlan.java
//SOURCES DailyCopy.java
//SOURCES Destination.java
//SOURCES SetCopy.java
//SOURCES SetToCopy.java
//SOURCES Sharing.java
//SOURCES SnapshotCopier.java
//SOURCES Source.java

/**
 * How a set of snapshots comes into another region, where it can be restored when this one is lost.
 * Only {@code SnapshotCopier} changes anything.
 */
package scripts.copies;
