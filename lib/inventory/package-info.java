//SOURCES Copies.java
//SOURCES Freshness.java
//SOURCES OtherToolRuns.java
//SOURCES Protection.java
//SOURCES RemovedEtcds.java
//SOURCES Replacement.java

/**
 * Checks the stored snapshot sets: which is the newest restorable one, which are copies, and which
 * are protected. Pure.
 */
package inventory;
