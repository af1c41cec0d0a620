package sets;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

import tags.EtcdTag;
import cluster.Facts;
import account.Instance;
import account.Snapshot;
import tags.ValueForms;
import account.Volume;
import cluster.EtcdCluster;
import cluster.EtcdCluster.Claim;
import tags.Reason;
import cluster.Clusters;

/**
 * The API calls that snapshot every etcd volume of one kops cluster, as near to one moment as EC2 allows.
 *
 * @param calls       one call each, to be made side by side
 * @param impossible volumes in a state of which EC2 takes no snapshot
 * @param standing   what the set has already; the same command again adds only what is missing
 */
public record SnapshotPlan(List<SnapshotCall> calls, List<Source> impossible, Map<Source, Snapshot> standing) {
    public static final SnapshotPlan NOTHING = new SnapshotPlan(List.of(), List.of(), Map.of());
    /** EC2 takes no more exclusions in one CreateSnapshots (API reference, InstanceSpecification). */
    private static final int MOST_EXCLUSIONS = 40;

    /**
     * A volume and the member that it holds; an empty member when nothing tells.
     *
     * @param isMaybeEmpty whether the volume was made empty after the member had data
     */
    public record Source(Volume volume, String etcd, String member, List<String> members, boolean isMaybeEmpty) {
    }

    /**
     * One call. With an instance: CreateSnapshots, which takes all its etcd volumes at one instant. Without an instance
     * (empty): CreateSnapshot of the only source.
     *
     * @param excluded volumes of the instance that hold no etcd member; the API excludes the root volume by a switch of its own
     */
    public record SnapshotCall(String instance, List<Source> sources, List<String> excluded) {
        public List<String> volumes() {
            return sources.stream().map(s -> s.volume().id()).toList();
        }
    }

    /** @param ofSet the snapshots that the set holds */
    public static SnapshotPlan of(Clusters index, List<EtcdCluster> judged, List<Snapshot> ofSet) {
        Facts facts = index.facts();
        List<Source> all = sources(index, judged);
        Map<Source, Snapshot> standing = standing(all, ofSet);
        List<Source> impossible = new ArrayList<>();
        Map<String, List<Source>> byInstance = new LinkedHashMap<>();
        List<SnapshotCall> calls = new ArrayList<>();
        for (Source source : all) {
            Optional<Instance> holder = facts.holderOf(source.volume());
            if (standing.containsKey(source)) {
                continue;
            }
            if (!source.volume().isReadable()) {
                impossible.add(source);
            } else if (holder.isEmpty() || source.isMaybeEmpty()) {
                // Only this call writes all tags at once, so that no interruption leaves a snapshot without maybe-empty.
                calls.add(new SnapshotCall("", List.of(source), List.of()));
            } else {
                byInstance.computeIfAbsent(holder.get().id(), id -> new ArrayList<>()).add(source);
            }
        }
        byInstance.forEach((instance, sources) -> {
            List<String> excluded = others(facts, facts.instances().get(instance), sources);
            if (excluded.size() <= MOST_EXCLUSIONS) {
                calls.add(new SnapshotCall(instance, sources, excluded));
            } else {
                sources.forEach(s -> calls.add(new SnapshotCall("", List.of(s), List.of())));
            }
        });
        return new SnapshotPlan(List.copyOf(calls), impossible, standing);
    }

    /**
     * Every volume of the cluster with a trace of a member: duplicates and near misses too, since anyone may be needed. What a
     * removed member left is no part of a set. Of a volume without tags nothing is recorded, since nobody knows whose it is.
     */
    public static List<Source> sources(Clusters index, List<EtcdCluster> judged) {
        Map<String, Source> sources = new LinkedHashMap<>();
        for (EtcdCluster etcd : judged) {
            for (Claim claim : etcd.claimsNotRetired()) {
                Volume volume = claim.volume();
                boolean isLeftOver = claim.has(Reason.Code.LEFT_OVER);
                if (isLeftOver && !mayHaveServed(volume, etcd, index.facts())) {
                    continue;
                }
                boolean isUnexplained = claim.isMisnamed() && !etcd.membersExpected().contains(claim.member());
                if (isLeftOver || isUnexplained || claim.has(Reason.Code.UNTAGGED)) {
                    sources.putIfAbsent(volume.id(), new Source(volume, "", "", List.of(), false));
                } else if (index.isHome(volume, etcd.cluster())) {
                    sources.putIfAbsent(volume.id(), new Source(volume, etcd.etcd(), claim.member(), etcd.membersExpected(),
                            !etcd.hasData(claim.member()) && claim.has(Reason.Code.BLANK_SUSPECT)));
                }
            }
        }
        for (String cluster : judged.stream().map(EtcdCluster::cluster).distinct().toList()) {
            for (Volume volume : index.volumes(cluster)) {
                // No etcd cluster claims it, but its key may be a member's, mistyped.
                boolean hasIgnoredKey = ValueForms.ignoredKeys(volume.tags()).stream().anyMatch(EtcdTag::isKey);
                if (hasIgnoredKey && index.isHome(volume, cluster)) {
                    sources.putIfAbsent(volume.id(), new Source(volume, "", "", List.of(), false));
                }
            }
        }
        return List.copyOf(sources.values());
    }

    /** The members' volumes that are in another zone than their nodes. Only a new snapshot can take all their data there. */
    public static List<String> stranded(List<EtcdCluster> judged) {
        return judged.stream().flatMap(etcd -> etcd.members().stream()).flatMap(member -> member.claims().stream())
                .filter(claim -> claim.has(Reason.Code.WRONG_ZONE)).map(claim -> claim.volume().id()).toList();
    }

    /** Whether nodes may have gone on with what a removed member left. Only the data tells, which is read in snapshots. */
    private static boolean mayHaveServed(Volume left, EtcdCluster etcd, Facts facts) {
        boolean isAmongMembers = etcd.members().stream().anyMatch(member -> member.zone().equals(left.zone()));
        return isAmongMembers && etcd.running(facts).isEmpty();
    }

    /** The snapshot that stands for each source: of several snapshots of one volume, the earliest that did not fail. */
    private static Map<Source, Snapshot> standing(List<Source> sources, List<Snapshot> snapshots) {
        Map<Source, Snapshot> standing = new LinkedHashMap<>();
        for (Source source : sources) {
            for (Snapshot snapshot : snapshots) {
                if (snapshot.volume().equals(source.volume().id()) && !snapshot.isFailed()) {
                    standing.merge(source, snapshot, SnapshotPlan::earlier);
                }
            }
        }
        return standing;
    }

    private static Snapshot earlier(Snapshot one, Snapshot other) {
        return other.startAt().isBefore(one.startAt()) ? other : one;
    }

    private static List<String> others(Facts facts, Instance instance, List<Source> sources) {
        SortedSet<String> others = new TreeSet<>();
        for (Volume volume : facts.volumes()) {
            for (Volume.Attachment attachment : volume.attachments()) {
                boolean isThere = attachment.holds() && attachment.instance().equals(instance.id());
                if (isThere && !attachment.device().equals(instance.rootDevice())) {
                    others.add(volume.id());
                }
            }
        }
        sources.forEach(source -> others.remove(source.volume().id()));
        return List.copyOf(others);
    }
}
