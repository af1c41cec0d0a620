package scripts.recovery.plan;

import cluster.Facts;
import cluster.Problem;
import cluster.ProblemCode;

import restore.Proposal;
import restore.Proposals;

import scripts.recovery.state.Observation;

import sets.RecoveryPoint;
import sets.RecoveryPoint.DataLoss;
import sets.SnapshotSets;

import steps.CommandStep;
import steps.Step;

import store.BackupStore;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Finds the signs of newer data than a plan would bring back. */
record Risks(Observation now) {
    /** etcd-manager takes a backup this often. A smaller lead over a snapshot is not a decision. */
    private static final Duration BACKUP_INTERVAL = Duration.ofMinutes(15);

    List<Problem> of(List<Step> steps) {
        List<Problem> risks = new ArrayList<>();
        if (!steps.isEmpty()) {
            risks.addAll(warnings(now.problems(), ProblemCode.NEWEST_SET));
        }
        for (Step step : steps) {
            for (RecoveryPoint point : step.recoveryPoints()) {
                if (point.loss() != DataLoss.NONE && step instanceof CommandStep.Change change) {
                    risks.addAll(leftBehind(change.proposal(), point));
                    risks.addAll(inRecycleBin());
                    now.stores().forEach(store -> newerBackup(store, point).ifPresent(risks::add));
                }
            }
        }
        return risks.stream().distinct().toList();
    }

    List<Problem> of(Choice choice) {
        List<Problem> risks = new ArrayList<>();
        if (choice.rebuild().isPresent()) {
            choice.selection().map(Selection::risks).ifPresent(risks::addAll);
            risks.addAll(inRecycleBin());
        }
        return risks;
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
