package scripts.recovery.state;

import account.Snapshot;
import account.Volume;

import cluster.Content;
import cluster.EtcdCluster;
import cluster.VolumeHealth;

import image.ClusterIdentity;

import restore.Proposal;
import restore.Proposals;

import store.BackupStore;

import tags.Reason;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * A member's volume that cannot be used, and what may help.
 *
 * <p>While a volume hangs, nothing else is repaired until its node is stopped. On Xen instances, a
 * volume is tested for I/O failures only while it is mounted. On nodes with uutils, such as Ubuntu
 * 26.04, the test read can need python3. An unmount can restart the node's other members, so main
 * is repaired first.
 */
public record FailedVolume(String etcd, String member, Volume volume, Observation now) {
    /** A volume on another machine is left to the operator. */
    public static List<FailedVolume> in(Observation now) {
        List<FailedVolume> failed = new ArrayList<>();
        for (EtcdCluster etcd : now.etcds()) {
            for (EtcdCluster.Claim claim : etcd.claimsOfMembers()) {
                if (now.facts().health(claim.volume()).fails()
                        && !claim.has(Reason.Code.FOREIGN_ATTACHMENT)) {
                    failed.add(new FailedVolume(etcd.etcd(), claim.member(), claim.volume(), now));
                }
            }
        }
        return failed;
    }

    public String id() {
        return volume.id();
    }

    /** Such as main/a. */
    public String name() {
        return etcd + "/" + member;
    }

    /** Whether the quorum of this etcd cluster would end with the stop of its node. */
    public boolean isNeededBy(String name) {
        return now.commits(name).needs(volume.attachedTo().stream().toList());
    }

    /** An unmount can restart the other members on the same node. */
    public boolean wouldInterruptMain() {
        return !etcd.equals("main") && !isOnNodeToStop() && isNeededBy("main");
    }

    /** The running node that holds it. */
    public Optional<Node> node() {
        return now.holderOf(volume);
    }

    /** The same, also if it is to be stopped. */
    public Optional<Node> holder() {
        return now.asked().stream().filter(node -> node.holds(volume)).findFirst();
    }

    /** Whether --stop-node names the node that holds it. */
    public boolean isOnNodeToStop() {
        return now.toStop().stream().anyMatch(node -> node.holds(volume));
    }

    /** Whether another volume has the tags of its member. */
    public boolean hasSpare() {
        return now.etcd(etcd).member(member).orElseThrow().claims().size() > 1;
    }

    public boolean isRecorded() {
        return now.record().of(etcd).volumeRepair(id()).isPresent();
    }

    /** What is recorded about it, with its present failure. */
    public VolumeRepair repair() {
        Optional<VolumeRepair> known = now.record().of(etcd).volumeRepair(id());
        return new VolumeRepair(
                id(),
                now.facts().health(volume),
                known.map(VolumeRepair::stage).orElse(VolumeRepair.Stage.FOUND),
                known.map(VolumeRepair::sets).orElse(List.of()),
                commits() || known.filter(VolumeRepair::hasServed).isPresent());
    }

    /** Whether it gets a remount. Otherwise it is retired, and its member counts as lost. */
    public boolean mayRecover() {
        if (mustNotBeMounted()) {
            return false;
        }
        return switch (repair().stage()) {
            case FOUND -> !isBeyondRemount();
            case REMOUNTING -> !volume.isInError();
            case REMOUNTED, RETIRING -> false;
        };
    }

    /** Whether a remount of an earlier run is all that speaks for retiring it. */
    public boolean mayWorkAgain() {
        boolean canBeTried =
                holder().filter(node ->
                                node.failure().isEmpty()
                                        && !node.machine().shows(Machine::hasFailedRoot)
                                        && !node.hasHangingMount())
                        .filter(node -> node.volume(volume).health() != VolumeHealth.HANGS)
                        .isPresent();
        return canBeTried
                && !mayRecover()
                && !commits()
                && !mustNotBeMounted()
                && !isBeyondRemount();
    }

