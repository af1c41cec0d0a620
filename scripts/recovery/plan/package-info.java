//SOURCES Action.java
//SOURCES ApiSteps.java
//SOURCES BegunRebuilds.java
//SOURCES Candidates.java
//SOURCES Choice.java
//SOURCES Consent.java
//SOURCES CopiesOutOfReach.java
//SOURCES CopyReader.java
//SOURCES DataDoubts.java
//SOURCES Decision.java
//SOURCES Doubt.java
//SOURCES EtcdGuard.java
//SOURCES Examination.java
//SOURCES Expectations.java
//SOURCES Forecast.java
//SOURCES FormerCluster.java
//SOURCES GoBacks.java
//SOURCES History.java
//SOURCES Impact.java
//SOURCES KeptData.java
//SOURCES MemberSteps.java
//SOURCES Methods.java
//SOURCES Notes.java
//SOURCES OlderCopies.java
//SOURCES PlannedStep.java
//SOURCES Planner.java
//SOURCES Ranking.java
//SOURCES Readings.java
//SOURCES RebuildChecks.java
//SOURCES RebuildSources.java
//SOURCES RebuildSteps.java
//SOURCES RebuildVolumes.java
//SOURCES RecoveryPlan.java
//SOURCES Request.java
//SOURCES Reset.java
//SOURCES RevisionBumps.java
//SOURCES SafetyCopy.java
//SOURCES Salvages.java
//SOURCES Selection.java
//SOURCES Signs.java
//SOURCES SnapshotWait.java
//SOURCES Stakes.java
//SOURCES StepOrder.java
//SOURCES StoredCopies.java
//SOURCES Strategy.java
//SOURCES Survivors.java
//SOURCES SwitchSteps.java
//SOURCES Trashcans.java
//SOURCES UndoSteps.java
//SOURCES VolumeRepairs.java

/**
 * Turns an observation and a request into one list of steps, and says what they may lose. It
 * changes nothing.
 */
package scripts.recovery.plan;
