//SOURCES FailedVolumes.java
//SOURCES RecoverySteps.java

/** Puts the recovery steps that {@code steps} has planned into the report, as commands to paste. */
package guide;
