package scripts.recovery.copies;

import cluster.CommandWords;

import image.ClusterIdentity;
import image.KeyCopy;
import image.KubeSystem;
import image.Revisions.Revision;

import report.Problem;

import scripts.recovery.state.Confirmation;
import scripts.recovery.state.EtcdRecord;
import scripts.recovery.state.Halt;
import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.MemberDisk.Kind;
import scripts.recovery.state.Namespaces;
import scripts.recovery.state.Node;
import scripts.recovery.state.Observation;
import scripts.recovery.state.Rebuild;
import scripts.recovery.state.Trashed;
import scripts.recovery.state.UnusableCopy;

import tags.ProblemCode;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Decides whether etcd-manager has replaced the data of main with an empty etcd cluster, or with a
 * part of a backup. A trashcan alone does not show that, because a finished restore and some
 * upgrades leave one too. {@link ClusterIdentity} and {@link KeyCopy} decide.
 *
 * <p>The UID of kube-system alone would mistake an old backup in a recreated cluster for a reset,
 * and key counts would mistake later deletions for a gap.
 *
 * <p>After seven days the new cluster is kept, with a warning only if there is a trashcan. If
 * namespaces are encrypted at rest, data from before a key rotation raises a false alarm, and a
 * restored backup of an emptied cluster raises none. restore-backup copies keys in alphabetical
 * order. Without a trashcan, an interrupted one is noticed only if it has the namespaces but not
 * yet the Services. Even with one, a few missing keys at the end can go unnoticed.
 *
 * @param partial what an unfinished restore has copied; empty after a reset
 * @param olderCopies what shows the reset if no trashcan does
 */
public record Reset(Trashcans trashcans, Optional<KeyCopy> partial, List<String> olderCopies) {
    static final String ETCD = ClusterIdentity.ETCD;

    static Optional<Reset> find(RebuildSources sources, Observation now) throws Halt {
        if (now.store(ETCD).filter(store -> !store.waiting().isEmpty()).isPresent()) {
            return Optional.empty();
        }
        Optional<Reset> shown = ofSurvivor(sources, now);
        if (shown.isEmpty()) {
            shown =
                    of(
                            unconfirmedRestore(sources.readings(), now),
                            identityInDoubt(now),
                            sources,
                            now);
        }
        return shown.isPresent() ? shown : withoutTrashcan(sources, now);
    }

    /** Any trashcan holds this same cluster then, and says nothing about the copies before it. */
    private static Optional<Reset> withoutTrashcan(RebuildSources sources, Observation now)
            throws Halt {
        Optional<ClusterIdentity> served = served(now);
        if (served.isEmpty() || isConfirmed(now)) {
            return Optional.empty();
        }
        // After a restore, only the namespace can show how old the cluster is.
        boolean isUndated = served.get().namespace().flatMap(KubeSystem::createdAt).isEmpty();
        if (isUndated && Trashcans.of(sources, now).own().isPresent()) {
            return Optional.empty();
        }
        List<String> older = new OlderCopies(sources, now).before(served.get());
        return Optional.of(new Reset(Trashcans.NONE, Optional.empty(), older))
                .filter(any -> !older.isEmpty());
    }

    /** Whether a confirmed plan has named the older copies of the cluster that serves now. */
    public static boolean isConfirmed(Observation now) {
        Confirmation given = now.record().confirmation();
        String key = ListedCopy.keyOf(Problem.warning(ProblemCode.CLUSTER_RESET, ETCD, ""));
        Instant confirmedAt = Instant.ofEpochMilli(given.at());
        return given.risks().contains(key)
                && now.oldestDataDirectory(ETCD).filter(confirmedAt::isBefore).isEmpty();
    }

    /**
     * Without a quorum, a survivor's files answer, so that the question precedes the first step.
     */
    private static Optional<Reset> ofSurvivor(RebuildSources sources, Observation now) throws Halt {
        List<Trashed> trashed = now.trashed(ETCD);
        boolean isRecent =
                trashed.stream()
                        .anyMatch(data ->
                                data.movedAt()
                                        .plus(ClusterIdentity.KEPT_AFTER)
                                        .isAfter(now.time()));
        Optional<MemberDisk> survivor =
                now.disks(ETCD, disk -> disk.is(Kind.MEMBER, Kind.DAMAGED)).stream()
                        .filter(disk -> !disk.trashed().isEmpty() && !disk.isAccepted())
                        .min(Comparator.comparing(MemberDisk::kind));
        EtcdRecord record = now.record().of(ETCD);
        if (!isRecent
                || survivor.isEmpty()
                || now.serves(ETCD)
                || record.staged().isPresent()
                || record.hasChanged()) {
            return Optional.empty();
        }
        try {
            Readings readings = sources.readings();
            MemberDisk disk = survivor.get();
            Rebuild.Data base = new Salvages(sources, now, ETCD).best(disk).data().salvage().base();
            Readings.Salvaged data = sources.salvage(ETCD, disk, disk.token(), base, now);
            ClusterIdentity identity =
                    ClusterIdentity.of(
                            readings.kubeSystem(data.files()),
                            data.files().contents().revision() + data.writes());
            if (disk.is(Kind.DAMAGED) && identity.namespace().isEmpty()) {
                return Optional.empty(); // It may be in the WAL.
            }
            return of(
                    Optional.of(readings.keyCopy(data.files())).filter(KeyCopy::isUnconfirmed),
                    Optional.of(identity).filter(present -> isInDoubt(present, now)),
                    sources,
                    now);
        } catch (UnusableCopy damaged) {
            return Optional.empty();
        }
    }

