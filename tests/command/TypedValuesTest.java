package command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import output.Console;

import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

import scripts.CopySnapshots;
import scripts.FixTags;
import scripts.InspectSnapshot;
import scripts.ListSnapshots;
import scripts.PruneSnapshots;
import scripts.Recover;
import scripts.RestoreVolume;
import scripts.Scheduled;
import scripts.SnapshotAll;
import scripts.VerifyQuorumVolumes;
import scripts.VerifySnapshots;

import support.Harness;

import tools.jackson.databind.ObjectMapper;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Which spellings of a value every option of its kind accepts, and which are usage errors. */
class TypedValuesTest {
    /** Each parse resets the options, so the parsers are shared. */
    private static final List<CommandLine> COMMANDS =
            Stream.of(
                            new VerifyQuorumVolumes(),
                            new VerifySnapshots(),
                            new SnapshotAll(),
                            new ListSnapshots(),
                            new FixTags(),
                            new RestoreVolume(),
                            new PruneSnapshots(),
                            new CopySnapshots(),
                            new InspectSnapshot(),
                            new Recover(),
                            new Scheduled())
                    .map(CommandLine::new)
                    .toList();

    /** The options, the value that they get, and its spellings. */
    private static final String ACCEPTED =
            """
            --cluster            | k8s.mycompany.tld | K8S.MyCompany.TLD| k8s.mycompany.tld\t|k8s.mycompany.tld\r
            --cluster            | rogue$(X)         | rogue$(X)
            --cluster            | a'b; rm -r /      | a'b; rm -r /
            --etcd               | [main]            | main|Main|MAIN\s
            --etcd               | [main, events]    | main,events|main, events| Main Events\s
            --region --to-region | eu-central-1      | EU-CENTRAL-1|eu-central-1\r
            --region             | local             | local
            --profile            | My Prod.          |  My Prod.\s
            --set                | Tuesday-1         | Tuesday-1|  Tuesday-1
            --set                | 20261121T020000Z  | 2026-11-21T02:00:00Z|2026-11-21T03:00:00+01:00
            --keep-set           | [a, b]            | a,b|a b
            --failed             | [vol-0123456a, vol-0123456b] | VOL-0123456A,vol-0123456b
            --stop-node          | [i-0123456a, i-0123456b]     | i-0123456a i-0123456b
            --max-age --timeout --keep-within --keep-for | PT26H   | 26h|26 h|26H|26 hours|PT26H|1d2h
            --max-age --timeout --keep-within --keep-for | PT1H30M | 90min|1 hour and 30 minutes|1.5h
            --max-age --timeout | PT1H30M | 90m|1h30m
            --max-skew --within --interval               | PT336H  | 2w|2 weeks|14d|P14D
            --max-age                | PT6M    | 6m
            --keep-within --keep-for | PT4464H | 6m|6 m|06m|6m\s
            --keep-within --keep-for | PT6M    | 6min|0h6min|360s
            --keep-last --max-delete | 7             | 7|7\s
            --lock                   | 30            | 30|30d|30 Days
            --volume-type            | Optional[gp3] | GP3
            --stage                  | REST          | rest|REST|rest\s
            --plan                   | 3f9a1c2b77aa  | 3F9A1C2B77AA
            --output                 | json          | JSON|  json
            """;

    /** The options, the form that the error shows, and the mistakes. */
    private static final String REJECTED =
            """
            --cluster | such as k8s.mycompany.tld | "k8s.a.tld"|'k8s.a.tld'|\u201ck8s.a.tld\u201d|<k8s.a.tld>|k8s.a.tld,|k8s.a.tld.
            --cluster | such as k8s.mycompany.tld | https://api.k8s.a.tld|s3://state/k8s.a.tld|k8s.a.tld/|""
            --cluster | such as k8s.mycompany.tld | k8s.a.tld\u00a0|\ufeffk8s.a.tld|k8s\u2011a.tld
            --etcd    | such as main              | "main"|,|main,|,main|[main]
            --region --to-region | such as eu-    | eu-central-1a|us-west-2-lax-1a|"eu-central-1"|eu\u2011central\u20111|EU
            --profile --to-profile | without quotes | "prod"|\u2018prod\u2019|[prod]
            --set --keep-set | use up to 64       | "s1"|s1,|,|s\u20131|PRE s1/
            --volume --failed | such as vol-      | arn:aws:ec2:eu-central-1:123456789012:volume/vol-01234567|vol-01234567,
            --snapshot | such as snap-            | "snap-01234567"|snap-01234567,snap-01234568
            --member   | use up to 63             | "b"|b,|a,b
            --max-age --keep-within --keep-for | is not a duration such as | 6M|5|30m1h|"26h"|+6m|6m.
            --keep-last --max-delete --iops | positive integer | +7|07|"7"
            --lock         | number of days       | 30m|4w|d
            --volume-type  | such as gp3          | gp3,
            --state-store  | s3://my-kops-state   | "s3://state"|S3://State/Prod
            --kops-version | example: 1.26        | "1.34"|Client version: 1.32.0
            """;

    private record Case(CommandLine command, String option, String typed, String expected) {
        Object parse(String... words) {
            List<String> line = new ArrayList<>(List.of(words));
            if (command.getCommand() instanceof CopySnapshots && !option.equals("--to-region")) {
                line.add("--to-region=eu-west-1");
            }
            command.parseArgs(Invocation.prepare(command, line.toArray(String[]::new)));
            return command.getCommandSpec().findOption(option).getValue();
        }

        @Override
        public String toString() {
            return command.getCommandName() + " " + option + " '" + typed + "'";
        }
    }

