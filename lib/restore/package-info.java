//SOURCES CurrentSettings.java
//SOURCES InheritedTags.java
//SOURCES InterruptedDiscard.java
//SOURCES LateStarter.java
//SOURCES MemberEvidence.java
//SOURCES MemberLists.java
//SOURCES NewVolumes.java
//SOURCES NodeZones.java
//SOURCES PartlyRestoredSet.java
//SOURCES PendingSet.java
//SOURCES PredictedStatus.java
//SOURCES Proposal.java
//SOURCES Proposals.java
//SOURCES RecoveryPoints.java
//SOURCES Restore.java
//SOURCES RestoreChoice.java
//SOURCES RestoreGuards.java
//SOURCES RestorePlan.java
//SOURCES RestoreRequest.java
//SOURCES Retirement.java
//SOURCES Rollback.java
//SOURCES RollbackGuards.java
//SOURCES RolledBackData.java
//SOURCES SpareVolume.java
//SOURCES SpecComparison.java
//SOURCES StaleVoters.java
//SOURCES Survivors.java
//SOURCES TagFixes.java
//SOURCES TagSwaps.java
//SOURCES UnrestoredWrites.java
//SOURCES VolumeAncestry.java
//SOURCES VolumeEncryption.java
//SOURCES VolumeGuards.java
//SOURCES VolumeLabels.java

/**
 * How a cluster is brought back: volumes from snapshots, and tags that are right again. When either must be refused, and how
 * a restore is rolled back. Pure.
 */
package restore;
