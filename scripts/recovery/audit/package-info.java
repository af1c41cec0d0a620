//SOURCES Audit.java
//SOURCES CopyList.java
//SOURCES Histories.java
//SOURCES Inventory.java
//SOURCES Item.java
//SOURCES Kept.java
//SOURCES Knowledge.java
//SOURCES Lineage.java
//SOURCES ListedCopy.java
//SOURCES Proofs.java
//SOURCES UnreadVolumes.java
//SOURCES Warnings.java

/**
 * Lists every copy of an etcd cluster's data that is not proved to be included in the kept data. It
 * reads nothing, and does not know how that data was chosen.
 */
package scripts.recovery.audit;