    private static List<Case> cases(String table) {
        List<Case> cases = new ArrayList<>();
        for (String row : table.split("\n")) {
            String[] cells = row.split(" *\\| ", 3);
            for (String option : cells[0].split(" ")) {
                List<CommandLine> taking =
                        COMMANDS.stream()
                                .filter(c -> c.getCommandSpec().findOption(option) != null)
                                .toList();
                assertFalse(taking.isEmpty(), option);
                for (String typed : cells[2].split("\\|")) {
                    taking.forEach(c -> cases.add(new Case(c, option, typed, cells[1])));
                }
            }
        }
        return cases;
    }

    @Test
    void letter_case_spaces_lists_and_durations_are_accepted() {
        for (Case c : cases(ACCEPTED)) {
            assertEquals(c.expected, c.parse(c.option, c.typed).toString(), c.toString());
            assertEquals(c.expected, c.parse(c.option + "=" + c.typed).toString(), c.toString());
        }
    }

    @Test
    void anything_else_is_an_error_that_shows_the_form() {
        for (Case c : cases(REJECTED)) {
            ParameterException error =
                    assertThrows(
                            ParameterException.class,
                            () -> c.parse(c.option, c.typed),
                            c.toString());
            assertTrue(error.getMessage().contains(c.expected), error.getMessage());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"snap-01234567,snap-01234568", "SNAP-01234567\nsnap-01234568\n"})
    void one_word_may_hold_several_snapshots(String word) {
        CommandLine line = new CommandLine(new InspectSnapshot());
        assertEquals(
                List.of("snap-01234567", "snap-01234568"),
                line.parseArgs(Invocation.prepare(line, word)).matchedPositionalValue(0, null));
    }

    @Test
    void paths_keep_their_spaces() {
        String[] words = {"--file", " a", "b ", "--report= c", "--export", "d ", "--deep\r"};
        assertEquals(
                List.of("--file", " a", "b ", "--report= c", "--export", "d ", "--deep"),
                List.of(Invocation.prepare(new CommandLine(new InspectSnapshot()), words)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"\"s3://my-kops-state\"", "S3://my-kops-state"})
    void a_mistyped_state_store_in_the_environment_is_not_skipped(String url) {
        Harness.Ran ran =
                new Harness(null)
                        .with(Map.of("KOPS_STATE_STORE", url))
                        .prune("--cluster", "a.tld", "--keep-last", "1");
        assertEquals(2, ran.code(), ran.err());
        assertTrue(ran.err().contains("KOPS_STATE_STORE is not a URL"), ran.err());
        assertEquals(2, policyWith("KOPS_STATE_STORE", url).code());
    }

    @Test
    void a_policy_has_the_region_of_the_environment_and_never_a_zone() {
        Harness.Ran capitals = policyWith("AWS_REGION", "EU-CENTRAL-1");
        assertTrue(capitals.out().contains("eu-central-1"), capitals.out());

        Harness.Ran zone = policyWith("AWS_REGION", "eu-central-1a");
        assertEquals(2, zone.code(), zone.out());
        assertTrue(zone.err().contains("'eu-central-1a' is not a region"), zone.err());
    }

    private static Harness.Ran policyWith(String variable, String value) {
        String[] args = {"--cluster", "a.tld", "--iam-policy"};
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        PrintStream stream = new PrintStream(out, true, StandardCharsets.UTF_8);
        Map<String, String> env = Map.of(variable, value);
        Console console = new Console(stream, stream, false, false, env, InstantSource.system());
        int code = new SnapshotAll().run(args, console);
        String text = out.toString(StandardCharsets.UTF_8);
        return new Harness.Ran(code, text, text);
    }

    @Test
    void a_corrected_name_leaves_the_profile_and_the_files_alone() {
        String[] words = {"--cluster", "Prod", "--profile", "PROD", "--report=/tmp/a prod"};
        Invocation typed =
                new Invocation(
                        new CommandLine(new SnapshotAll()).getCommandSpec(), words, Map.of());

        typed.replace("prod", "prod.tld");

        assertEquals(
                List.of("--cluster", "prod.tld", "--profile", "PROD", "--report=/tmp/a prod"),
                typed.arguments());
    }

    @Test
    void a_quoted_cluster_in_the_environment_is_a_usage_error() {
        Harness.Ran ran = new Harness(null).with(Map.of("KOPS_CLUSTER_NAME", "\"a.tld\"")).verify();
        assertEquals(2, ran.code(), ran.err());
        assertTrue(ran.err().contains("KOPS_CLUSTER_NAME: '\"a.tld\"' is not a"), ran.err());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "' K8s.mycompany.tld '         | 's3://my-kops-state '  | 0",
                "k8s.mycompany.tld             | \"s3://my-kops-state\" | 2",
                "\"k8s.mycompany.tld\"         | s3://my-kops-state     | 2",
                "k8s..mycompany.tld            | s3://my-kops-state     | 2",
                "k8s.mycompany.tld another.tld | s3://my-kops-state     | 2"
            })
    void a_template_takes_its_defaults_from_the_environment(String name, String store, int code) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        PrintStream stream = new PrintStream(out, true, StandardCharsets.UTF_8);
        Map<String, String> env = Map.of("KOPS_CLUSTER_NAME", name, "KOPS_STATE_STORE", store);
        Console console = new Console(stream, stream, false, false, env, InstantSource.system());
        assertEquals(code, Scheduled.run(new String[] {"--template"}, console), out::toString);
        if (code == 0) {
            String cluster = "/Parameters/Cluster/Default";
            assertEquals(
                    "k8s.mycompany.tld",
                    new ObjectMapper().readTree(out.toByteArray()).at(cluster).asString());
        }
    }
}
