//SOURCES BackupStart.java
//SOURCES KeyRanges.java
//SOURCES Proof.java
//SOURCES RestoreTestRunner.java
//SOURCES ServedKeys.java
//SOURCES StartOptions.java
//DEPS com.fasterxml.jackson.core:jackson-databind:2.23.1
//DEPS com.fasterxml.jackson.core:jackson-core:2.23.1
//DEPS com.fasterxml.jackson.core:jackson-annotations:2.23

/** Starts a real etcd from snapshots or from a backup, and reads what it serves. */
package restoretest;
