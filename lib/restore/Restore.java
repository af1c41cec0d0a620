package restore;

import account.Snapshot;
import account.SnapshotRecord;
import account.Trace;
import account.Volume;
import account.VolumeSpec;

import cluster.EtcdCluster;
import cluster.Facts;
import cluster.Ledger;
import cluster.Plan;
import cluster.PlannedChange;
import cluster.PlannedChange.Action;

import report.Problem;

import restore.RestorePlan.OldVolume;
import restore.RestoreRequest.GuardOverride;
import restore.RestoreRequest.Stage;

import sets.Labels;

import tags.EtcdTag;
import tags.OwnTags;
import tags.ProblemCode;
import tags.Reason;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * A restore of one or more etcd clusters: its plan, its new volumes and its refusals. All new
 * volumes are created before any old one is retired, and all old ones are retired before any new
 * one gets discovery tags.
 */
public final class Restore {
    /** The KMS key that AWS manages for EBS. Whoever may create a volume may use it. */
    public static final String MANAGED_KEY = "alias/aws/ebs";

    private final List<RestorePlan> plans;
    private final List<String> wordsToName;

    /**
     * The parameters of a CreateVolume call.
     *
     * @param spec with the snapshot's key, which works whenever the snapshot can be read
     * @param preferred the same, encrypted as the operator or the cluster spec asks
     * @param isNewlyEncrypted whether only its source is unencrypted. Both settings are then the
     *     preferred ones, because the plan has promised encryption
     * @param isKeyInSpec whether the cluster spec names the preferred key
     * @param doubtfulLabels the tags that are not among the cluster's current labels
     * @param labelsOverLimit the labels for which the volume has no room
     */
    public record NewVolume(
            VolumeSpec spec,
            VolumeSpec preferred,
            boolean isNewlyEncrypted,
            boolean isKeyInSpec,
            Map<String, String> tags,
            Set<String> doubtfulLabels,
            List<String> labelsOverLimit) {}

    /**
     * @param plans one per etcd cluster, all with the same restore name
     * @param wordsToName the options that select the set, if the operator did not name one
     */
    Restore(List<RestorePlan> plans, List<String> wordsToName) {
        this.plans = List.copyOf(plans);
        this.wordsToName = List.copyOf(wordsToName);
    }

    /** SET.N, the name by which the restore is rolled back. */
    public String id() {
        return plans.get(0).request().restore();
    }

    List<RestorePlan> plans() {
        return plans;
    }

    private List<RestoreRequest> requests() {
        return plans.stream().map(RestorePlan::request).toList();
    }

    /** The etcd clusters that get volumes, in the order of the plan. */
    public List<String> etcds() {
        return requests().stream().map(RestoreRequest::etcd).toList();
    }

    /** The etcd version of the restored data, by etcd cluster; empty if it was not recorded. */
    public Map<String, String> versions() {
        Map<String, String> versions = new LinkedHashMap<>();
        for (RestoreRequest request : requests()) {
            versions.put(request.etcd(), "");
            for (Snapshot snapshot : request.snapshotsInStage()) {
                String version = SnapshotRecord.etcdVersion(snapshot).orElse("");
                versions.replace(request.etcd(), "", version);
            }
        }
        return versions;
    }

    /** Whether the new volumes of this etcd cluster join members that keep their data. */
    public boolean keepsSurvivor(String etcd) {
        return requests().stream()
                .filter(request -> request.etcd().equals(etcd) && request.stage() != Stage.REST)
                .anyMatch(request -> !request.survivors().members().isEmpty());
    }

    /** The options that select the proposed set, for the command that applies the plan. */
    public List<String> wordsToName() {
        return wordsToName;
    }

    public Plan plan() {
        List<PlannedChange> changes = new ArrayList<>();
        plans.forEach(p -> changes.addAll(p.creations()));
        plans.forEach(p -> changes.addAll(p.retirements()));
        // Otherwise the survivors would lack a required tag as soon as a new volume has it.
        plans.forEach(p -> changes.addAll(p.survivorTaggings()));
        plans.forEach(p -> changes.addAll(p.taggings()));
        return new Plan(changes);
    }

    /** The volume that each CREATE_VOLUME of the plan creates, by its target. */
    public Map<String, NewVolume> newVolumes() {
        Map<String, NewVolume> all = new LinkedHashMap<>();
        plans.forEach(p -> all.putAll(p.newVolumes()));
        return all;
    }

    public NewVolume newVolume(String etcd, String member) {
        return newVolumes().get(RestorePlan.target(etcd, member));
    }

