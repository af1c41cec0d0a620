package image;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;

import history.RaftPosition;
import tags.Worded;

/**
 * What a volume holds of a member of etcd. All numbers are as they are on disk: a start goes on from there, in a new term.
 *
 * @param id       the member's id, in hexadecimal; empty where the log could not be read, and then the numbers of the log are 0
 * @param name     as etcd knows the member, such as etcd-a or etcd-events-a
 * @param peers    every member that the member's database knows
 * @param commit   up to here the member knew that a quorum has the log
 * @param snapshot the log begins after this entry: what came before is in the database only
 * @param revision of the key-value store; 0 where the database could not be read
 * @param version  of etcd, as etcd-manager recorded it; else the version that the cluster had agreed on
 * @param databaseBytes the size of the database file
 * @param usedBytes     how much of it is in use; 0 where not every page was read
 * @param token    the folder in which etcd-manager keeps the data; empty for an older kops
 */
public record Member(
        String id, String cluster, String name, List<Peer> peers, long term, long commit, long lastTerm, long lastIndex,
        long snapshot, long revision, String version, String token, boolean isQuarantined, long databaseBytes, long usedBytes,
        List<Finding> findings) {

    /** From best to worst. */
    public enum Health implements Worded {
        OK,
        /** The member can start, and something is worth knowing. */
        WARN,
        /** The member cannot start, or would serve wrong data. */
        DAMAGED,
        /** Nothing is known, since this reader does not know the form of the volume. */
        UNREADABLE
    }

    /** @param url under which the other members reach it */
    public record Peer(String id, String name, boolean isLearner, String url) {
    }

    /** What can be wrong with the data of a member. */
    public enum Kind {
        DOUBTFUL(Health.WARN),
        /** etcd starts with its whole log, and serves an old database. */
        OLD_DATABASE(Health.DAMAGED),
        NO_FILE_SYSTEM(Health.DAMAGED), NO_ETCD(Health.DAMAGED), DAMAGED(Health.DAMAGED),
        RUINED(Health.DAMAGED),
        UNREADABLE(Health.UNREADABLE);

        private final Health health;

        Kind(Health health) {
            this.health = health;
        }
    }

    public record Finding(Kind kind, String sentence) {
    }

    /** A volume of which nothing was read. */
    public static Member unread(String why) {
        return new Member("", "", "", List.of(), 0, 0, 0, 0, 0, 0, "", "", false, 0, 0,
                List.of(new Finding(Kind.UNREADABLE, why)));
    }

    /** What a backup holds. It has no log, and its numbers are those of its database. */
    public static Member ofBackup(String cluster, DatabaseFile backup, String version) {
        long term = backup.term();
        return new Member("", cluster, "", backup.members(), term, backup.applied(), term, backup.applied(), backup.applied(),
                backup.revision(), version, "", false, 0, 0, List.of());
    }

    /** The last entry of its log. */
    public RaftPosition end() {
        return new RaftPosition(lastTerm, lastIndex);
    }

    /** The member itself, as its database knows it; empty where the database does not. */
    public Optional<Peer> self() {
        return peers.stream().filter(peer -> peer.id().equals(id)).findFirst();
    }

    /** The same with other findings. */
    Member with(List<Finding> others) {
        return new Member(id, cluster, name, peers, term, commit, lastTerm, lastIndex, snapshot, revision, version, token,
                isQuarantined, databaseBytes, usedBytes, List.copyOf(others));
    }

    public Health health() {
        return findings.stream().map(finding -> finding.kind.health).max(Comparator.naturalOrder()).orElse(Health.OK);
    }

    /** Whether the volume holds nothing yet, or nothing any more. */
    public boolean isBlank() {
        return findings.stream().anyMatch(finding -> finding.kind == Kind.NO_FILE_SYSTEM || finding.kind == Kind.NO_ETCD);
    }

    /** Whether the file system itself is damaged. */
    boolean isRuined() {
        return findings.stream().anyMatch(finding -> finding.kind == Kind.RUINED);
    }

    /** Whether the member can start with this data, and serve it. */
    public boolean canStart() {
        return health().compareTo(Health.WARN) <= 0;
    }

    /** Whether the member could take part in an election with its log, whatever it would then serve. */
    public boolean canVote() {
        return findings.stream().allMatch(finding -> finding.kind.health == Health.WARN || finding.kind == Kind.OLD_DATABASE);
    }
}
