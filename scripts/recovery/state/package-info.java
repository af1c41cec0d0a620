//SOURCES Cause.java
//SOURCES Causes.java
//SOURCES Certificate.java
//SOURCES Check.java
//SOURCES Commits.java
//SOURCES Comparison.java
//SOURCES Confirmation.java
//SOURCES Damage.java
//SOURCES DataCopy.java
//SOURCES Downtime.java
//SOURCES EtcdRecord.java
//SOURCES EtcdVersions.java
//SOURCES EtcdctlError.java
//SOURCES ExpectedData.java
//SOURCES FailedLaunch.java
//SOURCES FailedRejoin.java
//SOURCES FailedVolume.java
//SOURCES FileCheck.java
//SOURCES Halt.java
//SOURCES Identity.java
//SOURCES Lead.java
//SOURCES ListedKeys.java
//SOURCES LocalCopy.java
//SOURCES LockHolder.java
//SOURCES LogEntry.java
//SOURCES ManagerState.java
//SOURCES MemberDisk.java
//SOURCES MemberHealth.java
//SOURCES MemberUrls.java
//SOURCES Node.java
//SOURCES Observation.java
//SOURCES Peer.java
//SOURCES Placement.java
//SOURCES Position.java
//SOURCES Rebuild.java
//SOURCES RecordFile.java
//SOURCES RecoveryRecord.java
//SOURCES Registration.java
//SOURCES RestorePoint.java
//SOURCES RestoreSupport.java
//SOURCES Retag.java
//SOURCES Salvage.java
//SOURCES StagedData.java
//SOURCES StartLog.java
//SOURCES Switchover.java
//SOURCES Trashed.java
//SOURCES UnusableCopy.java
//SOURCES VolumeRepair.java
//DEPS com.google.protobuf:protobuf-java:4.36.2

/**
 * What is known about a cluster: its members, their disks, the causes of an outage, and the record
 * of an unfinished recovery.
 */
package scripts.recovery.state;
