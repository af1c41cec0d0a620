//SOURCES BackupCheck.java
//SOURCES BackupReader.java
//SOURCES BackupView.java
//SOURCES NewestBackup.java
//SOURCES ResetAdvice.java
//SOURCES ResetCheck.java
//SOURCES ResetWatch.java
//SOURCES RestoreTests.java
//SOURCES SetReader.java
//SOURCES VolumeDangers.java
//DEPS com.fasterxml.jackson.core:jackson-databind:2.23.1

/** Checks etcd-manager's S3 backups for verify-snapshots, and notices an emptied cluster. */
package scripts.backups;
