//SOURCES CachedReadings.java
//SOURCES Comparisons.java
//SOURCES Databases.java
//SOURCES EvidenceFolders.java
//SOURCES FileChecks.java
//SOURCES IncidentFile.java
//SOURCES MemberCopies.java
//SOURCES Observer.java
//SOURCES Once.java
//SOURCES ReadFailures.java
//SOURCES RecordSearch.java
//SOURCES Salvaging.java
//SOURCES StoredRecords.java
//SOURCES WalReader.java
//SOURCES Workers.java

/** Reads EC2, the nodes, S3, snapshots and the stored records. */
package scripts.recovery.observe;
