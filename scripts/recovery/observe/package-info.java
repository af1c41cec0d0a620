//SOURCES CachedReadings.java
//SOURCES Comparisons.java
//SOURCES Databases.java
//SOURCES Download.java
//SOURCES EvidenceFolders.java
//SOURCES FileChecks.java
//SOURCES FollowedCluster.java
//SOURCES Handover.java
//SOURCES IncidentFile.java
//SOURCES KeptReadings.java
//SOURCES MemberCopies.java
//SOURCES Observer.java
//SOURCES Once.java
//SOURCES ReadFailures.java
//SOURCES RecordSearch.java
//SOURCES Salvaging.java
//SOURCES SnapshotOnlyEtcds.java
//SOURCES SnapshotReads.java
//SOURCES StoredRecords.java
//SOURCES Terminations.java
//SOURCES VolumeSigns.java
//SOURCES WalComparisons.java
//SOURCES WalReader.java
//SOURCES Workers.java
//DEPS software.amazon.awssdk:autoscaling:2.59.7@fatjar

/** Reads EC2, the nodes, S3, snapshots and the stored records. */
package scripts.recovery.observe;
