//SOURCES CreatedVolumes.java
//SOURCES FailedAttempts.java
//SOURCES KeyFallback.java
//SOURCES OtherVolumeType.java
//SOURCES OverrideOptions.java
//SOURCES RestoreFollowUp.java
//SOURCES RestorePlanner.java
//SOURCES RestoreRun.java
//SOURCES RestoreValues.java
//SOURCES RollbackRun.java
//SOURCES VolumeMaker.java
//SOURCES VolumeRequests.java
//SOURCES VolumeTokens.java
//SOURCES VolumeWait.java
//SOURCES WithoutKey.java

/** The steps of restore-volume. */
package scripts.volumes;
