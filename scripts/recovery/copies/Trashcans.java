package scripts.recovery.copies;

import image.ClusterIdentity;
import image.KeyCopy;
import image.KubeSystem;

import scripts.recovery.state.DataCopy;
import scripts.recovery.state.Halt;
import scripts.recovery.state.LocalCopy;
import scripts.recovery.state.Observation;
import scripts.recovery.state.Salvage;
import scripts.recovery.state.Trashed;
import scripts.recovery.state.UnusableCopy;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Which of the etcd clusters in the trashcans of main had the cluster's own data last.
 *
 * @param own empty if none was written to, other than by an unfinished restore
 * @param later the etcd clusters after it, which a reset or an unfinished restore had left
 */
record Trashcans(Optional<FormerCluster> own, List<FormerCluster> later) {
    private static final String ETCD = ClusterIdentity.ETCD;

    static final Trashcans NONE = new Trashcans(Optional.empty(), List.of());

    /** Follows the finished restores from the oldest trashcan on. */
    static Trashcans of(RebuildSources sources, Observation now) throws Halt {
        Trashcans found = NONE;
        for (Trashed data : now.trashed(ETCD)) {
            found = found.followedBy(new FormerCluster(sources, now, ETCD, data));
        }
        return found;
    }

    private Trashcans followedBy(FormerCluster next) throws Halt {
        ClusterIdentity contents = contents(next);
        if (contents.isBlank()) {
            return this;
        }
        boolean isOwnReadable = own.isPresent() && own.get().ranking().best().isPresent();
        boolean isReset = isOwnReadable && !areContinuedBy(contents, next.trashed().writtenAt());
        if (!isReset && !isPartial(next)) {
            return new Trashcans(Optional.of(next), List.of());
        }
        List<FormerCluster> all = new ArrayList<>(later);
        all.add(next);
        return new Trashcans(own, all);
    }

    /**
     * When the present data, which is known to be another cluster's, replaced the cluster's own.
     */
    Optional<Instant> replacedAt(ClusterIdentity present) {
        if (own.isEmpty()) {
            return Optional.empty();
        }
        return startOf(present).or(() -> own.get().now().oldestDataDirectory(ETCD));
    }

    /** The cluster can have gone on after its last trashcan, in data that was then deleted. */
    Trashcans withSuccessors(Optional<Instant> resetAt) throws Halt {
        if (own.isEmpty()) {
            return this;
        }
        FormerCluster former = own.get();
        Set<DataCopy> found = new LinkedHashSet<>();
        List<Instant> othersSeenAt = new ArrayList<>(resetAt.stream().toList());
        later.forEach(other -> othersSeenAt.add(other.trashed().movedAt()));
        List<DataCopy> copies = former.storedSinceMove(Instant.MAX);
        while (!copies.isEmpty()) {
            DataCopy newest = Collections.max(copies, Comparator.comparing(DataCopy::seenAt));
            ClusterIdentity identity = former.sources().identity(newest.data(), former.now());
            if (!identity.isKnown()) {
                found.add(newest.isRead() ? newest.withFlaw("It is damaged.") : newest);
            } else if (areContinuedBy(identity, newest.seenAt()) && !isPartial(newest)) {
                copies.stream()
                        .filter(copy ->
                                copy.equals(newest) || copy.identity().matches(newest.identity()))
                        .forEach(found::add);
                break;
            }
            Instant since =
                    startOf(identity).filter(newest.seenAt()::isAfter).orElse(newest.seenAt());
            if (identity.isKnown()) {
                othersSeenAt.add(since);
            }
            copies = former.storedSinceMove(since.minusMillis(1));
        }
        return new Trashcans(
                Optional.of(former.followedBy(List.copyOf(found), othersSeenAt)), later);
    }

    /** When another cluster began to serve. The copies since then need not be read. */
    private Optional<Instant> startOf(ClusterIdentity other) {
        FormerCluster former = own.orElseThrow();
        Instant movedAt = former.trashed().movedAt();
        // An unfinished restore has copied the old namespace into a new data directory.
        return other.predates(movedAt)
                ? former.now().oldestDataDirectory(ETCD).filter(at -> !at.isBefore(movedAt))
                : other.namespace().flatMap(KubeSystem::createdAt);
    }

    private boolean isPartial(DataCopy stored) throws Halt {
        RebuildSources sources = own.orElseThrow().sources();
        try {
            return isPartial(
                    sources.readings()
                            .keyCopy(sources.fetch(ETCD, stored.data(), own.get().now())));
        } catch (UnusableCopy unreadable) {
            return false;
        }
    }

    /** Whether this is the same Kubernetes cluster, or one that the operator has kept. */
    boolean areContinuedBy(ClusterIdentity next, Instant usedUntil) throws Halt {
        return own.isEmpty()
                || needsNoComparison(next, usedUntil, own.get().trashed())
                || next.continues(contents(own.get()));
    }

    /** Whether data needs no comparison with an earlier trashcan to count as the cluster's own. */
    static boolean needsNoComparison(ClusterIdentity next, Instant usedUntil, Trashed earlier) {
        return next.predates(earlier.writtenAt()) || next.isKept(earlier.movedAt(), usedUntil);
    }

    private boolean isPartial(FormerCluster next) throws Halt {
        try {
            return isPartial(next.sources().readings().keyCopy(files(next)));
        } catch (UnusableCopy unreadable) {
            return false;
        }
    }

    /** Whether a restore that came after these trashcans has left out keys. */
    boolean isPartial(KeyCopy restored) throws Halt {
        return restored.lacksApiService() || restored.isUnconfirmed() && lacksOwnKeys(restored);
    }

    private boolean lacksOwnKeys(KeyCopy restored) throws Halt {
        if (own.isEmpty()) {
            return false;
        }
        try {
            Readings readings = own.get().sources().readings();
            LocalCopy replaced = files(own.get());
            return readings.kubeSystem(replaced).isPresent()
                    && readings.lacksKeys(restored, replaced);
        } catch (UnusableCopy unreadable) {
            return false;
        }
    }

    private static LocalCopy files(FormerCluster former) throws Halt, UnusableCopy {
        DataCopy best =
                former.ranking().best().orElseThrow(() -> new UnusableCopy("No copy is readable."));
        return former.sources().fetch(former.restoring(best), former.now());
    }

    private static ClusterIdentity contents(FormerCluster former) throws Halt {
        Ranking ranking = former.ranking();
        Optional<DataCopy> best = ranking.best();
        if (best.isEmpty()) {
            return ClusterIdentity.UNKNOWN;
        }
        try {
            LocalCopy files = files(former);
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
