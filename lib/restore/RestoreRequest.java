package restore;

import cluster.Generation;
import cluster.Membership;
import cluster.Problem;
import cluster.ReportCode;
import cluster.Snapshot;
import cluster.Volume;
import cluster.VolumeName;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * What one etcd cluster is to be restored from, and how far.
 *
 * @param members all members of the etcd cluster, sorted
 * @param pieces what volumes can be made from, the members to be started first in front; at most
 *     one piece a member
 * @param unusable why further members have no piece
 * @param survivors volumes that stay as they are
 * @param isProved whether the logs were read that tell which members are the newest; else their
 *     StartTime is a guess
 * @param isOfSet whether it brings a quorum back, and not one member alone
 * @param restore the name of the restore, which every new volume and every retired volume carries:
 *     SET.N
 */
public record RestoreRequest(
        String cluster,
        String etcd,
        List<String> members,
        List<Piece> pieces,
        List<Problem> unusable,
        Survivors survivors,
        Stage stage,
        Generation generation,
        String restore,
        VolumeSpec.Wish wish,
        Set<GuardOverride> overrides,
        boolean isProved,
        boolean isOfSet) {

    /** Which members get their volumes by this command. */
    public enum Stage {
        /**
         * With the survivors exactly a quorum, from the newest snapshots: then the longest log wins
         * the election.
         */
        QUORUM,
        /** The other members, once the quorum has a leader. */
        REST,
        /** Every piece at once. */
        ALL;

        /** As the command line spells it. */
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Which guard the operator switched off. */
    public enum GuardOverride {
        ACCEPT_SKEW,
        INTO_LIVE_QUORUM,
        DISCARD_SURVIVORS;

        /** As the command line spells the option. */
        public String option() {
            return "--" + name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /**
     * What one member's volume is made from.
     *
     * @param zone as recorded, or empty
     * @param snapshot empty for an empty volume
     */
    public record Piece(String member, String zone, Optional<Snapshot> snapshot) {
        /** Whether it is this snapshot, given by its id. */
        boolean isFrom(String id) {
            return snapshot.filter(s -> s.id().equals(id)).isPresent();
        }
    }

    /** The members that must have a leader before any other starts, in the order of their names. */
    public List<String> startFirst() {
        Set<String> first = new TreeSet<>(survivors.members());
        staged().forEach(piece -> first.add(piece.member()));
        return List.copyOf(first);
    }

    public int quorum() {
        return members.size() / 2 + 1;
    }

    /** The pieces of this stage. */
    public List<Piece> staged() {
        int missing = Math.max(0, quorum() - survivors.members().size());
        int first = Math.min(missing, pieces.size());
        return switch (stage) {
            case QUORUM -> pieces.subList(0, first);
            case REST -> pieces.subList(first, pieces.size());
            case ALL -> pieces;
        };
    }

    /** Whether the member gets a volume at this stage. */
    boolean isStaged(String member) {
        return staged().stream().anyMatch(piece -> piece.member().equals(member));
    }

    /** The snapshots that this stage makes volumes from. */
    List<Snapshot> stagedSnapshots() {
        return staged().stream().flatMap(piece -> piece.snapshot().stream()).toList();
    }

    /** Whether the operator gives up the volumes that are left. */
    boolean discards() {
        return overrides.contains(GuardOverride.DISCARD_SURVIVORS);
    }

    /** Whether sound volumes make a quorum, so that nothing is lost but time. */
    boolean hasQuorumLeft() {
        return survivors.members().size() >= quorum();
    }

    /** Whether a second command must bring the rest. */
    boolean leavesRest() {
        return stage == Stage.QUORUM && pieces.size() > staged().size();
    }

    /**
     * Whether the stage brings a quorum of its own. Beside such a quorum no node may find an older
     * volume.
     */
    boolean bringsQuorum() {
        boolean areEnough = survivors.members().size() + staged().size() >= quorum();
        boolean haveData = staged().stream().allMatch(piece -> piece.snapshot.isPresent());
        return areEnough && haveData && stage != Stage.REST;
    }

    /** Whether only empty volumes are to be made, which a living quorum fills. */
    boolean isOfEmptyVolumes() {
        List<Piece> staged = staged();
        return !staged.isEmpty() && staged.stream().allMatch(piece -> piece.snapshot.isEmpty());
    }

    /**
     * Whose the volume is. A malformed tag names no member, and `kops update cluster` goes by the
     * Name alone.
     */
    String memberOf(Volume volume) {
        Optional<String> claimed = Membership.claimed(volume, etcd).filter(members::contains);
        return claimed.or(() -> VolumeName.of(volume).map(VolumeName::member)).orElse("");
    }

    /** Why it is refused, as a problem that names the etcd cluster. */
    Problem refusal(ReportCode code, String resource, String summary, String hint) {
        return Problem.error(code, resource, etcd + " of " + cluster + ": " + summary, hint);
    }
}
