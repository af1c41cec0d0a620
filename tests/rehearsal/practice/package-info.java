//SOURCES Access.java
//SOURCES Account.java
//SOURCES Actions.java
//SOURCES Attachments.java
//SOURCES AutoScaling.java
//SOURCES Call.java
//SOURCES Capacity.java
//SOURCES ClientTokens.java
//SOURCES Cloud.java
//SOURCES CommandRunner.java
//SOURCES DueChanges.java
//SOURCES EbsDirect.java
//SOURCES EbsDirectErrors.java
//SOURCES EbsWrites.java
//SOURCES Ec2Error.java
//SOURCES EmptyPages.java
//SOURCES Fault.java
//SOURCES FaultLine.java
//SOURCES Faults.java
//SOURCES FilterIndex.java
//SOURCES Filters.java
//SOURCES Images.java
//SOURCES Initializations.java
//SOURCES InstanceLifecycle.java
//SOURCES InstanceStatuses.java
//SOURCES Instances.java
//SOURCES Journal.java
//SOURCES KeyService.java
//SOURCES Keys.java
//SOURCES Kind.java
//SOURCES Listing.java
//SOURCES Locks.java
//SOURCES NewSnapshots.java
//SOURCES NodeRole.java
//SOURCES OtherAnswer.java
//SOURCES Paging.java
//SOURCES PracticeClock.java
//SOURCES PrivateAddresses.java
//SOURCES QueryProtocol.java
//SOURCES RecycleBin.java
//SOURCES Refusal.java
//SOURCES Refusals.java
//SOURCES ResourceStore.java
//SOURCES SelfHealingGroup.java
//SOURCES Settings.java
//SOURCES Snapshots.java
//SOURCES StateStore.java
//SOURCES Tags.java
//SOURCES Throttle.java
//SOURCES VolumeCopies.java
//SOURCES VolumeFailure.java
//SOURCES VolumeFailures.java
//SOURCES VolumeStatuses.java
//SOURCES VolumeType.java
//SOURCES Volumes.java
//SOURCES WebPages.java
//SOURCES Workloads.java
//SOURCES World.java
//SOURCES Worlds.java
//SOURCES Xml.java
//SOURCES Zones.java

/**
 * The practice cloud: an emulator of EC2 on loopback that keeps state, starts from a named world, and refuses every request
 * that it does not model. The package may use the JDK, {@code disk}, {@code iam} and {@code s3}, and nothing else. In particular
 * it does not use the commands that it is there to try, or both could share one mistake. Signatures are not checked.
 */
package practice;
