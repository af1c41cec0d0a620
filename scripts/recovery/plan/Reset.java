package scripts.recovery.plan;

import cluster.ProblemCode;

import image.ClusterIdentity;
import image.KubeSystem;

import scripts.recovery.state.DataCopy;
import scripts.recovery.state.Halt;
import scripts.recovery.state.LocalCopy;
import scripts.recovery.state.MemberDisk.Kind;
import scripts.recovery.state.Node;
import scripts.recovery.state.Observation;
import scripts.recovery.state.Salvage;
import scripts.recovery.state.Trashed;
import scripts.recovery.state.UnusableCopy;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Decides whether etcd-manager has replaced the data of main with an empty etcd cluster. A trashcan
 * alone does not show that, because a restore and some upgrades leave one too. {@link
 * ClusterIdentity} decides.
 *
 * @param own the last etcd cluster that had the cluster's own data
 * @param later the etcd clusters after it, which were reset in turn
 */
record Reset(FormerCluster own, List<FormerCluster> later) {
    static final String ETCD = ClusterIdentity.ETCD;

    /** Empty also while the members have data and do not serve it, because only they can tell. */
    static Optional<Reset> find(RebuildSources sources, Observation now) throws Halt {
        List<Trashed> trashed = Trashed.of(ETCD, now);
        boolean isRestoring =
                now.store(ETCD).filter(store -> !store.waiting().isEmpty()).isPresent();
        Optional<ClusterIdentity> current =
                trashed.isEmpty() || isRestoring ? Optional.empty() : current(now);
        if (current.isEmpty()
                || trashed.stream().allMatch(data -> current.get().predates(data.writtenAt()))) {
            return Optional.empty();
        }
        Optional<Reset> reset = afterLastOwn(trashed, sources, now);
        return reset.isEmpty() || continues(current.get(), reset.get().own)
                ? Optional.empty()
                : reset;
    }

    /**
     * Follows the deliberate restores from the oldest trashcan on. Empty if none was written to.
     */
    static Optional<Reset> afterLastOwn(
            List<Trashed> trashed, RebuildSources sources, Observation now) throws Halt {
        Optional<FormerCluster> own = Optional.empty();
        List<FormerCluster> later = new ArrayList<>();
        for (Trashed data : trashed) {
            FormerCluster next = new FormerCluster(sources, now, ETCD, data);
            ClusterIdentity contents = contents(next);
            if (contents.isBlank()) {
                continue;
            }
            if (own.isEmpty()
                    || own.get().ranking().best().isEmpty()
                    || continues(contents, own.get())) {
                own = Optional.of(next);
                later.clear();
            } else {
                later.add(next);
            }
        }
        return own.map(last -> new Reset(last, later));
    }

    private static Optional<ClusterIdentity> current(Observation now) throws Halt {
        if (!now.serves(ETCD)) {
            boolean hasNoData =
                    now.disks(ETCD).stream()
                            .allMatch(disk -> disk.is(Kind.MISSING, Kind.EMPTY, Kind.LEFTOVERS));
            return hasNoData ? Optional.of(ClusterIdentity.BLANK) : Optional.empty();
        }
        Node node =
                now.nodes().stream()
                        .filter(Node::hasLookedUpKubeSystem)
                        .findFirst()
                        .orElseThrow(
                                () ->
                                        new Halt(
                                                ProblemCode.COPY_UNREAD,
                                                "main has a trashcan, and no member answered the read of "
                                                        + KubeSystem.KEY
                                                        + "."));
        return Optional.of(ClusterIdentity.of(node.kubeSystem(), now.revision(ETCD).orElse(0)));
    }

    private static boolean continues(ClusterIdentity next, FormerCluster earlier) throws Halt {
        return next.predates(earlier.trashed().writtenAt()) || next.continues(contents(earlier));
    }

    private static ClusterIdentity contents(FormerCluster former) throws Halt {
        Ranking ranking = former.ranking();
        Optional<DataCopy> best = ranking.best();
        if (best.isEmpty()) {
            return ClusterIdentity.UNKNOWN;
        }
        try {
            LocalCopy files = former.sources().fetch(former.restoring(best.get()), former.now());
            Optional<KubeSystem> namespace = former.sources().readings().kubeSystem(files);
            Salvage salvage = best.get().data().salvage();
            // An older backup can be from before the first API server.
            boolean isFinal =
                    salvage == null
                            ? includesTrashcan(best.get(), ranking)
                            : salvage.usesOwnDatabase();
            boolean hasWrites =
                    files.contents().revision() > 1 || salvage != null && salvage.writes() > 0;
            return new ClusterIdentity(
                    namespace, namespace.isPresent() || isFinal, isFinal && !hasWrites);
        } catch (UnusableCopy damaged) {
            return ClusterIdentity.UNKNOWN;
        }
    }

    private static boolean includesTrashcan(DataCopy stored, Ranking ranking) {
        return ranking.copies().stream()
                .filter(copy -> copy.is(DataCopy.Kind.TRASHCAN) && copy.isRead())
                .anyMatch(stored::includes);
    }
}
