package scripts.recovery.run;

import account.Volume;

import aws.AwsFailure;

import cluster.EtcdCluster;
import cluster.PlannedChange;

import ec2.Ec2Writer;
import ec2.LabelFallback;

import restore.Proposal;
import restore.Proposals;
import restore.Restore;
import restore.RestoreRequest.GuardOverride;
import restore.RestoreRequest.Stage;

import scripts.recovery.copies.UnreadVolumes;
import scripts.recovery.nodes.NodeQueries;
import scripts.recovery.plan.Action;
import scripts.recovery.plan.RecoveryPlan;
import scripts.recovery.state.Check;
import scripts.recovery.state.Check.Remedy;
import scripts.recovery.state.FailedVolume;
import scripts.recovery.state.Halt;
import scripts.recovery.state.Machine;
import scripts.recovery.state.Node;
import scripts.recovery.state.Observation;

import sets.Labels;
import sets.SnapshotSet;
import sets.SnapshotSets;

import store.BackupStore;

import tags.OwnTags;
import tags.ProblemCode;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Checks that a recovery can finish from this machine, and changes nothing.
 *
 * @param isDrill whether the cluster is healthy, so that the checks are for a future restore
 */
public record Preflight(RecoveryPlan plan, boolean isDrill, NodeQueries nodes, Ec2Writer writer) {
    public static final String SNAPSHOT_SET = "snapshot set";

    private static final Remedy UNREAD_HINT = Remedy.troubleshooting("A program fails on a node");
    private static final Duration MAX_CLOCK_SKEW = Duration.ofMinutes(5);

    private Observation now() {
        return plan.now();
    }

    public List<Check> run() {
        List<Check> checks = new ArrayList<>(List.of(tools()));
        if (!now().nodes().isEmpty()) {
            checks.addAll(List.of(access(now()), runtime(), etcdctl(now())));
            Stream.of(volumeFiles(now()), diagnostics())
                    .filter(check -> !check.failures().isEmpty())
                    .forEach(checks::add);
        }
        checks.add(stateStore(now()));
        if (!now().facts().snapshots().isEmpty()) {
            checks.add(snapshotReads());
        }
        checks.addAll(List.of(volumes(), dryRuns()));
        if (isDrill) {
            checks.add(snapshotSet());
        }
        if (isDrill && now().silent().isEmpty()) {
            checks.add(apiServers());
        }
        return checks;
    }

    /** Repeats the checks that need no further call. */
    static void checkBeforeStep(Observation now) throws Halt {
        haltIfFailed(List.of(access(now), etcdctl(now), volumeFiles(now), stateStore(now)));
    }

    /** Throws if etcd-manager may discard the data that serves now. */
    static void checkStateStore(Observation now) throws Halt {
        haltIfFailed(List.of(stateStore(now)));
    }

    private static void haltIfFailed(List<Check> checks) throws Halt {
        for (Check check : checks) {
            if (!check.failures().isEmpty()) {
                throw new Halt(ProblemCode.CHECK_FAILED, check.failures().get(0));
            }
        }
    }

    private Check tools() {
        List<String> failures = nodes.checkTools().stream().toList();
        return new Check("tools", failures, Remedy.of("Install the AWS CLI, jq and ssh."), true);
    }

    /** A member that cannot be asked may have a quorum, which must not be stopped. */
    private static Check etcdctl(Observation now) {
        List<String> failures = new ArrayList<>();
        for (EtcdCluster etcd : now.etcds()) {
            for (String failure : onNodes(now, node -> etcdctlFailure(node, etcd))) {
                failures.add(
                        "It is unknown whether "
                                + etcd.etcd()
                                + " has a quorum. etcdctl failed on "
                                + failure);
            }
        }
        return new Check("etcdctl", failures, Remedy.troubleshooting("etcdctl fails"), true);
    }

    private static Optional<String> etcdctlFailure(Node node, EtcdCluster etcd) {
        return Optional.ofNullable(node.members().get(etcd.etcd()))
                .flatMap(member -> member.service().whyUnread());
    }

    /** Such a volume may have the record of a recovery, or the latest writes. */
    private static Check volumeFiles(Observation now) {
        return new Check("volume files", now.unreadVolumes(), UNREAD_HINT, true);
    }

