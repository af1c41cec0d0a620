package steps;

import cluster.EtcdCluster;
import cluster.QuorumJudgement;

import restore.Proposals;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * The table of findings. The first row that applies to the cluster as it is now names the step.
 *
 * @param selected the selected etcd clusters; empty for all
 * @param isInspected whether this run reads snapshots
 */
public record NextStep(
        QuorumJudgement judgement,
        Set<String> selected,
        Proposals.Options options,
        boolean isInspected) {

    /**
     * Suspect volumes are read first, because every other step relies on the tags. Volumes come
     * before nodes, so that nodes are not launched only to be stopped again.
     *
     * @return empty if every member runs on a usable volume
     */
    public Optional<Step> find() {
        Situation now = new Situation(judgement, selected, options, isInspected);
        VolumeRows volumes = new VolumeRows(now, judgement.ledger().facts());
        MemberRows members = new MemberRows(now, judgement.ledger().facts());
        List<Function<EtcdCluster, Optional<Step>>> table =
                List.of(
                        volumes::stuckAttachment,
                        volumes::unfinishedRestore,
                        volumes::suspectVolumes,
                        volumes::wrongTags,
                        volumes::spareVolume,
                        members::twoVolumesOnNode,
                        members::emptyMembers,
                        volumes::lostQuorum,
                        volumes::oneWrongTag,
                        members::unsafeStart,
                        members::stoppedMembers,
                        members::lostMember,
                        members::missingNodes);
        List<EtcdCluster> sick =
                judgement.judge(selected).stream().filter(etcd -> !members.isWell(etcd)).toList();
        for (Function<EtcdCluster, Optional<Step>> row : table) {
            for (EtcdCluster etcd : sick) {
                Optional<Step> step = row.apply(etcd);
                if (step.isPresent()) {
                    return step;
                }
            }
        }
        return sick.stream().max(Comparator.comparing(EtcdCluster::verdict)).map(now::decision);
    }
}
