package cluster;

import account.Snapshot;
import account.Trace;
import account.Volume;

import tags.ClusterTags;
import tags.EtcdTag;
import tags.LiveTags;
import tags.Membership;
import tags.OwnTags;
import tags.VolumeName;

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
import java.util.stream.Collectors;

/**
 * The restores of a kops cluster, reconstructed from tags: which volumes each created and retired,
 * and which restore a repeated command resumes.
 *
 * <p>A restore is named {@code SOURCE.N}, such as {@code night-1.1} for the first restore from the
 * snapshot set night-1. {@code kops update} deletes our tags from the volumes that it finds. A
 * volume without them is therefore attributed to the latest restore from its snapshot or snapshot
 * set.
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

    /**
     * A restore's name does not identify the cluster, because several clusters can share a snapshot
     * set's name.
     */
    private boolean isOfCluster(Volume volume) {
        return volume.hasTag(OwnTags.CLUSTER, cluster)
                || volume.tag(OwnTags.parked(LiveTags.clusterKey(cluster))).isPresent()
                || ClusterTags.evidence(volume).contains(cluster);
    }

    /** One trace for each existing volume of the cluster, sorted by volume id. */
    public List<Trace> traces() {
        return traces;
    }

    public List<Trace> traces(String etcd) {
        return traces.stream().filter(trace -> trace.of().etcd().equals(etcd)).toList();
    }

    /** Every restore that can be rolled back. */
    public SortedSet<String> standing() {
        SortedSet<String> standing = new TreeSet<>();
        for (Trace trace : traces) {
            standing.add(trace.retiredBy());
            if (trace.isCurrent()) {
                standing.add(trace.createdBy());
            }
        }
        standing.remove("");
        return standing;
    }

    /**
     * The name that a restore from this source must use. It is that of the unfinished or completed
     * restore, so that a repeated command finds its earlier work. If there is none, it is a new
     * name.
     *
     * @param etcds the etcd clusters to restore, or empty for all. A restore is not resumed if one
     *     of them was rolled back, because etcd may have written to the restored volumes
     */
    public String current(String source, Set<String> etcds) {
        return restoresFrom(source).reversed().stream()
                .filter(restore -> isResumable(restore) && !isRolledBack(restore, etcds))
                .findFirst()
                .orElseGet(() -> next(source));
    }

    /** The restores from this source that any tag names, oldest first. */
    private List<String> restoresFrom(String source) {
        SortedSet<Integer> numbers = new TreeSet<>();
        for (Trace trace : traces) {
            number(trace.createdBy(), source).ifPresent(numbers::add);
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

    /** The next unused name for a restore from this source. */
    public String next(String source) {
        List<String> all = restoresFrom(source);
        int last = all.isEmpty() ? 0 : number(all.getLast(), source).orElseThrow();
        return source + "." + (last + 1);
    }

    /**
     * Whether the restore still has volumes, and no later one has replaced it. {@link #current}
     * also checks for a rollback.
     */
    private boolean isResumable(String restore) {
        boolean hasCreated = false;
        boolean hasVolumes = false;
        for (Trace trace : traces) {
            if (trace.isCreatedBy(restore)) {
                if (trace.isRetired()) {
                    return false; // A later restore has replaced it.
                }
                hasCreated = true;
                hasVolumes |= trace.isCurrent();
            }
        }
        if (hasCreated) {
            return hasVolumes || hasRetired(restore);
        }
        // Either kops has deleted our tags from the new volumes, or those volumes were lost too.
        // A second loss needs a new restore.
        return hasRetired(restore) && hasTaggedVolumeFrom(OwnTags.sourceOf(restore));
    }

    private boolean hasRetired(String restore) {
        return !retiredBy(restore).isEmpty();
    }

    private boolean hasTaggedVolumeFrom(String source) {
        for (Trace trace : traces) {
            Volume volume = trace.volume();
            // A volume that the restore is about to adopt may have a mistyped value.
            boolean isTagged =
                    volume.tag(LiveTags.KUBERNETES_CLUSTER).isPresent()
                            && ClusterTags.evidence(volume).contains(cluster);
            if (isFrom(source, volume) && isTagged) {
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
        return traces.stream()
                .filter(trace -> trace.isCreatedBy(restore) && trace.isRolledBack())
                .anyMatch(trace -> etcds.isEmpty() || etcds.contains(trace.of().etcd()));
    }

    /** The volumes whose discovery tags the restore has stashed. */
    public List<Trace> retiredBy(String restore) {
        return traces.stream().filter(trace -> trace.isRetiredBy(restore)).toList();
    }

    /**
     * The volumes that the restore created. For the latest restore from a source, this includes the
     * volumes from that source that have lost our tags.
     */
    public List<Trace> createdBy(String restore) {
        Set<String> etcds = etcdsOf(restore);
        boolean isLast = isLast(restore);
        List<Trace> created = new ArrayList<>();
        for (Trace trace : traces) {
            boolean isOfEtcd = etcds.isEmpty() || etcds.contains(trace.of().etcd());
            boolean isInferred =
                    isLast && isOfEtcd && isUnattributedFrom(OwnTags.sourceOf(restore), trace);
            if (isInferred || trace.isCreatedBy(restore)) {
                created.add(trace);
            }
        }
        return created;
    }

    public List<Trace> createdBy(String restore, String etcd) {
        return createdBy(restore).stream().filter(trace -> trace.of().etcd().equals(etcd)).toList();
    }

    /** When the oldest of the restore's remaining volumes was created. */
    public Optional<Instant> begunAt(String restore) {
        return Times.earliest(createdBy(restore), Trace::createdAt);
    }

    /** The etcd clusters for which the restore created its first volume after this time. */
    public Set<String> begunSince(String restore, Instant since) {
        Set<String> etcds = new TreeSet<>();
        List<Trace> created = createdBy(restore);
        created.forEach(trace -> etcds.add(trace.of().etcd()));
        created.stream()
                .filter(trace -> !trace.createdAt().isAfter(since))
                .forEach(trace -> etcds.remove(trace.of().etcd()));
        return etcds;
    }

    /**
     * The volumes that a resumed restore can reuse for this member, according to our tags. One in
     * the state error is omitted, so that it is replaced.
     */
    public List<Volume> createdFor(String restore, Membership member) {
        List<Volume> created = new ArrayList<>();
        for (Trace trace : traces) {
            boolean isForMember = trace.isCreatedBy(restore) && trace.of().equals(member);
            boolean isInError = trace.volume().isInError();
            if (isForMember && trace.isCurrent() && !isInError) {
                created.add(trace.volume());
            }
        }
        return created;
    }

    /** The etcd clusters that the restore has changed, according to the remaining tags. */
    private Set<String> etcdsOf(String restore) {
        return traces.stream()
                .filter(trace -> trace.isCreatedBy(restore) || trace.isRetiredBy(restore))
                .map(trace -> trace.of().etcd())
                .collect(Collectors.toSet());
    }

    /** Whether the volume was created from the source, but has no tag that names a restore. */
    private boolean isUnattributedFrom(String source, Trace trace) {
        Volume volume = trace.volume();
        if (volume.tag(OwnTags.RESTORE).isPresent() || !isFrom(source, volume)) {
            return false;
        }
        if (EtcdTag.isOn(volume)) {
            return volume.hasTag(LiveTags.KUBERNETES_CLUSTER, cluster);
        }
        // The first release removed the discovery tags before it recorded a rollback.
        // If it was interrupted in between, only the Name is left.
        return VolumeName.of(volume).filter(name -> name.cluster().equals(cluster)).isPresent();
    }

    /** Whether no later restore has used the same source. */
    private boolean isLast(String restore) {
        List<String> all = restoresFrom(OwnTags.sourceOf(restore));
        String last = next(OwnTags.sourceOf(restore));
        for (String each : all) {
            last = isResumable(each) ? each : last;
        }
        boolean isNewest = !all.isEmpty() && restore.equals(all.getLast());
        return restore.equals(last) || isNewest && isHalfRolledBack(restore);
    }

    /**
     * Whether a rollback has begun, and the tagged volumes from the same source can be the rest of
     * this restore. If a rolled-back member has such a volume again, they belong to a later restore
     * instead.
     */
    private boolean isHalfRolledBack(String restore) {
        Set<Membership> rolledBack = new HashSet<>();
        Set<Membership> tagged = new HashSet<>();
        for (Trace trace : traces) {
            if (trace.isCreatedBy(restore) && trace.isRolledBack()) {
                rolledBack.add(trace.of());
            } else if (trace.hasDiscoveryTag()
                    && isUnattributedFrom(OwnTags.sourceOf(restore), trace)) {
                tagged.add(trace.of());
            }
        }
        return !rolledBack.isEmpty() && Collections.disjoint(rolledBack, tagged);
    }
}
