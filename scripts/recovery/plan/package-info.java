//SOURCES Action.java
//SOURCES Candidates.java
//SOURCES Choice.java
//SOURCES Choices.java
//SOURCES Consent.java
//SOURCES CopiesOutOfReach.java
//SOURCES CopyReader.java
//SOURCES DataDoubts.java
//SOURCES Doubt.java
//SOURCES Examination.java
//SOURCES Floor.java
//SOURCES FormerCluster.java
//SOURCES GoBacks.java
//SOURCES Interruptions.java
//SOURCES Members.java
//SOURCES Methods.java
//SOURCES Notes.java
//SOURCES OlderCopies.java
//SOURCES PlannedStep.java
//SOURCES Plans.java
//SOURCES Ranking.java
//SOURCES Readings.java
//SOURCES RebuildChecks.java
//SOURCES RebuildSources.java
//SOURCES RebuildVolumes.java
//SOURCES RecoveryPlan.java
//SOURCES Request.java
//SOURCES Reset.java
//SOURCES RevisionBumps.java
//SOURCES Salvages.java
//SOURCES Selection.java
//SOURCES Signs.java
//SOURCES Stakes.java
//SOURCES StoredCopies.java
//SOURCES Strategy.java
//SOURCES Survivors.java
//SOURCES TagChange.java
//SOURCES Trashcans.java
//SOURCES Undo.java
//SOURCES VolumeRepairs.java

/**
 * Turns an observation and a request into one list of steps, and says what they may lose. It
 * changes nothing.
 */
package scripts.recovery.plan;
