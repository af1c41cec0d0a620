package aws;

import java.io.EOFException;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;

import aws.PermanentRefusal.Caller;
import tags.ProblemCode;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.ApiCallAttemptTimeoutException;
import software.amazon.awssdk.core.exception.ApiCallTimeoutException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.retry.ClockSkew;

/** A failed call to AWS: what was being done, AWS's code, and whether the call may have had an effect. */
public final class AwsFailure extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** What kind of thing would help. */
    public enum Kind {
        NO_CREDENTIALS, EXPIRED, NO_REGION, BAD_ENDPOINT, BAD_VARIABLE, BAD_PROFILE,
        UNREACHABLE, UNTRUSTED, GARBLED, DENIED, BAD_CREDENTIALS, THROTTLED, REJECTED, SERVER
    }

    private static final Set<String> DENIALS = Set.of("UnauthorizedOperation", "AccessDenied", "AccessDeniedException");
    private static final Set<String> CREDENTIAL_CODES = Set.of("AuthFailure", "InvalidClientTokenId", "ExpiredToken",
            "ExpiredTokenException", "RequestExpired", "SignatureDoesNotMatch", "UnrecognizedClientException",
            "InvalidSignatureException", "Blocked", "OptInRequired");
    /** EC2 answers RequestExpired both to expired credentials (aws/aws-sdk-java#1443) and to a wrong clock. */
    private static final Set<String> EXPIRIES = Set.of("RequestExpired", "ExpiredToken", "ExpiredTokenException");
    private static final Set<String> TOO_FAST = Set.of("RequestLimitExceeded", "Throttling", "ThrottlingException",
            "EC2ThrottledException", "RequestThrottledException"); // the last of the EBS direct APIs
    /** Of one volume, one snapshot or one region. */
    private static final Set<String> THROTTLES = Set.of("SnapshotCreationPerVolumeRateExceeded", "ConcurrentTagAccess",
            AwsFailure.TOO_MANY, AwsFailure.TOO_MANY_OF_VOLUME,
            "ResourceLimitExceeded"); // the last of CopySnapshot: too many copies at once
    private static final String TOO_MANY = "PendingSnapshotLimitExceeded";
    /** EC2 allows five pending snapshots of a volume (EC2 API reference, "Error codes"; EBS quotas in the General Reference). */
    private static final String TOO_MANY_OF_VOLUME = "ConcurrentSnapshotLimitExceeded";
    /** The region has all the snapshots that it may have (EC2 API reference, "Error codes"; EBS quota L-309BACF6). */
    public static final String SNAPSHOT_QUOTA = "SnapshotLimitExceeded";

    /** An availability zone has no capacity for a volume of this type (EC2 API reference, "Error codes"). */
    public static final String NO_VOLUME_CAPACITY = "InsufficientVolumeCapacity";

    private static final int LONGEST = 300;
    /** A denial names its cause last, after the ARNs of the caller and the resource. */
    private static final int LONGEST_DENIAL = 2000;

    private final Kind kind;
    private final String code;
    private final transient Optional<PermanentRefusal> permanent;

    private AwsFailure(Kind kind, String doing, String code, String detail, Throwable cause) {
        this(kind, doing, code, detail, cause, Optional.empty());
    }

    private AwsFailure(Kind kind, String doing, String code, String detail, Throwable cause, Optional<PermanentRefusal> permanent) {
        super(doing + ": " + code + (detail.isEmpty() ? "" : ": " + detail), cause);
        this.kind = kind;
        this.code = code;
        this.permanent = permanent;
    }

    /** Whether the text has the error code of a missing permission. */
    public static boolean namesDenial(String text) {
        return DENIALS.stream().anyMatch(text::contains);
    }

    public static AwsFailure noRegion(String doing) {
        return new AwsFailure(Kind.NO_REGION, doing, ProblemCode.NO_REGION.word(),
                "no AWS region is configured", null);
    }

    /** A machine on which AWS was never used. */
    static AwsFailure noSettings() {
        return new AwsFailure(Kind.NO_CREDENTIALS, "reading the AWS settings", ProblemCode.NO_CREDENTIALS.word(),
                "no region is configured, and " + Credentials.NOWHERE, null);
    }

    /** @param known may have the one that is meant */
    static AwsFailure noProfile(String typed, Collection<String> known) {
        return new AwsFailure(Kind.BAD_PROFILE, "reading the profile", ProblemCode.BAD_SETTING.word(),
                "the AWS config files have no profile named " + AwsSettings.shown(typed),
                new Credentials.Missing("", "", List.copyOf(known)));
    }

    /** A reply from which nothing can be concluded. */
    static AwsFailure garbled(String doing, String why) {
        return new AwsFailure(Kind.GARBLED, doing, ProblemCode.GARBLED_REPLY.word(), why, null);
    }

    /** @param setting a variable, a file or what is set, in the form "AWS_MAX_ATTEMPTS" */
    static AwsFailure badSetting(Kind kind, String setting, String what) {
        return new AwsFailure(kind, "reading " + setting, ProblemCode.BAD_SETTING.word(), what, null);
    }

    /** A setting that only the SDK understands. */
    static AwsFailure ofSettings(RuntimeException cause) {
        return new AwsFailure(Kind.BAD_PROFILE, "reading the AWS settings", ProblemCode.BAD_SETTING.word(),
                oneLine(cause.getMessage()), cause);
    }

    /** EC2 accepted a call and left a volume out: the volume may have been detached since the first look. */
    public static AwsFailure notMade(String doing) {
        return new AwsFailure(Kind.REJECTED, doing, ProblemCode.NOT_MADE.word(),
                "EC2 accepted the call but did not snapshot the volume", null);
    }

    /** A write that cannot be read back. */
    public static AwsFailure notSeen(String doing) {
        return new AwsFailure(Kind.REJECTED, doing, ProblemCode.NOT_READ_BACK.word(),
                "EC2 accepted the change but does not show it", null);
    }

    /** A new volume that cannot be used. An unusable key shows only like this (CreateVolume, API reference). */
    public static AwsFailure volumeFailed(String id, String state) {
        return new AwsFailure(Kind.REJECTED, "waiting for " + id, ProblemCode.VOLUME_FAILED.word(), state.isEmpty()
                ? "EC2 does not list the volume, which happens if its KMS key is unusable or denied" : "the volume's state is " + state,
                        null);
    }

    /** A copy that is not completed: it failed, or the time to wait for it is over. */
    public static AwsFailure notCopied(String id, String state) {
        return new AwsFailure(Kind.REJECTED, "waiting for " + id, ProblemCode.SNAPSHOT_NOT_COMPLETED.word(),
                "the copy is " + state, null);
    }

    /** Work that was not begun, since the time that the user gave does not suffice for it. */
    public static AwsFailure outOfTime(String doing, String what) {
        return new AwsFailure(Kind.REJECTED, doing, "Timeout", what, null);
    }

    /** A resource that is no longer as it was when the change was planned. */
    public static AwsFailure changedMeanwhile(String doing, String what) {
        return new AwsFailure(Kind.REJECTED, doing, ProblemCode.CHANGED_MEANWHILE.word(), what, null);
    }

    /** @param doing what was being done and on which resource, in the form "describing volumes of eu-central-1" */
    static AwsFailure of(String doing, SdkException cause, Caller caller) {
        if (cause instanceof AwsServiceException service && service.statusCode() > 0) {
            return ofReply(doing, service, caller);
        }
        for (Throwable each = cause; each != null; each = each.getCause()) {
            if (each instanceof Credentials.Missing missing) {
                return new AwsFailure(Kind.NO_CREDENTIALS, doing, ProblemCode.NO_CREDENTIALS.word(), missing.getMessage(), missing);
            }
            if (each instanceof Transport.Untrusted untrusted) {
                return new AwsFailure(Kind.UNTRUSTED, doing, "UntrustedCertificate", oneLine(untrusted.getMessage())
                        + ". If a proxy inspects TLS, set AWS_CA_BUNDLE or the profile's ca_bundle to a PEM file that contains "
                        + "its certificate authority.", cause);
            }
        }
        if (cause instanceof ApiCallTimeoutException || cause instanceof ApiCallAttemptTimeoutException) {
            return new AwsFailure(Kind.UNREACHABLE, doing, "Timeout", "no complete response arrived in time", cause);
        }
        Throwable root = root(cause);
        if (root instanceof IOException && !isCut(root)) {
            return new AwsFailure(Kind.UNREACHABLE, doing, root.getClass().getSimpleName(), oneLine(root.getMessage()), cause);
        }
        return new AwsFailure(Kind.GARBLED, doing, ProblemCode.GARBLED_REPLY.word(), oneLine(root.getMessage()), cause);
    }

    /** A profile that cannot be used, such as one without a single sign-on session: the SDK throws no exception of its own. */
    static AwsFailure ofProfile(String doing, RuntimeException cause) {
        return new AwsFailure(Kind.BAD_CREDENTIALS, doing, ProblemCode.NO_CREDENTIALS.word(), oneLine(cause.getMessage()), cause);
    }

    static Throwable root(Throwable failure) {
        Throwable root = failure;
        while (root.getCause() != null && root.getCause() != root) {
            root = root.getCause();
        }
        return root;
    }

    private static boolean isCut(Throwable root) {
        return root instanceof EOFException || String.valueOf(root.getMessage()).contains("remature EOF");
    }

    private static AwsFailure ofReply(String doing, AwsServiceException reply, Caller caller) {
        AwsErrorDetails details = reply.awsErrorDetails();
        String code = details == null || details.errorCode() == null ? "HTTP " + reply.statusCode() : details.errorCode();
        String said = details == null || details.errorMessage() == null ? "" : details.errorMessage();
        Kind kind = kindOf(code, reply.statusCode());
        Optional<PermanentRefusal> permanent = PermanentRefusal.of(code, said, caller);
        String shown = oneLine(said.replaceFirst("Encoded authorization failure message: \\S*", ""),
                kind == Kind.DENIED || permanent.isPresent() ? LONGEST_DENIAL : LONGEST);
        String advice = permanent.map(refusal -> (shown.endsWith(".") ? " " : ". ") + refusal.advice()).orElse("");
        String clock = kind == Kind.BAD_CREDENTIALS && details != null ? wrongClock(details) : "";
        if (EXPIRIES.contains(code) && clock.isEmpty() && permanent.isEmpty()) {
            return new AwsFailure(Kind.EXPIRED, doing, code, shown + " (your AWS credentials have expired; renew them first)", reply);
        }
        if (code.equals(SNAPSHOT_QUOTA)) {
            advice = " (first raise the EBS quota \"Snapshots per Region\", or delete snapshots that are not of etcd)";
        }
        return new AwsFailure(kind, doing, code, shown + (clock.isEmpty() ? advice : clock), reply, permanent.filter(any -> clock.isEmpty()));
    }

    /** AWS rejects a signature from a wrong clock in the same words as wrong credentials. Empty if the clock is right. */
    private static String wrongClock(AwsErrorDetails details) {
        return Optional.ofNullable(details.sdkHttpResponse()).flatMap(ClockSkew::getServerTime)
                .map(time -> Math.round(Duration.between(time, Instant.now()).toSeconds() / 60.0))
                .filter(minutes -> Math.abs(minutes) >= 5)
                .map(minutes -> " (this machine's clock is " + Math.abs(minutes) + " minutes " + (minutes < 0 ? "behind" : "ahead of")
                        + " AWS; correct it)")
                .orElse("");
    }

    /** What the code means. A code that is not known here means what its HTTP status says. */
    private static Kind kindOf(String code, int status) {
        if (DENIALS.contains(code)) {
            return Kind.DENIED;
        }
        if (CREDENTIAL_CODES.contains(code) || code.equals("HTTP 401")) {
            return Kind.BAD_CREDENTIALS;
        }
        if (isThrottling(code)) {
            return Kind.THROTTLED;
        }
        if (status >= 500) {
            return Kind.SERVER;
        }
        return status < 300 ? Kind.GARBLED : Kind.REJECTED;
    }

    /** To a wrong signature AWS answers with all that was signed, the session token among it. No other word is so long. */
    static String oneLine(String text) {
        return oneLine(text, LONGEST);
    }

    private static String oneLine(String text, int longest) {
        String line = String.valueOf(text).strip().replaceAll("\\s+", " ").replaceAll("[A-Za-z0-9/+=%]{100,}", "***");
        return line.length() <= longest ? line : line.substring(0, longest - 3) + "...";
    }

    /** The variable that {@link Kind#BAD_VARIABLE} and {@link Kind#BAD_ENDPOINT} are about. */
    public String variable() {
        return getMessage().replaceFirst("^reading (\\w+):(?s).*", "$1");
    }

    /** The command line that signs in again, where the profile tells it. */
    public Optional<String> signIn() {
        return missing().map(missing -> missing.command).filter(line -> !line.isEmpty());
    }

    /** The profiles of the AWS files, where another one may be meant. */
    public List<String> profiles() {
        return missing().map(missing -> missing.profiles).orElse(List.of());
    }

    private Optional<Credentials.Missing> missing() {
        return getCause() instanceof Credentials.Missing missing ? Optional.of(missing) : Optional.empty();
    }

    /** Present if neither a retry nor an additional IAM permission can help. */
    public Optional<PermanentRefusal> permanent() {
        return permanent;
    }

    public Kind kind() {
        return kind;
    }

    /** AWS's own code, or the word of a {@link ProblemCode} where no reply came. */
    public String code() {
        return code;
    }

    public boolean is(ProblemCode known) {
        return code.equals(known.word());
    }

    /** What the failure means to a plan: a resource that the plan knew and that EC2 does not know any more has changed. */
    public AwsFailure ofPlan() {
        return code.endsWith(".NotFound") ? changedMeanwhile("applying the plan", getMessage()) : this;
    }

    /** Whether an image uses the snapshot, so that EC2 deletes it no sooner than the image (EC2 error codes). */
    public boolean isOfSnapshotInUse() {
        return code.equals("InvalidSnapshot.InUse");
    }

    /** Whether there is no such snapshot, or none any more. */
    public boolean isOfSnapshotGone() {
        return code.startsWith("InvalidSnapshot") && code.endsWith(".NotFound");
    }

    /** A new volume or snapshot may not be known to every part of EC2 yet (EC2 Developer Guide, "Eventual consistency"). */
    boolean mayBeTooEarly() {
        return isOfSnapshotGone() || code.equals("InvalidVolume.NotFound");
    }

    /** Whether the call may have done its work although no good reply came. Only a plain refusal rules that out. */
    public boolean mayHaveHadEffect() {
        return kind == Kind.UNREACHABLE || kind == Kind.GARBLED || kind == Kind.SERVER;
    }

    /** Whether AWS itself has failed or did not answer, so that the caller can correct nothing. */
    public boolean isOfOutage() {
        return kind == Kind.SERVER || kind == Kind.UNREACHABLE;
    }

    /** Whether no call can succeed until the operator has signed in again, or corrected the clock. */
    public boolean isOfCredentials() {
        return permanent.isEmpty() && Set.of(Kind.NO_CREDENTIALS, Kind.BAD_CREDENTIALS, Kind.EXPIRED).contains(kind);
    }

    /** Whether the account makes more calls in a second than AWS allows. */
    public boolean isTooFast() {
        return TOO_FAST.contains(code);
    }

    /** Whether the region or the volume has as many pending snapshots as EC2 allows. This lasts as long as snapshots do. */
    public boolean isTooManyPending() {
        return code.equals(TOO_MANY) || isTooManyPendingOfVolume();
    }

    /** Whether the region is at its quota of snapshots. Unlike a limit on pending ones, this does not pass. */
    public boolean isOfSnapshotQuota() {
        return code.equals(SNAPSHOT_QUOTA);
    }

    public boolean isTooManyPendingOfVolume() {
        return code.equals(TOO_MANY_OF_VOLUME);
    }

    /** Whether a call for several volumes was definitely refused, and might be accepted for some of them. */
    public boolean mayBeAboutOneVolume() {
        return kind == Kind.REJECTED || isTooManyPendingOfVolume();
    }

    /** Whether the same call may succeed a moment later. */
    public boolean isPassing() {
        return mayHaveHadEffect() || kind == Kind.THROTTLED;
    }

    /** Whether AWS has refused a call only for now, because of a limit. */
    public static boolean isThrottling(String code) {
        return TOO_FAST.contains(code) || THROTTLES.contains(code);
    }

    /**
     * What to do about a failed read. Empty if the message says it.
     *
     * @param ifRefused the advice if the service itself has refused the call
     */
    public String advice(String ifRefused) {
        if (permanent.isPresent() || kind == Kind.UNTRUSTED) {
            return "";
        }
        if (isPassing()) {
            return "Run the command again. If it still fails, check the network path to AWS.";
        }
        if (isOfCredentials()) {
            return "Check your AWS credentials.";
        }
        if (code.startsWith("KMS.") || getMessage().contains("kms:")) {
            return "Check that the KMS key is enabled, and that its key policy and your role allow kms:Decrypt.";
        }
        return ifRefused;
    }
}
