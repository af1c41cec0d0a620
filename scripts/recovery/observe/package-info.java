//SOURCES CachedReadings.java
//SOURCES Databases.java
//SOURCES EvidenceFolders.java
//SOURCES IncidentFile.java
//SOURCES Observer.java
//SOURCES RecordSearch.java
//SOURCES StoredRecords.java
//SOURCES WalReader.java
//SOURCES Workers.java

/** Reads EC2, the nodes, S3, snapshots and the stored records. */
package scripts.recovery.observe;
