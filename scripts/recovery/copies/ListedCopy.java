package scripts.recovery.copies;

import account.Snapshot;

import cluster.CommandWords;

import report.Problem;

import scripts.recovery.state.Lead;

import sets.DeletedData;

import tags.ProblemCode;

import java.util.List;
import java.util.Optional;

/**
 * A copy of an etcd cluster's data that a plan must mention.
 *
 * @param name of a volume, snapshot, trashcan or S3 backup
 * @param keys a confirmation records the first, and any of them gives the copy up. They stay the
 *     same for as long as no more is given up. Empty if it needs no confirmation of its own
 * @param message what the plan says about it
 * @param awaited the pending snapshot that will decide its standing
 */
public record ListedCopy(
        String etcd,
        String name,
        Standing standing,
        List<String> keys,
        Problem message,
        Optional<Snapshot> awaited) {
    /** How the key of a copy begins if nothing shows that it is ahead. */
    static final String UNREAD_KEY = "unread ";

    /** The report names these in lower case. */
    public enum Standing {
        /** It is only worth a warning. */
        INCLUDED,
        /** There is a sign of writes that the kept data lacks. */
        AHEAD,
        /** It is from before the kept Kubernetes cluster was created. */
        OTHER_CLUSTER,
        /** It is compared later in the recovery. */
        PENDING,
        UNREAD
    }

    /** Why a copy that may be intact is unread. The record stores the name. */
    enum Obstacle {
        DENIED,
        STALLED,
        NOT_YET,
        READ_FAILED,
        MOVED,
        /** Its snapshot is awaited, and is given up only if it fails or is damaged. */
        IF_UNUSABLE
    }

    /** The key is the one that all releases record for this warning. */
    public static ListedCopy of(String etcd, String name, Standing standing, Problem warning) {
        return new ListedCopy(
                etcd, name, standing, List.of(keyOf(warning)), warning, Optional.empty());
    }

    /** A volume and its snapshots share their key, whichever of them is found to be damaged. */
    static ListedCopy unread(String etcd, String name, Problem warning) {
        return new ListedCopy(
                etcd, name, Standing.UNREAD, List.of(UNREAD_KEY + name), warning, Optional.empty());
    }

    /** For a member that was compared with a serving quorum. */
    public static ListedCopy ofLead(
            String etcd, String member, String volume, Lead lead, String target) {
        String summary = etcd + "/" + member + " may have writes that the plan does not keep. ";
        String hint = "To restore its data instead, add --to " + CommandWords.quoted(target);
        Problem warning =
                Problem.warning(
                        ProblemCode.WRITES_NOT_SAVED, volume, summary + lead.evidence(), hint);
        return switch (lead.kind()) {
            case COMMITTED, POSSIBLE -> of(etcd, volume, Standing.AHEAD, warning);
            case UNREAD -> unread(etcd, volume, warning);
            case TOO_OLD -> of(etcd, volume, Standing.INCLUDED, warning);
        };
    }

    /**
     * @param group one of {@link DeletedData#grouped}, whose latest stands for the others
     */
    public static ListedCopy ofDeleted(String etcd, List<DeletedData> group, DeletedData.Bin bin) {
        DeletedData latest = group.get(0);
        Standing standing =
                latest.kind() == DeletedData.Kind.VOLUME ? Standing.AHEAD : Standing.UNREAD;
        return of(etcd, latest.id(), standing, DeletedData.problem(group, bin.awsOptions()));
    }

    /** For files that were moved aside on a volume. */
    public static ListedCopy ofStray(String etcd, String name, Problem warning) {
        return unread(etcd, name, warning).because(Obstacle.MOVED);
    }

    public static String keyOf(Problem warning) {
        return warning.code() + " " + warning.resource();
    }

    /** What a confirmation records. */
    public Optional<String> key() {
        return keys.stream().findFirst();
    }

    /** Giving up a damaged copy does not give up one that can still be read. */
    ListedCopy because(Obstacle obstacle) {
        return withKeys(List.of(keys.get(0) + " " + obstacle));
    }

    /** The plan that has waited for its snapshot has announced this outcome. */
    ListedCopy asAnnounced() {
        return withKeys(List.of(keys.get(0), because(Obstacle.IF_UNUSABLE).keys.get(0)));
    }

    ListedCopy withoutKeys() {
        return withKeys(List.of());
    }

    private ListedCopy withKeys(List<String> others) {
        return new ListedCopy(etcd, name, standing, others, message, awaited);
    }

    ListedCopy pending(Optional<Snapshot> snapshot) {
        return new ListedCopy(etcd, name, Standing.PENDING, keys, message, snapshot);
    }

    public ListedCopy asWarning() {
        return new ListedCopy(etcd, name, Standing.INCLUDED, keys, message, awaited);
    }

    /** Whether it is unread only until the operator tries again, or brings it back. */
    public boolean isWithinOperatorsReach() {
        boolean isDeletedVolume = message.is(ProblemCode.IN_RECYCLE_BIN) && name.startsWith("vol-");
        boolean isMoved = keys.stream().anyMatch(key -> key.endsWith(" " + Obstacle.MOVED));
        return isDeletedVolume || isMoved || message.is(ProblemCode.COPY_UNREAD);
    }

    public boolean is(Standing... standings) {
        return List.of(standings).contains(standing);
    }

    /** Whether the operator must confirm that its writes are lost. */
    public boolean isGivenUp() {
        return !keys.isEmpty() && !is(Standing.INCLUDED, Standing.PENDING);
    }
}
