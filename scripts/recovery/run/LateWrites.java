package scripts.recovery.run;

import history.RaftPosition;

import image.Log;

import scripts.recovery.state.EtcdRecord;
import scripts.recovery.state.Halt;
import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.MemberDisk.Kind;
import scripts.recovery.state.Rebuild;
import scripts.recovery.state.Salvage;
import scripts.recovery.state.StagedData;

import tags.ProblemCode;

import java.util.Map;
import java.util.Optional;

/**
 * Looks for writes that members acknowledged after their files were read. A member can serve for
 * seconds between two crashes, so its WAL is final only once it is stopped.
 */
record LateWrites(Watch seen, Rebuild rebuild) {
    /** Throws if a member whose data is given up has gained writes that no kept member has. */
    void checkDiscardedMembers() throws Halt {
        Map<String, RaftPosition> planned = record().walEnds();
        for (MemberDisk disk : seen.disks(rebuild)) {
            if (!planned.containsKey(disk.member())
                    || isKept(disk)
                    || !disk.is(Kind.MEMBER, Kind.DAMAGED)) {
                continue;
            }
            Optional<Log> wal = walOf(disk);
            if (wal.isEmpty()
                    || hasWritesAfter(wal.get(), planned.get(disk.member()))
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

    /** The WAL of a quorum grows without any client, for example when a lease ends. */
    private static boolean hasWritesAfter(Log wal, RaftPosition end) {
        boolean continuesEnd =
                wal.entries().stream()
                        .anyMatch(entry ->
                                entry.index() == end.index() && entry.term() == end.term());
        return wal.end().isAfter(end) && !(continuesEnd && hasNoWriteAfter(wal, end.index()));
    }

    private static boolean hasNoWriteAfter(Log wal, long index) {
        return !wal.entries().isEmpty()
                && wal.entries().stream()
                        .allMatch(entry -> entry.index() <= index || entry.writes().isEmpty());
    }

    private boolean isKept(MemberDisk disk) {
        return rebuild.survivors().contains(disk.member());
    }

    private boolean isKeptElsewhere(Log wal) throws Halt {
        for (MemberDisk disk : seen.disks(rebuild)) {
            Optional<Log> kept = isKept(disk) ? walOf(disk) : Optional.empty();
            if (kept.isPresent() && !wal.end().isAfter(kept.get().end())) {
                return true;
            }
        }
        return false;
    }

    /** Whether the member whose files were staged has a longer WAL now. */
    boolean hasSourceMovedOn() throws Halt {
        Optional<MemberDisk> source = seen.now().liveSourceOf(rebuild);
        if (source.isEmpty()) {
            return false;
        }
        Salvage salvage = rebuild.salvage().orElseThrow();
        RaftPosition staged =
                record().staged()
                        .map(StagedData::end)
                        .orElse(RaftPosition.withUnknownTerm(salvage.index()));
        return walOf(source.get())
                .map(wal -> !staged.isSameAs(wal.end()))
                .orElse(salvage.isWhole());
    }

    private Optional<Log> walOf(MemberDisk disk) throws Halt {
        return seen.readings().rereadWal(rebuild.etcd(), disk);
    }

    private EtcdRecord record() {
        return seen.record().of(rebuild.etcd());
    }
}