    private static Optional<Reset> of(
            Optional<KeyCopy> restored,
            Optional<ClusterIdentity> replacing,
            RebuildSources sources,
            Observation now)
            throws Halt {
        if (restored.isEmpty() && replacing.isEmpty()) {
            return Optional.empty();
        }
        Trashcans trashcans = Trashcans.of(sources, now);
        if (restored.isPresent() && trashcans.isPartial(restored.get())) {
            Trashcans found =
                    trashcans.withSuccessors(trashcans.replacedAt(ClusterIdentity.UNKNOWN));
            return Optional.of(new Reset(found, restored, List.of()));
        }
        if (replacing.isPresent() && !trashcans.areContinuedBy(replacing.get(), now.time())) {
            Trashcans found = trashcans.withSuccessors(trashcans.replacedAt(replacing.get()));
            return Optional.of(new Reset(found, Optional.empty(), List.of()));
        }
        return Optional.empty();
    }

    /** Offers each trashcan that was given up only because the new data has long been in use. */
    static List<Problem> ofKeptData(Observation now) {
        ClusterIdentity served = served(now).orElse(ClusterIdentity.UNKNOWN);
        List<Problem> warnings = new ArrayList<>();
        for (Trashed data : now.trashed(ETCD)) {
            if (served.isKept(data.movedAt(), now.time()) && !served.predates(data.writtenAt())) {
                warnings.add(offer(data, now));
            }
        }
        return warnings;
    }

    private static Problem offer(Trashed data, Observation now) {
        String name = now.disks(ETCD, disk -> disk.has(data)).getFirst().nameOf(data);
        return Problem.warning(
                ProblemCode.CLUSTER_RESET,
                name,
                "etcd-manager moved earlier data of main to data-trashcan at "
                        + data.timeOfMove(now.time())
                        + ". The data that has been in use since is kept.",
                "To restore the earlier data instead, add --to " + CommandWords.quoted(name));
    }

    /** The keys are listed only if the namespaces do not rule out a restore. */
    private static Optional<KeyCopy> unconfirmedRestore(Readings readings, Observation now)
            throws Halt {
        Optional<Node> node = answering(now);
        Optional<Revision> system = node.flatMap(each -> namespaces(each).kubeSystem());
        if (system.isEmpty() || now.disks(ETCD).stream().anyMatch(MemberDisk::isAccepted)) {
            return Optional.empty();
        }
        Optional<Revision> other = namespaces(node.get()).kubePublic();
        boolean mayBeRestored =
                other.isPresent()
                        ? other.get().createdAt() < system.get().createdAt()
                        : !now.trashed(ETCD).isEmpty();
        if (!mayBeRestored) {
            return Optional.empty();
        }
        return readings.keyCopy(node.get(), now.quorumToken(ETCD).orElse(""))
                .filter(KeyCopy::isUnconfirmed);
    }

    /** That of the present data, unless it is the cluster's own whatever the trashcans hold. */
    private static Optional<ClusterIdentity> identityInDoubt(Observation now) {
        List<Trashed> trashed = now.trashed(ETCD);
        if (trashed.isEmpty()) {
            return Optional.empty();
        }
        return current(now).filter(present -> isInDoubt(present, now));
    }

    private static boolean isInDoubt(ClusterIdentity present, Observation now) {
        return !now.trashed(ETCD).stream()
                .allMatch(data -> Trashcans.needsNoComparison(present, now.time(), data));
    }

    private static Optional<ClusterIdentity> current(Observation now) {
        if (!now.serves(ETCD)) {
            boolean hasNoData =
                    now.disks(ETCD).stream()
                            .allMatch(disk -> disk.is(Kind.MISSING, Kind.EMPTY, Kind.LEFTOVERS));
            return hasNoData ? Optional.of(ClusterIdentity.BLANK) : Optional.empty();
        }
        return served(now);
    }

    /** Empty unless main serves. */
    static Optional<ClusterIdentity> served(Observation now) {
        return answering(now).map(node -> identity(node, now));
    }

    private static Optional<Node> answering(Observation now) {
        return now.servingNodes(ETCD).stream().findFirst();
    }

    /** A member counts as serving only if it has reported them. */
    private static Namespaces namespaces(Node serving) {
        return serving.member(ETCD).namespaces().ifRead().orElseThrow();
    }

    private static ClusterIdentity identity(Node node, Observation now) {
        return ClusterIdentity.of(namespaces(node).identity(), now.revision(ETCD).orElseThrow());
    }
}
