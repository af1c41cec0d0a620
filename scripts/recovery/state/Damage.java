package scripts.recovery.state;

import scripts.recovery.state.FileCheck.Result;

import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Files decide, logs explain. A member is damaged if its files fail a check, or if etcd does not
 * start from a copy of them. Its volume is probed first, because a file that cannot be read is not
 * a damaged file.
 */
record Damage(NodeMember member, NodeVolume volume) {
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
        if (!volume.hasData() || member.serves()) {
            return Optional.empty();
        }
        VolumeFiles files = volume.files().ifRead().orElseThrow();
        if (files.state().token().isEmpty() && !files.directories().wasReset()) {
            return Optional.of(
                    files.hasUnreadableState()
                            ? "etcd-manager's state file is unreadable, or names no cluster."
                            : "etcd-manager's state file is missing or empty.");
        }
        return member.process()
                .flatMap(EtcdProcess::indexPastWal)
                .map(
                        "Its WAL ends before its database, at Raft index %d, so etcd drops every write."
                                ::formatted)
                .or(() -> member.fileCheck().filter(FileCheck::isUnusable).map(FileCheck::reason));
    }

    /** What the log shows of an etcd that has exited, as far as the files cannot. */
    Optional<String> inLog() {
        if (!volume.hasData() || !member.hasExited()) {
            return Optional.empty();
        }
        StartLog log = member.startLog().orElseThrow();
        boolean isIntact = member.fileCheck().filter(check -> check.is(Result.INTACT)).isPresent();
        return log.lastMatch(REJECTED_BY_PEERS)
                .or(() -> log.lastMatch(UNMISTAKABLE).filter(any -> !isIntact));
    }
}
