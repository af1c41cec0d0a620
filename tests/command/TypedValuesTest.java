package command;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.ValueSource;

import output.Console;

import picocli.CommandLine;

import scripts.CopySnapshots;
import scripts.FixTags;
import scripts.InspectSnapshot;
import scripts.ListSnapshots;
import scripts.PruneSnapshots;
import scripts.RestoreVolume;
import scripts.Scheduled;
import scripts.SnapshotAll;
import scripts.VerifyQuorumVolumes;
import scripts.VerifySnapshots;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** What people type and paste, for every option that takes the kind of value. A row is one form. */
class TypedValuesTest {
    private static final List<Object> COMMANDS =
            List.of(
                    new VerifyQuorumVolumes(),
                    new VerifySnapshots(),
                    new SnapshotAll(),
                    new ListSnapshots(),
                    new FixTags(),
                    new RestoreVolume(),
                    new PruneSnapshots(),
                    new CopySnapshots(),
                    new InspectSnapshot(),
                    new Scheduled());

    /**
     * A kind of value with the options that take it.
     *
     * @param typed the value as it was typed
     * @param meant the values that the commands get
     */
    private record Row(List<String> options, String typed, List<String> meant) {
        @Override
        public String toString() {
            return options + " " + typed;
        }
    }

    private static Stream<Row> rows(String options, String meant, String... typed) {
        return Stream.of(typed)
                .map(t -> new Row(List.of(options.split(" ")), t, List.of(meant.split(" "))));
    }

    private static final String DURATIONS =
            "--max-age --max-skew --timeout --keep-within --within --keep-for --interval";

