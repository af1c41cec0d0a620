package scripts.recovery.state;

import account.Volume;

import scripts.recovery.state.MemberDisk.Kind;

import tags.Reason;

import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Finds the members whose data may be intact. For a volume that no node has mounted, this is a
 * guess until one has.
 */
public final class Survivors {
    private Survivors() {}

    public static List<MemberDisk> all(String etcd, Observation now) {
        Placement placement = now.placement(etcd);

        List<MemberDisk> survivors = new ArrayList<>();
        for (MemberDisk disk : now.disks(etcd)) {
            boolean looksBlank =
                    now.etcd(etcd)
                                    .member(disk.member())
                                    .orElseThrow()
                                    .has(Reason.Code.BLANK_SUSPECT)
                            || disk.volume()
                                    .filter(volume -> isNewAndEmpty(volume, etcd, now.record()))
                                    .isPresent();
            // No node would correct a wrong guess before the quorum forms without this volume.
            boolean staysUnmounted = placement.isNeedlessForQuorum(disk);
            boolean mayHaveData =
                    disk.is(Kind.UNMOUNTED)
                            && !now.facts().isBlank(disk.volumeId())
                            && !wasEmptyAtStaging(disk, now.record().of(etcd))
                            && (!looksBlank || staysUnmounted);
            if (disk.is(Kind.MEMBER) || mayHaveData) {
                survivors.add(disk);
            }
        }
        return survivors;
    }

    /** Whether this recovery has created it, and has had no data for it yet. */
    private static boolean isNewAndEmpty(Volume volume, String etcd, RecoveryRecord record) {
        return volume.isMadeEmpty()
                && !volume.createdAt().isBefore(record.startedAt().truncatedTo(ChronoUnit.SECONDS))
                && !record.of(etcd).floor().isEmpty()
                && record.of(etcd).staged().isEmpty();
    }

    private static boolean wasEmptyAtStaging(MemberDisk disk, EtcdRecord record) {
        return record.staged()
                        .filter(data ->
                                !data.isSwitching() && !data.absent().contains(disk.member()))
                        .isPresent()
                && record.begun()
                        .filter(begun ->
                                begun.restoresBackup()
                                        && !begun.discarded().contains(disk.member()))
                        .isPresent();
    }

    /** The largest group of survivors that can run, and that may belong to one etcd cluster. */
    public static List<MemberDisk> voters(String etcd, Observation now) {
        List<MemberDisk> voters = new ArrayList<>(all(etcd, now));
        voters.removeAll(now.placement(etcd).leftOut());
        List<String> tokens =
                voters.stream()
                        .map(disk -> tokenOf(disk, etcd, now))
                        .filter(token -> !token.isEmpty())
                        .toList();
        Comparator<String> byCount =
                Comparator.comparing(token -> Collections.frequency(tokens, token));
        Optional<String> commonest = now.quorumToken(etcd).or(() -> tokens.stream().max(byCount));
        voters.removeIf(disk ->
                disk.is(Kind.MEMBER) && !commonest.equals(Optional.of(tokenOf(disk, etcd, now))));
        return voters;
    }

    /** A new plan first undoes the switch of an earlier one. */
    private static String tokenOf(MemberDisk disk, String etcd, Observation now) {
        return Switchover.of(etcd, now)
                .map(switchover -> switchover.tokenIfDiscontinued(disk))
                .orElse(disk.state().token());
    }

    /** The unfit members of a quorum that are still to be emptied, or to be started afterwards. */
    public static List<MemberDisk> toSetAside(Rebuild rebuild, Observation now) {
        return now.disks(rebuild.etcd()).stream()
                .filter(disk -> rebuild.origin() == Rebuild.Origin.QUORUM)
                .filter(disk ->
                        rebuild.discarded().contains(disk.member()) && disk.node().isPresent())
                .filter(disk -> mustBeSetAside(disk, rebuild.etcd(), now))
                .toList();
    }

    private static boolean mustBeSetAside(MemberDisk disk, String etcd, Observation now) {
        return disk.is(Kind.EMPTY)
                ? disk.isStopped(etcd)
                : !disk.serves(etcd) || now.unfit(etcd).contains(disk);
    }

    private static boolean isForeign(MemberDisk disk, Rebuild rebuild) {
        return !rebuild.token().isEmpty() && !disk.starts(rebuild.token());
    }

    /** Whether a member has joined the survivors of this rebuild. */
    public static boolean haveNewMember(Rebuild rebuild, Observation now) {
        return now.serves(rebuild.etcd())
                || now.disks(rebuild.etcd()).stream()
                        .filter(disk -> disk.is(Kind.MEMBER) && !isForeign(disk, rebuild))
                        .anyMatch(disk -> !rebuild.survivors().contains(disk.member()));
    }
}
