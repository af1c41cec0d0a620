//FILES runbooks/commands.sh=../../runbooks/commands.sh
//FILES runbooks/on-a-node.sh=../../runbooks/on-a-node.sh
//SOURCES BackupComparison.java
//SOURCES Cause.java
//SOURCES CauseView.java
//SOURCES Causes.java
//SOURCES Certificate.java
//SOURCES ClusterLock.java
//SOURCES ClusterShell.java
//SOURCES CommandsFile.java
//SOURCES DatabaseSwitch.java
//SOURCES Databases.java
//SOURCES Diagnosis.java
//SOURCES EarlierRebuilds.java
//SOURCES EtcdGuard.java
//SOURCES EtcdVersions.java
//SOURCES EtcdctlError.java
//SOURCES Examiner.java
//SOURCES Halt.java
//SOURCES HungNodes.java
//SOURCES Incident.java
//SOURCES Lines.java
//SOURCES ManagerState.java
//SOURCES MemberDisk.java
//SOURCES MemberHealth.java
//SOURCES MemberUrls.java
//SOURCES Node.java
//SOURCES NodeActions.java
//SOURCES NodeCommands.java
//SOURCES NodeQueries.java
//SOURCES Observations.java
//SOURCES Preflight.java
//SOURCES Progress.java
//SOURCES Rebuild.java
//SOURCES RebuildChecks.java
//SOURCES RebuildLog.java
//SOURCES RebuildPlan.java
//SOURCES RebuildPlanner.java
//SOURCES RebuildSources.java
//SOURCES RebuildSteps.java
//SOURCES RebuildVolumes.java
//SOURCES RecoverView.java
//SOURCES Rejoin.java
//SOURCES Repairs.java
//SOURCES RestoreSupport.java
//SOURCES Retag.java
//SOURCES RevisionBumps.java
//SOURCES SafetyCopy.java
//SOURCES StartLog.java
//SOURCES StepRunner.java
//SOURCES StoppedPrograms.java
//SOURCES VolumeActions.java

/**
 * The parts of {@code recover}. It carries out the steps of {@code steps.RecoveryPlanner}, and
 * plans only what needs facts from the nodes.
 */
package scripts.recovery;
