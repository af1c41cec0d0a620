package steps;

import account.Volume;

import cluster.Content;
import cluster.EtcdCluster;
import cluster.EtcdCluster.Claim;
import cluster.Facts;
import cluster.Unread;
import cluster.Verdict;

import tags.EtcdTag;
import tags.ProblemCode;
import tags.Reason.Code;
import tags.ReportCode;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Plans the steps that snapshot and inspect volumes. Only the methods that begin with {@code add}
 * change the plan. The first three are the planner's rules, and return whether they added a step.
 */
record InspectionSteps(PlanBuilder plan) {
    private static final ReportCode[] RESOLVED_BY_INSPECTION = {
        ProblemCode.EVIDENCE_DISAGREES,
        ProblemCode.MEMBERS_UNPROVEN,
        ProblemCode.MEMBER_UNPROVEN,
        ProblemCode.SURVIVOR_UNCLEAR,
        Code.BLANK_SUSPECT,
        Code.DUPLICATE_MEMBER
    };

    /** The remaining volumes may be the only copy of the data, and a snapshot does no harm. */
    boolean addSaveIfNeeded() {
        if (!needsSave()) {
            return false;
        }
        addSave();
        return true;
    }

    /** Blocks all other steps until the suspect volumes are inspected and the result is clear. */
    boolean addStepsForSuspects() {
        SuspectVolumes suspects = new SuspectVolumes(plan);
        if (suspects.isEmpty()) {
            return false;
        }
        SnapshotCoverage coverage = coverage();
        Map<String, Unread> failedReads = failedReads(suspects.claims());
        boolean isOutdated = coverage.isOutdated(ids(suspects.compared()));
        // A new snapshot may be readable, but it does not help if access is denied.
        boolean mayRetryHelp = isOutdated && !failedReads.containsValue(Unread.DENIED);
        if (!failedReads.isEmpty() && !mayRetryHelp) {
            addTagRepairOrQuestion(suspects, failedReads);
            return true;
        }
        if (needsInspection(isOutdated)) {
            addInspection(suspects, isOutdated);
            return true;
        }
        List<Volume> unresolved = suspects.unresolved(coverage);
        if (unresolved.isEmpty()) {
            return false;
        }
        addRetryOrQuestion(suspects, unresolved, coverage);
        return true;
    }

    /** Avoids asking the operator something that the data may answer. */
    boolean addInspectionBeforeQuestion() {
        if (plan.hasInspectionStep() || !mayInspectionHelp()) {
            return false;
        }
        List<Claim> claims = plan.worst().claimsNotRetired();
        Map<String, Unread> failedReads = failedReads(claims);
        if (failedReads.containsValue(Unread.DENIED)) {
            plan.endWith(Question.withCause(plan.question(), failedReads));
            return true;
        }
        boolean isOutdated = coverage().isOutdated(ids(claims));
        if (!needsInspection(isOutdated)) {
            return false;
        }
        if (isOutdated && !isSaved()) {
            addSave();
        }
        plan.endWith(new CheckSteps(plan).inspection());
        return true;
    }

    private void addTagRepairOrQuestion(SuspectVolumes suspects, Map<String, Unread> failedReads) {
        boolean hasAddedRepair = false;
        if (suspects.onlyLackTags()) {
            hasAddedRepair = new TagSteps(plan).fixTags();
        }
        if (!hasAddedRepair) {
            plan.endWith(Question.unknownData(failedReads));
        }
    }

    /** An inspection is worth repeating if nodes had only just attached the volumes. */
    private void addRetryOrQuestion(
            SuspectVolumes suspects, List<Volume> unresolved, SnapshotCoverage coverage) {
        List<Volume> tooEarly = unresolved.stream().filter(coverage::isTooEarly).toList();
        if (tooEarly.isEmpty() || plan.hasInspectionStep()) {
            plan.endWith(plan.question());
            return;
        }
        Set<String> down = etcdsThatCannotResync(tooEarly);
        if (down.isEmpty()) {
            addWait(coverage.conclusiveAt(tooEarly));
            addInspection(suspects, true);
        } else {
            // A snapshot after detaching confirms that the volumes are blank, without a wait.
            plan.stopAll(down);
        }
    }

