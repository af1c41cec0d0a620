//SOURCES Backup.java
//SOURCES CommonHistory.java
//SOURCES CopiedWal.java
//SOURCES Copier.java
//SOURCES ExportingCommand.java
//SOURCES FoundCopy.java
//SOURCES Ranking.java
//SOURCES StoreWriter.java
//SOURCES Unserved.java
//SOURCES WalEntry.java
//DEPS com.fasterxml.jackson.core:jackson-databind:2.23.1
//DEPS com.fasterxml.jackson.core:jackson-core:2.23.1
//DEPS com.fasterxml.jackson.core:jackson-annotations:2.23
//DEPS com.google.protobuf:protobuf-java:4.36.2

/** Makes of what is left on a volume a backup that etcd-manager restores. */
package scripts.export;
