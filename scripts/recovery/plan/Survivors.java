package scripts.recovery.plan;

import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.MemberDisk.Kind;
import scripts.recovery.state.Observation;
import scripts.recovery.state.Placement;
import scripts.recovery.state.Switchover;

import tags.Reason;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Finds the members whose data may be intact. For a volume that no node has mounted, this is a
 * guess until one has.
 */
final class Survivors {
    private Survivors() {}

    static List<MemberDisk> all(String etcd, Observation now) {
        Placement placement = now.placement(etcd);
        boolean areEnoughPresent = placement.present().size() >= now.etcd(etcd).quorum();
        List<MemberDisk> survivors = new ArrayList<>();
        for (MemberDisk disk : now.disks(etcd)) {
            boolean looksBlank =
                    now.etcd(etcd)
                            .member(disk.member())
                            .orElseThrow()
                            .has(Reason.Code.BLANK_SUSPECT);
            // No node would correct a wrong guess before the quorum forms without this volume.
            boolean staysUnmounted = areEnoughPresent && placement.absent().contains(disk);
            boolean mayHaveData =
                    disk.is(Kind.UNMOUNTED)
                            && !now.facts().isBlank(disk.volumeId())
                            && (!looksBlank || staysUnmounted);
            if (disk.is(Kind.MEMBER) || mayHaveData) {
                survivors.add(disk);
            }
        }
        return survivors;
    }

    /** The largest group of survivors that can run, and that may belong to one etcd cluster. */
    static List<MemberDisk> voters(String etcd, Observation now) {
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
}
