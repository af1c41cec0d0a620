package scripts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import scripts.schedule.Schedule;
import scripts.schedule.Stack;
import scripts.schedule.Stack.Fleet;

import support.Harness;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.StreamSupport;

/**
 * The templates as CloudFormation resolves them in a stack set, which names each stack
 * StackSet-NAME-UUID.
 */
class StackSetTest {
    private static final Schedule HOURLY =
            new Schedule(
                    false,
                    Duration.ofHours(1),
                    List.of("--keep-hourly", "24", "--keep-daily", "7", "--keep-weekly", "5"),
                    Optional.empty(),
                    Optional.empty(),
                    false,
                    Optional.empty());
    private static final ObjectMapper JSON = new ObjectMapper();

    /** No region has a longer name. */
    private static final String REGION = "ap-southeast-1";

    private static final int LONGEST_ROLE = 64;

    private static Map<String, String> inStackSet(String name) {
        return new HashMap<>(
                Map.of(
                        "AWS::StackName",
                        "StackSet-etcd-ops-0a1b2c3d-1111-2222-3333-444455556666",
                        "AWS::Region",
                        REGION,
                        "AWS::Partition",
                        "aws",
                        "AWS::AccountId",
                        "123456789012",
                        "Name",
                        name,
                        "Bucket",
                        "my-etcd-ops",
                        "BucketPerRegion",
                        "yes",
                        "Fleet",
                        "123456789012",
                        "Stack",
                        "etcd-ops"));
    }

    /** A text with its references and functions replaced. */
    private static String text(JsonNode value, Map<String, String> names, JsonNode conditions) {
        if (value.has("Ref")) {
            return names.get(value.get("Ref").asString());
        }
        if (value.has("Fn::Join")) {
            return StreamSupport.stream(value.at("/Fn::Join/1").spliterator(), false)
                    .map(part -> text(part, names, conditions))
                    .collect(Collectors.joining(value.at("/Fn::Join/0").asString()));
        }
        if (value.has("Fn::If")) {
            JsonNode condition = conditions.get(value.at("/Fn::If/0").asString());
            return text(
                    value.at(isTrue(condition, names) ? "/Fn::If/1" : "/Fn::If/2"),
                    names,
                    conditions);
        }
        String text = value.has("Fn::Sub") ? value.get("Fn::Sub").asString() : value.asString();
        for (Map.Entry<String, String> name : names.entrySet()) {
            text = text.replace("${" + name.getKey() + "}", name.getValue());
        }
        return text;
    }

    private static boolean isTrue(JsonNode condition, Map<String, String> names) {
        if (condition.has("Fn::And")) {
            return condition.get("Fn::And").valueStream().allMatch(part -> isTrue(part, names));
        }
        if (condition.has("Fn::Or")) {
            return condition.get("Fn::Or").valueStream().anyMatch(part -> isTrue(part, names));
        }
        if (condition.has("Fn::Not")) {
            return !isTrue(condition.at("/Fn::Not/0"), names);
        }
        return text(condition.at("/Fn::Equals/0"), names, condition)
                .equals(text(condition.at("/Fn::Equals/1"), names, condition));
    }

    private static String property(JsonNode template, String path, Map<String, String> names) {
        JsonNode value = template.at("/Resources/" + path);
        assertTrue(!value.isMissingNode(), path);
        return text(value, names, template.get("Conditions"));
    }

    @Test
    void a_machine_starts_the_functions_and_roles_that_a_stack_set_makes() {
        JsonNode stack = JSON.valueToTree(Stack.template("k8s.mycompany.tld", "", HOURLY, ""));
        Map<String, String> names = inStackSet("etcd-ops");
        TreeSet<String> made = new TreeSet<>();
        for (String function : new String[] {"Snapshot", "Verify"}) {
            made.add(
                    "function:"
                            + property(
                                    stack, function + "Function/Properties/FunctionName", names));
        }
        String role = property(stack, "FleetRole/Properties/RoleName", names);
        made.add("role/" + role);
        String machine =
                JSON.valueToTree(Fleet.template("etcd-ops"))
                        .toString()
                        .replace("${Stack}", "etcd-ops")
                        .replace("${AWS::Region}", REGION);
        TreeSet<String> started = new TreeSet<>();
        started.add(
                "role/"
                        + machine.replaceAll(
                                "(?s).*States\\.Format\\('[^']*:role/([^']*)'.*", "$1"));
        for (String function : new String[] {"snapshot", "verify"}) {
            started.add(
                    machine.replaceAll("(?s).*(function:[^']*)'.*", "$1").replace("{}", function));
        }
        assertEquals(started, made);
        assertTrue(role.length() <= LONGEST_ROLE, role);
    }

