package command;

import aws.AwsFailure;

import report.CommandWords;
import report.Foreseen;
import report.Launcher;
import report.Outcome;
import report.Report;

import java.util.List;

/** Translates an AWS failure into the {@code Error:} and {@code Try:} lines. */
public record AwsErrors(
        AwsOptions aws, Invocation invocation, CommandLines commands, Report report) {
    /** For a failure that leaves the result unknown. */
    public Foreseen explain(AwsFailure failure) {
        if (failure.kind() == AwsFailure.Kind.BAD_PROFILE && !failure.profiles().isEmpty()) {
            return unknownProfile(failure);
        }
        String again = invocation.again(invocation.arguments());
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
                    case GARBLED, THROTTLED, SERVER, REJECTED -> again;
                };
        String what = failure.getMessage() + withoutAws(failure);
        return new Foreseen(Outcome.UNKNOWN, failure.code(), what, tryCommand);
    }

    /** For a failure with a known outcome, such as a refusal. */
    Foreseen explain(AwsFailure failure, Outcome outcome, String tryCommand) {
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
            case 1 -> again + " --profile " + CommandWords.quoted(profiles.get(0));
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
        return isNew ? "; to see the tool without AWS: " + gameDay : "";
    }

    /** The mistyped profile may come from an option or from the environment. */
    private Foreseen unknownProfile(AwsFailure failure) {
        String typed = aws.profile(invocation.env());
        Names profiles = new Names(failure.profiles());
        String tryCommand =
                profiles.nearly(typed)
                        .map(meant -> withProfile(typed, meant))
                        .orElse("aws configure list-profiles");
        String what = failure.getMessage() + "; there are " + profiles.nearestInWords(typed);
        return new Foreseen(Outcome.UNKNOWN, failure.code(), what, tryCommand);
    }

    private String withProfile(String typed, String meant) {
        invocation.replace(typed, meant);
        List<String> words = invocation.arguments();
        String option = words.contains(meant) ? "" : " --profile " + CommandWords.quoted(meant);
        return invocation.again(words) + option;
    }
}
