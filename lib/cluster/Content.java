package cluster;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * What a snapshot of a volume showed of its data, where somebody read it.
 *
 * @param cluster the id of the etcd cluster whose data it is; empty where there is none
 * @param member  the member that the data names; empty where it names none
 * @param members those of the etcd cluster, as the data lists them
 * @param term    of the last entry of the log; 0 where none was read
 * @param index   of that entry
 */
public record Content(Kind kind, String cluster, Optional<Membership> member, List<String> members, long term, long index) {
    /** A node formats a blank volume as soon as it holds it, and a living quorum fills it within minutes. */
    private static final Duration JOINING = Duration.ofMinutes(15);
    /** EC2 does not tell what happened to a volume since. */
    public static final Duration HOLDS = Duration.ofHours(1);

    public Content(Kind kind, String cluster) {
        this(kind, cluster, Optional.empty(), List.of(), 0, 0);
    }

    /** The same data, once the tags name its member. */
    Content fitting() {
        return new Content(Kind.SOUND, cluster, member, members, term, index);
    }

    /** As raft compares two logs. */
    boolean isNewerThan(Content other) {
        return term != other.term ? term > other.term : index > other.index;
    }

    public enum Kind {
        /** Data with which the volume's member can start. */
        SOUND,
        /** Nothing of etcd. A node would format such a volume, or has formatted it. */
        BLANK,
        /** Data with which the member cannot start, or data of another member. */
        UNFIT
    }

    /** Whether a volume is blank still, whose snapshot was blank: that is not long ago, and no node had just begun to fill it. */
    public static boolean isStillBlank(Facts facts, Volume volume, Snapshot snapshot, Instant now) {
        Instant seen = snapshot.startAt().isAfter(volume.createdAt()) ? snapshot.startAt() : volume.createdAt();
        return seen.plus(HOLDS).isAfter(now)
                && (facts.runningHolderOf(volume).isEmpty() || volume.isAttachedSince(snapshot.startAt().minus(JOINING)));
    }
}
