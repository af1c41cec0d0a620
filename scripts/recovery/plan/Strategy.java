package scripts.recovery.plan;

import cluster.EtcdCluster;
import cluster.Problem;
import cluster.ProblemCode;
import cluster.RaftPosition;
import cluster.Snapshot;

import scripts.recovery.state.EtcdRecord.BackupLead;
import scripts.recovery.state.ExpectedData;
import scripts.recovery.state.Observation;
import scripts.recovery.state.Rebuild;
import scripts.recovery.state.RecoveryRecord;

import sets.RecoveryPoint;

import steps.CommandStep;
import steps.QuestionStep;
import steps.Recovery;
import steps.Step;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * From which data each etcd cluster gets its quorum, and what that may lose.
 *
 * @param onVolumes the steps for the etcd clusters that are not rebuilt
 * @param risks signs of newer data, which a person must accept
 * @param notes what else the plan must say
 * @param doubts about the data that is there now
 */
public record Strategy(
        List<Choice> choices,
        List<Verdict> verdicts,
        Recovery onVolumes,
        List<Problem> risks,
        List<Problem> notes,
        List<Doubt> doubts) {
    static Strategy of(Recovery onVolumes) {
        return new Strategy(List.of(), List.of(), onVolumes, List.of(), List.of(), List.of());
    }

    Strategy with(List<Doubt> found) {
        return new Strategy(choices, verdicts, onVolumes, risks, notes, found);
    }

    Strategy withRisks(List<Problem> more) {
        return new Strategy(
                choices,
                verdicts,
                onVolumes,
                Stream.concat(risks.stream(), more.stream()).distinct().toList(),
                notes,
                doubts);
    }

    Strategy after(List<Step> first) {
        List<Step> all = new ArrayList<>(first);
        all.addAll(volumeSteps());
        Recovery steps =
                new Recovery(
                        all, onVolumes.recheck(), onVolumes.aid(), onVolumes.followUp(), List.of());
        return new Strategy(choices, verdicts, steps, risks, notes, doubts);
    }

    /** Keeps the copies that were compared, and plans nothing. */
    Strategy postponed(List<Problem> why) {
        List<Choice> open =
                choices.stream()
                        .map(
                                each ->
                                        new Choice(
                                                each.etcd(),
                                                false,
                                                Optional.empty(),
                                                each.selection()
                                                        .filter(found -> found.used().isEmpty()),
                                                Optional.empty()))
                        .toList();
        List<Problem> all = new ArrayList<>(why);
        notes.stream().filter(note -> note.is(ProblemCode.NO_READABLE_COPY)).forEach(all::add);
        return new Strategy(open, List.of(), onVolumes.withoutSteps(), List.of(), all, doubts);
    }

    /** Whether the data of this etcd cluster comes from the best of its copies. */
    public boolean comparesCopies(String etcd) {
        return selection(etcd).isPresent();
    }

    /** Where the WALs of the members ended when the copies were ranked. Empty if they were not. */
    public Optional<Map<String, RaftPosition>> walEnds(String etcd) {
        return selection(etcd).map(Selection::walEnds);
    }

    /** What the quorum must have that this plan forms. */
    public Optional<ExpectedData> expected(String etcd) {
        return selection(etcd).flatMap(Gate::expected);
    }

    /** Whether the gate has found a copy that is ahead, or may be. */
    public boolean mayLeaveWrites(String etcd) {
        return etcdsWith(Verdict.Finding.LEAVES_WRITES).contains(etcd);
    }

    private List<String> etcdsWith(Verdict.Finding finding) {
        return verdicts.stream()
                .filter(each -> each.findings().contains(finding))
                .map(Verdict::etcd)
                .toList();
    }

    /** Whether the quorum lacks writes of the S3 backup, so that its revision goes back. */
    public boolean leavesBackupBehind(String etcd) {
        return etcdsWith(Verdict.Finding.LEAVES_BACKUP).contains(etcd);
    }

    Optional<Selection> selection(String etcd) {
        return selections().stream().filter(each -> each.ranking().etcd().equals(etcd)).findFirst();
    }

    public List<Rebuild> rebuilds() {
        return choices.stream().flatMap(choice -> choice.rebuild().stream()).toList();
    }

    /** The etcd clusters whose steps follow from what the nodes report. */
    public List<String> onNodes() {
        return choices.stream().filter(Choice::isOnNodes).map(Choice::etcd).toList();
    }

    public List<Selection> selections() {
        return choices.stream().flatMap(choice -> choice.selection().stream()).toList();
    }

    public boolean hasRebuilds() {
        return !rebuilds().isEmpty();
    }

    public Optional<Rebuild> rebuild(String etcd) {
        return rebuilds().stream().filter(rebuild -> rebuild.etcd().equals(etcd)).findFirst();
    }

    boolean replacesData(String etcd) {
        return rebuild(etcd).filter(rebuild -> !rebuild.keepsData()).isPresent();
    }

    public List<Step> volumeSteps() {
        return onVolumes.steps();
    }

    boolean restoresQuorum(String etcd) {
        return volumeSteps().stream().anyMatch(step -> step.restoresQuorum(etcd));
    }

    /** The steps that create or retag volumes. */
    public List<CommandStep.Change> changes() {
        return volumeSteps().stream()
                .filter(CommandStep.Change.class::isInstance)
                .map(CommandStep.Change.class::cast)
                .toList();
    }

    /** The worst result of the restores of volumes, for each etcd cluster. */
    List<RecoveryPoint> restorePoints() {
        Map<String, RecoveryPoint> worst = new LinkedHashMap<>();
        for (Step step : volumeSteps()) {
            for (RecoveryPoint point : step.recoveryPoints()) {
                worst.merge(point.etcd(), point, Strategy::worse);
            }
        }
        return List.copyOf(worst.values());
    }

    private static RecoveryPoint worse(RecoveryPoint one, RecoveryPoint other) {
        return other.loss().compareTo(one.loss()) > 0 ? other : one;
    }

    /** A question can only be the last step. */
    public boolean endsWithQuestion() {
        return volumeSteps().stream().anyMatch(QuestionStep.class::isInstance);
    }

    /** Whether the steps end by asking for a backup, because no snapshot set can be restored. */
    public boolean asksForBackup() {
        return volumeSteps().stream().anyMatch(Strategy::asksForBackup);
    }

    private static boolean asksForBackup(Step step) {
        return step instanceof QuestionStep asked && asked.question().asksForBackup();
    }

    /** The etcd clusters whose survivors could not be compared with the S3 backup. */
    public List<String> notCompared() {
        return etcdsWith(Verdict.Finding.BACKUP_NOT_COMPARED);
    }

    /** The latest comparison of the S3 backup with the survivors, in this plan or before it. */
    public BackupLead backupLead(String etcd, RecoveryRecord record) {
        Optional<Boolean> isAhead = selection(etcd).flatMap(Selection::isBackupAhead);
        if (isAhead.isPresent()) {
            return isAhead.get() ? BackupLead.AHEAD : BackupLead.NOT_AHEAD;
        }
        return notCompared().contains(etcd) ? BackupLead.UNKNOWN : record.of(etcd).backupLead();
    }

    /**
     * Those of the snapshots that are pending, and whose contents can change the next steps.
     * Without a quorum, the survivors' data shows damage, membership changes and the start order.
     */
    public List<String> pendingReads(Collection<Snapshot> snapshots, Observation now) {
        boolean inspects =
                volumeSteps().stream()
                        .anyMatch(s -> s instanceof CommandStep.Verify verify && verify.inspects());
        Set<String> read = new HashSet<>();
        for (EtcdCluster etcd : now.etcds()) {
            boolean isInDoubt = inspects || endsWithQuestion() || !now.serves(etcd.etcd());
            if (isInDoubt && !etcd.isAtHome(now.facts())) {
                etcd.claimsNotRetired().forEach(claim -> read.add(claim.volume().id()));
            }
        }
        // The snapshot of a failed volume may never complete.
        now.record()
                .etcds()
                .forEach(etcd -> etcd.volumeRepairs().forEach(each -> read.remove(each.volume())));
        return snapshots.stream()
                .filter(snapshot -> read.contains(snapshot.volume()))
                .filter(snapshot -> !snapshot.isCompleted() && !snapshot.isFailed())
                .map(Snapshot::id)
                .toList();
    }
}
