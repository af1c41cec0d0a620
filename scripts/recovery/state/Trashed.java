package scripts.recovery.state;

import output.TimeText;

import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Set;

/**
 * An etcd cluster whose data etcd-manager has moved to data-trashcan. It does so whenever it
 * creates a cluster (v3.0.20260707, pkg/controller/newcluster.go, and StopEtcd in
 * pkg/etcd/etcdserver.go).
 *
 * @param writtenAt when its files last changed
 */
public record Trashed(String token, Instant movedAt, Instant writtenAt) {
    /** A member that missed the move goes on writing to its own files, which no longer count. */
    Trashed merge(Trashed other) {
        Instant moved = Collections.min(List.of(movedAt, other.movedAt));
        Instant written = Collections.max(List.of(writtenAt, other.writtenAt));
        return new Trashed(token, moved, Collections.min(List.of(moved, written)));
    }

    public String timeOfMove(Instant now) {
        return TimeText.withAge(movedAt, now);
    }

    public Identity identity() {
        return new Identity(Set.of(), token, Set.of());
    }
}
