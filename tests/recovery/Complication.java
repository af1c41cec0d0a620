package recovery;

import nodes.Disk;
import nodes.Member;
import nodes.SimulatedNodes;

import practice.Worlds;

import java.util.List;
import java.util.Optional;

/** One more ordinary fault, or something that the operator has done, in an outage of the model. */
enum Complication {
    /** The node's volume of events fails too. */
    EVENTS_READ_ONLY,
    EVENTS_LOST,
    /** A shell is open in the folder of each failed volume. */
    BUSY,
    ROOT_READ_ONLY,
    BAD_INODE,
    /** The volume is read-only, and etcd-manager would format it. */
    NO_SUPERBLOCK,
    /** The volume has been read-only for a long time. */
    STALE_READ_ONLY,
    TORN_DATABASE,
    /** The operator has deleted the data, to have it copied from the others. */
    WIPED,
    /** The operator has stopped the member. */
    PAUSED,
    CORRUPT_ALARM,
    LEADS;

    void apply(SimulatedNodes nodes, Member member) {
        String events = Worlds.volumeId(Worlds.CLUSTER, "events", member.name());
        Disk disk = member.disk();
        switch (this) {
            case EVENTS_READ_ONLY -> nodes.fail(events, "read_only");
            case EVENTS_LOST -> nodes.fail(events, "io_errors,status=error");
            case BUSY -> member.host().busy.addAll(List.of(member.volume(), events));
            case ROOT_READ_ONLY -> {
                member.host().isRootReadOnly = true;
                nodes.fail(events, "read_only");
            }
            case BAD_INODE -> disk.hasBadInode = true;
            case NO_SUPERBLOCK -> {
                disk.lacksSuperblock = true;
                nodes.fail(member.volume(), "read_only,snapshot=fails");
            }
            case STALE_READ_ONLY -> {
                disk.change(data -> data.with(Combination.keys(Combination.BEHIND)));
                nodes.fail(member.volume(), "read_only");
            }
            case TORN_DATABASE ->
                    disk.change(data -> data.damaged(Combination.Damage.DATABASE.parts()));
            case WIPED -> disk.wipe();
            case PAUSED -> member.pod().isStopped = true;
            case CORRUPT_ALARM -> {
                disk.hasWrongValue = true;
                nodes.quorum("main").alarms.add("CORRUPT");
            }
            default -> nodes.quorum("main").leading = Optional.of(member.name());
        }
    }
}
