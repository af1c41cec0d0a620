package scripts.recovery.observe;

import account.Deleted;
import account.Snapshot;
import account.Volume;

import aws.AwsFailure;

import cluster.Clusters;
import cluster.Facts;

import ec2.ClusterSearch;
import ec2.Ec2Queries;

import tags.OwnTags;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Reads only what can have changed for one cluster since the region was searched. Nodes mount a
 * volume only if it has an etcd tag, so the look by that tag finds any second volume of a member.
 */
public final class FollowedCluster implements ClusterSearch {
    private final Ec2Queries ec2;
    private final String cluster;

    /** These volumes are read whatever their tags become. */
    private final Set<String> followed = new TreeSet<>();

    private Facts last;

    /** The volumes whose snapshots the last look has listed. */
    private Set<String> listed = Set.of();

    private Optional<List<Deleted>> recycled = Optional.empty();

    /**
     * @param region all volumes of the region, and all snapshots of the cluster
     */
    public FollowedCluster(Ec2Queries ec2, String cluster, Facts region) {
        this.ec2 = ec2;
        this.cluster = cluster;
        this.last = region;
        follow(new Clusters(region).everHad(cluster));
    }

    private void follow(Set<String> everHad) {
        for (Volume volume : last.volumes()) {
            boolean isCopy = last.sourceOf(volume).filter(everHad::contains).isPresent();
            if (everHad.contains(volume.id())
                    || isCopy
                    || Clusters.hasTagsOfNode(cluster, volume)) {
                followed.add(volume.id());
            }
        }
    }

    @Override
    public synchronized Facts facts(Set<String> also) {
        followed.addAll(also);
        Facts now =
                ec2.withNodes(
                        ec2.again(new Facts(List.of(), Map.of(), last.snapshots()), followed));
        if (followed.stream().anyMatch(id -> now.isGone(id) != last.isGone(id))) {
            recycled = Optional.empty();
        }
        listed = new Clusters(now).everHad(cluster);
        last = now.withoutSnapshots(now.snapshots().values()).withSnapshots(snapshots(now));
        follow(listed);
        return last;
    }

    /** A completed snapshot of another volume, such as a copy from another region, is kept. */
    private List<Snapshot> snapshots(Facts now) {
        List<Snapshot> snapshots = new ArrayList<>(ec2.snapshotsOfVolumes(listed));
        List<String> pending = new ArrayList<>();
        for (Snapshot known : now.snapshots().values()) {
            boolean isOrigin =
                    now.volumes().stream().anyMatch(volume -> volume.snapshot().equals(known.id()));
            if (listed.contains(known.volume()) && !isOrigin) {
                continue;
            }
            if (known.isCompleted() || known.isFailed()) {
                snapshots.add(known);
            } else {
                pending.add(known.id());
            }
        }
        snapshots.addAll(ec2.snapshots(pending));
        return snapshots;
    }

    /** Every look has them already. */
    @Override
    public Facts withAllOf(List<String> clusters, Facts facts) {
        return facts;
    }

    @Override
    public synchronized List<Snapshot> snapshotsOfVolumes(Collection<String> ids) {
        if (!listed.containsAll(ids)) {
            return ec2.snapshotsOfVolumes(ids);
        }
        return last.snapshots().values().stream()
                .filter(each -> ids.contains(each.volume()))
                .toList();
    }

    @Override
    public synchronized List<Snapshot> snapshotsOfCluster(String name) {
        return last.snapshots().values().stream()
                .filter(each -> name.equals(each.tags().get(OwnTags.CLUSTER)))
                .toList();
    }

    @Override
    public synchronized List<Impairment> impaired() {
        try {
            return ec2.impaired(listed.stream().filter(id -> !last.isGone(id)).toList());
        } catch (AwsFailure failure) {
            if (failure.kind() != AwsFailure.Kind.REJECTED) {
                throw failure;
            }
            return ec2.impaired(); // A volume was deleted since the look.
        }
    }

    /** It is listed again only after a volume of the cluster has come or gone. */
    @Override
    public synchronized List<Deleted> recycled() {
        if (recycled.isEmpty()) {
            recycled = Optional.of(ec2.recycled());
        }
        return recycled.get();
    }
}