    /** Whether etcd-manager would format it, or the leader would overwrite its later writes. */
    public boolean mustNotBeMounted() {
        return holder().filter(node -> node.volume(volume).lacksFileSystem()).isPresent()
                || lead().isPresent();
    }

    /** What its snapshot has, and the serving quorum lacks. */
    public Optional<Lead> lead() {
        return Optional.ofNullable(now.leads().get(id()))
                .filter(lead -> lead.kind() != Lead.Kind.TOO_OLD);
    }

    /** A member that was wiped can have given a stale one the quorum. */
    public boolean mayBeAheadOfQuorum() {
        boolean hasNewMember = now.servingNodes(etcd).stream().anyMatch(this::hasJoinedLately);
        return !Observation.isExpendable(etcd)
                && !commits()
                && (hasNewMember || isLeftBehindByRemount() || isDisplacedBySpare());
    }

    /** Otherwise every cluster that has ever replaced a member would wait for a snapshot. */
    private boolean hasJoinedLately(Node node) {
        return Comparison.lateJoin(etcd, node, now.servingNodes(etcd))
                .map(joined -> joined.plus(ClusterIdentity.KEPT_AFTER))
                .filter(end -> node.machine().shows(machine -> end.isAfter(machine.time())))
                .isPresent();
    }

    /** A node takes any free volume with the right tags, however old its data is. */
    private boolean isDisplacedBySpare() {
        return hasSpare()
                && now.disks(etcd).stream()
                        .anyMatch(disk -> disk.member().equals(member) && disk.serves(etcd));
    }

    /** The fsck of another volume can have cut the WAL with which the quorum was formed. */
    private boolean isLeftBehindByRemount() {
        return !mayRecover() && hasSnapshot() && now.servesAfterRemount(etcd);
    }

    public boolean hasSnapshot() {
        return snapshot().filter(each -> !each.isFailed()).isPresent();
    }

    /** Whether its member still serves, because etcd does not use what has failed. */
    public boolean commits() {
        return holder().filter(node -> node.member(etcd).serves()).isPresent();
    }

    /** Whether no member on a working volume can stand in for it. */
    private boolean isOnlyCopy() {
        return now.disks(etcd).stream()
                .noneMatch(disk -> commits() ? disk.serves(etcd) : disk.is(MemberDisk.Kind.MEMBER));
    }

    /** The latest snapshot that this recovery has taken of it. */
    public Optional<Snapshot> snapshot() {
        return repair().snapshot(now.facts());
    }

    /** The same, if it has completed. */
    public Optional<Snapshot> savedIn() {
        return snapshot().filter(Snapshot::isCompleted);
    }

    /**
     * Whether its snapshot from before the remount has every write, because the mount has failed.
     */
    public boolean isUnchangedByRemount() {
        boolean isUnmounted =
                node().filter(node -> node.volume(volume).mountError().isPresent()).isPresent();
        return isUnmounted && !repair().hasServed() && hasSnapshot();
    }

    /** etcd-manager itself tries every minute to mount a volume that is not mounted. */
    private boolean isBeyondRemount() {
        boolean failsToMount =
                node().filter(node ->
                                node.volume(volume).health().fails()
                                        && !node.volume(volume).isMounted())
                        .flatMap(node -> node.member(etcd).manager())
                        .isPresent();
        return volume.isInError()
                || isIoDisabled()
                || failsToMount
                || now.facts().isKnown(volume, Content.Kind.RUINED);
    }

    public boolean isIoDisabled() {
        return now.facts().signsOf(id()).contains(VolumeHealth.IO_DISABLED);
    }

    /** The node that must be stopped first, because neither etcd nor the mount would end. */
    public Optional<Node> blockedNode() {
        return node().filter(node ->
                node.volume(volume).isHangingMount()
                        || node.machine().shows(Machine::hasFailedRoot));
    }

