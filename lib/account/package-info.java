//SOURCES Deleted.java
//SOURCES Instance.java
//SOURCES MemberSnapshot.java
//SOURCES Snapshot.java
//SOURCES SnapshotRecord.java
//SOURCES Trace.java
//SOURCES Volume.java
//SOURCES VolumeLimits.java
//SOURCES VolumeSettings.java
//SOURCES VolumeSpec.java

/** Volumes, snapshots and instances as EC2 describes them, and what their tags record. */
package account;
