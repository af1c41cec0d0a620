//SOURCES Action.java
//SOURCES Consent.java
//SOURCES Floor.java
//SOURCES Interruptions.java
//SOURCES PlannedStep.java
//SOURCES Plans.java
//SOURCES RecoveryPlan.java
//SOURCES RevisionBumps.java
//SOURCES Stakes.java
//SOURCES Strategy.java
//SOURCES TagChange.java
//SOURCES VolumeRepairs.java

/**
 * Decides what each etcd cluster needs, and whether a confirmation covers that. It changes nothing.
 */
package scripts.recovery.plan;
