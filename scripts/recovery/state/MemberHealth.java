package scripts.recovery.state;

import account.Volume;

import cluster.VolumeHealth;

import image.DatabaseFile.Alarm;

import report.Problem;

import tags.ProblemCode;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads the signals of {@link Cause} in what a node that has answered reports about one member. */
public record MemberHealth(String etcd, String member, Node node, Volume volume) {
    private static final long MIB = 1 << 20;

    /** etcd allocates each WAL file in advance, with 64 MB. */
    private static final long WAL_FILE = 64_000_000;

    /** Two rounds of etcd's probes, each of which has two connections (rafthttp/transport.go). */
    private static final int MESSAGES_PER_PEER = 4;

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
                    cause.sentence() + (node.isEmpty() ? "" : " on " + node) + ": " + evidence,
                    "See " + cause.runbook() + ", " + cause.heading());
        }
    }

    NodeMember seen() {
        return node.member(etcd);
    }

    Reported<VolumeFiles> files() {
        return node.volume(volume).files();
    }

    private Machine machine() {
        return node.machine().ifRead().orElseThrow();
    }

    private Damage signsOfDamage() {
        return new Damage(seen(), node.volume(volume));
    }

    /** A cause that lies with this member. Empty if it may only be waiting for the others. */
    Optional<Finding> ownFault() {
        if (seen().manager().isEmpty()) {
            return Optional.of(withoutPod());
        }
        if (seen().serves()) {
            return alarm(Alarm.CORRUPT, Cause.DAMAGED)
                    .or(() -> seen().difference().map(hashes -> finding(Cause.DIFFERS, hashes)))
                    .or(this::overQuota);
        }
        return failedStart().or(this::overQuota);
    }

    /** An unreadable state file ends etcd-manager, and so can a lack of memory. */
    private Finding withoutPod() {
        Optional<Finding> killed =
                memoryKill()
                        .filter(any -> seen().hasManifest() && machine().runsKubelet())
                        .map(line -> finding(Cause.OUT_OF_MEMORY, line));
        return signsOfDamage()
                .inFiles()
                .flatMap(any -> failedStart())
                .or(() -> killed)
                .orElseGet(() -> finding(Cause.POD_NOT_RUNNING, whyNoPod()));
    }

    /** The causes that look like damage come first, because no other data would start either. */
    private Optional<Finding> failedStart() {
        return expiredCertificate()
                .or(this::fullVolume)
                .or(() ->
                        inLog(Cause.VERSION_MISSING)
                                .filter(any -> !files().shows(VolumeFiles::hasUnreadableState)))
                .or(() -> inLog(Cause.MOUNT_FAILED).filter(any -> files().ifRead().isEmpty()))
                .or(() -> inLogOrTrial(Cause.INVALID_DOWNGRADE))
                .or(() ->
                        inLog(Cause.WAL_ENTRY_TOO_LARGE)
                                .filter(any -> signsOfDamage().inFiles().isEmpty()))
                .or(() -> inLog(Cause.REMOVED))
                .or(() -> alarm(Alarm.CORRUPT, Cause.DAMAGED))
                .or(this::damage)
                .or(this::damagedKey);
    }

    /**
     * For a member that does not serve although a quorum is running.
     *
     * @param down how many of its peers do not run, which explains as many unreachable ones
     */
    Finding isolation(int peers, int down) {
        long unreachable =
                seen().startLog().map(log -> log.peersInLast(peers * MESSAGES_PER_PEER)).orElse(0L);
        return inLog(Cause.PEERS_UNREACHABLE)
                .filter(any -> unreachable == 0 || unreachable > down)
                .filter(any -> seen().runs() && !seen().is(NodeMember.Service.ONLY_READS))
                .map(this::unlessCertificateFails)
                .orElseGet(this::unexplained);
    }

    /**
     * Only the latest attempt counts: a client's expired certificate is logged in the same words.
     */
    private Finding unlessCertificateFails(Finding unreachable) {
        return narrowed(
                unreachable, Cause.CERTIFICATE_EXPIRED, Cause.CLOCK_BEHIND, Cause.PEER_UNTRUSTED);
    }

    private Finding narrowed(Finding found, Cause... causes) {
        return Stream.of(causes)
                .flatMap(cause -> inLine(found.evidence(), cause).stream())
                .findFirst()
                .orElse(found);
    }

    private Optional<Finding> inLine(String line, Cause cause) {
        return cause.evidenceIn(new StartLog(List.of(line))).map(shown -> finding(cause, shown));
    }

    /** For a member that must be replaced, and shows no fault of its own. */
    Finding unfit(String quorumToken) {
        String token = files().ifRead().orElseThrow().state().token();
        if (token.equals(quorumToken)) {
            return finding(Cause.DAMAGED, unexplained().evidence());
        }
        return finding(
                Cause.FOREIGN,
                "Its state file has the token \"%s\", and the quorum's have \"%s\"."
                        .formatted(token, quorumToken));
    }

    /** For a member that does not serve, and has no fault in itself. */
    Finding unexplained() {
        Optional<String> error =
                seen().is(NodeMember.Service.ONLY_READS)
                        ? Optional.of("It answers reads, but commits no write.")
                        : seen().service().whyUnread().or(this::lastError);
        Finding last =
                narrowed(
                        finding(
                                Cause.UNKNOWN,
                                error.orElse("Its log has no error since its latest start.")),
                        Cause.DATABASE_LOCKED,
                        Cause.CLOCK_BEHIND);
        if (last.cause() != Cause.UNKNOWN) {
            return last;
        }
        return outOfMemory()
                .or(() -> inLog(Cause.DISK_SLOW))
                .or(this::slowProbe)
                .or(() -> inLog(Cause.NODE_DENIED))
                .orElseGet(() -> withFileCheck(last));
    }

    private Optional<String> lastError() {
        return seen().startLog()
                .flatMap(StartLog::lastError)
                .or(() -> seen().diagnostics().whyUnread().map("Its log was not read: "::concat));
    }

    private Optional<String> memoryKill() {
        return seen().diagnostics().ifRead().flatMap(Diagnostics::memoryKill);
    }

    private Optional<Finding> slowProbe() {
        String evidence =
                volume.id() + " completes I/O, but a test write has taken over 25 seconds.";
        return Optional.of(finding(Cause.DISK_SLOW, evidence))
                .filter(any -> node.volume(volume).health() == VolumeHealth.PENDING);
    }

    private Optional<Finding> outOfMemory() {
        return inLog(Cause.OUT_OF_MEMORY)
                .map(found -> finding(found.cause(), memoryKill().orElse(found.evidence())));
    }

    private Finding withFileCheck(Finding unknown) {
        Optional<FileCheck> check = seen().fileCheck();
        if (check.filter(each -> each.is(FileCheck.Result.INTACT)).isPresent()) {
            return finding(Cause.UNKNOWN, "Its files are intact. " + unknown.evidence());
        }
        if (check.filter(each -> each.is(FileCheck.Result.JOINING)).isPresent()) {
            return finding(
                    Cause.UNKNOWN, "It was added, and has not joined yet. " + unknown.evidence());
        }
        return check.filter(any -> seen().hasExited())
                .map(each ->
                        finding(
                                Cause.FILES_UNCHECKED,
                                each.reason() + ". Its last error: " + unknown.evidence()))
                .orElse(unknown);
    }

    /**
     * Whether its data keeps it from starting, and nothing else does.
     *
     * @param isStoppedByUs whether the log of a stopped pod is that of a moment ago
     */
    boolean isDamaged(boolean isStoppedByUs) {
        Optional<Finding> fault =
                isStoppedByUs && seen().manager().isEmpty() ? failedStart() : ownFault();
        return damage().isPresent() && fault.equals(damage());
    }

    private Optional<Finding> damage() {
        Damage damage = signsOfDamage();
        boolean isFailing = node.volume(volume).hasData() && seen().hasExited();
        return inLog(Cause.REMOVED)
                .filter(any -> isFailing)
                .or(() ->
                        damage.inFiles().or(damage::inLog).map(why -> finding(Cause.DAMAGED, why)));
    }

    private Optional<Finding> damagedKey() {
        return files().ifRead()
                .flatMap(files -> files.damagedKeys().stream().findFirst())
                .map(pair ->
                        finding(
                                Cause.KEY_DAMAGED,
                                pair + ".key or .crt is unreadable, or they do not match."));
    }

    private Optional<Finding> inLogOrTrial(Cause cause) {
        return inLog(cause)
                .or(() -> seen().fileCheck().flatMap(check -> inLine(check.reason(), cause)));
    }

    private String whyNoPod() {
        if (!seen().hasManifest()) {
            return "Its manifest is not in /etc/kubernetes/manifests.";
        }
        if (!machine().runsKubelet()) {
            return "The kubelet is not running.";
        }
        // The log of a pod that never started is that of an earlier one.
        Optional<String> ofKubelet =
                seen().diagnostics()
                        .ifRead()
                        .flatMap(found -> found.kubeletLog().lastMatch(Pattern.compile(".")));
        return ofKubelet
                .filter(line -> !line.contains("CrashLoopBackOff"))
                .or(this::lastError)
                .or(() -> ofKubelet)
                .orElse("Neither the kubelet nor the pod has logged an error.");
    }

    private Optional<Finding> expiredCertificate() {
        return firstToExpire()
                .filter(certificate -> certificate.expiresAt().isBefore(machine().time()))
                .map(expired ->
                        finding(Cause.CERTIFICATE_EXPIRED, expired.describe(machine().time())));
    }

    /** Of the member's certificates, its CAs' and that of the API server's client. */
    private Optional<Certificate> firstToExpire() {
        return Stream.concat(
                        seen().diagnostics().ifRead().stream()
                                .flatMap(found -> found.certificates().stream()),
                        files().ifRead().stream().flatMap(VolumeFiles::certificatesOfMember))
                .min(Comparator.comparing(Certificate::expiresAt).thenComparing(Certificate::path));
    }

    private Optional<Finding> fullVolume() {
        boolean isFull = files().shows(files -> files.space().free() < WAL_FILE);
        if (isFull && (!seen().runs() || inLog(Cause.DISK_FULL).isPresent())) {
            return Optional.of(finding(Cause.DISK_FULL, space()));
        }
        // The root volume or the inodes may be exhausted instead.
        return inLog(Cause.DISK_FULL).filter(any -> !seen().runs());
    }

    private String space() {
        VolumeFiles.Space space = files().ifRead().orElseThrow().space();
        return "%s has %d of %d MiB free"
                .formatted(volume.id(), space.free() / MIB, space.size() / MIB);
    }

    private Optional<Finding> overQuota() {
        if (!seen().status().shows(status -> status.alarms().contains(Alarm.NOSPACE))) {
            return Optional.empty();
        }
        return Optional.of(finding(Cause.QUOTA_EXCEEDED, "alarm NOSPACE; " + database()));
    }

    private String database() {
        long size = seen().status().ifRead().orElseThrow().databaseBytes();
        String quota = seen().process().map(each -> " of " + each.quotaBytes() / MIB).orElse("");
        return "the database has " + size / MIB + quota + " MiB";
    }

    private Optional<Finding> alarm(Alarm name, Cause cause) {
        return seen().status().shows(status -> status.ownAlarms().contains(name))
                ? Optional.of(finding(cause, "alarm " + name))
                : Optional.empty();
    }

    private Optional<Finding> inLog(Cause cause) {
        return seen().startLog().flatMap(cause::evidenceIn).map(line -> finding(cause, line));
    }

    Finding finding(Cause cause, String evidence) {
        return new Finding(cause, etcd, member, node.id(), evidence);
    }

    /** What will stop this member unless somebody acts. */
    List<Problem> warnings() {
        List<Problem> warnings = new ArrayList<>();
        Optional<Long> quota = seen().process().map(EtcdProcess::quotaBytes);
        if (quota.isPresent()
                && seen().status()
                        .shows(status -> isNearLimit(status.databaseBytes(), quota.get()))) {
            warnings.add(warning(ProblemCode.QUOTA_NEAR, database(), Cause.QUOTA_EXCEEDED));
        }
        if (files().shows(files -> isNearLimit(files.space().used(), files.space().size()))) {
            warnings.add(warning(ProblemCode.DISK_NEAR_FULL, space(), Cause.DISK_FULL));
        }
        NodeVolume probed = node.volume(volume);
        if (probed.isMounted() && probed.health() == VolumeHealth.UNKNOWN) {
            String what =
                    "the probe of " + volume.id() + " could not run, so a failure may go unnoticed";
            warnings.add(warning(ProblemCode.VOLUME_UNPROBED, what, Cause.VOLUME_UNUSABLE));
        }
        firstToExpire()
                .filter(first -> first.expiresAt().isBefore(machine().time().plus(WARNING_TIME)))
                .map(first -> first.describe(machine().time()))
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
