//FILES runbooks/commands.sh=../../runbooks/commands.sh
//FILES runbooks/on-a-node.sh=../../runbooks/on-a-node.sh
//SOURCES ClusterLock.java
//SOURCES ClusterShell.java
//SOURCES CommandsFile.java
//SOURCES Diagnosis.java
//SOURCES EtcdGuard.java
//SOURCES EtcdctlError.java
//SOURCES Examiner.java
//SOURCES Halt.java
//SOURCES Incident.java
//SOURCES Lines.java
//SOURCES Node.java
//SOURCES NodeActions.java
//SOURCES NodeCommands.java
//SOURCES NodeQueries.java
//SOURCES Preflight.java
//SOURCES Progress.java
//SOURCES RecoverView.java
//SOURCES Retag.java
//SOURCES SafetyCopy.java
//SOURCES StepRunner.java
//SOURCES StoppedPrograms.java
//SOURCES VolumeActions.java

/**
 * The parts of {@code recover}. It has no planner: its steps are those of {@code
 * steps.RecoveryPlanner}.
 */
package scripts.recovery;
