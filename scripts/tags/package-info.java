//SOURCES DuplicateChoices.java
//SOURCES HandRestoreFollowUp.java
//SOURCES Retirement.java
//SOURCES TagRepair.java

/** Plans tag repairs and reports how to undo them, for fix-tags. */
package scripts.tags;