    /**
     * The steps after an inspection are only a preview, because they are planned again from its
     * result. Volumes that {@code kops update} has recreated are expected to be blank. Any other
     * suspect volume ends the preview.
     */
    private void addInspection(SuspectVolumes suspects, boolean needsNewSnapshots) {
        if (needsNewSnapshots && !isSaved()) {
            addSave();
        }
        Step inspection = new CheckSteps(plan).inspection();
        List<Claim> unknown = suspects.unknown();
        if (unknown.stream().allMatch(claim -> claim.has(Code.BLANK_SUSPECT))) {
            plan.add(inspection, assumingBlank(unknown.stream().map(Claim::volume).toList()));
        } else {
            plan.endWith(inspection);
        }
    }

    private void addSave() {
        plan.steps()
                .add(new CommandStep.Save(plan.state().cluster(), "save the surviving volumes"));
    }

    private void addWait(Instant until) {
        Duration remaining = Duration.between(plan.state().now(), until);
        if (remaining.isNegative()) {
            return;
        }
        Duration limit = Duration.ofMinutes(remaining.toMinutes() + 1);
        String does = "wait for the newly attached volumes to resync";
        plan.steps().add(new CommandStep.Wait(plan.state().cluster(), limit, does));
    }

    private boolean needsSave() {
        boolean areHealthy =
                plan.selected().stream().allMatch(etcd -> etcd.verdict() == Verdict.HEALTHY);
        if (areHealthy || isSaved()) {
            return false;
        }
        SnapshotCoverage coverage = coverage();
        return !coverage.isComplete() || coverage.isOutdated(readAsBlank());
    }

    /** Whether a step snapshots all volumes, and no later step detaches a blank one. */
    private boolean isSaved() {
        boolean isSaved = false;
        for (Step step : plan.steps()) {
            isSaved |= step instanceof CommandStep.Save;
            isSaved &= !step.leavesEtcdStopped() || readAsBlank().isEmpty();
        }
        return isSaved;
    }

    /** An S3 restore may have written to these after their snapshots and before etcd stopped. */
    private Set<String> readAsBlank() {
        Map<String, Content> read = new HashMap<>(plan.facts().contents());
        read.values().removeIf(content -> content.kind() != Content.Kind.BLANK);
        return read.keySet();
    }

    private boolean needsInspection(boolean areSnapshotsOutdated) {
        boolean isCurrent = plan.state().isInspected() && !areSnapshotsOutdated;
        return !isCurrent && !plan.hasInspectionStep();
    }

    private boolean mayInspectionHelp() {
        if (plan.refusals().stream().anyMatch(refusal -> refusal.is(RESOLVED_BY_INSPECTION))) {
            return true;
        }
        // If only the start order is unclear, no command was refused.
        return plan.refusals().isEmpty()
                && plan.selected().stream().allMatch(etcd -> etcd.counted() >= etcd.quorum());
    }

    /** The etcd clusters of these volumes whose other volumes do not form a quorum. */
    private Set<String> etcdsThatCannotResync(List<Volume> volumes) {
        PlanningState without = plan.state().with(assumingBlank(volumes));
        Set<String> down = new TreeSet<>();
        for (EtcdCluster etcd : plan.selected()) {
            // stop_etcd finds the volumes by their etcd tag.
            String key = EtcdTag.key(etcd.etcd());
            boolean canDetach = volumes.stream().anyMatch(volume -> volume.tag(key).isPresent());
            if (canDetach && !without.quorum(etcd).mayBeUp()) {
                down.add(etcd.etcd());
            }
        }
        return down;
    }

    private Facts assumingBlank(List<Volume> volumes) {
        Map<String, Content> blank = new HashMap<>();
        volumes.forEach(volume -> blank.put(volume.id(), new Content(Content.Kind.BLANK, "")));
        return plan.withContents(blank);
    }

    /** Why snapshots of these volumes could not be read, by volume. */
    private Map<String, Unread> failedReads(List<Claim> claims) {
        Map<String, Unread> unread = new TreeMap<>(plan.facts().unread());
        unread.keySet().retainAll(ids(claims));
        return unread;
    }

    private SnapshotCoverage coverage() {
        return new SnapshotCoverage(plan.state(), plan.selected());
    }

    private static Set<String> ids(List<Claim> claims) {
        return claims.stream().map(claim -> claim.volume().id()).collect(Collectors.toSet());
    }
}
