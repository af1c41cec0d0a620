package command;

import aws.AwsFailure;
import aws.PermanentRefusal;

import cluster.CommandWords;

import output.Launcher;

import report.Foreseen;
import report.Outcome;
import report.Report;

import java.util.List;
import java.util.Optional;

/** Translates an AWS failure into the {@code Error:} and {@code Try:} lines. */
public record AwsErrors(
        AwsOptions aws, Invocation invocation, CommandLines commands, Report report) {
    private static final String ALWAYS_ENABLED = "us-east-1";

    /** For a failure that leaves the result unknown. */
    public Foreseen explain(AwsFailure failure) {
        return explain(failure, invocation.again(invocation.arguments()));
    }

    /**
     * For a failure after the first change. The next commands remove the cause, and continue.
     *
     * @param work what is unfinished, such as "The recovery"
     */
    public Foreseen unfinished(
            String work, AwsFailure failure, Outcome outcome, String continuation) {
        Foreseen cause = explain(failure, continuation);
        report.next(cause.tryCommand());
        report.next(continuation);
        String error = work + " is unfinished: " + cause.getMessage();
        return new Foreseen(outcome, cause.problem(), error, cause.tryCommand());
    }

    /**
     * @param again the command that repeats or continues the work
     */
    public Foreseen explain(AwsFailure failure, String again) {
        if (failure.kind() == AwsFailure.Kind.BAD_PROFILE && !failure.profiles().isEmpty()) {
            return unknownProfile(failure);
        }
        String tryCommand =
                switch (failure.kind()) {
                    case NO_REGION -> again + " --region eu-central-1";
                    case BAD_ENDPOINT ->
                            "env -u %s %s --endpoint-url http://127.0.0.1:4566"
                                    .formatted(failure.variable(), again);
                    case BAD_VARIABLE -> "env -u " + failure.variable() + " " + again;
                    case BAD_PROFILE -> "aws configure list-profiles";
                    case NO_CREDENTIALS ->
                            failure.signIn().orElseGet(() -> signIn(failure.profiles(), again));
                    case DENIED -> again + " --iam-policy";
                    case BAD_CREDENTIALS -> "aws sts get-caller-identity" + commands.awsOptions();
                    case UNREACHABLE -> lookAtRegion(report.region());
                    // This shows whether the AWS CLI trusts the certificate.
                    case UNTRUSTED -> "aws sts get-caller-identity" + commands.awsOptions();
                    case EXPIRED, GARBLED, THROTTLED, SERVER, REJECTED -> again;
                };
        String what = failure.getMessage() + withoutAws(failure);
        String advice = beforeRetry(failure).orElse(tryCommand);
        return new Foreseen(Outcome.UNKNOWN, failure.code(), what, advice);
    }

    /** After a permanent refusal, the next step is to look into it, before anything is repeated. */
    public void adviseOn(Optional<AwsFailure> failure) {
        failure.flatMap(this::beforeRetry).ifPresent(report::next);
    }

    private Optional<String> beforeRetry(AwsFailure failure) {
        if (failure.isOfSnapshotQuota()) {
            String page = "runbooks/scheduled-backups.md";
            return Optional.of(
                    Launcher.readLine(page, "The snapshot quota is reached", invocation.env()));
        }
        return failure.permanent().map(this::investigate);
    }

    /** A read-only command that shows the rule, or whom it concerns, or who owns it. */
    private String investigate(PermanentRefusal refusal) {
        String region = refusal.caller().region();
        Optional<String> profile = refusal.caller().profile();
        String where = commands.awsOptions(region, profile);
        return switch (refusal.cause()) {
            case ORGANIZATION_POLICY -> "aws organizations describe-organization" + where;
            case EXPLICIT_DENY, PERMISSIONS_BOUNDARY, KEY_POLICY, ROLE_TRUST, IDENTITY_TOKEN ->
                    "aws sts get-caller-identity" + where;
            case TAG_POLICY ->
                    "aws organizations describe-effective-policy --policy-type TAG_POLICY" + where;
            case REGION_NOT_ENABLED ->
                    "aws account get-region-opt-status --region-name "
                            + region
                            + commands.awsOptions(ALWAYS_ENABLED, profile);
        };
    }

    /** For a failure with a known outcome, such as a refusal. */
    public Foreseen explain(AwsFailure failure, Outcome outcome, String tryCommand) {
        return new Foreseen(outcome, failure.code(), failure.getMessage(), tryCommand);
    }

    /** An unreachable endpoint may mean that the region does not exist. */
    private String lookAtRegion(String region) {
        boolean isStrange = !region.isEmpty() && !NameResolver.REGIONS.contain(region);
        return isStrange
                ? NameResolver.inNearestRegion(commands, region)
                : "aws ec2 describe-availability-zones" + commands.awsOptions();
    }

    /** Does not pick one of several profiles, because it could belong to another account. */
    private static String signIn(List<String> profiles, String again) {
        return switch (profiles.size()) {
            case 0 -> "aws configure sso";
            case 1 -> again + CommandWords.option("--profile", profiles.get(0));
            default -> "aws configure list-profiles";
        };
    }

    /** A user without any credentials may only want to try the tool. */
    private String withoutAws(AwsFailure failure) {
        boolean isNew =
                failure.kind() == AwsFailure.Kind.NO_CREDENTIALS
                        && failure.signIn().isEmpty()
                        && failure.profiles().isEmpty();
        String gameDay = Launcher.of(invocation.env()).command("game-day");
        return isNew ? "; to try etcd-ops without AWS: " + gameDay : "";
    }

    /** The mistyped profile may come from an option or from the environment. */
    private Foreseen unknownProfile(AwsFailure failure) {
        String typed = aws.profile(invocation.env());
        Names profiles = new Names(failure.profiles());
        String tryCommand =
                profiles.nearly(typed).map(this::withProfile).orElse("aws configure list-profiles");
        String what = failure.getMessage() + "; known profiles: " + profiles.nearestInWords(typed);
        return new Foreseen(Outcome.UNKNOWN, failure.code(), what, tryCommand);
    }

    private String withProfile(String meant) {
        List<String> words = invocation.without(List.of("--profile"));
        return invocation.again(words) + CommandWords.option("--profile", meant);
    }
}
