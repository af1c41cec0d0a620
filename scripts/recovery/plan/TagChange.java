package scripts.recovery.plan;

import account.Snapshot;
import account.Trace;
import account.Volume;

import cluster.EtcdCluster;
import cluster.Facts;
import cluster.Holdings;
import cluster.Ledger;
import cluster.Verdict;

import restore.Proposal;
import restore.Proposals;
import restore.RestoreRequest.Stage;
import restore.TagFixes.ByHand;

import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.Node;
import scripts.recovery.state.Observation;

import sets.SnapshotSets;

import tags.OwnTags;
import tags.Reason;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * A command that lets the nodes find the right volumes: it corrects tags, retires a spare volume,
 * or finishes the creation of one. It is only made if that command accepts it by itself.
 *
 * @param holder the node from which the spare volume must be detached first
 */
public record TagChange(String etcd, Proposal proposal, Optional<String> holder) {
    static Optional<TagChange> next(Observation now) {
        return now.etcds().stream()
                .filter(etcd -> !etcd.isAtHome(now.facts()))
                .filter(etcd ->
                        MemberDisk.doubt(etcd).isPresent() || etcd.verdict() != Verdict.HEALTHY)
                .flatMap(etcd -> candidates(etcd, now))
                .filter(change -> change.proposal.wouldChange())
                .findFirst();
    }

    /**
     * The volume of a removed member is the evidence for a wrong member list, so tags come first.
     */
    private static Stream<TagChange> candidates(EtcdCluster etcd, Observation now) {
        Holdings holdings = Ledger.of(now.facts(), now.cluster()).holdings();
        Set<String> only = Set.of(etcd.etcd());
        Proposals proposals = proposals(now.facts(), now);
        List<Volume> volumes =
                etcd.claimsNotRetired().stream().map(EtcdCluster.Claim::volume).toList();
        Stream<Proposal> ofTags =
                Stream.concat(
                        Stream.of(proposals.ofTags(only, Optional.empty())),
                        proposals.fixes(only, Optional.empty()).sound().stream()
                                .map(fix ->
                                        proposals.ofTags(
                                                only,
                                                Optional.of(
                                                        new ByHand(
                                                                fix.volume().id(),
                                                                fix.etcd(),
                                                                fix.member())))));
        Stream<Proposal> unfinished =
                volumes.stream()
                        .map(Trace::of)
                        .filter(Trace::isStaged)
                        .flatMap(trace -> finishing(trace, now));
        return Stream.of(
                        volumes.stream()
                                .filter(each -> holdings.isSpare(each) && !holdings.isRemoved(each))
                                .flatMap(each -> retiring(etcd, each, now).stream()),
                        Stream.concat(unfinished, ofTags)
                                .map(each -> new TagChange(etcd.etcd(), each, Optional.empty())),
                        etcd.claimsNotRetired().stream()
                                .filter(claim -> isUnneeded(etcd, claim, holdings, now))
                                .flatMap(claim -> retiring(etcd, claim.volume(), now).stream()))
                .flatMap(Function.identity());
    }

    private static boolean isUnneeded(
            EtcdCluster etcd, EtcdCluster.Claim claim, Holdings holdings, Observation now) {
        Volume volume = claim.volume();
        boolean isReplaced =
                volume.isFree()
                        && now.servingNodes(etcd.etcd()).size() > 1
                        && MemberDisk.names(
                                        now.disks(etcd.etcd(), disk -> disk.serves(etcd.etcd())))
                                .contains(claim.member());
        return isReplaced
                || holdings.isSpare(volume)
                || holdings.isMisplacedSpare(etcd, volume)
                || claim.has(Reason.Code.LEFT_OVER) && now.serves(etcd.etcd());
    }

    /** Empty if a quorum needs the node that holds it. */
    private static Optional<TagChange> retiring(EtcdCluster etcd, Volume spare, Observation now) {
        Optional<String> holder = now.holderOf(spare).map(Node::id);
        if (now.commits(etcd.etcd()).needs(holder.stream().toList())) {
            return Optional.empty();
        }
        List<Volume> volumes = new ArrayList<>(now.facts().volumes());
        volumes.replaceAll(each -> holder.isPresent() && each.equals(spare) ? each.free() : each);
        return Optional.of(
                new TagChange(
                        etcd.etcd(),
                        proposals(now.facts().withVolumes(volumes), now).ofSpare(spare.id()),
                        holder));
    }

    /** The command that has created this volume finds it again. */
    private static Stream<Proposal> finishing(Trace staged, Observation now) {
        String etcd = staged.of().etcd();
        Proposals proposals = now.proposalsForRebuild();
        if (staged.volume().snapshot().isEmpty()) {
            return Stream.of(proposals.ofNothing(etcd, staged.of().member()));
        }
        String source = OwnTags.sourceOf(staged.createdBy());
        Snapshot snapshot = now.facts().snapshots().get(source);
        Proposal restore =
                snapshot == null
                        ? proposals(now.facts(), now).ofSet(source, Set.of(etcd), Stage.QUORUM)
                        : proposals.ofSnapshot(snapshot, etcd, staged.of().member());
        return Stream.of(restore, proposals.ofRollback(staged.createdBy(), Set.of(etcd)));
    }

    private static Proposals proposals(Facts facts, Observation now) {
        return new Proposals(
                facts,
                now.cluster(),
                SnapshotSets.withOtherTools(now.cluster(), facts, Optional.empty()));
    }

    public String does() {
        return switch (proposal.kind()) {
            case FIX_TAGS -> "repair the discovery tags of %s";
            case RETIRE -> "retire a volume that no member of %s needs";
            case RESTORE, CREATE_EMPTY -> "finish the new volume of %s";
            case ROLLBACK -> "roll back the unfinished restore of %s";
        };
    }
}