    /** Whether the operator has chosen the KMS key. */
    public boolean isKeyNamed() {
        return requests().get(0).wish().kmsKey().isPresent();
    }

    /** See {@link Proposal#after}. */
    Facts after(Facts facts, Instant createdAt) {
        Map<String, NewVolume> newVolumes = newVolumes();
        List<Volume> volumes = new ArrayList<>(facts.volumes());
        List<PlannedChange> tagChanges = new ArrayList<>();
        for (PlannedChange change : plan().changes()) {
            String id = idOf(change);
            if (change.action() != Action.CREATE_VOLUME) {
                tagChanges.add(change.on(id));
            } else if (change.resource().isEmpty()) {
                NewVolume created = newVolumes.get(change.target());
                volumes.add(created.spec().volume(id, createdAt, created.tags()));
            } else {
                // An earlier run has requested this volume. The plan waits for it before it tags.
                volumes.replaceAll(volume -> volume.id().equals(id) ? onceCreated(volume) : volume);
            }
        }
        return PlannedChange.applied(tagChanges, facts.withVolumes(volumes));
    }

    private static Volume onceCreated(Volume volume) {
        return volume.state().equals("creating") ? volume.free() : volume;
    }

    /** Warnings about the labels for which the new volumes have no room. */
    public List<Problem> labelsOverLimit() {
        List<Problem> warnings = new ArrayList<>();
        for (Map.Entry<String, NewVolume> each : newVolumes().entrySet()) {
            Labels.overLimit(each.getKey(), each.getValue().labelsOverLimit())
                    .ifPresent(warnings::add);
        }
        return warnings;
    }

    /** Warnings about new volumes that differ from their snapshot's source or from the spec. */
    public List<Problem> differingSettings() {
        return plans.stream().flatMap(plan -> plan.differingSettings().stream()).toList();
    }

    /** The KMS keys that may encrypt the new volumes, and that somebody can disable. */
    public Set<String> keys() {
        Set<String> keys = new TreeSet<>();
        newVolumes().values().forEach(v -> keys.add(v.spec().kmsKey()));
        newVolumes().values().forEach(v -> keys.add(v.preferred().kmsKey()));
        keys.removeAll(Set.of("", MANAGED_KEY));
        return keys;
    }

    /**
     * The longest time in seconds that a new volume takes to load at a rate in MiB/s; 0 for no
     * rate.
     */
    public long loadSeconds(int rate) {
        long longest = 0;
        for (NewVolume volume : newVolumes().values()) {
            long mib = volume.spec().settings().sizeGib() * 1024L;
            longest = Math.max(longest, rate == 0 ? 0 : (mib - 1) / rate + 1);
        }
        return longest;
    }

    /**
     * The durations that are known. CreateVolume typically takes 1.5 s, and 4 s at the 99th
     * percentile (aws-ebs-csi-driver, cloud.go). etcd-manager looks for its volume every minute
     * (boot.go, WaitForVolumes). etcd's start time depends on its data, and AWS does not document
     * the load time without an initialization rate.
     */
    public Problem expectedTime(int rate) {
        String loaded = rate == 0 ? "" : ". All data is loaded within " + loadSeconds(rate) + " s";
        return Problem.note(
                ProblemCode.EXPECTED_TIME,
                "creating the volumes takes about 5 s. A node then attaches its volume within"
                        + " a minute"
                        + loaded);
    }

    /** Warnings about the effects of {@code --discard-survivors}, and of earlier rollbacks. */
    public List<Problem> givenUp(Instant now) {
        List<Problem> warnings = new ArrayList<>();
        for (RestorePlan plan : plans) {
            if (plan.request().discardsSurvivors()) {
                plan.discoverable().forEach(volume -> warnings.add(restoredBefore(volume)));
            }
        }
        for (RestorePlan plan : plans) {
            RestoreRequest request = plan.request();
            RolledBackData rolledBack = new RolledBackData(plan.ledger().facts());
            for (Snapshot snapshot : request.snapshotsInStage()) {
                rolledBack.warning(snapshot).ifPresent(warnings::add);
            }
            Optional<Instant> newest =
                    request.sources().stream()
                            .flatMap(source -> source.snapshot().stream())
                            .map(rolledBack::timeOf)
                            .max(Comparator.naturalOrder());
            warnings.addAll(request.survivors().discardWarnings(request.etcd(), newest, now));
        }
        return warnings;
    }

    private Problem restoredBefore(Volume volume) {
        return Problem.warning(
                ProblemCode.RESTORED_BEFORE,
                volume.id(),
                volume.id()
                        + " was already restored from this snapshot set and keeps its later writes",
                "to restore it again, first run: "
                        + Rollback.inWords(id(), Trace.of(volume).of().etcd()));
    }

