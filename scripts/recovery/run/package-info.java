//SOURCES Closing.java
//SOURCES ClusterLock.java
//SOURCES Compaction.java
//SOURCES ControlLoop.java
//SOURCES Evidence.java
//SOURCES HungNodes.java
//SOURCES Journal.java
//SOURCES Launches.java
//SOURCES MachineLock.java
//SOURCES Preflight.java
//SOURCES Programs.java
//SOURCES Progress.java
//SOURCES RecoveryRun.java
//SOURCES Rejoin.java
//SOURCES Replacement.java
//SOURCES Staging.java
//SOURCES StepActions.java
//SOURCES StoppedPrograms.java
//SOURCES Switches.java
//SOURCES Takeover.java
//SOURCES VolumeActions.java
//SOURCES VolumeSupply.java
//SOURCES Watch.java
//SOURCES Wiring.java

/** Checks, confirms and locks, then takes the first step of the plan until none is left. */
package scripts.recovery.run;
