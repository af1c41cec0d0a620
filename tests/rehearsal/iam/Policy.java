package iam;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * An identity policy, evaluated as IAM does (IAM User Guide, "Policy evaluation logic" and "IAM JSON policy elements:
 * Condition operators"): what no statement allows is denied, and a Deny wins.
 */
public final class Policy {

    private static final Set<String> ELEMENTS = Set.of("Sid", "Effect", "Action", "Resource", "Condition");
    private static final Pattern OPERATOR = Pattern.compile(
            "(?:(ForAllValues|ForAnyValue):)?(StringEquals|StringLike|NumericEquals|NumericLessThanEquals|Null|Bool)");
    private static final Pattern KEY = Pattern.compile("aws:(RequestTag|ResourceTag)/.+|aws:TagKeys|aws:RequestedRegion"
            + "|ec2:CreateAction|ec2:SnapshotLockDuration|kms:ViaService|kms:GrantIsForAWSResource"
            + "|kms:EncryptionContext:aws:s3:arn|s3:x-amz-acl");
    /** A character that stands for itself (IAM User Guide, "Variables and tags", "Special characters"). */
    private static final Pattern SPECIAL = Pattern.compile("\\$\\{([*?$])}");
    private static final Pattern PART = Pattern.compile(SPECIAL + "|[*?]|[^*?$]+|\\$");

    private record Condition(String set, String operator, String key, List<String> values) {

        static Condition of(String operator, String key, List<String> values) {
            var parts = OPERATOR.matcher(operator);
            require(parts.matches(), "the condition operator " + operator);
            require(KEY.matcher(key).matches(), "the condition key " + key);
            String set = parts.group(1) == null ? "" : parts.group(1);
            // Only a set operator compares a key that has several values.
            require(!set.isEmpty() == key.equals("aws:TagKeys") || parts.group(2).equals("Null"), operator + " on " + key);
            return new Condition(set, parts.group(2), key, values);
        }

        boolean holds(Map<String, List<String>> context) {
            List<String> found = context.getOrDefault(key, List.of());
            if (operator.equals("Null")) {
                return values.contains(Boolean.toString(found.isEmpty()));
            }
            return set.equals("ForAllValues") ? found.stream().allMatch(this::matches) : found.stream().anyMatch(this::matches);
        }

        private boolean matches(String found) {
            return values.stream().anyMatch(value -> switch (operator) {
                case "StringLike" -> isLike(value, found);
                case "NumericEquals" -> Double.parseDouble(found) == Double.parseDouble(value);
                case "NumericLessThanEquals" -> Double.parseDouble(found) <= Double.parseDouble(value);
                default -> SPECIAL.matcher(value).replaceAll("$1").equals(found);
            });
        }
    }

    private record Statement(boolean allows, List<String> actions, List<String> resources, List<Condition> conditions) {

        boolean applies(Question asked) {
            return actions.stream().anyMatch(a -> isLike(a.toLowerCase(), asked.action().toLowerCase()))
                    && resources.stream().anyMatch(r -> isLike(r, asked.resource()))
                    && conditions.stream().allMatch(c -> c.holds(asked.context()));
        }
    }

    private final List<Statement> statements;

    private Policy(List<Statement> statements) {
        this.statements = statements;
    }

    /** @throws IllegalArgumentException for no JSON, and for every part of a policy that is not modelled */
    public static Policy of(String json) {
        Map<String, Object> policy = map(Json.of(json));
        require(policy.keySet().equals(Set.of("Version", "Statement")), "a policy with the elements " + policy.keySet());
        require("2012-10-17".equals(policy.get("Version")), "the version " + policy.get("Version"));
        return new Policy(list(policy.get("Statement")).stream().map(s -> statement(map(s))).toList());
    }

    private static Statement statement(Map<String, Object> from) {
        require(ELEMENTS.containsAll(from.keySet()), "a statement with the elements " + from.keySet());
        require(Set.of("Allow", "Deny").contains(from.get("Effect")), "the effect " + from.get("Effect"));
        List<Condition> conditions = new ArrayList<>();
        map(from.getOrDefault("Condition", Map.of())).forEach((operator, keys) ->
                map(keys).forEach((key, values) -> conditions.add(Condition.of(operator, key, texts(values)))));
        List<String> actions = texts(from.get("Action"));
        actions.forEach(action -> require(action.matches("(autoscaling|ec2|ec2-instance-connect|ebs|kms|s3):[A-Za-z*]+"), "the action " + action));
        return new Statement(from.get("Effect").equals("Allow"), actions, texts(from.get("Resource")), conditions);
    }

    public boolean allows(Question asked) {
        Set<Boolean> effects = statements.stream().filter(s -> s.applies(asked)).map(Statement::allows)
                .collect(Collectors.toSet());
        return effects.equals(Set.of(true));
    }

    private static boolean isLike(String pattern, String text) {
        return text.matches(PART.matcher(pattern).results().map(part -> switch (part.group()) {
            case "*" -> "(?s:.*)";
            case "?" -> "(?s:.)";
            default -> Pattern.quote(part.group(1) == null ? part.group() : part.group(1));
        }).collect(Collectors.joining()));
    }

    private static void require(boolean modelled, String what) {
        if (!modelled) {
            throw new IllegalArgumentException("the simulator's IAM does not support " + what);
        }
    }

    @SuppressWarnings("unchecked")
    private static Map<String, Object> map(Object value) {
        require(value instanceof Map, "this value instead of an object: " + value);
        return (Map<String, Object>) value;
    }

    /** One value stands for a list of one. */
    private static List<?> list(Object value) {
        return value instanceof List<?> list ? list : List.of(value);
    }

    private static List<String> texts(Object value) {
        require(value != null, "a statement without an action or a resource");
        return list(value).stream().map(text -> {
            require(text instanceof String, "this value instead of a string: " + text);
            require(!SPECIAL.matcher((String) text).replaceAll("_").contains("${"), "the policy variable in " + text);
            return (String) text;
        }).toList();
    }
}
