//SOURCES Audit.java
//SOURCES BestCopy.java
//SOURCES Candidates.java
//SOURCES Choice.java
//SOURCES Choices.java
//SOURCES CopiesOutOfReach.java
//SOURCES CopyList.java
//SOURCES CopyReader.java
//SOURCES DataDoubts.java
//SOURCES Doubt.java
//SOURCES FormerCluster.java
//SOURCES GoBacks.java
//SOURCES Histories.java
//SOURCES Inventory.java
//SOURCES Item.java
//SOURCES Kept.java
//SOURCES Knowledge.java
//SOURCES Lineage.java
//SOURCES ListedCopy.java
//SOURCES Notes.java
//SOURCES OlderCopies.java
//SOURCES Proofs.java
//SOURCES Ranking.java
//SOURCES Readings.java
//SOURCES RebuildChecks.java
//SOURCES RebuildSources.java
//SOURCES RebuildVolumes.java
//SOURCES Request.java
//SOURCES Reset.java
//SOURCES Salvages.java
//SOURCES Selection.java
//SOURCES Signs.java
//SOURCES StoredCopies.java
//SOURCES Trashcans.java
//SOURCES Undo.java
//SOURCES UnreadVolumes.java
//SOURCES Warnings.java

/**
 * Lists and reads the copies of an etcd cluster's data, chooses the best, and names every other one
 * that it does not provably include. It changes nothing.
 */
package scripts.recovery.copies;
