package scripts.recovery.plan;

import history.RaftPosition;

import report.Problem;

import scripts.recovery.copies.Choice;
import scripts.recovery.copies.CopyList;
import scripts.recovery.copies.Doubt;
import scripts.recovery.copies.ListedCopy;
import scripts.recovery.copies.Selection;
import scripts.recovery.state.DataCopy;
import scripts.recovery.state.EtcdRecord.BackupLead;
import scripts.recovery.state.Halt;
import scripts.recovery.state.Observation;
import scripts.recovery.state.Rebuild;
import scripts.recovery.state.RecoveryRecord;

import tags.ProblemCode;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * From which data each etcd cluster gets its quorum, and what that may lose.
 *
 * @param notes what else the plan must say
 * @param doubts about the data that is there now
 */
public record Strategy(
        List<Choice> choices, CopyList copies, List<Problem> notes, List<Doubt> doubts) {
    /** Keeps the copies of which none can be used, and plans nothing. */
    Strategy postponed(Halt why) {
        List<Choice> open = choices.stream().map(Choice::postponed).toList();
        List<Problem> all = new ArrayList<>();
        all.add(
                Problem.warning(
                        why.code(), "", "Another plan follows these steps. " + why.getMessage()));
        notes.stream().filter(note -> note.is(ProblemCode.NO_READABLE_COPY)).forEach(all::add);
        List<String> unusable =
                open.stream()
                        .filter(each -> each.selection().isPresent())
                        .map(Choice::etcd)
                        .toList();
        return new Strategy(open, copies.only(unusable), all, doubts);
    }

    /** Whether the data of an etcd cluster could not be chosen. */
    public boolean isRefused() {
        return choices.isEmpty()
                || choices.stream().anyMatch(choice -> choice.refusal().isPresent());
    }

    public boolean hasDoubt(ProblemCode code) {
        return doubts.stream().anyMatch(doubt -> doubt.code() == code);
    }

    Strategy withCopies(List<ListedCopy> more) {
        return new Strategy(choices, copies.plus(more), notes, doubts);
    }

    /** Whether the data of this etcd cluster comes from the best of its copies. */
    public boolean comparesCopies(String etcd) {
        return selection(etcd).isPresent();
    }

    /** Whether a quorum commits, and the plan replaces its data with another copy. */
    public boolean replacesStaleQuorum(String etcd, Observation now) {
        return now.serves(etcd)
                && doubts.isEmpty()
                && switches(etcd)
                && selection(etcd)
                        .flatMap(Selection::used)
                        .filter(copy -> !copy.is(DataCopy.Kind.MEMBER))
                        .isPresent();
    }

    /** Where the WALs of the members ended when the copies were ranked. Empty if they were not. */
    public Optional<Map<String, RaftPosition>> walEnds(String etcd) {
        return selection(etcd).map(Selection::walEnds);
    }

    private Stream<Choice> choice(String etcd) {
        return choices.stream().filter(each -> each.etcd().equals(etcd));
    }

    public Optional<Selection> selection(String etcd) {
        return choice(etcd).findFirst().flatMap(Choice::selection);
    }

    public List<Selection> selections() {
        return choices.stream().flatMap(choice -> choice.selection().stream()).toList();
    }

    public Optional<Rebuild> rebuild(String etcd) {
        return choice(etcd).findFirst().flatMap(Choice::rebuild);
    }

    public List<Rebuild> rebuilds() {
        return choices.stream().flatMap(choice -> choice.rebuild().stream()).toList();
    }

    public boolean hasRebuilds() {
        return !rebuilds().isEmpty();
    }

    public boolean plans(String etcd, Predicate<Rebuild> kind) {
        return rebuild(etcd).filter(kind).isPresent();
    }

    public boolean switches(String etcd) {
        return plans(etcd, Rebuild::formsQuorum);
    }

    /** The latest comparison of the S3 backup with the survivors, in this plan or before it. */
    public BackupLead backupLead(String etcd, RecoveryRecord record) {
        Optional<Boolean> isAhead = selection(etcd).flatMap(found -> found.isBackupAhead(copies));
        if (isAhead.isPresent()) {
            return isAhead.get() ? BackupLead.AHEAD : BackupLead.NOT_AHEAD;
        }
        return copies.isBackupUncompared(etcd) ? BackupLead.UNKNOWN : record.of(etcd).backupLead();
    }
}
