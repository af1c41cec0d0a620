//JAVA 17+
//MAIN report.Start
//COMPILE_OPTIONS -J-XX:TieredStopAtLevel=1 -J-XX:+UseSerialGC
//SOURCES ../../scripts/CopySnapshots.java
//SOURCES ../../scripts/FixTags.java
//SOURCES ../../scripts/InspectSnapshot.java
//SOURCES ../../scripts/PruneSnapshots.java
//SOURCES ../../scripts/RestoreVolume.java
//SOURCES ../../scripts/Scheduled.java
//SOURCES ../../scripts/SnapshotAll.java
//SOURCES ../../scripts/VerifyQuorumVolumes.java
//SOURCES ../../scripts/VerifySnapshots.java

package launcher;

/**
 * The scripts that {@link Aliases} begins, as a jar of their own. {@code jbang export} takes the
 * main class of an alias only where the jar of its source has none at the top level.
 */
final class Commands {
    private Commands() {}
}
