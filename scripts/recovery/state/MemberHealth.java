package scripts.recovery.state;

import cluster.Problem;
import cluster.ProblemCode;
import cluster.Volume;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Reads the signals of {@link Cause} in what a node reports about one member. */
public record MemberHealth(String etcd, String member, Node node, Volume volume) {
    private static final long MIB = 1 << 20;

    /** etcd allocates each WAL file in advance, with 64 MB. */
    private static final long WAL_FILE = 64_000_000;

    private static final int WARNING_PERCENT = 80;
    private static final Duration WARNING_TIME = Duration.ofDays(30);

    /** A cause, with the one line that shows it. */
    public record Finding(Cause cause, String etcd, String member, String node, String evidence) {
        Problem problem() {
            Problem.Severity severity =
                    cause == Cause.UNKNOWN ? Problem.Severity.WARNING : Problem.Severity.ERROR;
            return new Problem(
                    cause.code().word(),
                    severity,
                    etcd + "/" + member,
                    cause.sentence() + " on " + node + ": " + evidence,
                    "See " + cause.runbook() + ", " + cause.heading());
        }
    }

    /** A cause that lies with this member. Empty if it may only be waiting for the others. */
    Optional<Finding> ownFault() {
        if (node.manager(etcd).isEmpty()) {
            return Optional.of(finding(Cause.POD_NOT_RUNNING, whyNoPod()));
        }
        if (node.serves(etcd)) {
            return alarm("CORRUPT", Cause.DAMAGED)
                    .or(() -> node.difference(etcd).map(hashes -> finding(Cause.DIFFERS, hashes)))
                    .or(this::overQuota);
        }
        return expiredCertificate()
                .or(this::fullVolume)
                .or(() -> inLog(Cause.VERSION_MISSING))
                .or(() -> inLog(Cause.MOUNT_FAILED).filter(any -> !node.hasMounted(volume)))
                .or(() -> inLog(Cause.INVALID_DOWNGRADE))
                .or(() -> inLog(Cause.WAL_ENTRY_TOO_LARGE))
                .or(() -> inLog(Cause.REMOVED))
                .or(() -> alarm("CORRUPT", Cause.DAMAGED))
                .or(this::damage)
                .or(this::overQuota);
    }

    /** For a member that does not serve although a quorum is running. */
    Finding isolation() {
        return inLog(Cause.PEERS_UNREACHABLE)
                .filter(any -> node.runs(etcd))
                .map(this::unlessCertificateFails)
                .orElseGet(this::unknown);
    }

    /**
     * Only the latest attempt counts: a client's expired certificate is logged in the same words.
     */
    private Finding unlessCertificateFails(Finding unreachable) {
        return narrowed(narrowed(unreachable, Cause.CERTIFICATE_EXPIRED), Cause.PEER_UNTRUSTED);
    }

    private Finding narrowed(Finding found, Cause cause) {
        return cause.evidenceIn(new StartLog(List.of(found.evidence())))
                .map(line -> finding(cause, line))
                .orElse(found);
    }

    /** For a member that must be replaced, and shows no fault of its own. */
    Finding unfit(String quorumToken) {
        if (node.managerState(volume).token().equals(quorumToken)) {
            return finding(Cause.DAMAGED, unknown().evidence());
        }
        return finding(
                Cause.FOREIGN,
                "Its state file has the token \"%s\", and the quorum's have \"%s\"."
                        .formatted(node.managerState(volume).token(), quorumToken));
    }

    Finding unknown() {
        Optional<String> error = node.etcdctlFailure(etcd).or(node.startLog(etcd)::lastError);
        return narrowed(
                finding(
                        Cause.UNKNOWN,
                        error.orElse("Its log has no error since its latest start.")),
                Cause.DATABASE_LOCKED);
    }

    /** Whether etcd-manager keeps starting etcd, and etcd keeps exiting because of its data. */
    boolean exitsOnDamage() {
        return ownFault().equals(damage()) && damage().isPresent();
    }

    /** Whether its pod is stopped, and etcd last exited because of its data. */
    boolean hasEndedOnDamage() {
        return node.manager(etcd).isEmpty()
                && fullVolume().isEmpty()
                && inLog(Cause.WAL_ENTRY_TOO_LARGE).isEmpty()
                && damage().isPresent();
    }