    /** Without them, a cause or an expiring certificate can go unnoticed. */
    private Check diagnostics() {
        List<String> failures =
                onNodes(
                        now(),
                        node ->
                                node.members().values().stream()
                                        .flatMap(
                                                member -> member.diagnostics().whyUnread().stream())
                                        .findFirst());
        return new Check("logs and certificates", failures, UNREAD_HINT, false);
    }

    private Check apiServers() {
        List<String> failures = new ArrayList<>();
        for (Node node : now().allNodes()) {
            if (!node.isApiServerReady()) {
                nodes.checkApiServer(node.id()).ifPresent(failures::add);
            }
        }
        return new Check(
                "API servers",
                failures,
                Remedy.troubleshooting("An API server is not ready"),
                true);
    }

    private static Check access(Observation now) {
        Remedy hint =
                new Remedy("The node itself may be fine.", "node-access.md", "If a login fails");
        return new Check("ssh", onNodes(now, Preflight::loginFailure), hint, true);
    }

    private static Optional<String> loginFailure(Node node) {
        return node.failure().isPresent() || node.machine().shows(Machine::isIdentified)
                ? node.failure()
                : Optional.of("The machine at its address does not report an instance id.");
    }

    private Check runtime() {
        Remedy hint = Remedy.troubleshooting("A node does not stop");
        return new Check("runtime", onNodes(now(), Preflight::runtimeFailure), hint, true);
    }

    private static Optional<String> runtimeFailure(Node node) {
        if (node.failure().isPresent()) {
            return Optional.of("Not checked, because the login failed.");
        }
        if (!node.machine().shows(Machine::hasBooted)) {
            return Optional.of("The node is still booting.");
        }
        return !node.machine().shows(Machine::hasRuntime)
                ? Optional.of("The container runtime does not respond.")
                : Optional.empty();
    }

    private static List<String> onNodes(Observation now, Function<Node, Optional<String>> check) {
        List<String> failures = new ArrayList<>();
        for (Node node : now.allNodes()) {
            check.apply(node).ifPresent(failure -> failures.add(node.id() + ": " + failure));
        }
        return failures;
    }

    /** etcd-manager discards restored data if its marker is missing or a command is pending. */
    private static Check stateStore(Observation now) {
        List<String> failures =
                summaries(
                        now,
                        ProblemCode.STORE_UNREAD,
                        ProblemCode.MARKER_MISSING,
                        ProblemCode.COMMAND_WAITING);
        Remedy hint = Remedy.troubleshooting("State store problems");
        if (now.stateStore().isEmpty()) {
            failures.add("No state store is set, so etcd-manager's files were not checked.");
            hint = Remedy.of("Add --state-store s3://BUCKET, or set KOPS_STATE_STORE.");
        }
        Optional<String> mismatch = storeMismatch(now);
        if (mismatch.isPresent()) {
            // What the wrong store contains says nothing about this cluster.
            failures = List.of(mismatch.get());
            hint =
                    Remedy.of(
                            "Correct --state-store or KOPS_STATE_STORE. Without them, recover uses the nodes' store.");
        }
        return new Check("state store", failures, hint, true);
    }

    private static Optional<String> storeMismatch(Observation now) {
        for (EtcdCluster etcd : now.etcds()) {
            for (Node node : now.nodes()) {
                Optional<String> used = node.member(etcd.etcd()).backupStore();
                if (used.isPresent() && isOtherStore(used.get(), etcd.etcd(), now)) {
                    return Optional.of(
                            "etcd-manager on %s uses %s, which does not match the state store %s."
                                    .formatted(
                                            node.id(), used.get(), now.stateStore().orElseThrow()));
                }
            }
        }
        return Optional.empty();
    }

    private static boolean isOtherStore(String used, String etcd, Observation now) {
        Optional<BackupStore> checked = now.store(etcd);
        if (checked.isPresent()) {
            return !checked.get().url().equals(used);
        }
        // Without the spec, only a backup store in the default place shows its state store.
        String suffix = "/" + now.cluster() + "/backups/etcd/" + etcd;
        return used.endsWith(suffix)
                && now.stateStore().filter(url -> !used.equals(url + suffix)).isPresent();
    }

