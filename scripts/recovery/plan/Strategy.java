package scripts.recovery.plan;

import account.Snapshot;

import cluster.EtcdCluster;

import history.RaftPosition;

import report.Problem;

import scripts.recovery.audit.CopyList;
import scripts.recovery.audit.ListedCopy;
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

import tags.ProblemCode;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * From which data each etcd cluster gets its quorum, and what that may lose.
 *
 * @param onVolumes the steps for the etcd clusters that are not rebuilt
 * @param notes what else the plan must say
 * @param doubts about the data that is there now
 */
public record Strategy(
        List<Choice> choices,
        CopyList copies,
        Recovery onVolumes,
        List<Problem> notes,
        List<Doubt> doubts) {
    static Strategy of(Recovery onVolumes) {
        return new Strategy(List.of(), CopyList.NONE, onVolumes, List.of(), List.of());
    }

    Strategy with(List<Doubt> found) {
        return new Strategy(choices, copies, onVolumes, notes, found);
    }

    Strategy withCopies(List<ListedCopy> more) {
        return new Strategy(choices, copies.plus(more), onVolumes, notes, doubts);
    }

    Strategy after(List<Step> first) {
        List<Step> all = new ArrayList<>(first);
        all.addAll(volumeSteps());
        Recovery steps =
                new Recovery(
                        all, onVolumes.recheck(), onVolumes.aid(), onVolumes.followUp(), List.of());
        return new Strategy(choices, copies, steps, notes, doubts);
    }

    /** Keeps the copies that were compared, and plans nothing. */
    Strategy postponed(List<Problem> why) {
        List<Choice> open = choices.stream().map(Choice::postponed).toList();
        List<Problem> all = new ArrayList<>(why);
        notes.stream().filter(note -> note.is(ProblemCode.NO_READABLE_COPY)).forEach(all::add);
        List<String> unusable =
                open.stream()
                        .filter(each -> each.selection().isPresent())
                        .map(Choice::etcd)
                        .toList();
        return new Strategy(open, copies.only(unusable), onVolumes.withoutSteps(), all, doubts);
    }

    /** Whether the data of this etcd cluster comes from the best of its copies. */
    public boolean comparesCopies(String etcd) {
        return selection(etcd).isPresent();
    }

    /** Whether a quorum commits, and the plan replaces its data with a better copy. */
    public boolean replacesStaleQuorum(String etcd, Observation now) {
        return now.serves(etcd) && doubts.isEmpty() && comparesCopies(etcd) && replacesData(etcd);
    }

    /** Where the WALs of the members ended when the copies were ranked. Empty if they were not. */
    public Optional<Map<String, RaftPosition>> walEnds(String etcd) {
        return selection(etcd).map(Selection::walEnds);
    }

    /** What the quorum must have that this plan forms. */
    public Optional<ExpectedData> expected(String etcd) {
        return selection(etcd).flatMap(found -> Expectations.of(found, copies));
    }

    Choice choice(String etcd) {
        return choices.stream()
                .filter(each -> each.etcd().equals(etcd))
                .findFirst()
                .orElse(Choice.onVolumes(etcd));
    }

    Optional<Selection> selection(String etcd) {
        return choice(etcd).selection();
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
        return choice(etcd).rebuild();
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

    /** The latest comparison of the S3 backup with the survivors, in this plan or before it. */
    public BackupLead backupLead(String etcd, RecoveryRecord record) {
        Optional<Boolean> isAhead = selection(etcd).flatMap(found -> found.isBackupAhead(copies));
        if (isAhead.isPresent()) {
            return isAhead.get() ? BackupLead.AHEAD : BackupLead.NOT_AHEAD;
        }
        return copies.isBackupUncompared(etcd) ? BackupLead.UNKNOWN : record.of(etcd).backupLead();
    }

    /**
     * Those of the snapshots that are pending, and whose contents can change the next steps.
     * Without a quorum, the survivors' data shows damage, membership changes and the start order.
     */
    public List<Snapshot> pendingReads(Collection<Snapshot> snapshots, Observation now) {
        boolean inspects =
                volumeSteps().stream()
                        .anyMatch(s -> s instanceof CommandStep.Verify verify && verify.inspects());
        Set<String> read = new HashSet<>();
        for (EtcdCluster etcd : now.etcds()) {
            boolean isInDoubt =
                    inspects
                            || endsWithQuestion()
                            || !now.serves(etcd.etcd()) && !Observation.isExpendable(etcd.etcd());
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
                .filter(Snapshot::isPending)
                .toList();
    }

    public boolean plans(String etcd, Predicate<Rebuild> kind) {
        return rebuild(etcd).filter(kind).isPresent();
    }
}