    private Optional<Finding> damage() {
        boolean isFailing = node.hasMounted(volume) && node.hasExited(etcd);
        return inLog(Cause.REMOVED).or(() -> inLog(Cause.DAMAGED)).filter(any -> isFailing);
    }

    private String whyNoPod() {
        if (!node.hasManifest(etcd)) {
            return "Its manifest is not in /etc/kubernetes/manifests.";
        }
        if (!node.runsKubelet()) {
            return "The kubelet is not running.";
        }
        // The log of a pod that never started is that of an earlier one.
        Optional<String> ofKubelet = node.kubeletLog(etcd).lastMatch(Pattern.compile("."));
        return ofKubelet
                .filter(line -> !line.contains("CrashLoopBackOff"))
                .or(node.startLog(etcd)::lastError)
                .or(() -> ofKubelet)
                .orElse("Neither the kubelet nor the pod has logged an error.");
    }

    private Optional<Finding> expiredCertificate() {
        return node.firstToExpire(etcd, volume)
                .filter(certificate -> certificate.expiresAt().isBefore(node.time()))
                .map(expired -> finding(Cause.CERTIFICATE_EXPIRED, expired.describe(node.time())));
    }

    private Optional<Finding> fullVolume() {
        boolean isFull = node.hasMounted(volume) && node.freeBytes(volume) < WAL_FILE;
        if (isFull && (!node.runs(etcd) || inLog(Cause.DISK_FULL).isPresent())) {
            return Optional.of(finding(Cause.DISK_FULL, space()));
        }
        // The root volume or the inodes may be exhausted instead.
        return inLog(Cause.DISK_FULL).filter(any -> !node.runs(etcd));
    }

    private String space() {
        long size = node.usedBytes(volume) + node.freeBytes(volume);
        return "%s has %d of %d MiB free"
                .formatted(volume.id(), node.freeBytes(volume) / MIB, size / MIB);
    }

    private Optional<Finding> overQuota() {
        if (!node.hasAlarm(etcd, "NOSPACE")) {
            return Optional.empty();
        }
        return Optional.of(finding(Cause.QUOTA_EXCEEDED, "alarm NOSPACE; " + database()));
    }

    private String database() {
        return "the database has %d of %d MiB"
                .formatted(node.databaseBytes(etcd) / MIB, node.quotaBytes(etcd) / MIB);
    }

    private Optional<Finding> alarm(String name, Cause cause) {
        return node.hasRaised(etcd, name)
                ? Optional.of(finding(cause, "alarm " + name))
                : Optional.empty();
    }

    private Optional<Finding> inLog(Cause cause) {
        return cause.evidenceIn(node.startLog(etcd)).map(line -> finding(cause, line));
    }

    private Finding finding(Cause cause, String evidence) {
        return new Finding(cause, etcd, member, node.id(), evidence);
    }

    /** What will stop this member unless somebody acts. */
    List<Problem> warnings() {
        List<Problem> warnings = new ArrayList<>();
        if (isNearLimit(node.databaseBytes(etcd), node.quotaBytes(etcd))) {
            warnings.add(warning(ProblemCode.QUOTA_NEAR, database(), Cause.QUOTA_EXCEEDED));
        }
        if (isNearLimit(node.usedBytes(volume), node.usedBytes(volume) + node.freeBytes(volume))) {
            warnings.add(warning(ProblemCode.DISK_NEAR_FULL, space(), Cause.DISK_FULL));
        }
        node.firstToExpire(etcd, volume)
                .filter(first -> first.expiresAt().isBefore(node.time().plus(WARNING_TIME)))
                .map(first -> first.describe(node.time()))
                .map(t -> warning(ProblemCode.CERTIFICATE_EXPIRING, t, Cause.CERTIFICATE_EXPIRED))
                .ifPresent(warnings::add);
        return warnings;
    }

    private static boolean isNearLimit(long used, long limit) {
        return used * 100 > limit * WARNING_PERCENT;
    }

    private Problem warning(ProblemCode code, String what, Cause later) {
        return Problem.warning(
                code,
                etcd + "/" + member,
                "On " + node.id() + ", " + what + ".",
                "See " + later.runbook() + ", " + later.heading());
    }
}
