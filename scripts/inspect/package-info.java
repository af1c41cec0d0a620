//SOURCES Findings.java
//SOURCES ImageFiles.java
//SOURCES ImageForm.java
//SOURCES Logs.java
//SOURCES Outcomes.java
//SOURCES Request.java
//SOURCES SnapshotFinder.java
//SOURCES Sources.java
//SOURCES Volumes.java

/** The steps of inspect-snapshot, and its JSON, table and HTML views. */
package scripts.inspect;