    /** A plan that needs the data of an unreadable snapshot ends with a question instead. */
    private Check snapshotReads() {
        Remedy hint = Remedy.of(UnreadVolumes.PERMISSIONS);
        return new Check("snapshot reads", now().whySnapshotsAreUnread(), hint, false);
    }

    private Check volumes() {
        List<String> failures = new ArrayList<>();
        for (EtcdCluster etcd : now().etcds()) {
            if (etcd.isRunByProtokube()) {
                failures.add(etcd.etcd() + " runs under protokube, which restarts a stopped etcd.");
            }
        }
        // From kops 1.9 on, the tags do not show whether protokube or etcd-manager runs etcd.
        for (Node node : now().nodes()) {
            if (node.machine().shows(Machine::hasBooted)
                    && node.member("main").backupStore().isEmpty()) {
                failures.add(
                        node.id()
                                + " has no etcd-manager manifest. If it was just launched, try again in a minute. If protokube runs etcd, see runbooks/old-kops.md.");
            }
        }
        for (Volume volume : etcdVolumes()) {
            if (now().facts().troubles().containsKey(volume.kmsKey())) {
                failures.add(volume.id() + " cannot be reattached: its KMS key is unusable.");
            }
        }
        return new Check("volumes", failures, Remedy.see("manual-restore.md", "Procedure"), true);
    }

    private Check snapshotSet() {
        List<String> failures = new ArrayList<>();
        for (EtcdCluster etcd : now().etcds()) {
            if (trialRestore(etcd).isEmpty()) {
                failures.add(etcd.etcd() + " has no restorable snapshot set.");
            }
        }
        return new Check(SNAPSHOT_SET, failures, Remedy.of("Create one with snapshot-all."), true);
    }

    /** What a restore of the newest snapshot set would send. It is never carried out. */
    private Optional<Proposal> trialRestore(EtcdCluster etcd) {
        List<SnapshotSet> sets =
                SnapshotSets.withOtherTools(now().cluster(), now().facts(), Optional.empty());
        Proposals.Options options = Proposals.Options.overriding(GuardOverride.DISCARD_SURVIVORS);
        Proposals proposals = new Proposals(now().facts(), now().cluster(), sets, options);
        return sets.stream()
                .filter(set -> set.etcd().equals(etcd.etcd()))
                .filter(set -> set.verdict() == SnapshotSet.Verdict.RESTORABLE)
                .findFirst()
                .map(set -> proposals.ofSet(set.set(), Set.of(etcd.etcd()), Stage.QUORUM));
    }

    private Check dryRuns() {
        List<Proposal> proposals = new ArrayList<>();
        plan.repairs().tags().forEach(change -> proposals.add(change.proposal()));
        if (plan.hasRepairs()) {
            plan.expected()
                    .etcdNames()
                    .forEach(etcd -> proposals.addAll(plan.volumesOf(etcd).forRunningNodes()));
        }
        toRetire().forEach(failed -> proposals.add(failed.retirement()));
        if (isDrill) {
            now().etcds().forEach(etcd -> trialRestore(etcd).ifPresent(proposals::add));
        }
        try {
            etcdVolumes().stream().findFirst().ifPresent(this::trySnapshot);
            proposals.forEach(this::tryChanges);
            List<Volume> detached = volumesToDetach();
            detached.forEach(volume -> writer.tryDetach(volume.id()));
            // The AWS CLI will detach them. One call shows that it works and has credentials.
            Optional<String> ofCli = detached.stream().findFirst().flatMap(nodes::checkDetach);
            String advice = "Check that the AWS CLI works here: aws sts get-caller-identity";
            return dryRuns(ofCli, ofCli.flatMap(this::accessAdvice).orElse(advice));
        } catch (AwsFailure failure) {
            if (failure.kind() == AwsFailure.Kind.EXPIRED) {
                throw failure; // It says nothing about the permissions.
            }
            return dryRuns(Optional.of(failure.getMessage()), adviceAfter(failure));
        }
    }

    private static Check dryRuns(Optional<String> failure, String advice) {
        return new Check("EC2 dry runs", failure.stream().toList(), Remedy.of(advice), true);
    }

