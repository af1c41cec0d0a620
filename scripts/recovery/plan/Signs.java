package scripts.recovery.plan;

import cluster.CommandWords;
import cluster.Facts;

import report.Problem;

import restore.Proposals;

import scripts.recovery.audit.ListedCopy;
import scripts.recovery.state.DataCopy;
import scripts.recovery.state.Halt;
import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.Observation;
import scripts.recovery.state.Rebuild;

import sets.RecoveryPoint;
import sets.SnapshotSet;
import sets.SnapshotSets;

import steps.CommandStep;
import steps.Step;

import store.BackupStore;

import tags.ProblemCode;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The signs of later writes that do not come from reading a copy. No proof overrules them. */
record Signs(RebuildSources sources, Observation now, Choice choice) {
    /** etcd-manager takes a backup this often. A smaller lead over a snapshot is not a decision. */
    static final Duration BACKUP_INTERVAL = Duration.ofMinutes(15);

    private String etcd() {
        return choice.etcd();
    }

    /**
     * @param steps those on volumes that the plan takes
     */
    List<ListedCopy> all(List<Step> steps) throws Halt {
        List<ListedCopy> list = new ArrayList<>();
        for (Problem warning : byTime(steps)) {
            list.add(ListedCopy.of(etcd(), warning.resource(), ListedCopy.Standing.AHEAD, warning));
        }
        choice.selection().ifPresent(found -> list.addAll(rolledBack(found)));
        boolean replacesDatabase = choice.rebuild().filter(Rebuild::replacesDatabase).isPresent();
        Expectations.listed(etcd(), now, replacesDatabase).ifPresent(list::add);
        if (!replacesDatabase) {
            now.disks(etcd()).forEach(disk -> ofReplacedMember(disk).ifPresent(list::add));
        }
        boolean choosesMain = etcd().equals(Reset.ETCD) && choice.selection().isPresent();
        if (choosesMain && choice.refusal().isEmpty()) {
            list.addAll(new OlderCopies(sources, now).listed(choice));
        }
        boolean isReset =
                list.stream().anyMatch(copy -> copy.is(ListedCopy.Standing.OTHER_CLUSTER))
                        || choice.refusal()
                                .filter(halt -> halt.code() == ProblemCode.CLUSTER_RESET)
                                .isPresent();
        list.addAll(new CopiesOutOfReach(now, choice).all(steps, isReset));
        return list;
    }

    /** Their tags give them up, but they are newer than the snapshot that is restored. */
    private List<ListedCopy> rolledBack(Selection selection) {
        Optional<DataCopy> used = selection.used().filter(copy -> copy.is(DataCopy.Kind.SNAPSHOT));
        List<ListedCopy> list = new ArrayList<>();
        for (DataCopy copy : selection.ranking().copies()) {
            if (copy.isRolledBack() && used.filter(it -> it.lacksWritesOf(copy)).isPresent()) {
                String summary =
                        copy.name()
                                + ", of a restore that was rolled back, has writes that the plan does not keep.";
                String hint = "To restore it instead, add --to " + copy.name();
                Problem warning =
                        Problem.warning(ProblemCode.NEWEST_SET, copy.name(), summary, hint);
                list.add(ListedCopy.of(etcd(), copy.name(), ListedCopy.Standing.AHEAD, warning));
            }
        }
        return list;
    }

    private Optional<ListedCopy> ofReplacedMember(MemberDisk disk) {
        List<String> replaced = choice.rebuild().map(Rebuild::discarded).orElse(List.of());
        return disk.volume()
                .filter(any -> replaced.contains(disk.member()))
                .map(volume -> now.leads().get(volume.id()))
                .map(lead ->
                        ListedCopy.ofLead(
                                etcd(), disk.member(), disk.volumeId(), lead, disk.volumeId()));
    }

    /** The newer copies that a restore of volumes skips. */
    private List<Problem> byTime(List<Step> steps) {
        List<Problem> warnings = new ArrayList<>();
        for (Step step : steps) {
            warnings.addAll(newestSet(now.problems()));
            for (RecoveryPoint point : step.recoveryPoints()) {
                if (point.etcd().equals(etcd())
                        && point.loss() != RecoveryPoint.DataLoss.NONE
                        && step instanceof CommandStep.Change change) {
                    warnings.addAll(newerSets(change.proposal().facts(), point));
                    newerBackup(point).ifPresent(warnings::add);
                }
            }
        }
        return warnings;
    }

    private static List<Problem> newestSet(List<Problem> problems) {
        return problems.stream()
                .filter(each -> each.is(ProblemCode.NEWEST_SET))
                .filter(each -> each.severity() != Problem.Severity.NOTE)
                .toList();
    }

    private List<Problem> newerSets(Facts facts, RecoveryPoint point) {
        List<SnapshotSet> sets =
                SnapshotSets.withOtherTools(now.cluster(), facts, Optional.empty());
        Proposals proposals = new Proposals(facts, now.cluster(), sets);
        String source = point.source().orElseThrow().name();
        return newestSet(proposals.givenUp(source));
    }

    private Optional<Problem> newerBackup(RecoveryPoint point) {
        Instant limit = point.source().orElseThrow().at().plus(BACKUP_INTERVAL);
        Optional<BackupStore> store = now.store(etcd());
        boolean isNewer = store.flatMap(BackupStore::newestAt).filter(limit::isBefore).isPresent();
        boolean hasSurvivor = !point.survivors().isEmpty();
        if (!isNewer || hasSurvivor || Observation.isExpendable(etcd())) {
            return Optional.empty();
        }
        String backup = store.get().newest().orElseThrow();
        String summary = "The S3 backup " + backup + " is newer than the snapshots.";
        String hint = "To restore it instead, add --to " + CommandWords.quoted(backup);
        return Optional.of(Problem.warning(ProblemCode.BACKUP_NEWER, etcd(), summary, hint));
    }
}
