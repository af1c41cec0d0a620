//SOURCES BackupStart.java
//SOURCES EtcdPrograms.java
//SOURCES KubernetesObject.java
//SOURCES MemberClient.java
//SOURCES MemberFiles.java
//SOURCES Proof.java
//SOURCES RaftSnapshot.java
//SOURCES RestoreTestRunner.java
//SOURCES StartOptions.java
//SOURCES StartedMembers.java
//SOURCES WalFile.java
//SOURCES Workplace.java
//DEPS com.fasterxml.jackson.core:jackson-databind:2.23.1
//DEPS com.fasterxml.jackson.core:jackson-core:2.23.1
//DEPS com.fasterxml.jackson.core:jackson-annotations:2.23
//DEPS com.google.protobuf:protobuf-java:4.36.2

/**
 * Starts real etcds from copies of members' data, which nobody but the command can ask, and reads
 * what they serve.
 */
package scripts.proof;