    /** Empty if the message says what to do. */
    private String adviceAfter(AwsFailure failure) {
        if (failure.permanent().isPresent()) {
            return "";
        }
        boolean isQuota =
                failure.isOfSnapshotQuota() || failure.code().equals("VolumeLimitExceeded");
        String ifRefused =
                isQuota
                        ? "The account has reached a quota. Raise it in Service Quotas, and run recover again."
                        : "";
        return accessAdvice(failure.getMessage()).orElse(failure.advice(ifRefused));
    }

    private Optional<String> accessAdvice(String failure) {
        if (failure.contains("UnauthorizedOperation")) {
            return Optional.of(
                    "recover --iam-policy prints the permissions that a recovery needs.");
        }
        // EC2 reports a wrong clock as AuthFailure, like a wrong key.
        boolean isClockWrong =
                now().machines()
                        .map(machine -> Duration.between(machine.time(), now().time()).abs())
                        .anyMatch(skew -> skew.compareTo(MAX_CLOCK_SKEW) > 0);
        return Optional.of(
                        "Check this machine's clock with date -u. AWS rejects a request that is more than five minutes off.")
                .filter(_ ->
                        isClockWrong && failure.contains("AuthFailure")
                                || failure.contains("RequestExpired"));
    }

    private List<FailedVolume> toRetire() {
        return plan.failedVolumes().stream().filter(failed -> !failed.mayRecover()).toList();
    }

    private List<Volume> volumesToDetach() {
        if (!isDrill && !plan.has(Action.DETACH_SPARE)) {
            // EC2 may refuse any call for a volume in the state error.
            return toRetire().stream()
                    .map(FailedVolume::volume)
                    .filter(volume -> volume.isReadable() && !volume.isFree())
                    .toList();
        }
        return etcdVolumes().stream().filter(volume -> now().holderOf(volume).isPresent()).toList();
    }

    private void trySnapshot(Volume volume) {
        Map<String, String> tags = new HashMap<>(Labels.of(volume.tags()));
        tags.put(OwnTags.CLUSTER, now().cluster());
        withFallback(tags, Set.of(), sent -> writer.tryCreateSnapshot(volume.id(), sent));
        // Attached volumes are snapshotted per instance, which is another IAM action.
        Optional<String> holder =
                now().etcds().stream().flatMap(etcd -> now().holders(etcd).stream()).findFirst();
        if (holder.isPresent()) {
            withFallback(tags, Set.of(), sent -> writer.tryCreateSnapshots(holder.get(), sent));
        }
    }

    private void tryChanges(Proposal proposal) {
        Map<String, Restore.NewVolume> created =
                proposal.restore().map(Restore::newVolumes).orElse(Map.of());
        for (Restore.NewVolume volume : created.values()) {
            withFallback(
                    volume.tags(),
                    volume.doubtfulLabels(),
                    sent -> writer.tryCreateVolume(volume.spec(), sent));
        }
        for (PlannedChange change : proposal.plan().changes()) {
            // A new volume has no id yet, so its tags are tried on another etcd volume.
            Optional<Volume> volume =
                    now().facts().volume(change.resource()).or(etcdVolumes().stream()::findFirst);
            if (volume.isPresent() && change.action() == PlannedChange.Action.TAG) {
                writer.tryTag(volume.get().id(), change.after());
            } else if (volume.isPresent() && change.action() == PlannedChange.Action.UNTAG) {
                writer.tryUntag(volume.get().id(), change.before());
            }
        }
    }

    /**
     * The real request is repeated without the labels that a policy refuses, so this one is too.
     */
    private static void withFallback(
            Map<String, String> tags, Set<String> doubtful, Consumer<Map<String, String>> request) {
        new LabelFallback()
                .send(
                        List.of(),
                        tags,
                        doubtful,
                        sent -> {
                            request.accept(sent);
                            return sent;
                        });
    }

    private List<Volume> etcdVolumes() {
        return now().etcds().stream()
                .flatMap(etcd -> etcd.claimsNotRetired().stream())
                .map(EtcdCluster.Claim::volume)
                .filter(Volume::isReadable)
                .toList();
    }

    private static List<String> summaries(Observation now, ProblemCode... codes) {
        List<String> summaries = new ArrayList<>();
        for (ProblemCode code : codes) {
            now.problems().stream()
                    .filter(problem -> problem.is(code))
                    .forEach(problem -> summaries.add(problem.summary()));
        }
        return summaries;
    }
}