    /**
     * Warns about snapshots of volumes that were recreated empty. Such a set is the newest, but may
     * contain no data.
     */
    public List<Problem> maybeEmpty() {
        List<Problem> problems = new ArrayList<>();
        for (RestorePlan plan : plans) {
            Set<String> sources = new TreeSet<>();
            for (Snapshot snapshot : plan.request().snapshotsInStage()) {
                sources.add(snapshot.source());
            }
            for (OldVolume old : plan.oldVolumes()) {
                String id = old.volume().id();
                if (sources.contains(id) && old.claim().has(Reason.Code.BLANK_SUSPECT)) {
                    problems.add(
                            Problem.warning(
                                    Reason.Code.BLANK_SUSPECT,
                                    id,
                                    "the snapshot of "
                                            + id
                                            + " may hold no data, because the volume was"
                                            + " created empty. If etcd never ran on it, use"
                                            + " an older snapshot set"));
                }
            }
        }
        return problems;
    }

    /** Which members must elect a leader before any other starts. */
    public List<Problem> startOrder() {
        List<Problem> order = new ArrayList<>();
        for (RestoreRequest request : requests()) {
            boolean hasOlderMembers =
                    request.leavesRest() || !request.survivors().members().isEmpty();
            if (request.stage() == Stage.QUORUM && hasOlderMembers) {
                order.add(startOrder(request));
            }
        }
        return order;
    }

    private static Problem startOrder(RestoreRequest request) {
        String first = String.join(" and ", request.startFirst());
        String basis = request.isInspected() ? ". This order is based on their WALs" : "";
        String advice = request.isInspected() ? "" : ". To find the newest WAL, add --inspect";
        return Problem.note(
                ProblemCode.START_ORDER,
                request.etcd(),
                request.etcd()
                        + ": "
                        + first
                        + " must elect a leader before other members get volumes"
                        + basis,
                ProblemCode.START_ORDER.remedy() + advice);
    }

    /**
     * The failed safety checks.
     *
     * @param unusableKeys the KMS keys that EC2 cannot use, with their states
     */
    public List<Problem> refusals(Map<String, String> unusableKeys) {
        List<Problem> refusals = new ArrayList<>();
        plans.forEach(p -> refusals.addAll(RestoreGuards.check(p, unusableKeys)));
        refusals.addAll(checkPredictedStatus(refusals.isEmpty()));
        return refusals;
    }

    /**
     * Checks the volumes as they would be after all changes.
     *
     * @param hasPassedGuards if false, the plan is already refused and only duplicates are checked
     */
    private List<Problem> checkPredictedStatus(boolean hasPassedGuards) {
        Ledger ledger = plans.get(0).ledger();
        Facts before = ledger.facts();
        Facts after = after(before, ledger.clusters().lastSeen().plusSeconds(1));
        List<EtcdCluster> statuses = plans.stream().map(RestorePlan::status).toList();
        PredictedStatus predicted = new PredictedStatus(statuses, after, ledger.cluster());
        Set<String> tagged = new TreeSet<>();
        for (PlannedChange change : plan().changes()) {
            if (change.after().containsKey(EtcdTag.key(change.etcd()))) {
                tagged.add(idOf(change));
            }
        }
        List<Problem> refusals =
                new ArrayList<>(predicted.duplicates(tagged, Reason.Code.DUPLICATE_NAME));
        if (hasPassedGuards && refusals.isEmpty()) {
            refusals.addAll(predicted.refusals());
        }
        if (requests().get(0).overrides().contains(GuardOverride.INTO_LIVE_QUORUM)) {
            refusals.removeIf(p -> p.is(Reason.Code.BEHIND_QUORUM));
        }
        return refusals;
    }

    private String idOf(PlannedChange change) {
        return change.resource().isEmpty() ? change.target() + " of " + id() : change.resource();
    }

    /** Whether a second command must restore the remaining members. */
    public boolean leavesRest() {
        return requests().stream().anyMatch(RestoreRequest::leavesRest);
    }

    /**
     * Why the plan can be shown but not yet applied.
     *
     * @param isPlanNamed whether the operator gave the plan id, and has therefore seen the plan
     */
    public List<Problem> refusalsToAct(boolean isPlanNamed) {
        if (!wordsToName.isEmpty()) {
            return List.of(RestoreGuards.setNotNamed(OwnTags.sourceOf(id())));
        }
        return isPlanNamed
                ? List.of()
                : RestoreGuards.clusterNotFound(plans.get(0)).stream().toList();
    }
}