    static final List<Row> ROWS =
            Stream.of(
                            rows(
                                    "--cluster",
                                    "k8s.mycompany.tld",
                                    "k8s.mycompany.tld",
                                    " k8s.mycompany.tld\t",
                                    "k8s.mycompany.tld\r",
                                    "k8s.mycompany.tld\n",
                                    "k8s.mycompany.tld\u00a0",
                                    "\ufeffk8s.mycompany.tld",
                                    "k8s.my\u200bcompany.tld",
                                    "k8s.mycompany.tld.",
                                    "k8s.mycompany.tld,",
                                    "K8S.MyCompany.TLD",
                                    "\"k8s.mycompany.tld\"",
                                    "'k8s.mycompany.tld'",
                                    "\u201ck8s.mycompany.tld\u201d",
                                    "\u201ek8s.mycompany.tld\u201c",
                                    "\"k8s.mycompany.tld\",",
                                    "<k8s.mycompany.tld>",
                                    "https://api.k8s.mycompany.tld",
                                    "https://api.k8s.mycompany.tld:443/",
                                    "https://api.internal.k8s.mycompany.tld/healthz",
                                    "s3://my-kops-state/k8s.mycompany.tld"),
                            rows("--cluster", "rogue$(x)", "rogue$(x)"),
                            rows(
                                    "--etcd",
                                    "main",
                                    "main",
                                    "Main",
                                    "MAIN ",
                                    "\"main\"",
                                    "etcd-main",
                                    "k8s.io/etcd/main",
                                    "main."),
                            rows(
                                    "--etcd",
                                    "main events",
                                    "main,events",
                                    "main, events",
                                    "main events",
                                    "Main;Events",
                                    "\"main\",\"events\"",
                                    "[\"main\", \"events\"]",
                                    "etcd-main,etcd-events"),
                            rows("--etcd", "mian", "mian", " Mian"),
                            rows(
                                    "--region --to-region",
                                    "eu-central-1",
                                    "eu-central-1",
                                    "EU-CENTRAL-1",
                                    "eu-central-1a",
                                    "\"eu-central-1\"",
                                    "eu-central-1\n",
                                    "eu\u2011central\u20111",
                                    "eu-central-1."),
                            rows("--region", "us-west-2", "us-west-2-lax-1a"),
                            rows("--region", "eu_central_1", "eu_central_1"),
                            rows("--region", "EU", "EU"),
                            rows("--profile --to-profile", "prod", "prod", " prod", "\"prod\""),
                            rows(
                                    "--set --keep-set",
                                    "tuesday-1",
                                    "tuesday-1",
                                    "\"tuesday-1\"",
                                    "\"tuesday-1\",",
                                    "tuesday\u20131",
                                    " tuesday-1"),
                            rows("--set --keep-set", "Tuesday-1", "Tuesday-1"),
                            rows(
                                    "--set --keep-set",
                                    "20261121T020000Z",
                                    "20261121T020000Z",
                                    "2026-11-21T02:00:00Z",
                                    "2026-11-21T03:00:00+01:00",
                                    "\"2026-11-21T02:00:00Z\""),
                            rows("--keep-set", "a b", "a,b", "a b"),
                            rows(
                                    "--volume",
                                    "vol-0123456789abcdef0",
                                    "vol-0123456789abcdef0,",
                                    " vol-0123456789ABCDEF0",
                                    "arn:aws:ec2:eu-central-1:123456789012:volume/vol-0123456789abcdef0"),
                            rows(
                                    "--snapshot",
                                    "snap-01234567",
                                    "\"snap-01234567\"",
                                    "snap-01234567."),
                            rows(
                                    "--snapshot",
                                    "snap-01234567,snap-01234568",
                                    "snap-01234567,snap-01234568"),
                            rows("--member", "b", "b", "\"b\"", " b,"),
                            rows(
                                    DURATIONS,
                                    "26h",
                                    "26h",
                                    "26 h",
                                    "26H",
                                    "26 hours",
                                    "PT26H",
                                    "1d2h",
                                    "\"26h\""),
                            rows(DURATIONS, "1d", "1day", "1 Day", "P1D", "24h0m", "+1d"),
                            rows(
                                    DURATIONS,
                                    "90m",
                                    "90min",
                                    "1h30m",
                                    "1 h 30 min",
                                    "1 hour and 30 minutes",
                                    "PT1H30M",
                                    "1.5h",
                                    "1.5 hours"),
                            rows(DURATIONS, "14d", "2w", "2 weeks", "14d"),
                            rows(DURATIONS, "6M", "6M"),
                            rows(DURATIONS, "5", "5"),
                            rows(DURATIONS, "30m1h", "30m1h"),
                            rows(
                                    "--keep-last --keep-daily --max-delete --iops --throughput"
                                            + " --lock",
                                    "7",
                                    "7",
                                    "+7",
                                    "7 ",
                                    "07",
                                    "\"7\""),
                            rows("--volume-type", "gp3", "gp3", "GP3", " gp3,"),
                            rows("--lock", "30", "30d", "30 days"),
                            rows("--stage", "rest", "REST", "rest "),
                            rows("--plan", "3f9a1c2b77aa", "3F9A1C2B77AA", "\"3f9a1c2b77aa\","),
                            rows("--kops-version", "1.34", "\"1.34\"", "1.34 "),
                            rows(
                                    "--kops-version",
                                    "1.32.0",
                                    "Version 1.32.0 (git-v1.32.0)",
                                    "Client version: 1.32.0"),
                            rows("--output", "json", "JSON", " json", "\"Json\""))
                    .flatMap(s -> s)
                    .toList();

    private static List<String> meant(Object command, String... typed) {
        return List.of(Typed.Words.meant(new CommandLine(command).getCommandSpec(), typed));
    }

    private static List<Object> taking(String option) {
        return COMMANDS.stream()
                .filter(c -> new CommandLine(c).getCommandSpec().findOption(option) != null)
                .toList();
    }

