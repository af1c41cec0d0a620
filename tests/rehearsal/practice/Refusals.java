package practice;

import iam.Question;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Applies the {@link Refusal}s of a cloud to requests, with the codes and messages of AWS. */
final class Refusals {
    private static final String INVALID_TOKEN =
            "The security token included in the request is invalid.";

    private final List<Refusal> all = new ArrayList<>();

    void add(Refusal refusal) {
        all.add(refusal);
    }

    void clear() {
        all.clear();
    }

    boolean has(Refusal refusal) {
        return all.contains(refusal);
    }

    boolean isEmpty() {
        return all.isEmpty();
    }

    /** The end of AWS's message if a rule denies this (IAM User Guide, "Access denied errors"). */
    Optional<String> denial(Question asked) {
        if (of(Refusal.DeniedAction.class).anyMatch(rule -> covers(rule, asked))
                || of(Refusal.RequiredTag.class).anyMatch(rule -> lacksTag(rule, asked))) {
            return Optional.of("with an explicit deny in a service control policy");
        }
        return of(Refusal.SnapshotReads.class)
                .filter(rule -> asked.action().startsWith("ebs:"))
                .map(rule -> notAllowed(asked))
                .findFirst();
    }

    static String notAllowed(Question asked) {
        return "because no identity-based policy allows the " + asked.action() + " action";
    }

    private static boolean covers(Refusal.DeniedAction rule, Question asked) {
        return asked.action().matches("(?i)" + rule.action().replace("*", ".*"));
    }

    /** The ARN of the resource that a call creates has no id yet. */
    private static boolean lacksTag(Refusal.RequiredTag rule, Question asked) {
        return asked.action().equals("ec2:" + rule.action())
                && asked.resource().endsWith("/*")
                && !asked.context().containsKey("aws:RequestTag/" + rule.key());
    }

    /**
     * A tag policy checks only the tags that a request writes, and does not require any
     * (Organizations User Guide, "Enforce tagging consistency").
     */
    void checkTags(Map<String, String> written) {
        for (Refusal.TagPolicy policy : of(Refusal.TagPolicy.class).toList()) {
            for (String key : written.keySet()) {
                boolean complies =
                        key.equals(policy.key()) && policy.values().contains(written.get(key));
                if (key.equalsIgnoreCase(policy.key()) && !complies) {
                    throw Ec2Error.of(
                            "TagPolicyViolation",
                            "The tag policy does not allow the specified value for the following"
                                    + " tag key: '%s'.",
                            key);
                }
            }
        }
    }

    /**
     * A region that is not enabled does not know the account's credentials, and each service says
     * so as it does for wrong ones (segmentio/aws-okta#225, turbot/steampipe-plugin-aws#75).
     *
     * @param service as in IAM, such as {@code ec2}
     */
    void checkRegion(String region, String service) {
        if (!has(new Refusal.DisabledRegion(region))) {
            return;
        }
        throw switch (service) {
            case "ec2" ->
                    Ec2Error.of(
                            401,
                            "AuthFailure",
                            "AWS was not able to validate the provided access credentials");
            case "sts" -> Ec2Error.of(403, "InvalidClientTokenId", INVALID_TOKEN);
            case "s3" ->
                    Ec2Error.of(
                            403,
                            "InvalidAccessKeyId",
                            "The AWS Access Key Id you provided does not exist in our records.");
            case "kms" -> Ec2Error.of(400, "UnrecognizedClientException", INVALID_TOKEN);
            default -> Ec2Error.of(403, "UnrecognizedClientException", INVALID_TOKEN);
        };
    }

    private <T extends Refusal> Stream<T> of(Class<T> kind) {
        return all.stream().filter(kind::isInstance).map(kind::cast);
    }
}
