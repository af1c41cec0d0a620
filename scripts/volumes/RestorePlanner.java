package scripts.volumes;

import account.Snapshot;
import account.VolumeSpec;

import apply.VolumeChanges;

import cluster.Facts;

import command.Context;

import image.Inspection;

import report.Problem;

import restore.Proposal;
import restore.Proposals;
import restore.RestoreRequest.GuardOverride;
import restore.RestoreRequest.Stage;

import sets.SnapshotSet;
import sets.SnapshotSets;

import tags.ProblemCode;

import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Resolves the typed names once, and then proposes the same restore for any facts. */
public final class RestorePlanner {
    /**
     * What the operator has asked for. Without a set or a member, the latest restorable set is
     * proposed. A member without a snapshot gets an empty volume.
     *
     * @param overrides the safety checks that the operator has disabled
     */
    public record Request(
            Optional<String> set,
            Optional<String> snapshot,
            Optional<String> member,
            Stage stage,
            VolumeSpec.Wish wish,
            Set<GuardOverride> overrides) {
        boolean isEmptyVolume() {
            return member.isPresent() && snapshot.isEmpty();
        }
    }

    private final Context ops;
    private final String cluster;
    private final Request request;
    private final Proposals.Options options;
    private final List<SnapshotSet> sets;
    private final Optional<String> set;
    private final Optional<String> member;
    private final Optional<Snapshot> snapshot;

    /**
     * @throws report.Foreseen if the named set or snapshot does not exist
     */
    public RestorePlanner(Context ops, Facts facts, Request request, Inspection inspection) {
        this.ops = ops;
        this.request = request;
        cluster = ops.namedCluster();
        options =
                new Proposals.Options(
                        ops.scope().generation(),
                        request.wish(),
                        request.overrides(),
                        inspection::proof);
        sets = SnapshotSets.withOtherTools(cluster, facts, request.set());
        set =
                request.set()
                        .map(typed ->
                                ops.names()
                                        .set(typed, cluster, sets.stream().map(SnapshotSet::set)));
        member = request.member().map(typed -> ops.names().member(typed, facts, cluster));
        snapshot = request.snapshot().map(this::find);
    }

    private Snapshot find(String id) {
        List<Snapshot> found = ops.session().queries().snapshots(List.of(id));
        if (found.isEmpty()) {
            String why = "the snapshot was not found in this region";
            throw VolumeChanges.refuse(
                    ops,
                    Problem.error(
                            ProblemCode.NO_SNAPSHOT, id, why, "check the account and the region"));
        }
        return found.get(0);
    }

    Proposal propose(Facts facts) {
        Proposals proposals = proposals(facts);
        Set<String> etcds = ops.scope().etcds();
        if (request.isEmptyVolume()) {
            return proposals.ofNothing(etcds, member.orElseThrow());
        }
        if (snapshot.isPresent()) {
            return proposals.ofSnapshot(
                    snapshot.get(), etcds.iterator().next(), member.orElseThrow());
        }
        return set.isPresent()
                ? proposals.ofSet(set.get(), etcds, request.stage())
                : proposals.ofNewest(etcds, request.stage());
    }

    Proposals proposals(Facts facts) {
        return new Proposals(facts, cluster, sets, options);
    }

    Request request() {
        return request;
    }

    /** All snapshot sets of the cluster, latest first. */
    List<SnapshotSet> sets() {
        return sets;
    }

    /** The set from --set, spelled as in its tags. */
    Optional<String> namedSet() {
        return set;
    }
}
