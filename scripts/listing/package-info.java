//SOURCES Backup.java
//SOURCES BackupList.java
//SOURCES Inventory.java

/** The recovery points that list-snapshots shows. Nothing here calls AWS. */
package scripts.listing;
