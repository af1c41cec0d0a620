package cluster;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * What restores did to the volumes of a kops cluster: which they made, which they retired, and
 * which restore goes on when its command is given again.
 *
 * <p>A restore is named after what it restores from, its source, and counted: {@code night-1.1}.
 * kops deletes our tags from live volumes. So a live volume without them belongs to the last
 * restore from the set or the snapshot that the volume came from.
 */
public final class Restores {
    private final Facts facts;
    private final String cluster;
    private final List<Trace> traces = new ArrayList<>();

    Restores(Clusters clusters, String cluster) {
        this.facts = clusters.facts();
        this.cluster = cluster;
        for (Volume volume : facts.volumes()) {
            boolean wasRetiredUntagged =
                    volume.tag(OwnTags.RETIRED_BY).isPresent()
                            && clusters.isOnlyRecordedFor(volume, cluster)
                            && Trace.of(volume).isSpare();
            if (volume.exists() && (isOfCluster(volume) || wasRetiredUntagged)) {
                traces.add(Trace.of(volume));
            }
        }
        traces.sort(Comparator.comparing(trace -> trace.volume().id()));
    }

    /** A set of several clusters gives the restores of each the same name. */
    private boolean isOfCluster(Volume volume) {
        return volume.hasTag(OwnTags.CLUSTER, cluster)
                || volume.tag(OwnTags.parked(LiveTags.clusterKey(cluster))).isPresent()
                || Clusters.evidence(volume).contains(cluster);
    }

    /** Every volume of the cluster that is there, in the order of ids. */
    public List<Trace> traces() {
        return traces;
    }

    /** Those of one etcd cluster. */
    public List<Trace> traces(String etcd) {
        return traces.stream().filter(trace -> trace.of().etcd().equals(etcd)).toList();
    }

    /** What a restore was made from. */
    public static String source(String restore) {
        return restore.substring(0, Math.max(0, restore.lastIndexOf('.')));
    }

    /** Every restore that can be rolled back. */
    public SortedSet<String> standing() {
        SortedSet<String> standing = new TreeSet<>();
        for (Trace trace : traces) {
            standing.add(trace.retiredBy());
            if (trace.isStanding()) {
                standing.add(trace.madeBy());
            }
        }
        standing.remove("");
        return standing;
    }

    /**
     * The restore from this source that is under way or done, so that an interrupted command finds
     * its own work again. Else the next one.
     *
     * @param etcds the etcd clusters that are meant; empty: all. A restore of which one of them was
     *     rolled back is over: somebody may have written to its new volumes, and the next one makes
     *     others
     */
    public String current(String source, Set<String> etcds) {
        String current = "";
        for (String restore : numbered(source)) {
            if (stands(restore) && !isRolledBack(restore, etcds)) {
                current = restore;
            }
        }
        return current.isEmpty() ? next(source) : current;
    }

    /** Every restore from this source that left a trace, in the order of their numbers. */
    private List<String> numbered(String source) {
        SortedSet<Integer> numbers = new TreeSet<>();
        for (Trace trace : traces) {
            number(trace.madeBy(), source).ifPresent(numbers::add);
            number(trace.retiredBy(), source).ifPresent(numbers::add);
        }
        return numbers.stream().map(number -> source + "." + number).toList();
    }

    private static Optional<Integer> number(String restore, String source) {
        String number = restore.substring(restore.lastIndexOf('.') + 1);
        boolean isFromSource = restore.equals(source + "." + number);
        return isFromSource && number.matches("\\d{1,6}")
                ? Optional.of(Integer.valueOf(number))
                : Optional.empty();
    }

    /** A restore from this source that has done nothing yet. */
    public String next(String source) {
        List<String> all = numbered(source);
        int last = all.isEmpty() ? 0 : number(all.get(all.size() - 1), source).orElseThrow();
        return source + "." + (last + 1);
    }

    /** Whether the same command goes on with this restore, unless it is rolled back. */
    private boolean stands(String restore) {
        boolean hasMade = false;
        boolean hasVolumes = false;
        for (Trace trace : traces) {
            if (trace.isMadeBy(restore)) {
                if (trace.isRetired()) {
                    return false; // a later restore took its place
                }
                hasMade = true;
                hasVolumes |= trace.isStanding();
            }
        }
        if (hasMade) {
            return hasVolumes || hasRetired(restore);
        }
        // Once all its new volumes are gone, the members were lost once more.
        return hasRetired(restore) && isAnyLeftFrom(source(restore));
    }

    private boolean hasRetired(String restore) {
        return !retiredBy(restore).isEmpty();
    }

