package scripts.recovery.state;

import tags.ProblemCode;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Why a member does not work. This is the one table of signals, in the order in which they are
 * checked. The log patterns apply only to the latest start of a member that is not serving.
 */
public enum Cause {
    /** {@link cluster.VolumeHealth} decides this. Its files are then not looked at. */
    VOLUME_UNUSABLE(
            ProblemCode.VOLUME_UNUSABLE,
            "The volume has failed",
            "volume-failed.md, Diagnosis",
            ""),

    /**
     * No etcd-manager process exists. The evidence is in the kubelet's journal or the pod's log.
     */
    POD_NOT_RUNNING(
            ProblemCode.POD_NOT_RUNNING,
            "The etcd-manager pod is not running",
            "do-not-restore.md, A pod does not start",
            ""),

    /**
     * A certificate's end date has passed on the node's clock. etcd-manager issues a member's
     * certificates when it starts etcd (v3.0.20260707, pkg/pki/certs.go), and nodeup that of the
     * API server.
     */
    CERTIFICATE_EXPIRED(
            ProblemCode.CERTIFICATE_EXPIRED,
            "A certificate has expired",
            "do-not-restore.md, Expired certificates",
            "x509: certificate has expired(?!.* is before )"),
    /** Go's crypto/x509 has one error for both ends of a certificate's validity. */
    CLOCK_BEHIND(
            ProblemCode.NODE_CLOCK_BEHIND,
            "The node's clock is behind, so certificates are not valid yet",
            "do-not-restore.md, etcd does not start",
            "not yet valid: current time .* is before "),

    /**
     * ENOSPC in Go's words, or a stopped etcd without room for a WAL file. It comes before damage,
     * because a full volume causes errors that look like it.
     */
    DISK_FULL(
            ProblemCode.DISK_FULL,
            "The volume is full",
            "do-not-restore.md, A volume is full",
            "no space left on device"),

    /** etcd-manager v3.0.20260707, pkg/etcd/etcdprocess.go, BindirForEtcdVersion. */
    VERSION_MISSING(
            ProblemCode.ETCD_VERSION_MISSING,
            "The node lacks the etcd version of the data",
            "before-maintenance.md, Your kops version does not ship your etcd version",
            "unknown etcd version"),

    /** etcd-manager v3.0.20260707, pkg/volumes/mounter.go. */
    MOUNT_FAILED(
            ProblemCode.MOUNT_FAILED,
            "The volume cannot be mounted",
            "do-not-restore.md, etcd does not start",
            "unable to mount master volume"),

    /** etcd 3.5.35, api/membership/downgrade.go, and 3.6.11, version/downgrade.go. */
    INVALID_DOWNGRADE(
            ProblemCode.INVALID_DOWNGRADE,
            "etcd is older than its data",
            "do-not-restore.md, etcd does not start",
            "invalid downgrade; server version"),

    /**
     * etcd 3.4.13, wal/decoder.go, has a fixed limit. Versions that print recBytes compare with the
     * file's size instead. A damaged length looks the same, so a failed trial outranks it.
     */
    WAL_ENTRY_TOO_LARGE(
            ProblemCode.WAL_ENTRY_TOO_LARGE,
            "This etcd version cannot read a large WAL entry",
            "do-not-restore.md, etcd does not start",
            "max entry size limit exceeded(?!.*recBytes)"),

    /** etcd 3.5.35 and 3.6.11, server/etcdserver/api/rafthttp/transport.go. */
    REMOVED(
            ProblemCode.MEMBER_REMOVED,
            "The member was removed from the cluster",
            "one-member-volume-lost.md, Manual procedure",
            "permanently removed from the cluster"),

    /** {@link Damage} decides this, and its log only explains it. */
    DAMAGED(
            ProblemCode.MEMBER_DAMAGED,
            "The data is damaged",
            "restore-troubleshooting.md, Damaged data",
            ""),
    /** A key or certificate in pki on the volume. etcd-manager replaces only missing ones. */
    KEY_DAMAGED(
            ProblemCode.KEY_DAMAGED,
            "A TLS key or certificate on the volume is damaged",
            "restore-troubleshooting.md, Damaged data",
            ""),
    /** Its state file has another token than those of a quorum. */
    FOREIGN(
            ProblemCode.MEMBER_FOREIGN,
            "The data belongs to another etcd cluster",
            "restore-troubleshooting.md, Damaged data",
            ""),

    /** A majority of all members agree on the hash of their data, and this one has another. */
    DIFFERS(
            ProblemCode.MEMBER_DIFFERS,
            "The data differs from the majority's",
            "restore-troubleshooting.md, Damaged data",
            ""),

    /** The alarm NOSPACE in a member's status (etcd 3.5.35, api/v3rpc/maintenance.go, Status). */
    QUOTA_EXCEEDED(
            ProblemCode.QUOTA_EXCEEDED,
            "The database is over its quota, so etcd refuses writes",
            "do-not-restore.md, Database space exceeded",
            ""),

