package scripts.recovery.plan;

import cluster.Facts;
import cluster.Problem;
import cluster.ProblemCode;

import restore.Proposal;
import restore.Proposals;

import scripts.recovery.state.DataCopy;
import scripts.recovery.state.ExpectedData;
import scripts.recovery.state.Lead;
import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.Observation;
import scripts.recovery.state.Rebuild;

import sets.RecoveryPoint;
import sets.RecoveryPoint.DataLoss;
import sets.SnapshotSets;

import steps.CommandStep;
import steps.Step;

import store.BackupStore;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Answers whether the result holds the best copy's writes, for every plan and before every step.
 * Each sign of later writes is a risk. No data is given up and no API server starts until the
 * operator has accepted it.
 *
 * @param usual the steps on volumes, if nothing were done on the nodes
 */
public record Gate(Observation now, Strategy usual) {
    /** etcd-manager takes a backup this often. A smaller lead over a snapshot is not a decision. */
    private static final Duration BACKUP_INTERVAL = Duration.ofMinutes(15);

    /** The same choice, with the data loss that its comparison shows. */
    Choice pass(Choice choice) {
        return choice.rebuild()
                .filter(rebuild -> !rebuild.keepsData() && !ahead(choice).isEmpty())
                .filter(rebuild -> rebuild.loss().compareTo(DataLoss.POSSIBLE) < 0)
                .map(rebuild -> choice.with(rebuild.with(DataLoss.POSSIBLE)))
                .orElse(choice);
    }

    /**
     * @param steps those on volumes that the plan takes
     */
    Verdict judge(Choice choice, List<Step> steps) {
        String etcd = choice.etcd();
        List<DataCopy> ahead = ahead(choice);
        List<Problem> risks = new ArrayList<>(newerBackups(etcd, steps));
        boolean leavesBackup = !risks.isEmpty() || hasBackup(ahead);
        ahead.forEach(copy -> risks.add(leftBehind(copy, choice)));
        if (choice.rebuild().filter(Rebuild::replacesDatabase).isEmpty()) {
            risks.addAll(ofReplacedMembers(choice, Lead.Kind.POSSIBLE));
            if (!hasBegun(choice)) {
                risks.addAll(ofReplacedMembers(choice, Lead.Kind.WAL_DAMAGED));
            }
            missedByQuorum(etcd).ifPresent(risks::add);
            leavesBackup |= missed(etcd, now).filter(ExpectedData::isBackup).isPresent();
        }
        Set<Verdict.Finding> findings = EnumSet.noneOf(Verdict.Finding.class);
        if (!risks.isEmpty()) {
            findings.add(Verdict.Finding.LEAVES_WRITES);
        }
        if (leavesBackup) {
            findings.add(Verdict.Finding.LEAVES_BACKUP);
        }
        if (!onlyStarts(choice)
                && hasBackup(choice.selection().map(Selection::uncompared).orElse(List.of()))) {
            findings.add(Verdict.Finding.BACKUP_NOT_COMPARED);
        }
        if (choice.rebuild().isPresent()) {
            risks.addAll(inRecycleBin());
        }
        return new Verdict(etcd, findings, risks, notes(choice));
    }

    /** A confirmed replacement is finished, even if the release that began it gave no warning. */
    private boolean hasBegun(Choice choice) {
        return now.record()
                .of(choice.etcd())
                .begun()
                .map(Rebuild::key)
                .equals(choice.rebuild().map(Rebuild::key));
    }

    private static boolean hasBackup(List<DataCopy> copies) {
        return copies.stream().anyMatch(copy -> copy.is(DataCopy.Kind.S3_BACKUP));
    }

    /** The copies that could not be compared. */
    private List<Problem> notes(Choice choice) {
        List<Problem> notes = new ArrayList<>(ofReplacedMembers(choice, Lead.Kind.TOO_OLD));
        if (hasBegun(choice)) {
            notes.addAll(ofReplacedMembers(choice, Lead.Kind.WAL_DAMAGED));
        }
        if (choice.rebuild().filter(Rebuild::replacesDatabase).isPresent()) {
            missedByQuorum(choice.etcd())
                    .map(
                            each ->
                                    new Problem(
                                            each.code(),
                                            each.severity(),
                                            each.resource(),
                                            each.summary(),
                                            "This plan replaces the quorum's data."))
                    .ifPresent(notes::add);
        }
        if (!onlyStarts(choice)) {
            choice.selection().map(Selection::notes).ifPresent(notes::addAll);
        }
        return notes;
    }

