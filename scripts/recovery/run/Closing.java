package scripts.recovery.run;

import cluster.EtcdCluster;

import report.Problem;

import scripts.recovery.nodes.NodeActions;
import scripts.recovery.state.EtcdVersions;
import scripts.recovery.state.Halt;
import scripts.recovery.state.Node;
import scripts.recovery.state.Observation;

import store.BackupStore;

import tags.ProblemCode;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** The last steps of a recovery. The volumes are healthy, but only etcd can say whether it is. */
final class Closing {
    /** etcd-manager takes a backup within this time once all members are up. */
    private static final Duration FIRST_BACKUP = Duration.ofMinutes(2);

    private static final Duration UPGRADE = Duration.ofMinutes(5);

    private final Watch seen;
    private final NodeActions nodes;
    private final VolumeActions volumes;
    private final MemberWaits waits;
    private final Progress progress;
    private Optional<String> newSet = Optional.empty();
    private boolean isAnnounced;

    Closing(
            Watch seen,
            NodeActions nodes,
            VolumeActions volumes,
            MemberWaits waits,
            Progress progress) {
        this.waits = waits;
        this.seen = seen;
        this.nodes = nodes;
        this.volumes = volumes;
        this.progress = progress;
    }

    Optional<String> newSet() {
        return newSet;
    }

    /** The upgrade restarts every member, so the result can be checked only afterwards. */
    void awaitUpgrade() throws Halt {
        BooleanSupplier isUpgrading = () -> EtcdVersions.isUpgradingRestoredData(seen.now());
        waitWhile(isUpgrading, UPGRADE);
        if (isUpgrading.getAsBoolean()) {
            warn("etcd-manager has not upgraded the restored data yet. Check its log.");
        }
    }

    /**
     * The members that are still missing are not waited for.
     *
     * @param compared the etcd clusters whose members were just compared
     */
    void resumeApi(List<String> compared) throws Halt {
        Observation now = seen.now();
        List<String> working = new ArrayList<>(now.nodeIds());
        for (EtcdCluster etcd : now.etcds()) {
            List<String> members = now.voters(etcd.etcd());
            List<String> serving = members.stream().filter(now.serving(etcd)::contains).toList();
            members = serving.size() >= now.commits(etcd.etcd()).votesNeeded() ? serving : members;
            boolean isCompared =
                    compared.contains(etcd.etcd())
                            && members.equals(serving)
                            && !now.lacksComparison(etcd.etcd());
            if (!isCompared && now.dispute(etcd.etcd()).isEmpty()) {
                members = waits.awaitQuorum(etcd.etcd(), members);
            }
            working.retainAll(members);
        }
        List<String> started = new ArrayList<>(working);
        now.apiNodes().forEach(node -> started.add(node.id()));
        start(started);
        waits.onNodes().awaitApiServers(working);
        announceApi();
    }

    void startServing() throws Halt {
        Observation now = seen.now();

        List<String> working = new ArrayList<>(apiServers());
        for (EtcdCluster etcd : now.etcds()) {
            List<String> members = now.voters(etcd.etcd());
            if (members.size() < now.commits(etcd.etcd()).votesNeeded()) {
                throw new Halt(ProblemCode.ETCD_SILENT, now.silence());
            }
            if (now.dispute(etcd.etcd()).isEmpty()) {
                members = waits.awaitAll(etcd.etcd(), members);
            }
            List<String> out = new ArrayList<>(now.nodeIds());
            out.removeAll(members);
            working.removeAll(out);
            seen.record().of(etcd.etcd()).stopped(false);
        }
        startApiServers(working);
        seen.record().stoppedApi(false);
        waits.onNodes().awaitApiServers(working);
        announceApi();
    }

    /** On a node that lacks a member, it may exit at once. It is ready as soon as the member is. */
    private void startApiServers(List<String> working) throws Halt {
        start(working);
        List<String> others =
                apiServers().stream().filter(node -> !working.contains(node)).toList();
        if (!others.isEmpty()) {
            attempt("Starting the API server next to a missing member", () -> start(others));
        }
    }

    private void start(List<String> apiServers) throws Halt {
        nodes.startApiServers(apiServers);
        seen.stopped().startedApiServers(apiServers);
    }

    /** API servers that kept running accept writes as soon as the alarm is gone. */
    void announceIfWritable() {
        if (seen.now().isApiUp() && seen.now().acceptsWrites()) {
            announceApi();
        }
    }

    private void announceApi() {
        if (isAnnounced || seen.now().commits("main").hasAlarm()) {
            return;
        }
        isAnnounced = true;
        progress.announce("Ready", "The Kubernetes API is back.");
        if (!seen.plan().downtime().stopsApi()) {
            progress.left().forEach(step -> progress.detail("Still to do: " + step.does()));
            progress.detail(
                    "Ctrl-C is safe, and the API stays up. recover --yes finishes the rest.");
        }
    }

    void awaitApiServers() throws Halt {
        waits.onNodes().awaitApiServers(apiServers());
    }

    private List<String> apiServers() {
        return seen.now().allNodes().stream().map(Node::id).toList();
    }

    void takeSet() throws Halt {
        // etcd-manager does not sync the keys of a new member, so an early snapshot can lack them.
        attempt("sync", () -> nodes.syncFiles(seen.now().nodeIds()));
        if (awaitsBackup()) {
            progress.detail("Waiting up to 2 minutes for etcd-manager's first S3 backup");
        }
        waitWhile(this::awaitsBackup, FIRST_BACKUP);
        progress.detail(
                "EBS can take minutes. Snapshots that have begun complete after Ctrl-C too.");
        newSet = volumes.takeSet();
        progress.haltIfInterrupted();
        if (newSet.isEmpty()) {
            warn("etcd is up, but the new snapshot set failed. Run snapshot-all.");
        }
    }

    private void waitWhile(BooleanSupplier condition, Duration longest) throws Halt {
        progress.await(
                longest, Duration.ofSeconds(5), seen::refresh, () -> !condition.getAsBoolean());
    }

    /**
     * Only a backup shows snapshot-all and verify-quorum-volumes that empty volumes were filled.
     */
    private boolean awaitsBackup() {
        Map<String, Instant> served = BackupStore.served(seen.now().stores());
        for (EtcdCluster etcd : seen.now().etcds()) {
            Instant last = served.getOrDefault(etcd.etcd(), Instant.MAX);
            boolean isRebuilt = seen.record().of(etcd.etcd()).rebuilt().isPresent();
            if (isRebuilt
                    && seen.now().hasAllMembers(etcd.etcd())
                    && !etcd.volumes().stream().allMatch(v -> v.isAttachedSince(last))) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether it succeeded. A failure is only a warning. */
    boolean attempt(String what, Progress.Work work) throws Halt {
        try {
            work.run();
            return true;
        } catch (Halt failed) {
            progress.haltIfInterrupted();
            warn(what + " failed: " + failed.getMessage());
            return false;
        }
    }

    private void warn(String summary) {
        seen.record().followUp(Problem.warning(ProblemCode.STEP_FAILED, "", summary, ""));
    }
}