    @ParameterizedTest
    @FieldSource("ROWS")
    @Tag("slow")
    void a_value_is_what_it_means(Row row) {
        for (String option : row.options) {
            List<Object> commands = taking(option);
            assertEquals(false, commands.isEmpty(), option);
            for (Object command : commands) {
                boolean isList =
                        new CommandLine(command).getCommandSpec().findOption(option).isMultiValue();
                List<String> meant =
                        row.meant.size() > 1 && !isList ? List.of(row.typed) : row.meant;
                List<String> words = meant.stream().flatMap(m -> Stream.of(option, m)).toList();
                assertEquals(
                        words, meant(command, option, row.typed), command.getClass().getName());
                List<String> joined = meant.stream().map(m -> option + "=" + m).toList();
                assertEquals(joined, meant(command, option + "=" + row.typed));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"us-west-2a", "us-west-2-lax-1a"})
    void a_copy_to_a_zone_goes_to_its_region(String zone) {
        assertEquals(
                List.of("--to-region", "us-west-2"),
                meant(new CopySnapshots(), "--to-region", zone));
        assertEquals(
                List.of("--to-region", "us-west-2"), meant(new Scheduled(), "--to-region", zone));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--cluster\u00a0k8s.mycompany.tld",
                "--cluster k8s.mycompany.tld",
                "\u2014cluster k8s.mycompany.tld",
                "--Cluster K8s.mycompany.tld"
            })
    void one_pasted_word_may_hold_option_and_value(String word) {
        assertEquals(List.of("--cluster", "k8s.mycompany.tld"), meant(new FixTags(), word));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "snap-01234567,snap-01234568",
                "snap-01234567 snap-01234568",
                "\"snap-01234567\", \"snap-01234568\"",
                "SNAP-01234567\nsnap-01234568\n"
            })
    void one_word_may_hold_several_snapshots(String word) {
        assertEquals(List.of("snap-01234567", "snap-01234568"), meant(new InspectSnapshot(), word));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--file a,b.img 'c'.img",
                "--report x,y",
                "--no-such-option A,B",
                "-- --Cluster A"
            })
    void files_and_what_is_no_option_of_ours_stay_as_they_are(String line) {
        assertArrayEquals(line.split(" "), meant(new InspectSnapshot(), line.split(" ")).toArray());
    }

    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '^',
            value = {
                "K8s.mycompany.tld., 0",
                "\"k8s.mycompany.tld\", 0",
                "https://api.k8s.mycompany.tld, 0",
                "k8s..mycompany.tld, 2",
                "k8s.mycompany.tld another.tld, 2"
            })
    void a_template_names_the_cluster_that_is_meant(String typed, int code) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        PrintStream stream = new PrintStream(out, true, StandardCharsets.UTF_8);
        Console console =
                new Console(stream, stream, false, false, Map.of(), InstantSource.system());
        String[] args = {"--template", "--cluster", typed, "--state-store", "s3://my-kops-state"};
        assertEquals(code, Scheduled.run(args, console), out.toString(StandardCharsets.UTF_8));
        if (code == 0) {
            JsonNode template = new ObjectMapper().readTree(out.toByteArray());
            assertEquals(
                    "k8s.mycompany.tld", template.at("/Parameters/Cluster/Default").asString());
        }
    }

    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '^',
            value = {
                "KOPS_CLUSTER_NAME, \"k8s.mycompany.tld\", k8s.mycompany.tld",
                "KOPS_CLUSTER_NAME, 'K8s.mycompany.tld.', k8s.mycompany.tld",
                "KOPS_CLUSTER_NAME, \"\", ^^",
                "AWS_REGION, EU-CENTRAL-1, eu-central-1",
                "AWS_DEFAULT_REGION, 'eu-central-1a', eu-central-1",
                "AWS_PROFILE, \"prod\", prod",
                "KOPS_STATE_STORE, \"s3://my-kops-state\", s3://my-kops-state",
                "AWS_ENDPOINT_URL, 'http://127.0.0.1:4566', http://127.0.0.1:4566",
                "ETCD_OPS_LAUNCHER, './jbang', './jbang'"
            })
    void a_variable_is_what_it_means(String name, String set, String meant) {
        assertEquals(meant, TypedVariables.meant(Map.of(name, set)).get(name));
    }
}