    /**
     * The highest revision that the new quorum must have. A survivor that cannot be read before it
     * starts is compared in this way afterwards.
     */
    static Optional<ExpectedData> expected(Selection selection) {
        Ranking ranking = selection.ranking();
        List<DataCopy> copies = new ArrayList<>(selection.used().stream().toList());
        ranking.copies().stream()
                .filter(copy -> ranking.standing(copy) == Ranking.Standing.NOT_COMPARED)
                .filter(copy -> !selection.ahead().contains(copy) && !isRestoredOver(copy, ranking))
                .forEach(copies::add);
        return copies.stream()
                .map(
                        copy ->
                                new ExpectedData(
                                        copy.name(),
                                        copy.description(),
                                        copy.is(DataCopy.Kind.S3_BACKUP),
                                        copy.revision()))
                .max(Comparator.comparing(ExpectedData::revision));
    }

    /** Whoever restored all volumes after this copy was made has chosen to give it up. */
    private static boolean isRestoredOver(DataCopy copy, Ranking ranking) {
        return ranking.survivors().stream()
                .flatMap(survivor -> survivor.volume().stream())
                .allMatch(volume -> volume.createdAt().isAfter(copy.seenAt()));
    }

    /** The copy that the record expects, if a quorum serves less than that. */
    public static Optional<ExpectedData> missed(String etcd, Observation now) {
        long revision = now.serves(etcd) ? now.revision(etcd).orElse(0) : 0;
        return now.record()
                .of(etcd)
                .expected()
                .filter(data -> revision > 0 && data.revision() > revision);
    }

    /**
     * Whether members that start now could elect a leader without the best copy's writes. Raft
     * prevents that only while no member has lost its data.
     */
    public static boolean mayElectStaleData(String etcd, RecoveryPlan plan) {
        boolean hasDamagedMember =
                plan.now().disks(etcd).stream().anyMatch(disk -> disk.is(MemberDisk.Kind.DAMAGED));
        boolean mayBeBehind =
                plan.strategy()
                        .selection(etcd)
                        .map(Selection::maySurvivorsBeBehind)
                        .orElse(!plan.failedVolumes().isEmpty());
        return !plan.now().serves(etcd)
                && (hasDamagedMember
                        || mayBeBehind
                        || plan.has(Action.AWAIT_FAILED_SNAPSHOTS, etcd));
    }

    Optional<Problem> missedByQuorum(String etcd) {
        Optional<ExpectedData> missed = missed(etcd, now);
        if (missed.isEmpty()) {
            return Optional.empty();
        }
        long revision = now.revision(etcd).orElseThrow();
        ExpectedData data = missed.get();
        return Optional.of(
                Problem.warning(
                        data.isBackup() ? ProblemCode.BACKUP_NEWER : ProblemCode.WRITES_NOT_SAVED,
                        data.isBackup() ? etcd : data.name(),
                        "The %s is at revision %d, and the quorum is only at %d."
                                .formatted(data.description(), data.revision(), revision),
                        "To restore it instead, add --to " + data.name()));
    }

    private List<Problem> ofReplacedMembers(Choice choice, Lead.Kind kind) {
        List<String> replaced = choice.rebuild().map(Rebuild::discarded).orElse(List.of());
        List<Problem> found = new ArrayList<>();
        for (MemberDisk disk : now.disks(choice.etcd())) {
            Optional<Lead> lead = now.lead(disk, kind);
            if (lead.isPresent() && replaced.contains(disk.member())) {
                found.add(
                        Problem.warning(
                                ProblemCode.WRITES_NOT_SAVED,
                                disk.volumeId(),
                                "%s/%s may have writes that the plan does not keep. %s"
                                        .formatted(
                                                choice.etcd(),
                                                disk.member(),
                                                lead.get().evidence()),
                                "To restore its data instead, add --to " + disk.volumeId()));
            }
        }
        return found;
    }

