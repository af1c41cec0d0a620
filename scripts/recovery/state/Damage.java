package scripts.recovery.state;

import cluster.Volume;

import scripts.recovery.state.FileCheck.Result;

import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Files decide, logs explain. A member is damaged if its files fail a check, or if etcd does not
 * start from a copy of them.
 */
record Damage(String etcd, Node node, Volume volume) {
    /**
     * Only its peers can tell that a member has lost entries which it had acknowledged, or has
     * other data. Its copy starts all the same (etcd 3.5.35, raft/log.go and corrupt.go).
     */
    private static final Pattern REJECTED_BY_PEERS =
            Pattern.compile(
                    "tocommit\\(\\d+\\) is out of range|found data inconsistency with peers");

    /**
     * For a node that cannot check the files. These errors of bbolt 1.3.12 and 1.4.3, and of etcd
     * 3.5.35 and 3.6.11, have no other cause.
     */
    private static final Pattern UNMISTAKABLE =
            Pattern.compile(
                    "invalid database|checksum error|file size too small|Page expected to be"
                            + "|failed to get all reachable pages|invalid freelist page|already freed"
                            + "|wal(pb)?: crc mismatch|wal: file not found|max entry size.*recBytes"
                            + "|failed to read WAL, cannot be repaired|proto: (illegal|wrong wireType|Record:)"
                            + "|failed to find database snapshot file");

    /** What the files themselves show, whether or not the member's pod runs. */
    Optional<String> inFiles() {
        if (!node.hasMounted(volume) || node.hasMountedEmpty(volume) || node.serves(etcd)) {
            return Optional.empty();
        }
        if (node.hasUnreadableState(volume) && !node.wasReset(volume)) {
            return Optional.of("etcd-manager's state file is unreadable, or names no cluster.");
        }
        if (node.managerState(volume).token().isEmpty() && !node.wasReset(volume)) {
            return Optional.of("etcd-manager's state file is missing or empty.");
        }
        if (node.indexPastWal(etcd) > 0) {
            return Optional.of(
                    "Its WAL ends before its database, at Raft index %d, so etcd drops every write."
                            .formatted(node.indexPastWal(etcd)));
        }
        return check(Result.DAMAGED).map(FileCheck::reason);
    }

    /** What the log shows of an etcd that has exited, as far as the files cannot. */
    Optional<String> inLog() {
        if (!node.hasMounted(volume) || node.hasMountedEmpty(volume) || !node.hasExited(etcd)) {
            return Optional.empty();
        }
        StartLog log = node.startLog(etcd);
        return log.lastMatch(REJECTED_BY_PEERS)
                .or(
                        () ->
                                log.lastMatch(UNMISTAKABLE)
                                        .filter(any -> check(Result.INTACT).isEmpty()));
    }

    private Optional<FileCheck> check(Result result) {
        return node.fileCheck(etcd).filter(check -> check.is(result));
    }
}