    @Test
    void the_longest_name_that_the_template_takes_fits_into_a_role() {
        JsonNode stack = JSON.valueToTree(Stack.template("k8s.mycompany.tld", "", HOURLY, ""));
        String pattern = stack.at("/Parameters/Name/AllowedPattern").asString();
        String longest = "";
        while (("x" + longest).matches(pattern)) {
            longest = "x" + longest;
        }
        String role = property(stack, "FleetRole/Properties/RoleName", inStackSet(longest));
        assertTrue(longest.length() > 20 && role.length() <= LONGEST_ROLE, role);
    }

    /** With every option, and names of 63 characters. */
    static String longestTemplate() {
        String options =
                ("--template --cluster %1$s --state-store s3://%1$s/%1$s --name %1$.35s --interval 5m"
                                + " --keep-last 100 --keep-monthly 12 --keep-within 36h --keep-set %1$s --max-backup-age 90m"
                                + " --to-region ap-southeast-2 --kms-key arn:aws:kms:ap-southeast-2:123456789012:alias/%1$s")
                        .formatted("n".repeat(63));
        Harness.Ran ran = Harness.scheduled(Map.of(), options.split(" "));
        assertEquals(0, ran.code(), ran.err());
        return ran.out();
    }

    @Test
    void the_longest_template_fits_the_limits_of_aws() throws IOException {
        String template = longestTemplate();
        assertTrue(template.length() <= 51_200, template.length() + " bytes");
        JsonNode stack = JSON.readTree(template);
        Map<String, String> names = inStackSet("n".repeat(40));
        names.putAll(Map.of("AWS::StackName", "n".repeat(63), "Cluster", "n".repeat(63)));
        // CloudFormation chooses the names that are not set, and shortens them itself.
        Map<String, Integer> limits =
                Map.of(
                        "FunctionName",
                        64,
                        "RoleName",
                        LONGEST_ROLE,
                        "Name",
                        64,
                        "AlarmName",
                        255,
                        "AlarmDescription",
                        1_024);
        for (JsonNode resource : stack.get("Resources")) {
            limits.forEach((key, limit) -> {
                if (!resource.get("Type").asString().endsWith("EventInvokeConfig")) {
                    String value =
                            text(
                                    resource.get("Properties").path(key),
                                    names,
                                    stack.get("Conditions"));
                    assertTrue(value.length() <= limit, value);
                }
            });
        }
    }

    @Test
    void every_alarm_has_a_name_of_its_own_that_begins_with_that_of_the_stack() throws IOException {
        JsonNode stack = JSON.readTree(longestTemplate());
        assertEquals(
                List.of(
                        "prod-snapshot",
                        "prod-verify-snapshots",
                        "prod-prune",
                        "prod-copy",
                        "prod-verify-copies",
                        "prod-prune-copies",
                        "prod-precautions"),
                stack.findValues("AlarmName").stream()
                        .map(name -> text(name, inStackSet("prod"), stack.get("Conditions")))
                        .toList());
    }

    @ParameterizedTest
    @CsvSource({
        "a@b.tld, '', own",
        "'', arn:pager, arn:pager",
        "'', '', refused",
        "a@b.tld, arn:pager, refused"
    })
    void every_alarm_goes_to_the_one_destination_that_a_stack_must_have(
            String email, String topic, String expected) throws IOException {
        JsonNode stack = JSON.readTree(longestTemplate());
        Map<String, String> names = Map.of("Email", email, "Topic", topic, "Alarms", "own");
        assertEquals(
                !expected.equals("refused"),
                isTrue(stack.at("/Rules/EmailOrTopic/Assertions/0/Assert"), names));
        if (!expected.equals("refused")) {
            List<JsonNode> lists = new ArrayList<>(stack.findValues("AlarmActions"));
            lists.addAll(stack.findValues("OKActions"));
            assertEquals(
                    List.of(expected),
                    lists.stream()
                            .map(list -> text(list.get(0), names, stack.get("Conditions")))
                            .distinct()
                            .toList());
        }
    }

    /** AWS Lambda takes code only from a bucket of its own region. */
    @Test
    void each_region_may_have_a_bucket_of_its_own() {
        JsonNode stack = JSON.valueToTree(Stack.template("k8s.mycompany.tld", "", HOURLY, ""));
        Map<String, String> names = inStackSet("etcd-ops");
        assertEquals(
                "my-etcd-ops-" + REGION,
                property(stack, "SnapshotFunction/Properties/Code/S3Bucket", names));
        names.put("BucketPerRegion", "no");
        assertEquals(
                "my-etcd-ops", property(stack, "SnapshotFunction/Properties/Code/S3Bucket", names));
    }

    @Test
    void without_a_name_functions_are_named_after_their_stack() {
        Map<String, String> names = inStackSet("");
        names.put("AWS::StackName", "two");
        assertEquals(
                "two-snapshot",
                property(
                        JSON.valueToTree(Stack.template("two.tld", "", HOURLY, "")),
                        "SnapshotFunction/Properties/FunctionName",
                        names));
    }
}
