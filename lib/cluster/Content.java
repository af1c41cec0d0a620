package cluster;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

import account.Snapshot;
import account.Volume;
import history.CopyOrder;
import history.Position;
import history.RaftPosition;
import tags.ClusterTags;
import tags.Membership;

/**
 * What a snapshot of a volume showed of its data, where somebody read it.
 *
 * @param cluster the id of the etcd cluster whose data it is; empty where there is none
 * @param member  the member that the data names; empty where it names none
 * @param members those of the etcd cluster, as the data lists them
 * @param position its term and index are 0 if no WAL was read
 * @param id      of the member. One that rejoins on an empty volume gets another
 * @param ids     of all members, as the data lists them
 * @param age     of the snapshot, when it was read
 */
public record Content(Kind kind, String cluster, Optional<Membership> member, List<String> members, Position position,
                      String id, List<String> ids, Duration age) {
    /** A node formats a blank volume as soon as it holds it, and a living quorum fills it within minutes. */
    public static final Duration JOINING = Duration.ofMinutes(15);
    /** EC2 does not tell what happened to a volume since. */
    public static final Duration HOLDS = Duration.ofHours(1);
    /** snapshot-all makes its calls side by side. */
    public static final Duration ONE_SET = Duration.ofMinutes(1);

    public Content(Kind kind, String cluster, Optional<Membership> member, List<String> members, long term, long index) {
        this(kind, cluster, member, members, Position.ofWal(term, index), "", List.of(), Duration.ZERO);
    }

    public Content(Kind kind, String cluster) {
        this(kind, cluster, Optional.empty(), List.of(), 0, 0);
    }

    /** The same data, once the tags name its member. */
    Content fitting() {
        return new Content(Kind.SOUND, cluster, member, members, position, id, ids, age);
    }

    /** The last entry of its log. */
    public RaftPosition end() {
        return position.end();
    }

    public long term() {
        return end().term();
    }

    public long index() {
        return end().index();
    }

    /** Whether its log would win an election. After a restore by hand, it may still have older data. */
    boolean isNewerThan(Content other) {
        return end().isAfter(other.end());
    }

    /** Whether the log that would win an election may lack committed writes of the other one, as after a restore. */
    public boolean hasOtherHistoryThan(Content other) {
        if (!isOfSameCluster(other) || !position.hasWrites() || !other.position.hasWrites()) {
            return false;
        }
        return !other.isNewerThan(this) && !CopyOrder.includesCommitted(position, other.position)
                || !isNewerThan(other) && !CopyOrder.includesCommitted(other.position, position);
    }

    /** Whether the other data continues this one. */
    boolean isContinuedBy(Content other) {
        return isOfSameCluster(other) && other.isNewerThan(this) && !hasOtherHistoryThan(other);
    }

    /** Whether its log was behind that of the same etcd cluster, when the other one was saved or later. */
    boolean isBehind(Content other) {
        boolean isSeenSince = age.compareTo(other.age.plus(ONE_SET)) <= 0;
        return isSeenSince && isContinuedBy(other);
    }

    /** Whether the member of this data lets the one of the older data in no more. It was removed, or made anew under its name. */
    boolean hasDropped(Content older) {
        boolean knowsBest = isOfSameCluster(older) && !older.isNewerThan(this) && !ids.isEmpty();
        return knowsBest && !older.id.isEmpty() && !ids.contains(older.id);
    }

    /** Logs of two etcd clusters, as before and after a restore from S3, cannot be compared. */
    boolean isOfSameCluster(Content other) {
        return !cluster.isEmpty() && cluster.equals(other.cluster);
    }

    /** Whether the volume can be taken to hold this now. */
    public boolean isCurrent() {
        return age.compareTo(HOLDS) < 0;
    }

    public enum Kind {
        /** Data with which the volume's member can start. */
        SOUND,
        /** Nothing of etcd. A node would format such a volume, or has formatted it. */
        BLANK,
        /** Data with which the member cannot start. */
        UNFIT,
        /** Data that would be sound, if the volume's tags named its member. */
        MISTAGGED,
        /** The file system itself is damaged. */
        RUINED
    }

    /**
     * What this data of a snapshot tells of the volume. A blank snapshot tells nothing if it is old, or if a node had just begun to
     * fill the volume.
     */
    public Optional<Content> of(Volume volume, Snapshot snapshot, Facts facts, Instant now) {
        Instant seen = snapshot.startAt().isAfter(volume.createdAt()) ? snapshot.startAt() : volume.createdAt();
        boolean isStillBlank = seen.plus(HOLDS).isAfter(now) && !isTooEarly(snapshot, volume, facts);
        if (kind == Kind.BLANK && !isStillBlank) {
            return Optional.empty();
        }
        Duration since = Duration.between(snapshot.startAt(), now);
        return Optional.of(new Content(kind, cluster, member, members, position, id, ids, since));
    }

    /** Whether a node had taken the volume just before the snapshot, so that a quorum may have filled it since. */
    public static boolean isTooEarly(Snapshot snapshot, Volume volume, Facts facts) {
        boolean isOnOtherMachine = facts.holderOf(volume).filter(holder -> !ClusterTags.hasRole(holder.tags())).isPresent();
        boolean isOnNode = facts.runningHolderOf(volume).isPresent() && !isOnOtherMachine;
        return isOnNode && facts.joiningSince(volume).filter(snapshot.startAt().minus(JOINING)::isAfter).isEmpty();
    }
}
