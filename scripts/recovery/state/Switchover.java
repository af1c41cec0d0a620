package scripts.recovery.state;

import cluster.EtcdCluster;

import scripts.recovery.state.MemberDisk.Kind;

import java.util.List;
import java.util.Optional;

/**
 * How far the members have been switched to staged data, according to their state files. A volume
 * starts either the old cluster or the new one, so at most one of them has a quorum.
 *
 * <p>etcd-manager writes pki/TOKEN before it starts etcd, which shows whether a member has started.
 * A volume that is gone or not mounted counts as started.
 *
 * @param disks of the members on which the data was staged
 */
public record Switchover(
        EtcdCluster etcd, StagedData data, List<MemberDisk> disks, Placement placement) {
    public Switchover {
        disks = disks.stream().filter(disk -> !data.absent().contains(disk.member())).toList();
    }

    /** Empty if the record has no staged data for this etcd cluster. */
    public static Optional<Switchover> of(String etcd, Observation now) {
        return now.record().of(etcd).staged().map(data -> to(data, etcd, now));
    }

    public static Switchover to(StagedData data, String etcd, Observation now) {
        return new Switchover(now.etcd(etcd), data, now.disks(etcd), now.placement(etcd));
    }

    /** Empty if the staged data, if any, is that of another rebuild. */
    public static Optional<Switchover> of(Rebuild rebuild, Observation now) {
        return of(rebuild.etcd(), now).filter(_ -> now.record().hasBegun(rebuild));
    }

    public static boolean mustBeStaged(Rebuild rebuild, Observation now) {
        return rebuild.restoresBackup()
                && of(rebuild, now)
                        .filter(staged -> staged.isDecided() || staged.isStagedEverywhere())
                        .isEmpty();
    }

    /** A switch that the volumes show by themselves. */
    public static Optional<StagedData> shownBy(List<MemberDisk> disks) {
        return disks.stream()
                .map(MemberDisk::state)
                .filter(state -> disks.stream().anyMatch(disk -> disk.awaitsSwitch(state.token())))
                .findFirst()
                .map(state ->
                        new StagedData(
                                state.token(), state.version(), false, true, List.of(), null));
    }

    public List<MemberDisk> switched() {
        return disks.stream().filter(disk -> disk.starts(data.token())).toList();
    }

    /** A member that lacks the data or a node is added later, like any other. */
    public List<MemberDisk> unswitched() {
        return disks.stream()
                .filter(disk -> !disk.starts(data.token()))
                .filter(disk -> disk.hasData(data.token()))
                .toList();
    }

    /**
     * The token that this member starts if the switch is not continued. Empty if it had no data.
     */
    public String tokenIfDiscontinued(MemberDisk disk) {
        boolean isSwitchedBack = disk.starts(data.token()) && !isDecided();
        ManagerState state =
                isSwitchedBack
                        ? disk.stateBefore(data.token()).orElse(ManagerState.NONE)
                        : disk.state();
        return state.token();
    }

    public boolean isStagedEverywhere() {
        return disks.stream().allMatch(disk -> disk.hasData(data.token()));
    }

    /**
     * Whether a quorum may have started the new data. A volume that is gone, replaced or not
     * mounted counts as started.
     */
    public boolean mayHaveServed() {
        String token = data.token();
        long started = disks.stream().filter(d -> d.hasStarted(token) || !d.hasData(token)).count();
        return data.isSwitching() && started >= etcd.quorum();
    }

    /** Whether the old data can no longer have a quorum, or must not get one again. */
    public boolean isDecided() {
        return switched().size() >= etcd.quorum() || mayHaveServed();
    }

    public boolean isServed() {
        return switched().stream().filter(disk -> disk.serves(etcd.etcd())).count()
                >= etcd.quorum();
    }

    /** A quorum is enough. A member that cannot start the new data is replaced like any other. */
    public boolean isFinished() {
        return isServed() && unswitched().isEmpty();
    }

    /**
     * Whether so many members are gone or damaged that the new data cannot have a quorum as it is.
     */
    public boolean isLost() {
        long left =
                disks.stream()
                        .filter(d -> d.hasData(data.token()) || d.is(Kind.UNMOUNTED))
                        .filter(d -> !placement.leftOut().contains(d))
                        .filter(d -> !(d.is(Kind.DAMAGED) && d.starts(data.token())))
                        .count();
        return mayHaveServed() && left < etcd.quorum();
    }

    /** Whether it has passed its commit point, which is the first switched member. */
    public boolean isUnderWay() {
        return !isLost() && (!switched().isEmpty() || mayHaveServed());
    }
}