    /** {@link Commits} decides this (etcd-io/etcd#7820). */
    STRANGER(
            ProblemCode.MEMBER_UNKNOWN,
            "etcd lacks its quorum, because it counts a member that kops does not know",
            "restore-troubleshooting.md, An unknown member",
            ""),

    /**
     * Enough members run for a quorum, but this one cannot reach them (etcd 3.5.35 and 3.6.11,
     * rafthttp/probing_status.go and cluster_util.go).
     */
    PEERS_UNREACHABLE(
            ProblemCode.PEERS_UNREACHABLE,
            "The member cannot reach its peers",
            "do-not-restore.md, Peers are unreachable",
            "prober detected unhealthy status|failed to reach the peer URL"),

    /** The same messages, with this error of Go's crypto/x509. */
    PEER_UNTRUSTED(
            ProblemCode.PEER_UNTRUSTED,
            "The member does not trust its peers' certificates",
            "do-not-restore.md, Peers are unreachable",
            "signed by unknown authority"),

    /**
     * etcd 3.5.35 and 3.6.11, backend.go. A slow start logs it too, so it counts only as the last
     * message.
     */
    DATABASE_LOCKED(
            ProblemCode.DATABASE_LOCKED,
            "The database is locked, or is still being opened",
            "do-not-restore.md, etcd does not start",
            "db file is flocked|file already locked"),

    /**
     * An error of the Go runtime, or a signal, as etcd-manager reports it (v3.0.20260707,
     * pkg/etcd/etcdprocess.go and etcdserver.go).
     */
    OUT_OF_MEMORY(
            ProblemCode.OUT_OF_MEMORY,
            "etcd is killed or runs out of memory",
            "do-not-restore.md, etcd does not start",
            "out of memory|cannot allocate memory|exitCode=-1|state=signal: killed"),
    /** etcd 3.5.35, wal/wal.go and etcdserver/raft.go. */
    DISK_SLOW(
            ProblemCode.DISK_SLOW,
            "The volume is too slow",
            "do-not-restore.md, etcd does not start",
            "slow fdatasync|overloaded likely from slow disk"),
    /** The error codes of EC2 and S3, in etcd-manager's log. */
    NODE_DENIED(
            ProblemCode.NODE_DENIED,
            "AWS denies a call of etcd-manager",
            "do-not-restore.md, etcd does not start",
            "UnauthorizedOperation|AccessDenied"),
    /** etcd keeps exiting, and the node cannot check its files. */
    FILES_UNCHECKED(
            ProblemCode.FILES_UNCHECKED,
            "etcd keeps exiting, and its files could not be checked",
            "do-not-restore.md, etcd does not start",
            ""),
    UNKNOWN(
            ProblemCode.CAUSE_UNKNOWN,
            "The member does not respond, and the cause is unknown",
            "do-not-restore.md, Rule out other causes",
            "");

    private final ProblemCode code;
    private final String sentence;
    private final String runbook;
    private final Optional<Pattern> inLog;

    Cause(ProblemCode code, String sentence, String runbook, String inLog) {
        this.code = code;
        this.sentence = sentence;
        this.runbook = runbook;
        this.inLog = Optional.of(inLog).filter(regex -> !regex.isEmpty()).map(Pattern::compile);
    }

    public ProblemCode code() {
        return code;
    }

    public String sentence() {
        return sentence;
    }

    public String runbook() {
        return "runbooks/" + runbook.substring(0, runbook.indexOf(','));
    }

    public String heading() {
        return runbook.substring(runbook.indexOf(',') + 2);
    }

    /** Whether it also occurs for a moment while members start, or wait for each other. */
    public boolean mayPass() {
        return List.of(
                        POD_NOT_RUNNING,
                        PEERS_UNREACHABLE,
                        DATABASE_LOCKED,
                        OUT_OF_MEMORY,
                        DISK_SLOW,
                        NODE_DENIED,
                        FILES_UNCHECKED,
                        UNKNOWN)
                .contains(this);
    }

    /** Whether the member cannot be part of a quorum until somebody acts. */
    public boolean keepsMemberOut() {
        return !mayPass() && this != QUOTA_EXCEEDED;
    }

    /** Whether recover has a repair for it, at least in the usual case. */
    public boolean isRepairable() {
        return List.of(
                        VOLUME_UNUSABLE,
                        DAMAGED,
                        KEY_DAMAGED,
                        REMOVED,
                        FOREIGN,
                        DIFFERS,
                        QUOTA_EXCEEDED,
                        STRANGER)
                .contains(this);
    }

    public boolean isUnknown() {
        return this == UNKNOWN || this == FILES_UNCHECKED;
    }

    /** Whether no other data would help. A pod that was stopped is simply started. */
    public boolean liesOutsideData() {
        return !isRepairable() && !isUnknown() && this != POD_NOT_RUNNING;
    }

    /** The latest line that shows this cause. */
    Optional<String> evidenceIn(StartLog log) {
        return inLog.flatMap(log::lastMatch);
    }
}