    private boolean isAnyLeftFrom(String source) {
        for (Trace trace : traces) {
            Volume volume = trace.volume();
            if (isFrom(source, volume) && volume.hasTag(LiveTags.KUBERNETES_CLUSTER, cluster)) {
                return true;
            }
        }
        return false;
    }

    private boolean isFrom(String source, Volume volume) {
        Optional<Snapshot> origin = facts.originOf(volume);
        return volume.snapshot().equals(source)
                || origin.filter(s -> source.equals(s.tags().get(OwnTags.SET))).isPresent();
    }

    private boolean isRolledBack(String restore, Set<String> etcds) {
        for (Trace trace : traces) {
            boolean isMeant = etcds.isEmpty() || etcds.contains(trace.of().etcd());
            if (isMeant && trace.isMadeBy(restore) && trace.isRolledBack()) {
                return true;
            }
        }
        return false;
    }

    /** The volumes whose live tags the restore parked. */
    public List<Trace> retiredBy(String restore) {
        return traces.stream().filter(trace -> trace.isRetiredBy(restore)).toList();
    }

    /**
     * The volumes that the restore made: by our own tags, or (kops deletes those from live volumes)
     * by the source, if this is its last restore.
     */
    public List<Trace> madeBy(String restore) {
        Set<String> etcds = etcdsOf(restore);
        boolean isLast = isLast(restore);
        List<Trace> made = new ArrayList<>();
        for (Trace trace : traces) {
            boolean isOfEtcd = etcds.isEmpty() || etcds.contains(trace.of().etcd());
            boolean isUntold = isLast && isOfEtcd && isUntoldFrom(source(restore), trace);
            if (isUntold || trace.isMadeBy(restore)) {
                made.add(trace);
            }
        }
        return made;
    }

    /** Those of one etcd cluster. */
    public List<Trace> madeBy(String restore, String etcd) {
        return madeBy(restore).stream().filter(trace -> trace.of().etcd().equals(etcd)).toList();
    }

    /** When the restore made the first of the volumes that are left. */
    public Optional<Instant> begunAt(String restore) {
        return Times.earliest(madeBy(restore), Trace::madeAt);
    }

    /**
     * The volumes that our own tags say were made for this member. A volume in error is of no use,
     * and another is made.
     */
    public List<Volume> madeFor(String restore, Membership member) {
        List<Volume> made = new ArrayList<>();
        for (Trace trace : traces) {
            boolean isForMember = trace.isMadeBy(restore) && trace.of().equals(member);
            boolean isInError = trace.volume().isInError();
            if (isForMember && trace.isStanding() && !isInError) {
                made.add(trace.volume());
            }
        }
        return made;
    }

    /** The etcd clusters on which the restore worked, as far as any tag tells. */
    private Set<String> etcdsOf(String restore) {
        Set<String> etcds = new HashSet<>();
        for (Trace trace : traces) {
            if (trace.isMadeBy(restore) || trace.isRetiredBy(restore)) {
                etcds.add(trace.of().etcd());
            }
        }
        return etcds;
    }

    /** Whether the volume came from the source, and none of our tags says more. */
    private boolean isUntoldFrom(String source, Trace trace) {
        Volume volume = trace.volume();
        if (volume.tag(OwnTags.RESTORE).isPresent() || !isFrom(source, volume)) {
            return false;
        }
        if (EtcdTag.isOn(volume)) {
            return volume.hasTag(LiveTags.KUBERNETES_CLUSTER, cluster);
        }
        // The first version took all live tags off in one call, before it said that it rolls back.
        return VolumeName.of(volume).filter(name -> name.cluster().equals(cluster)).isPresent();
    }

    /** Whether no later restore was made from the same source. */
    private boolean isLast(String restore) {
        List<String> all = numbered(source(restore));
        String last = next(source(restore));
        for (String each : all) {
            last = stands(each) ? each : last;
        }
        boolean isNewest = !all.isEmpty() && restore.equals(all.get(all.size() - 1));
        return restore.equals(last) || isNewest && isHalfRolledBack(restore);
    }

    /**
     * Whether a rollback of the newest restore from its source is under way. Once it is over, a
     * member whose volume was rolled back has no other volume from the source, unless a later
     * restore made one.
     */
    private boolean isHalfRolledBack(String restore) {
        Set<Membership> back = new HashSet<>();
        Set<Membership> live = new HashSet<>();
        for (Trace trace : traces) {
            if (trace.isMadeBy(restore) && trace.isRolledBack()) {
                back.add(trace.of());
            } else if (trace.isFound() && isUntoldFrom(source(restore), trace)) {
                live.add(trace.of());
            }
        }
        return !back.isEmpty() && Collections.disjoint(back, live);
    }
}
