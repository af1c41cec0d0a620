package restore;

import cluster.EtcdCluster;
import cluster.EtcdTag;
import cluster.Facts;
import cluster.Ledger;
import cluster.Plan;
import cluster.PlannedChange;
import cluster.PlannedChange.Action;
import cluster.Problem;
import cluster.ProblemCode;
import cluster.Reason;
import cluster.Restores;
import cluster.Snapshot;
import cluster.SnapshotRecord;
import cluster.Volume;
import cluster.VolumeName;

import restore.RestorePlan.Old;
import restore.RestoreRequest.GuardOverride;
import restore.RestoreRequest.Stage;

import sets.Labels;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * A restore of one or several etcd clusters as a whole: its plan, what the new volumes are made of,
 * and what speaks against it. No volume is retired before all new volumes are there, and none gets
 * live tags before all old ones are retired.
 */
public final class Restore {
    private final List<RestorePlan> plans;
    private final List<String> wordsToName;

    /**
     * What CreateVolume is asked for, beside what the plan shows.
     *
     * @param doubtfulLabels the tags that are not among the cluster's current labels
     * @param labelsOverLimit the labels for which the volume has no room
     */
    public record NewVolume(
            VolumeSpec spec,
            Map<String, String> tags,
            Set<String> doubtfulLabels,
            List<String> labelsOverLimit) {}

    /**
     * @param plans one per etcd cluster, all of the same name
     * @param wordsToName words that name the set, where it was chosen because nobody named one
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

    /**
     * By etcd cluster, the version of etcd whose data the new volumes hold; empty where nobody
     * recorded it.
     */
    public Map<String, String> versions() {
        Map<String, String> versions = new LinkedHashMap<>();
        for (RestoreRequest request : requests()) {
            versions.put(request.etcd(), "");
            for (Snapshot snapshot : request.stagedSnapshots()) {
                String version = SnapshotRecord.etcdVersion(snapshot).orElse("");
                versions.replace(request.etcd(), "", version);
            }
        }
        return versions;
    }

    /** The set that was proposed, as words for the command line that carries the restore out. */
    public List<String> wordsToName() {
        return wordsToName;
    }

    public Plan plan() {
        List<PlannedChange> changes = new ArrayList<>();
        plans.forEach(p -> changes.addAll(p.creations()));
        plans.forEach(p -> changes.addAll(p.retirements()));
        // Else the volumes that are left would lack a tag as soon as a new one is live.
        plans.forEach(p -> changes.addAll(p.completions()));
        plans.forEach(p -> changes.addAll(p.publications()));
        return new Plan(changes);
    }

    /** What each CREATE_VOLUME of the plan makes, by its target. */
    public Map<String, NewVolume> newVolumes() {
        Map<String, NewVolume> all = new LinkedHashMap<>();
        plans.forEach(p -> all.putAll(p.newVolumes()));
        return all;
    }

