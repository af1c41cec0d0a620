//SOURCES BackupCheck.java
//SOURCES BackupReader.java
//SOURCES BackupView.java
//SOURCES NewestBackup.java
//SOURCES ResetAdvice.java
//SOURCES ResetCheck.java
//SOURCES ResetWatch.java
//SOURCES RestoreTests.java
//SOURCES VolumeDangers.java
//DEPS tools.jackson.core:jackson-databind:3.3.1

/** Checks etcd-manager's S3 backups for verify-snapshots, and notices an emptied cluster. */
package scripts.backups;