    /** What {@code fix-tags --retire --failed} does once the volume is detached. */
    public Proposal retirement() {
        List<Volume> volumes = new ArrayList<>(now.facts().volumes());
        volumes.replaceAll(each -> each.id().equals(id()) ? each.free() : each);
        return new Proposals(
                        now.facts().withVolumes(volumes).withSign(id(), VolumeHealth.NAMED),
                        now.cluster(),
                        List.of())
                .ofSpare(id());
    }

    MemberHealth.Finding finding() {
        String error =
                node().flatMap(node -> node.volume(volume).mountError())
                        .map(" "::concat)
                        .orElse("");
        return new MemberHealth.Finding(
                Cause.VOLUME_UNUSABLE,
                etcd,
                member,
                volume.attachedTo().orElse(""),
                id() + ": " + now.facts().health(volume).sentence() + "." + error + doubt());
    }

    /** What no node can show about its writes. */
    private String doubt() {
        if (!volume.isInError() && lead().isEmpty() && isUnchangedSinceSnapshot()) {
            return " If you have started its member by hand since %s, run snapshot-all first, or its later writes are lost."
                    .formatted(snapshot().orElseThrow().id());
        }
        boolean isUnknown =
                !Observation.isExpendable(etcd)
                        && !commits()
                        && Comparison.lacksJoinTime(etcd, now.servingNodes(etcd));
        return isUnknown
                ? " The nodes do not show when the serving members joined. If one has lost its data lately, this volume may have later writes."
                : "";
    }

    /** Whether its stop could destroy the only copy. Events count only while the API uses them. */
    public boolean needsSnapshotFirst() {
        if (Observation.isExpendable(etcd)) {
            return commits() && now.isApiUp() && isOnlyCopy();
        }
        boolean isMountedAgain = isOnNodeToStop() && (mayRecover() || mustNotBeMounted());
        return (commits() || isMountedAgain) && isOnlyCopy();
    }

    /** Whether an earlier run's snapshot has every write. Most failures can come and go. */
    public boolean isUnchangedSinceSnapshot() {
        if (!hasSnapshot()) {
            return false;
        }
        if (lead().isPresent()) {
            return true; // Any write that it has got since came from the serving quorum.
        }
        VolumeRepair recorded = now.record().of(etcd).volumeRepair(id()).orElseThrow();
        boolean mayRun =
                holder().filter(node ->
                                node.failure().isPresent()
                                        || node.member(etcd).manager().isPresent())
                        .isPresent();
        boolean hasStayedStopped = recorded.isUnderWay() && !mayRun;
        boolean hasStayedUnusable =
                recorded.isLasting() && repair().isLasting() && !repair().hasServed();
        return (hasStayedStopped || hasStayedUnusable) && !hasBackupAfter(snapshot().orElseThrow());
    }

    /**
     * The snapshot that a stop waits for. A rerun takes a new one, whose contents are fixed when it
     * starts. While that makes progress, the rerun does not wait all over again.
     */
    public Optional<Snapshot> furthestSnapshot() {
        boolean isLatestUnderWay =
                snapshot()
                        .filter(each -> each.isPending() && !now.record().isStalled(each))
                        .isPresent();
        if (!isLatestUnderWay || repair().hasServed()) {
            return snapshot();
        }
        return repair().snapshots(now.facts()).stream()
                .filter(each -> !each.isFailed() && !hasBackupAfter(each))
                .max(Comparator.comparing(Snapshot::isCompleted).thenComparing(Snapshot::progress))
                .or(this::snapshot);
    }

    /** etcd-manager backs up what serves. */
    private boolean hasBackupAfter(Snapshot snapshot) {
        Optional<Instant> backup = now.store(etcd).flatMap(BackupStore::newestAt);
        return backup.filter(snapshot.startAt()::isBefore).isPresent();
    }
}
