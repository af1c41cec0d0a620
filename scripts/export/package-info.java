//SOURCES Backup.java
//SOURCES BackupPlace.java
//SOURCES CopiedData.java
//SOURCES Copier.java
//SOURCES CopyList.java
//SOURCES Differences.java
//SOURCES ExportChoice.java
//SOURCES ExportOptions.java
//SOURCES Exporter.java
//SOURCES FoundCopy.java
//SOURCES NamedBackups.java
//SOURCES Omission.java
//SOURCES StoreWriter.java
//SOURCES StoredBackups.java
//SOURCES Unserved.java
//DEPS tools.jackson.core:jackson-databind:3.3.1
//DEPS tools.jackson.core:jackson-core:3.3.1
//DEPS com.fasterxml.jackson.core:jackson-annotations:2.23

/** Makes of what is left on a volume a backup that etcd-manager restores. */
package scripts.export;
