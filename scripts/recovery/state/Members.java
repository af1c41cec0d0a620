package scripts.recovery.state;

import scripts.recovery.state.MemberDisk.Kind;

import tags.ProblemCode;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** What the members of one etcd cluster lack, if they keep their data. */
public record Members(String etcd, Observation now) {
    /** Whether each has at most one volume, and every node has answered. */
    public boolean areKnown() {
        return now.isEveryMemberKnown() && MemberDisk.doubt(now.etcd(etcd)).isEmpty();
    }

    /**
     * Why it is unknown which volumes they need. An old volume beside a whole cluster is no reason.
     */
    public Optional<Halt> question() {
        return MemberDisk.doubt(now.etcd(etcd))
                .filter(_ -> !now.etcd(etcd).isAtHome(now.facts()))
                .map(doubt -> new Halt(ProblemCode.DECISION_NEEDED, doubt));
    }

    /** Those that may have data of one etcd cluster, and can get a node. */
    public List<MemberDisk> voters() {
        return Survivors.voters(etcd, now);
    }

    /** Releases up to 0.8.0 have recorded an election that failed. */
    public boolean canElect() {
        return now.commits(etcd).canElect(voters())
                && now.record().of(etcd).failedRejoin().isEmpty();
    }

    /** Whether they have no leader, and a recovery can do something about that. */
    public boolean areToBeStarted() {
        boolean isOneOff =
                voters().stream().anyMatch(this::isDetached) || !withDamagedKeys().isEmpty();
        return !now.serves(etcd)
                && canElect()
                && (isOneOff
                        || !stopped().isEmpty()
                        || now.record().isOpen() && !haveCauseOutsideData());
    }

    /** If so, no other data would start either. */
    public boolean haveCauseOutsideData() {
        return Causes.in(now).of(etcd).stream().anyMatch(found -> found.cause().liesOutsideData());
    }

    /** The unmounted ones that could win an election without the latest writes, after a restore. */
    public List<MemberDisk> startingLast() {
        List<String> first =
                now.serves(etcd) || !canElect()
                        ? List.of()
                        : now.etcd(etcd).startFirst(now.facts());
        return voters().stream()
                .filter(disk ->
                        disk.node().isEmpty() && !first.isEmpty() && !first.contains(disk.member()))
                .toList();
    }

    /**
     * The nodes of those that this recovery has stopped. Two etcd clusters must never serve at
     * once.
     */
    public List<String> stopped() {
        boolean isOneCluster =
                MemberDisk.areOfOneCluster(now.disks(etcd)) || now.quorumToken(etcd).isPresent();
        return now.record().of(etcd).isStopped() && isOneCluster
                ? MemberDisk.nodeIds(now.disks(etcd, disk -> disk.isStopped(etcd)))
                : List.of();
    }

    public List<MemberDisk> withDamagedKeys() {
        return now.disks(etcd, disk -> !disk.damagedKeyFiles(etcd).isEmpty());
    }

    /** etcd adds no member while another one is down, so none is removed then. */
    public List<MemberDisk> replaceable() {
        return isOneDown() || !now.commits(etcd).strangers().isEmpty()
                ? List.of()
                : now.unfit(etcd);
    }

    private boolean isOneDown() {
        return !now.placement(etcd).leftOut().isEmpty()
                || now.nodes().stream().anyMatch(node -> node.member(etcd).cannotStart());
    }

    /** Those that a quorum can add, once they have a node and a volume. */
    public List<MemberDisk> joining() {
        if (now.dispute(etcd).isPresent()) {
            return List.of();
        }
        List<MemberDisk> joining = new ArrayList<>(replaceable());
        boolean isBlocked = isOneDown() || joining.size() < now.unfit(etcd).size();
        // After a switch, an empty member can take over its id instead.
        if (!isBlocked || now.record().of(etcd).hasNewQuorum()) {
            List<MemberDisk> leftOut = now.placement(etcd).leftOut();
            joining.addAll(now.disks(etcd, disk -> isEmpty(disk) && !leftOut.contains(disk)));
        }
        return now.disks(etcd, joining::contains);
    }

    /** A volume that no node has mounted can only look blank. */
    public boolean isEmpty(MemberDisk disk) {
        return disk.is(Kind.MISSING, Kind.EMPTY)
                || disk.is(Kind.UNMOUNTED) && !Survivors.all(etcd, now).contains(disk);
    }

    /** If a running node has its volume and does not mount it, the cause is on that node. */
    private boolean isDetached(MemberDisk disk) {
        return disk.volume().flatMap(now::holderOf).isEmpty();
    }

    /** Those that have no mounted volume, and can still get one. */
    public List<MemberDisk> unmounted() {
        List<MemberDisk> leftOut = now.placement(etcd).leftOut();
        return now.disks(etcd, disk -> disk.node().isEmpty() && !leftOut.contains(disk));
    }

    public boolean lackAnything() {
        return unmounted().stream().anyMatch(this::isDetached)
                || !joining().isEmpty()
                || !stopped().isEmpty()
                || !withDamagedKeys().isEmpty();
    }

    /** A single member has nothing to be compared with. */
    public boolean haveAllAgreed() {
        return now.disks(etcd).size() > 1
                && now.hasAllMembers(etcd)
                && !now.lacksComparison(etcd)
                && now.dispute(etcd).isEmpty();
    }
}