    /** A start leaves it to the members' own history, so only a certain lead counts against it. */
    private List<DataCopy> ahead(Choice choice) {
        if (choice.selection().isEmpty() || choice.refusal().isPresent()) {
            return List.of();
        }
        Ranking ranking = choice.selection().get().ranking();
        List<DataCopy> ahead = new ArrayList<>(choice.selection().get().ahead());
        if (onlyStarts(choice)) {
            boolean areAllRead = ranking.survivors().stream().allMatch(DataCopy::isRead);
            ahead.removeIf(
                    copy -> !areAllRead || ranking.standing(copy) == Ranking.Standing.ABANDONED);
        }
        return ahead;
    }

    private boolean onlyStarts(Choice choice) {
        boolean restoresVolumes = !choice.isOnNodes() && usual.restoresQuorum(choice.etcd());
        return !restoresVolumes && choice.rebuild().filter(Rebuild::formsQuorum).isEmpty();
    }

    private static Problem leftBehind(DataCopy copy, Choice choice) {
        Ranking.Standing standing = choice.selection().orElseThrow().ranking().standing(copy);
        String why =
                standing == Ranking.Standing.ABANDONED
                        ? "It may be from a history that a restore has replaced."
                        : copy.flaw();
        String summary =
                ("The " + copy.description() + " has writes that the plan does not keep. " + why)
                        .strip();
        if (copy.origin() == Rebuild.Origin.MEMBER_FILES
                || copy.is(DataCopy.Kind.SNAPSHOT) && !copy.isRead()) {
            return Problem.warning(ProblemCode.WRITES_NOT_SAVED, copy.name(), summary);
        }
        return Problem.warning(
                Selection.codeOfNewer(copy),
                copy.is(DataCopy.Kind.S3_BACKUP) ? choice.etcd() : copy.name(),
                summary,
                "To restore it instead, add --to " + copy.name());
    }

    /** For the steps on volumes, which know only the times of copies that were not read. */
    List<Problem> risks(List<Step> steps) {
        List<Problem> risks = new ArrayList<>();
        if (!steps.isEmpty()) {
            risks.addAll(warnings(now.problems(), ProblemCode.NEWEST_SET));
        }
        for (Step step : steps) {
            for (RecoveryPoint point : step.recoveryPoints()) {
                if (point.loss() != DataLoss.NONE && step instanceof CommandStep.Change change) {
                    risks.addAll(leftBehind(change.proposal(), point));
                    risks.addAll(inRecycleBin());
                }
            }
        }
        return risks.stream().distinct().toList();
    }

    private List<Problem> inRecycleBin() {
        return warnings(now.problems(), ProblemCode.IN_RECYCLE_BIN);
    }

    private static List<Problem> warnings(List<Problem> problems, ProblemCode code) {
        return problems.stream()
                .filter(p -> p.code().equals(code.word()) && p.severity() != Problem.Severity.NOTE)
                .toList();
    }

    private List<Problem> leftBehind(Proposal proposal, RecoveryPoint point) {
        Facts facts = proposal.facts();
        Proposals proposals =
                new Proposals(
                        facts,
                        now.cluster(),
                        SnapshotSets.withOtherTools(now.cluster(), facts, Optional.empty()));
        String source = point.source().orElseThrow().name();
        return warnings(proposals.givenUp(source), ProblemCode.NEWEST_SET);
    }

    private List<Problem> newerBackups(String etcd, List<Step> steps) {
        return steps.stream()
                .flatMap(step -> step.recoveryPoints().stream())
                .filter(point -> point.loss() != DataLoss.NONE)
                .flatMap(
                        point ->
                                now
                                        .store(etcd)
                                        .flatMap(store -> newerBackup(store, point))
                                        .stream())
                .toList();
    }

    /** Only main counts, because nothing depends on the contents of events. */
    private static Optional<Problem> newerBackup(BackupStore store, RecoveryPoint point) {
        Instant limit = point.source().orElseThrow().at().plus(BACKUP_INTERVAL);
        boolean isOfMain = store.etcd().equals("main") && point.etcd().equals("main");
        if (!isOfMain
                || !point.survivors().isEmpty()
                || store.newestAt().filter(limit::isBefore).isEmpty()) {
            return Optional.empty();
        }
        String backup = store.newest().orElseThrow();
        return Optional.of(
                new Problem(
                        ProblemCode.BACKUP_NEWER.word(),
                        Problem.Severity.WARNING,
                        store.etcd(),
                        "The S3 backup " + backup + " is newer than the snapshots.",
                        "To restore it instead, add --to " + backup));
    }
}
