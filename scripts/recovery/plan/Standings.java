package scripts.recovery.plan;

import cluster.CommandWords;
import cluster.Facts;
import cluster.Problem;
import cluster.ProblemCode;
import cluster.Snapshot;
import cluster.SnapshotRecord;

import restore.Proposals;

import scripts.recovery.plan.ListedCopy.Standing;
import scripts.recovery.state.DataCopy;
import scripts.recovery.state.Halt;
import scripts.recovery.state.Lead;
import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.Observation;
import scripts.recovery.state.Rebuild;

import sets.RecoveryPoint;
import sets.RecoveryPoint.DataLoss;
import sets.SnapshotSet;
import sets.SnapshotSets;

import steps.CommandStep;
import steps.Step;

import store.BackupStore;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Compares every copy of an etcd cluster with the data that a choice keeps. {@link UnreadVolumes}
 * adds the volumes that no node can read.
 *
 * @param usual the steps on volumes, if nothing were done on the nodes
 */
record Standings(RebuildSources sources, Observation now, Strategy usual, Choice choice) {
    /** etcd-manager takes a backup this often. A smaller lead over a snapshot is not a decision. */
    private static final Duration BACKUP_INTERVAL = Duration.ofMinutes(15);

    private String etcd() {
        return choice.etcd();
    }

    /** The choice, with the data loss that the comparison shows. */
    Choice withLoss() {
        return choice.rebuild()
                .filter(rebuild -> !rebuild.keepsData() && !ahead().isEmpty())
                .filter(rebuild -> rebuild.loss().compareTo(DataLoss.POSSIBLE) < 0)
                .map(rebuild -> choice.with(rebuild.with(DataLoss.POSSIBLE)))
                .orElse(choice);
    }

    /**
     * @param steps those on volumes that the plan takes
     */
    List<ListedCopy> list(List<Step> steps) throws Halt {
        List<ListedCopy> list = new ArrayList<>();
        for (Problem warning : byTime(steps)) {
            list.add(ListedCopy.of(etcd(), warning.resource(), Standing.AHEAD, warning));
        }
        ahead().forEach(copy -> list.add(ofAhead(copy)));
        boolean replacesDatabase = choice.rebuild().filter(Rebuild::replacesDatabase).isPresent();
        Expectations.listed(etcd(), now, replacesDatabase).ifPresent(list::add);
        if (!replacesDatabase) {
            now.disks(etcd()).forEach(disk -> ofReplacedMember(disk).ifPresent(list::add));
        }
        if (choice.selection().isEmpty()) {
            return list;
        }
        Selection selection = choice.selection().get();
        // Members that elect a leader by themselves have every acknowledged write.
        if (choice.lacksCopy() || !onlyStarts() && !Observation.isExpendable(etcd())) {
            selection
                    .uncompared()
                    .forEach(copy -> ofUncompared(copy, selection).ifPresent(list::add));
        }
        if (etcd().equals(Reset.ETCD) && choice.refusal().isEmpty()) {
            list.addAll(new OlderCopies(sources, now).listed(choice));
        }
        return list;
    }

    /** A start leaves it to the members' own history, so only a certain lead counts against it. */
    private List<DataCopy> ahead() {
        if (choice.selection().isEmpty() || choice.refusal().isPresent()) {
            return List.of();
        }
        List<DataCopy> ahead = new ArrayList<>(choice.selection().get().ahead());
        if (onlyStarts()) {
            boolean areAllRead = ranking().survivors().stream().allMatch(DataCopy::isRead);
            ahead.removeIf(copy -> !areAllRead || isAbandoned(copy));
        }
        return ahead;
    }

    private Ranking ranking() {
        return choice.selection().orElseThrow().ranking();
    }

    private boolean isAbandoned(DataCopy copy) {
        return ranking().standing(copy) == Ranking.Standing.ABANDONED;
    }

    private boolean onlyStarts() {
        boolean restoresVolumes = !choice.isOnNodes() && usual.restoresQuorum(etcd());
        return !restoresVolumes && choice.rebuild().filter(Rebuild::formsQuorum).isEmpty();
    }

    private ListedCopy ofAhead(DataCopy copy) {
        String why =
                isAbandoned(copy)
                        ? "It may be from a history that a restore has replaced."
                        : copy.flaw();
        String summary =
                ("The " + copy.description() + " has writes that the plan does not keep. " + why)
                        .strip();
        boolean isDamaged =
                copy.origin() == Rebuild.Origin.MEMBER_FILES
                        || copy.is(DataCopy.Kind.SNAPSHOT) && !copy.isRead();
        String resource = copy.is(DataCopy.Kind.S3_BACKUP) ? etcd() : copy.name();
        String hint = "To restore it instead, add --to " + CommandWords.quoted(copy.name());
        Problem warning =
                isDamaged
                        ? Problem.warning(ProblemCode.WRITES_NOT_SAVED, resource, summary)
                        : Problem.warning(Selection.codeOfNewer(copy), resource, summary, hint);
        return ListedCopy.of(etcd(), copy.name(), Standing.AHEAD, warning);
    }

