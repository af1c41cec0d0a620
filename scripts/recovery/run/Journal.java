package scripts.recovery.run;

import process.Clock;

import scripts.recovery.nodes.NodeActions;
import scripts.recovery.state.Halt;
import scripts.recovery.state.Machine;
import scripts.recovery.state.Node;
import scripts.recovery.state.Observation;
import scripts.recovery.state.RecordFile;
import scripts.recovery.state.RecoveryRecord;
import scripts.recovery.state.RecoveryRecord.Status;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Stores the record on every node that answers, or in the evidence folder while none does.
 *
 * <p>It is stored before the change that it announces: in /var/lib/etcd-ops/recovery, and in
 * etcd-ops/recovery-VOLUME on each mounted etcd volume. With the id in the name, a copy inside a
 * restored snapshot is ignored.
 */
final class Journal {
    private final Watch seen;
    private final NodeActions nodes;
    private final Evidence evidence;
    private final Clock clock;
    private byte[] saved = new byte[0];
    private List<String> savedOn = List.of();

    Journal(Watch seen, NodeActions nodes, Evidence evidence, Clock clock) {
        this.seen = seen;
        this.nodes = nodes;
        this.evidence = evidence;
        this.clock = clock;
    }

    /**
     * Call it before a change that the record announces. Does nothing if all copies are current.
     */
    void save() throws Halt {
        RecoveryRecord record = seen.record();
        if (Arrays.equals(saved, RecordFile.encode(record)) && savedOn.equals(places())) {
            return;
        }
        record.stamp(clock.instant());
        byte[] file = RecordFile.encode(record);
        List<String> reachable =
                seen.now().reachable().stream()
                        .filter(node -> !node.machine().shows(Machine::hasFailedRoot))
                        .map(Node::id)
                        .toList();
        try {
            if (reachable.isEmpty()) {
                evidence.keepUnsaved(file);
            } else {
                nodes.writeRecord(reachable, file);
                evidence.dropRecords();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        saved = file;
        savedOn = places();
    }

    void end(Status status) throws Halt {
        Status before = seen.record().status();
        seen.record().become(status);
        try {
            save();
        } catch (Halt unsaved) {
            seen.record().become(before);
            throw unsaved;
        }
    }

    /** A node that was launched, and a volume that was mounted, need a copy too. */
    private List<String> places() {
        Observation now = seen.now();
        List<String> places = new ArrayList<>(now.reachable().stream().map(Node::id).toList());
        now.etcdNames().stream()
                .flatMap(etcd -> now.disks(etcd).stream())
                .filter(disk -> disk.node().isPresent())
                .forEach(disk -> places.add(disk.volumeId()));
        return places;
    }
}
