package scripts.inspect;

import account.Snapshot;

import cluster.Facts;

import command.Context;

import ec2.Ec2Queries;

import report.Foreseen;
import report.Problem;

import sets.SnapshotSet;
import sets.SnapshotSets;

import tags.OwnTags;
import tags.ProblemCode;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Finds snapshots in EC2. It keeps those that --etcd selects, and refuses an unknown name. */
public record SnapshotFinder(Context ops) {
    private static final Comparator<Snapshot> BY_MEMBER =
            Comparator.comparing((Snapshot each) -> each.record().member().orElse(""))
                    .thenComparing(Snapshot::id);

    List<Snapshot> withIds(List<String> ids) {
        List<Snapshot> found = selected(ops.session().queries().snapshots(ids));
        for (String id : ids) {
            if (found.stream().noneMatch(snapshot -> snapshot.id().equals(id))) {
                throw missing(id);
            }
        }
        return found;
    }

    public List<Snapshot> ofSet(String typed) {
        String cluster = ops.namedCluster();
        Ec2Queries queries = ops.session().queries();
        List<Snapshot> found = queries.snapshotsOfSet(typed, cluster);
        if (found.isEmpty() && typed.startsWith("snap-")) {
            found = ofOtherTool(typed, cluster);
        }
        if (found.isEmpty()) {
            String meant = ops.names().set(typed, cluster, queries.snapshotsOfCluster(cluster));
            found = queries.snapshotsOfSet(meant, cluster);
        }
        List<Snapshot> selected = selected(found);
        if (selected.isEmpty()) {
            throw missing(typed);
        }
        return selected;
    }

    /** They get our tags in memory, because their own may not name a member. */
    private List<Snapshot> ofOtherTool(String name, String cluster) {
        Ec2Queries queries = ops.session().queries();
        Facts facts = queries.withAllOf(List.of(cluster), queries.volumesAndNodes());
        List<Snapshot> found = new ArrayList<>();
        for (SnapshotSet set : SnapshotSets.withOtherTools(cluster, facts, Optional.of(name))) {
            if (set.set().equals(name)) {
                for (SnapshotSet.Part part : set.parts()) {
                    found.add(
                            part.snapshot()
                                    .withTag(OwnTags.SET, name)
                                    .withTag(OwnTags.ETCD, set.etcd())
                                    .withTag(OwnTags.MEMBER, part.member()));
                }
            }
        }
        return found;
    }

    /** The name in the tags, whose capitals can differ from what was typed. */
    public static String nameOf(List<Snapshot> set) {
        return set.get(0).record().set().orElseThrow();
    }

    /** Empty for the snapshot set of another tool. */
    Optional<SnapshotSet> setBefore(String set, String etcd) {
        String cluster = ops.report().cluster();
        List<Snapshot> all = ops.session().queries().snapshotsOfCluster(cluster);
        List<SnapshotSet> sets =
                SnapshotSets.of(cluster, all).stream()
                        .filter(each ->
                                each.etcd().equals(etcd) && each.newestStartAt().isPresent())
                        .sorted(Comparator.comparing(each -> each.newestStartAt().orElseThrow()))
                        .toList();
        int index = sets.stream().map(SnapshotSet::set).toList().indexOf(set);
        return index > 0 ? Optional.of(sets.get(index - 1)) : Optional.empty();
    }

    private List<Snapshot> selected(List<Snapshot> found) {
        return found.stream().filter(this::isSelected).sorted(BY_MEMBER).toList();
    }

    private boolean isSelected(Snapshot snapshot) {
        Set<String> etcds = ops.scope().etcds();
        return etcds.isEmpty() || snapshot.record().etcd().filter(etcds::contains).isPresent();
    }

    private Foreseen missing(String name) {
        String why = "no such snapshot or snapshot set in this region";
        return ops.refuse(
                List.of(Problem.error(ProblemCode.NO_SNAPSHOT, name, why)),
                "aws ec2 describe-snapshots --owner-ids self" + ops.commands().awsOptions());
    }
}
