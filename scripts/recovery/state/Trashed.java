package scripts.recovery.state;

import output.TimeText;

import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * An etcd cluster whose data etcd-manager has moved to data-trashcan. It does so whenever it
 * creates a cluster (v3.0.20260707, pkg/controller/newcluster.go, and StopEtcd in
 * pkg/etcd/etcdserver.go).
 *
 * @param writtenAt when its files last changed
 */
public record Trashed(String token, Instant movedAt, Instant writtenAt) {
    /** Oldest first. What a volume of another cluster has brought along is left out. */
    public static List<Trashed> of(String etcd, Observation now) {
        Optional<String> current = now.quorumToken(etcd);
        Map<String, Trashed> byToken = new TreeMap<>();
        for (MemberDisk disk : now.disks(etcd)) {
            String token = disk.state().token();
            if (token.isEmpty() || current.orElse(token).equals(token)) {
                disk.trashed().forEach(data -> byToken.merge(data.token, data, Trashed::merge));
            }
        }
        return byToken.values().stream()
                .sorted(Comparator.comparing(Trashed::writtenAt).thenComparing(Trashed::movedAt))
                .toList();
    }

    /** A member that missed the move goes on writing to its own files, which no longer count. */
    private Trashed merge(Trashed other) {
        Instant moved = Collections.min(List.of(movedAt, other.movedAt));
        Instant written = Collections.max(List.of(writtenAt, other.writtenAt));
        return new Trashed(token, moved, Collections.min(List.of(moved, written)));
    }

    /** A member that missed the reset still has the data in its usual place. */
    public boolean isOn(MemberDisk disk) {
        return disk.starts(token)
                || disk.trashed().stream().anyMatch(data -> data.token.equals(token));
    }

    public String timeOfMove(Instant now) {
        return TimeText.withAge(movedAt, now);
    }

    /** Selects one member's copy after --to. */
    public String nameOn(MemberDisk disk) {
        return disk.volumeId() + ":" + token;
    }

    public Identity identity() {
        return new Identity(Set.of(), token, Set.of());
    }
}
