package restore;

import account.Snapshot;
import account.Volume;
import account.VolumeSpec;

import report.Problem;

import tags.Generation;
import tags.Membership;
import tags.ReportCode;
import tags.VolumeName;
import tags.Worded;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * What one etcd cluster is restored from, and which stage is due.
 *
 * @param members all members of the etcd cluster, sorted
 * @param sources at most one per member, in start order
 * @param unusable why other members have no source
 * @param survivors the volumes that are kept
 * @param restore the restore name, SET.N, with which new and retired volumes are tagged
 * @param isInspected whether the start order comes from the WALs, and not from snapshot times
 * @param isFromSet whether it restores a quorum from a set, and not a single member
 */
public record RestoreRequest(
        String cluster,
        String etcd,
        List<String> members,
        List<MemberSource> sources,
        List<Problem> unusable,
        Survivors survivors,
        Stage stage,
        Generation generation,
        String restore,
        VolumeSpec.Wish wish,
        Set<GuardOverride> overrides,
        boolean isInspected,
        boolean isFromSet) {

    /** Which members get their volumes in this run. */
    public enum Stage implements Worded {
        /**
         * Exactly a quorum of survivors and newest snapshots, so that the longest WAL wins the
         * election.
         */
        QUORUM,
        /** The other members, once the quorum has a leader. */
        REST,
        /** All members at once. */
        ALL
    }

    /** A safety check that the operator disabled. */
    public enum GuardOverride {
        ACCEPT_SKEW,
        INTO_LIVE_QUORUM,
        DISCARD_SURVIVORS,
        /** Set only by recover, which knows from the nodes what runs, and fills the volume. */
        FOR_REBUILD;

        /** The option on the command line. */
        public String option() {
            return "--" + name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /**
     * What one member's volume is created from.
     *
     * @param zone as recorded, or empty
     * @param snapshot empty for an empty volume
     */
    public record MemberSource(String member, String zone, Optional<Snapshot> snapshot) {
        /** Whether its snapshot has this id. */
        boolean isFrom(String id) {
            return snapshot.filter(s -> s.id().equals(id)).isPresent();
        }
    }

    /** The members that must elect a leader before any other starts, sorted by name. */
    public List<String> startFirst() {
        Set<String> first = new TreeSet<>(survivors.members());
        inStage().forEach(source -> first.add(source.member()));
        return List.copyOf(first);
    }

    public int quorum() {
        return members.size() / 2 + 1;
    }

    /** The sources that this stage restores. */
    public List<MemberSource> inStage() {
        int missing = Math.max(0, quorum() - survivors.members().size());
        int first = Math.min(missing, sources.size());
        return switch (stage) {
            case QUORUM -> sources.subList(0, first);
            case REST -> sources.subList(first, sources.size());
            case ALL -> sources;
        };
    }

    /** Whether the member gets a volume in this stage. */
    boolean isInStage(String member) {
        return inStage().stream().anyMatch(source -> source.member().equals(member));
    }

    List<Snapshot> snapshotsInStage() {
        return inStage().stream().flatMap(source -> source.snapshot().stream()).toList();
    }

    boolean isForRebuild() {
        return overrides.contains(GuardOverride.FOR_REBUILD);
    }

    boolean discardsSurvivors() {
        return overrides.contains(GuardOverride.DISCARD_SURVIVORS);
    }

    /** Whether the survivors form a quorum, so that no data is lost. */
    boolean hasSurvivingQuorum() {
        return survivors.members().size() >= quorum();
    }

    /** Whether a second command must restore the remaining members. */
    boolean leavesRest() {
        return stage == Stage.QUORUM && sources.size() > inStage().size();
    }

    /** Whether this stage forms a quorum, alongside which no older volume may be discoverable. */
    boolean restoresQuorum() {
        boolean areEnough = survivors.members().size() + inStage().size() >= quorum();
        boolean haveData = inStage().stream().allMatch(source -> source.snapshot.isPresent());
        return areEnough && haveData && stage != Stage.REST;
    }

    boolean createsOnlyEmptyVolumes() {
        List<MemberSource> inStage = inStage();
        return !inStage.isEmpty() && inStage.stream().allMatch(source -> source.snapshot.isEmpty());
    }

    /**
     * Falls back to the Name if the etcd tag is malformed, because {@code kops update} uses the
     * Name.
     */
    String memberOf(Volume volume) {
        Optional<String> claimed = Membership.claimed(volume, etcd).filter(members::contains);
        return claimed.or(() -> VolumeName.currentOrStashed(volume).map(VolumeName::member))
                .orElse("");
    }

    /** A refusal whose summary names the etcd cluster. */
    Problem refusal(ReportCode code, String resource, String summary, String hint) {
        return Problem.error(code, resource, etcd + " of " + cluster + ": " + summary, hint);
    }
}
