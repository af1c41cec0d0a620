package scripts.recovery.run;

import cluster.ProblemCode;

import image.Log;

import scripts.recovery.state.EtcdRecord;
import scripts.recovery.state.Halt;
import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.MemberDisk.Kind;
import scripts.recovery.state.Position;
import scripts.recovery.state.Rebuild;
import scripts.recovery.state.Salvage;
import scripts.recovery.state.StagedData;
import scripts.recovery.state.WalEnd;

import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Looks for writes that members acknowledged after their files were read. A member can serve for
 * seconds between two crashes, so its WAL is final only once it is stopped.
 */
record LateWrites(Watch seen, Rebuild rebuild) {
    /** Throws if a member whose data is given up has gained writes that no kept member has. */
    void checkDiscardedMembers() throws Halt {
        Map<String, WalEnd> planned = record().walEnds();
        for (MemberDisk disk : seen.disks(rebuild)) {
            if (!planned.containsKey(disk.member())
                    || isKept(disk)
                    || !disk.is(Kind.MEMBER, Kind.DAMAGED)) {
                continue;
            }
            Optional<Log> wal = walOf(disk);
            if (wal.isEmpty()
                    || !planned.get(disk.member()).isEndOf(wal.get())
                            && !isKeptElsewhere(wal.get())) {
                seen.record().abandon(rebuild);
                throw new Halt(
                        ProblemCode.PLAN_DIFFERS,
                        "The WAL of "
                                + rebuild.etcd()
                                + "/"
                                + disk.member()
                                + " has changed since the plan was made. Review the plan again.");
            }
        }
    }

    private boolean isKept(MemberDisk disk) {
        return rebuild.survivors().contains(disk.member());
    }

    private boolean isKeptElsewhere(Log wal) throws Halt {
        for (MemberDisk disk : seen.disks(rebuild)) {
            Optional<Log> kept = isKept(disk) ? walOf(disk) : Optional.empty();
            if (kept.isPresent() && !end(wal).isAfter(end(kept.get()))) {
                return true;
            }
        }
        return false;
    }

    /** Whether the member whose files were staged has a longer WAL now. */
    boolean hasSourceMovedOn() throws Halt {
        Optional<MemberDisk> source = rebuild.liveSource(seen.now());
        if (source.isEmpty()) {
            return false;
        }
        Salvage salvage = rebuild.salvage().orElseThrow();
        WalEnd staged =
                record().staged().map(StagedData::end).orElse(new WalEnd(0, salvage.index()));
        return walOf(source.get()).map(wal -> !staged.isEndOf(wal)).orElse(salvage.isWhole());
    }

    private Optional<Log> walOf(MemberDisk disk) throws Halt {
        return seen.readings().rereadWal(rebuild.etcd(), disk);
    }

    private static Position end(Log wal) {
        return Position.of(wal, OptionalLong.empty());
    }

    private EtcdRecord record() {
        return seen.record().of(rebuild.etcd());
    }
}