    private Optional<ListedCopy> ofUncompared(DataCopy copy, Selection selection) {
        Snapshot snapshot = now.facts().snapshots().get(copy.name());
        if (snapshot != null && copy.position().isEmpty()) {
            return new UnreadVolumes(sources, now, choice).ofSnapshot(copy, snapshot);
        }
        ProblemCode code =
                switch (copy.origin()) {
                    case S3_BACKUP -> ProblemCode.BACKUP_NOT_COMPARED;
                    case MEMBER_FILES -> ProblemCode.WRITES_NOT_SAVED;
                    default -> ProblemCode.SNAPSHOT_NOT_COMPARED;
                };
        Optional<DataCopy> unreadSurvivor =
                selection.used().filter(used -> copy.isRead() && !used.isRead());
        String why =
                copy.hasDamagedWal() ? "Its WAL is damaged." : unreadSurvivor.orElse(copy).flaw();
        String summary = "It is unknown whether the " + copy.description() + " has later writes. ";
        String name = snapshot == null ? copy.name() : SnapshotRecord.sourceVolume(snapshot);
        ListedCopy unread =
                ListedCopy.unread(etcd(), name, Problem.warning(code, etcd(), summary + why));
        return Optional.of(
                unreadSurvivor.isPresent() && !copy.hasDamagedWal()
                        ? unread.because(ListedCopy.Obstacle.NOT_YET).pending(Optional.empty())
                        : unread);
    }

    private Optional<ListedCopy> ofReplacedMember(MemberDisk disk) {
        List<String> replaced = choice.rebuild().map(Rebuild::discarded).orElse(List.of());
        return disk.volume()
                .filter(any -> replaced.contains(disk.member()))
                .map(volume -> now.leads().get(volume.id()))
                .map(lead -> ofLead(etcd(), disk.member(), disk.volumeId(), lead, disk.volumeId()));
    }

    /** For a member that was compared with a serving quorum. */
    static ListedCopy ofLead(String etcd, String member, String volume, Lead lead, String target) {
        String summary = etcd + "/" + member + " may have writes that the plan does not keep. ";
        String hint = "To restore its data instead, add --to " + CommandWords.quoted(target);
        Problem warning =
                Problem.warning(
                        ProblemCode.WRITES_NOT_SAVED, volume, summary + lead.evidence(), hint);
        return switch (lead.kind()) {
            case COMMITTED, POSSIBLE -> ListedCopy.of(etcd, volume, Standing.AHEAD, warning);
            case UNREAD -> ListedCopy.unread(etcd, volume, warning);
            case TOO_OLD -> ListedCopy.of(etcd, volume, Standing.INCLUDED, warning);
        };
    }

    /** The copies that only their listing places: the Recycle Bin, and what a restore skips. */
    private List<Problem> byTime(List<Step> steps) {
        List<Problem> warnings = new ArrayList<>();
        boolean replacesData = choice.rebuild().isPresent();
        for (Step step : steps) {
            warnings.addAll(warnings(now.problems(), ProblemCode.NEWEST_SET));
            for (RecoveryPoint point : step.recoveryPoints()) {
                if (point.etcd().equals(etcd())
                        && point.loss() != DataLoss.NONE
                        && step instanceof CommandStep.Change change) {
                    warnings.addAll(newerSets(change.proposal().facts(), point));
                    newerBackup(point).ifPresent(warnings::add);
                    replacesData = true;
                }
            }
        }
        if (replacesData) {
            warnings.addAll(warnings(now.problems(), ProblemCode.IN_RECYCLE_BIN));
        }
        return warnings;
    }

    private static List<Problem> warnings(List<Problem> problems, ProblemCode code) {
        return problems.stream()
                .filter(each -> each.is(code) && each.severity() != Problem.Severity.NOTE)
                .toList();
    }

    private List<Problem> newerSets(Facts facts, RecoveryPoint point) {
        List<SnapshotSet> sets =
                SnapshotSets.withOtherTools(now.cluster(), facts, Optional.empty());
        Proposals proposals = new Proposals(facts, now.cluster(), sets);
        String source = point.source().orElseThrow().name();
        return warnings(proposals.givenUp(source), ProblemCode.NEWEST_SET);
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