    /**
     * What EC2 would say once every change was made. A new volume is free, and is named after its
     * member and the restore, since nobody knows its id.
     */
    Facts after(Facts facts, Instant madeAt) {
        Map<String, NewVolume> news = newVolumes();
        List<Volume> volumes = new ArrayList<>(facts.volumes());
        List<PlannedChange> ofTags = new ArrayList<>();
        for (PlannedChange change : plan().changes()) {
            String id = idOf(change);
            if (change.action() != Action.CREATE_VOLUME) {
                ofTags.add(change.on(id));
            } else if (change.resource().isEmpty()) {
                NewVolume made = news.get(change.target());
                volumes.add(made.spec().volume(id, madeAt, made.tags()));
            }
        }
        return PlannedChange.applied(ofTags, facts.withVolumes(volumes));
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

    /** The KMS keys that encrypt the new volumes. */
    public Set<String> keys() {
        Set<String> keys = new TreeSet<>();
        newVolumes().values().forEach(v -> keys.add(v.spec().kmsKey()));
        keys.remove("");
        return keys;
    }

    /**
     * The longest time in seconds that a new volume takes to load at a rate in MiB/s; 0 for no
     * rate.
     */
    public long loadSeconds(int rate) {
        long longest = 0;
        for (NewVolume volume : newVolumes().values()) {
            long mib = volume.spec().sizeGib() * 1024L;
            longest = Math.max(longest, rate == 0 ? 0 : (mib - 1) / rate + 1);
        }
        return longest;
    }

    /**
     * How long each step takes that has a known time. CreateVolume is done after 1.5 s, and 99 of
     * 100 times after 4 s (aws-ebs-csi-driver, cloud.go). etcd-manager looks for its volume each
     * minute (boot.go, WaitForVolumes). How long etcd takes to start depends on its data, and how
     * long EC2 takes to load the data without a rate is not said anywhere.
     */
    public Problem expectedTime(int rate) {
        String loaded = rate == 0 ? "" : ". All data is loaded within " + loadSeconds(rate) + " s";
        return Problem.note(
                ProblemCode.EXPECTED_TIME,
                "creating the volumes takes about 5 s. A node then attaches its volume within"
                        + " a minute"
                        + loaded);
    }

    /** What is given up by going back in time on purpose. */
    public List<Problem> givenUp(Instant now) {
        List<Problem> givenUp = new ArrayList<>();
        for (RestorePlan plan : plans) {
            if (plan.request().discards()) {
                plan.live().forEach(volume -> givenUp.add(restoredBefore(volume)));
            }
        }
        for (RestoreRequest request : requests()) {
            Optional<Instant> newest =
                    request.pieces().stream()
                            .flatMap(piece -> piece.snapshot().stream())
                            .map(Snapshot::startAt)
                            .max(Comparator.naturalOrder());
            givenUp.addAll(request.survivors().givenUp(request.etcd(), newest, now));
        }
        return givenUp;
    }

    private Problem restoredBefore(Volume volume) {
        return Problem.warning(
                ProblemCode.RESTORED_BEFORE,
                volume.id(),
                volume.id()
                        + " was already restored from this snapshot set and keeps its later writes",
                "to restore it again, first run: restore-volume --rollback " + id());
    }

    /**
     * Snapshots of volumes that were made empty after their members had data. Such a set is the
     * newest, and may hold nothing.
     */
    public List<Problem> maybeEmpty() {
        List<Problem> problems = new ArrayList<>();
        for (RestorePlan plan : plans) {
            Set<String> sources = new TreeSet<>();
            for (Snapshot snapshot : plan.request().stagedSnapshots()) {
                sources.add(SnapshotRecord.sourceVolume(snapshot));
            }
            for (Old old : plan.olds()) {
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

    /**
     * The command lines that tell Terraform of each new volume, also of those that an earlier run
     * made.
     */
    public List<Problem> inTerraform(List<PlannedChange> done) {
        return inTerraform(done, Set.of());
    }

    /**
     * @param encrypted the volumes that EC2 encrypted although they were requested unencrypted
     */
    public List<Problem> inTerraform(List<PlannedChange> done, Set<String> encrypted) {
        List<PlannedChange> changes = new ArrayList<>(plan().changes());
        changes.addAll(done);
        Set<Problem> lines = new LinkedHashSet<>();
        for (PlannedChange change : changes) {
            if (change.action() == Action.CREATE_VOLUME && !change.resource().isEmpty()) {
                lines.add(inTerraform(change, encrypted.contains(change.resource())));
            }
        }
        return List.copyOf(lines);
    }

    private Problem inTerraform(PlannedChange change, boolean isEncryptedByEc2) {
        String warning =
                ". WARNING: EC2 encrypted this volume. Set encryptedVolume: true in the cluster"
                        + " spec first, or the next terraform apply replaces it with a blank one";
        String cluster = plans.get(0).request().cluster();
        VolumeName name = new VolumeName(change.member(), change.etcd(), cluster);
        String address = name.inTerraform();
        return Problem.note(
                ProblemCode.TERRAFORM,
                change.resource(),
                "if you use Terraform, import the new "
                        + change.etcd()
                        + "/"
                        + change.member()
                        + " volume"
                        + (isEncryptedByEc2 ? warning : ""),
                "terraform state rm "
                        + address
                        + " && terraform import "
                        + address
                        + " "
                        + change.resource());
    }

    /** Which members must have a leader before any other starts. */
    public List<Problem> startOrder() {
        List<Problem> order = new ArrayList<>();
        for (RestoreRequest request : requests()) {
            boolean isOlderLeft = request.leavesRest() || !request.survivors().members().isEmpty();
            if (request.stage() == Stage.QUORUM && isOlderLeft) {
                order.add(startOrder(request));
            }
        }
        return order;
    }

    private static Problem startOrder(RestoreRequest request) {
        String first = String.join(" and ", request.startFirst());
        String proof = request.isProved() ? ". This order is based on their WALs" : "";
        String better = request.isProved() ? "" : ". To find the newest WAL, add --inspect";
        return Problem.note(
                ProblemCode.START_ORDER,
                request.etcd(),
                request.etcd()
                        + ": "
                        + first
                        + " must elect a leader before other members get volumes"
                        + proof,
                ProblemCode.START_ORDER.remedy() + better);
    }

    /**
     * What speaks against it.
     *
     * @param unusableKeys KMS keys that EC2 cannot use, with the state they are in
     */
    public List<Problem> refusals(Map<String, String> unusableKeys) {
        List<Problem> refusals = new ArrayList<>();
        plans.forEach(p -> refusals.addAll(RestoreGuards.check(p, unusableKeys)));
        refusals.addAll(atItsEnd(refusals.isEmpty()));
        return refusals;
    }

    /**
     * What the judge says against the volumes once every change is made.
     *
     * @param isPossible whether no guard has refused. Else the end is not worth more than a look
     *     for duplicates
     */
    private List<Problem> atItsEnd(boolean isPossible) {
        Ledger ledger = plans.get(0).ledger();
        Facts before = ledger.facts();
        Facts after = after(before, ledger.clusters().lastSeen().plusSeconds(1));
        List<EtcdCluster> judged = plans.stream().map(RestorePlan::judged).toList();
        PredictedStatus end = new PredictedStatus(judged, after, ledger.cluster());
        Set<String> published = new TreeSet<>();
        for (PlannedChange change : plan().changes()) {
            if (change.after().containsKey(EtcdTag.key(change.etcd()))) {
                published.add(idOf(change));
            }
        }
        List<Problem> refusals = new ArrayList<>();
        if (!plan().open(before).isEmpty()) {
            refusals.addAll(end.duplicates(published, Reason.Code.DUPLICATE_NAME));
        }
        if (isPossible && refusals.isEmpty()) {
            refusals.addAll(end.refusals());
        }
        if (requests().get(0).overrides().contains(GuardOverride.INTO_LIVE_QUORUM)) {
            refusals.removeIf(p -> p.is(Reason.Code.BEHIND_QUORUM));
        }
        return refusals;
    }

    private String idOf(PlannedChange change) {
        return change.resource().isEmpty() ? change.target() + " of " + id() : change.resource();
    }

    /** Whether a second command must bring the rest of a set. */
    public boolean leavesRest() {
        return requests().stream().anyMatch(RestoreRequest::leavesRest);
    }

    /**
     * What speaks against making the changes now, though the plan may be shown.
     *
     * @param isPlanNamed whether the operator named the plan, hence has seen it
     */
    public List<Problem> refusalsToAct(boolean isPlanNamed) {
        if (!wordsToName.isEmpty()) {
            return List.of(RestoreGuards.unnamed(Restores.source(id())));
        }
        return isPlanNamed ? List.of() : RestoreGuards.unseen(plans.get(0)).stream().toList();
    }
}
