package cluster;

import account.Instance;
import account.Snapshot;
import account.SnapshotRecord;
import account.Volume;

import report.Problem;

import tags.OwnTags;
import tags.ProblemCode;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Finds the copies that may be of a cluster that was left behind in a failover: the cluster had
 * nodes here when their originals were taken, but not those volumes. They count as no backup of it.
 * EC2 cannot tell this from a drill or a failback, so a restore without a survivor asks.
 */
public final class LeftBehind {
    /** Nodes are replaced, so a member that was seen here this recently counts as running too. */
    private static final Duration BETWEEN_SETS = Duration.ofHours(26);

    private final Facts facts;
    private final Set<String> volumesHere = new HashSet<>();

    /** By cluster, etcd cluster and member, the times at which it had its data here. */
    private final Map<List<String>, NavigableSet<Instant>> seenHere = new HashMap<>();

    /** By cluster, when its oldest running node was launched. */
    private final Map<String, Optional<Instant>> launches = new HashMap<>();

    private LeftBehind(Facts facts) {
        this.facts = facts;
        for (Volume volume : facts.volumes()) {
            volumesHere.add(volume.id());
            if (!volume.snapshot().isEmpty() && facts.runningHolderOf(volume).isPresent()) {
                see(SnapshotRecord.of(volume.tags()), volume.createdAt());
            }
        }
        for (Snapshot snapshot : facts.snapshots().values()) {
            if (!SnapshotRecord.isCopy(snapshot)) {
                volumesHere.add(snapshot.volume());
                if (!snapshot.tags().containsKey(OwnTags.AT_REST)
                        && !SnapshotRecord.isMaybeEmpty(snapshot)) {
                    see(snapshot.record(), snapshot.startAt());
                }
            }
        }
    }

    public static List<Snapshot> in(Facts facts) {
        List<Snapshot> copies =
                facts.ofSnapshots(
                        List.of("copies"),
                        () ->
                                facts.snapshots().values().stream()
                                        .filter(SnapshotRecord::isCopy)
                                        .toList());
        if (copies.isEmpty() || facts.instances().isEmpty()) {
            return List.of();
        }
        return copies.stream().filter(new LeftBehind(facts)::includes).toList();
    }

    /** The names of their snapshot sets. */
    public static Set<String> sets(Facts facts) {
        return in(facts).stream()
                .flatMap(copy -> copy.record().set().stream())
                .collect(Collectors.toSet());
    }

    /** The facts without these copies. */
    public static Facts without(Facts facts) {
        List<Snapshot> copies = in(facts);
        return copies.isEmpty() ? facts : facts.withoutSnapshots(copies);
    }

    /** Each names the latest such set, because after a drill that has the real data. */
    public static List<Problem> warnings(Facts facts, List<String> clusters) {
        Map<String, String> latest = new TreeMap<>();
        for (Snapshot copy :
                in(facts).stream().sorted(Comparator.comparing(Snapshot::startAt)).toList()) {
            SnapshotRecord record = copy.record();
            record.set().ifPresent(set -> latest.put(record.cluster().orElseThrow(), set));
        }
        return clusters.stream()
                .filter(latest::containsKey)
                .map(cluster -> warning(latest.get(cluster), cluster))
                .toList();
    }

    private static Problem warning(String set, String cluster) {
        String summary =
                "copies up to snapshot set %s are ignored: they may be from another region, because %s was running here"
                        .formatted(set, cluster);
        String hint =
                "after a failover, remove the old region's schedule. After a drill, remove the nodes here. To restore such a set, name it";
        return Problem.warning(ProblemCode.OTHER_SET, set, summary, hint);
    }

    private void see(SnapshotRecord record, Instant at) {
        seenHere.computeIfAbsent(member(record), any -> new TreeSet<>()).add(at);
    }

    private static List<String> member(SnapshotRecord record) {
        return List.of(
                record.cluster().orElse(""), record.etcd().orElse(""), record.member().orElse(""));
    }

    private boolean includes(Snapshot copy) {
        if (volumesHere.contains(copy.source()) || SnapshotRecord.hidesItsAge(copy)) {
            return false;
        }
        SnapshotRecord record = copy.record();
        Instant at = copy.startAt();
        Optional<Instant> last =
                Optional.ofNullable(seenHere.get(member(record))).map(times -> times.lower(at));
        Optional<Instant> launch =
                record.cluster()
                        .flatMap(cluster -> launches.computeIfAbsent(cluster, this::firstLaunch));
        return last.isPresent()
                && launch.isPresent()
                && (launch.get().isBefore(at) || last.get().plus(BETWEEN_SETS).isAfter(at));
    }

    private Optional<Instant> firstLaunch(String cluster) {
        return Times.earliest(facts.runningNodes(cluster), Instance::launchedAt);
    }
}
