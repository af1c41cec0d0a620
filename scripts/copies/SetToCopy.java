package scripts.copies;

import account.Snapshot;

import sets.SnapshotSet;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * A snapshot set as a source of copies.
 *
 * @param parts one for each of its etcd clusters
 */
public record SetToCopy(List<SnapshotSet> parts) {
    /** A better set may be this much older than the latest one with main's data. */
    private static final Duration RECENT = Duration.ofHours(6);

    /**
     * The latest set that is restorable for all current etcd clusters. If there has been none for
     * hours, a lesser one is copied, so that one etcd cluster does not stop the copies of the rest.
     * Empty if no set has ever been restorable.
     */
    public static Optional<SetToCopy> latest(
            List<SnapshotSet> newestFirst, Collection<String> currentEtcds) {
        List<SetToCopy> usable = all(newestFirst).stream().filter(SetToCopy::isUsable).toList();
        if (usable.stream().noneMatch(SetToCopy::isRestorable)) {
            return Optional.empty();
        }
        Instant since = usable.get(0).time().minus(RECENT);
        List<SetToCopy> recent = usable.stream().filter(set -> set.time().isAfter(since)).toList();
        List<SetToCopy> ofAll = recent.stream().filter(set -> set.has(currentEtcds)).toList();
        List<SetToCopy> best = ofAll.isEmpty() ? recent : ofAll;
        return Optional.of(
                best.stream().filter(SetToCopy::isRestorable).findFirst().orElse(best.get(0)));
    }

    public static Optional<SetToCopy> named(String name, List<SnapshotSet> sets) {
        return all(sets).stream().filter(set -> set.name().equals(name)).findFirst();
    }

    static List<SetToCopy> all(List<SnapshotSet> sets) {
        Map<String, List<SnapshotSet>> byName = new LinkedHashMap<>();
        for (SnapshotSet part : sets) {
            byName.computeIfAbsent(part.set(), name -> new ArrayList<>()).add(part);
        }
        return byName.values().stream().map(SetToCopy::new).toList();
    }

    public String name() {
        return parts.get(0).set();
    }

    public boolean isRestorable() {
        return unrestorable().isEmpty();
    }

    public List<SnapshotSet> unrestorable() {
        return parts.stream()
                .filter(part -> part.verdict() != SnapshotSet.Verdict.RESTORABLE)
                .toList();
    }

    /** Without the failed snapshots. */
    public List<SnapshotSet> copyable() {
        return parts.stream().map(SnapshotSet::withoutFailed).toList();
    }

    /** Whether it has main's data, and EC2 can copy every snapshot that has not failed. */
    boolean isUsable() {
        return parts.stream().anyMatch(p -> p.etcd().equals("main") && p.hasCompletedQuorum())
                && parts.stream().noneMatch(SnapshotSet::isMarked)
                && snapshots().stream().noneMatch(s -> s.isPending() || s.isArchived());
    }

    /** Whether it has a snapshot that has not failed of each member of which the other has one. */
    boolean covers(SetToCopy other) {
        return members().containsAll(other.members());
    }

    private Collection<List<String>> members() {
        return copyable().stream()
                .flatMap(set -> set.parts().stream().map(p -> List.of(set.etcd(), p.member())))
                .collect(Collectors.toSet());
    }

    private boolean has(Collection<String> etcds) {
        return parts.stream().map(SnapshotSet::etcd).toList().containsAll(etcds);
    }

    private List<Snapshot> snapshots() {
        return parts.stream().flatMap(part -> part.snapshots().stream()).toList();
    }

    private Instant time() {
        return parts.get(0).newestStartAt().orElseThrow();
    }
}
