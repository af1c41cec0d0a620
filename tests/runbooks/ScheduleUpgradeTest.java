package runbooks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

import practice.PracticeFixture;
import practice.Worlds;

import support.Checkout;
import support.Harness;
import support.Moto;
import support.Processes;
import support.RestoreFixture;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Deployed schedules keep their jobs and retention if the runbook's blocks are pasted. */
@Tag("slow")
class ScheduleUpgradeTest {
    private static final String STACK = "CloudFormation stack";
    private static final String UNITS = "systemd";
    private static final String CRONJOBS = "Kubernetes CronJobs";
    private static final String KEEPS = "The new schedule keeps every job";

    /** A file stands for the cluster's CronJobs. */
    private static final String STUBS =
            """
            sudo() { "$@"; }
            systemctl() { echo "systemctl $*"; }
            kubectl() {
              case $1 in get) cat "$HOME/cronjobs" ;; apply) cp "$5" "$HOME/cronjobs" ;; *) echo "kubectl $*" ;; esac
            }
            """;

    /** What generated the files in tests/released/schedules. */
    enum Release {
        V0_6(
                "547283c",
                "etcd-ops",
                "--interval 15m --keep-last 3 --keep-within 36h --keep-set before-upgrade"
                        + " --keep-set audit --kms-key alias/etcd-copies --max-backup-age 5h"),
        V0_7("af995b8", "prod", "--interval 6h --name prod"),
        V0_7_1("ce119820", "prod", "--interval 6h --name prod"),
        V0_8("8625c4a7", "prod", "--interval 6h --name prod");

        private final String commit;
        private final String prefix;
        private final String options;

        Release(String commit, String prefix, String own) {
            this.commit = commit;
            this.prefix = prefix;
            options =
                    "--cluster k8s.mycompany.tld --region eu-central-1 --state-store"
                            + " s3://my-kops-state --keep-daily 14 --keep-monthly 12 --to-region"
                            + " eu-west-1 "
                            + own;
        }

        String recorded(String file) throws IOException {
            return Files.readString(
                    Checkout.root().resolve("tests/released/schedules/" + commit + "-" + file));
        }

        /** What this release prints for the same options. */
        Harness.Ran today(String mode) {
            return Harness.scheduled(Map.of(), (mode + " " + options).split(" "));
        }
    }

    @TempDir private Path home;
    private final Map<String, String> shell = new HashMap<>();

    @BeforeEach
    void the_shell_has_the_values_of_another_cluster() {
        shell.put("KOPS_CLUSTER_NAME", "other.tld");
        shell.put("KOPS_STATE_STORE", "s3://other-store");
    }

    /**
     * Pastes every block, also after one has failed.
     *
     * @param edit runs after the options were read
     */
    private Processes.Ended paste(String program, String heading, String name, String edit)
            throws Exception {
        String script =
                (STUBS + ScheduleUpgrade.script(heading))
                        .replace("/etc/systemd/system", installed().toString())
                        .replace("NAME=etcd-ops", "NAME=" + name)
                        .replace("> \"$EVIDENCE/unedited\"", "> \"$EVIDENCE/unedited\"\n" + edit)
                        .replace("$HOME", home.toString());
        return Processes.run(Checkout.root(), shell, program, "-c", script);
    }

    /** Returns the output. */
    private String upgrade(String heading, String name) throws Exception {
        Processes.Ended ended = paste("sh", heading, name, "");
        assertEquals(0, ended.code(), ended.out() + ended.err());
        assertTrue(ended.out().contains(KEEPS), ended.out());
        return ended.out();
    }

    // ---- Stacks

    private String aws(String arguments) throws Exception {
        Processes.Ended ended = Processes.run(home, shell, "sh", "-c", "aws " + arguments);
        assertEquals(0, ended.code(), ended.err());
        return ended.out();
    }

    /** moto fails to update a resource that a condition has left out, so Fleet is set. */
    private Moto deploy(Release release) throws Exception {
        assumeTrue(PracticeFixture.isInstalled("aws"), "aws is not installed");
        Moto moto = Moto.start();
        shell.put("AWS_ENDPOINT_URL", moto.endpoint().toString());
        shell.putAll(Map.of("AWS_ACCESS_KEY_ID", "test", "AWS_SECRET_ACCESS_KEY", "test"));
        shell.put("AWS_DEFAULT_REGION", Worlds.REGION);
        Files.writeString(home.resolve("old.json"), release.recorded("stack.json"));
        aws("s3 mb s3://team-code && python3 -m zipfile -c old.zip old.json");
        aws("s3 cp old.zip s3://team-code/old.zip");
        aws(
                "cloudformation deploy --stack-name backups --template-file old.json --capabilities"
                        + " CAPABILITY_NAMED_IAM --parameter-overrides Bucket=team-code Zip=old.zip"
                        + " Email=a@b.tld Cluster=second.tld Fleet=123456789012");
        return moto;
    }

    private JsonNode deployedTemplate() throws Exception {
        return new ObjectMapper()
                .readTree(
                        aws(
                                "cloudformation get-template --stack-name backups --query"
                                        + " TemplateBody --output json"));
    }

    @ParameterizedTest
    @EnumSource
    void a_stack_keeps_its_options_and_parameters(Release release) throws Exception {
        try (Moto moto = deploy(release)) {
            upgrade(STACK, "backups");

            assertEquals(release.today("--template").json(), deployedTemplate(), moto.toString());
            String parameters =
                    aws(
                            "cloudformation describe-stacks --stack-name backups --output text"
                                    + " --query 'Stacks[0].Parameters'");
            assertTrue(parameters.contains("Cluster\tsecond.tld"), parameters);
            String zip = parameters.replaceFirst("(?s).*Zip\t(\\S+).*", "$1");
            assertTrue(zip.startsWith("etcd-ops-"), parameters);
            aws("s3api head-object --bucket team-code --key " + zip);
        }
    }

    private String destination() throws Exception {
        return aws("cloudformation describe-stacks --output text --query \"Stacks[0].Parameters[?ParameterKey=='Email' || ParameterKey=='Topic'].ParameterValue\"")
                .strip();
    }

    /** moto creates no alarms. StackSetTest shows where they go with these parameters. */
    @Test
    void a_stack_keeps_its_email_address_and_can_change_to_a_topic_and_back() throws Exception {
        try (Moto moto = deploy(Release.V0_7_1)) {
            upgrade(STACK, "backups");
            assertEquals("a@b.tld", destination(), moto.toString());

            String pager = aws("sns create-topic --name pager --output text").strip();
            changeAlarms("Topic=" + pager + " Email=");
            assertEquals(pager, destination());

            changeAlarms("Topic= Email=c@d.tld");
            assertEquals("c@d.tld", destination());
            assertTrue(aws("sns list-subscriptions").contains("c@d.tld"));
        }
    }

    private void changeAlarms(String parameters) throws Exception {
        String change =
                "cp \"$EVIDENCE/unedited\" \"$EVIDENCE/new\"\n"
                        + ScheduleUpgrade.changingAlarms(parameters);
        Processes.Ended ended = paste("sh", STACK, "backups", change + "\nexit");
        assertEquals(0, ended.code(), ended.out() + ended.err());
    }

    @Test
    void a_stack_is_not_deployed_with_less_retention() throws Exception {
        try (Moto moto = deploy(Release.V0_7)) {
            JsonNode before = deployedTemplate();

            Processes.Ended ended = paste("bash", STACK, "backups", edit("s/ --keep-monthly 12//"));

            assertEquals(20, ended.code(), ended.err());
            assertEquals(before, deployedTemplate(), moto.toString());
            assertTrue(
                    ended.err().contains("./jbang prune-snapshots --cluster second.tld --keep-"),
                    ended.err());
        }
    }

    private static String edit(String expression) {
        return "sed -i '" + expression + "' \"$EVIDENCE/options\"";
    }

    // ---- Units

    private Path installed() {
        return home.resolve("system");
    }

    /** The upgrade runs as the user who has generated the units. */
    private void install(Release release) throws IOException {
        Files.createDirectories(installed());
        String user = "User=" + System.getProperty("user.name");
        String recorded = release.recorded("units.txt").replace("User=operator", user);
        for (String line : recorded.lines().toList()) {
            String[] fileAndText = line.split(":", 2);
            append(fileAndText[0], fileAndText[1] + "\n");
        }
    }

    private void append(String unit, String text) throws IOException {
        Files.writeString(
                installed().resolve(unit),
                text,
                StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
    }

    /** By file, without the lines that depend on the shell. */
    private static Map<String, String> units(Path folder) throws IOException {
        Map<String, String> units = new TreeMap<>();
        try (Stream<Path> files = Files.list(folder)) {
            for (Path file : files.toList()) {
                String text =
                        Files.readAllLines(file).stream()
                                .filter(line ->
                                        !line.matches("Environment='?(\\w*HOME|PATH|JBANG).*"))
                                .collect(Collectors.joining("\n"));
                units.put(file.getFileName().toString(), text);
            }
        }
        return units;
    }

    @ParameterizedTest
    @EnumSource
    @Tag("ci")
    void units_keep_their_options_and_their_metrics_file(Release release) throws Exception {
        install(release);
        String check = release.prefix + "-verify-snapshots.service";
        String metrics = " --metrics '/var/lib/node exporter/etcd.prom'";
        Path file = installed().resolve(check);
        Files.writeString(file, Files.readString(file).stripTrailing() + " \\\n" + metrics + "\n");

        String shown = upgrade(UNITS, release.prefix);

        String timer = release.prefix + "-verify-volumes.timer";
        assertTrue(shown.contains("systemctl disable --now " + timer), shown);
        assertEquals(withMetrics(release, "/var/lib/node exporter/etcd.prom"), units(installed()));
    }

    private Map<String, String> withMetrics(Release release, String file) throws IOException {
        Path folder = home.resolve("expected");
        Harness.scheduled(
                Map.of(),
                RestoreFixture.with(
                        release.options.split(" "), "--systemd=" + folder, "--metrics=" + file));
        return units(folder);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    `  --metrics  /var/etcd.prom`      | /var/etcd.prom
                    ` \\\\n\t--metrics \\\\n /var/a.prom` | /var/a.prom
                    ` --metrics="/var/a b/etcd.prom"`  | /var/a b/etcd.prom
                    ` --metrics /var/100%%/etcd.prom`  | /var/100%/etcd.prom
                    """)
    void a_metrics_file_that_was_added_by_hand_survives_two_upgrades(String added, String file)
            throws Exception {
        install(Release.V0_7_1);
        Path unit = installed().resolve("prod-verify-snapshots.service");
        Files.writeString(
                unit, Files.readString(unit).stripTrailing() + added.replace("\\n", "\n") + "\n");
        for (int time = 0; time < 2; time++) {
            upgrade(UNITS, "prod");
            assertEquals(withMetrics(Release.V0_7_1, file), units(installed()));
        }
    }

    @Test
    void the_units_of_a_schedule_with_a_longer_name_stay_as_they_are() throws Exception {
        install(Release.V0_6);
        String other = "--systemd " + installed() + " --cluster b.tld --name etcd-ops-b";
        Harness.scheduled(Map.of(), other.split(" "));
        String before = Files.readString(installed().resolve("etcd-ops-b-prune.service"));

        upgrade(UNITS, "etcd-ops");
        assertEquals(before, Files.readString(installed().resolve("etcd-ops-b-prune.service")));

        upgrade(UNITS, "etcd-ops-b");
        String after = Files.readString(installed().resolve("etcd-ops-b-prune.service"));
        assertFalse(after.contains("other-store") || after.contains("AWS_REGION"), after);
    }

    @ParameterizedTest
    @CsvSource({
        "OnFailure=page.service, OnFailure",
        "User=backup, User",
        "ExecStart=/usr/bin/curl https://ping.example, ExecStart.also",
        "Environment=AWS_PROFILE=prod, Environment.AWS_PROFILE",
        "Environment=\"HTTPS_PROXY=http://proxy:3128\", Environment.HTTPS_PROXY"
    })
    void a_line_that_was_added_to_a_unit_is_not_dropped(String line, String shown)
            throws Exception {
        install(Release.V0_7);
        append("prod-snapshot.service", line + "\n");
        Map<String, String> before = units(installed());

        Processes.Ended ended = paste("sh", UNITS, "prod", "");

        assertEquals(20, ended.code(), ended.err());
        assertTrue(ended.err().contains("prod-snapshot.service." + shown + ": "), ended.err());
        assertEquals(before, units(installed()));
    }

    @ParameterizedTest
    @CsvSource({
        "s/--name prod/--name other/, 2, Found: other",
        "s/ --to-region eu-west-1//, 20, prune-copies: dropped"
    })
    void the_old_units_do_not_count_as_new_ones(String edit, int exit, String shown)
            throws Exception {
        install(Release.V0_7);
        Map<String, String> before = units(installed());

        Processes.Ended ended = paste("sh", UNITS, "prod", edit(edit));

        assertEquals(exit, ended.code(), ended.err());
        assertTrue(ended.err().contains(shown), ended.err());
        assertEquals(before, units(installed()));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    /usr/bin/env jbang %s@ops                 | 0
                    '/a clone/%s'                             | 0
                    /bin/sh '/it\\'s a/jbang' %s              | 0
                    /usr/bin/flock /run/etcd /opt/jbang %s    | 20
                    """)
    void any_launcher_is_replaced_but_no_wrapper(String launcher, int exit) throws Exception {
        install(Release.V0_7);
        Path unit = installed().resolve("prod-prune.service");
        String start = launcher.formatted("prune-snapshots");
        Files.writeString(
                unit, Files.readString(unit).replace("/opt/etcd-ops/jbang prune-snapshots", start));

        Processes.Ended ended = paste("sh", UNITS, "prod", "");

        assertEquals(exit, ended.code(), ended.err());
        assertEquals(exit != 0, Files.readString(unit).contains(start));
    }

    // ---- Only the checks

    private static final String CHECKS =
            " --cluster k8s.mycompany.tld --name prod --checks-only --interval 7d";

    private static Harness.Ran checks(String mode) {
        return Harness.scheduled(Map.of(), (mode + CHECKS).split(" "));
    }

    @Test
    void a_schedule_with_only_the_checks_stays_so() throws Exception {
        String stack = checks("--template").out();
        assertEquals(stack, ScheduleUpgrade.template(Files.writeString(home.resolve("t"), stack)));

        checks("--start --systemd " + installed());
        Map<String, String> before = units(installed());
        upgrade(UNITS, "prod");
        assertEquals(before, units(installed()));

        Files.writeString(cronJobs(), checks("--start --cronjob old").out());
        upgrade(CRONJOBS, "prod");
        assertEquals(
                checks("--start --cronjob registry.mycompany.tld/etcd-ops:2").out(),
                Files.readString(cronJobs()));
    }

    @Test
    void a_change_to_only_the_checks_needs_consent_and_then_removes_the_other_units()
            throws Exception {
        install(Release.V0_8);
        Map<String, String> before = units(installed());
        String edit = edit("s/ --keep.*/ --checks-only/");

        Processes.Ended ended = paste("sh", UNITS, "prod", edit);

        assertEquals(20, ended.code(), ended.err());
        assertEquals(
                List.of("copy", "prune", "prune-copies", "snapshot", "verify-copies"),
                ended.err()
                        .lines()
                        .filter(line -> line.endsWith(": dropped"))
                        .map(line -> line.split(":")[0])
                        .distinct()
                        .sorted()
                        .toList());
        assertEquals(before, units(installed()));

        assertEquals(0, paste("sh", UNITS, "prod", edit + "; compare() { :; }").code());
        assertEquals(
                Set.of("prod-verify-snapshots.service", "prod-verify-snapshots.timer"),
                units(installed()).keySet());
    }

    @Test
    void a_change_from_only_the_checks_shows_the_pruning_that_would_begin() throws Exception {
        String before = checks("--cronjob old").out();
        Files.writeString(cronJobs(), before);

        Processes.Ended ended = paste("sh", CRONJOBS, "prod", edit("s/ --checks-only.*//"));

        assertEquals(20, ended.code(), ended.err());
        assertTrue(ended.err().contains("./jbang prune-snapshots --cluster"), ended.err());
        assertEquals(before, Files.readString(cronJobs()));
    }

    // ---- CronJobs

    private Path cronJobs() {
        return home.resolve("cronjobs");
    }

    @ParameterizedTest
    @EnumSource
    @Tag("ci")
    void cronjobs_keep_their_options_also_through_a_second_upgrade(Release release)
            throws Exception {
        Files.writeString(cronJobs(), release.recorded("cronjobs.json"));
        String expected =
                release.today("--cronjob registry.mycompany.tld/etcd-ops:2 --start").out();
        List<String> calls = new ArrayList<>();
        for (String program : List.of("bash", "zsh")) {
            Processes.Ended ended = paste(program, CRONJOBS, release.prefix, "");
            assertEquals(expected, Files.readString(cronJobs()), ended.err());
            ended.out().lines().filter(line -> line.startsWith("kubectl ")).forEach(calls::add);
        }
        String job = release.prefix + "-verify-volumes";
        assertEquals(List.of("kubectl delete cronjob -n etcd-ops " + job), calls);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    s/daily 14/daily 30/              | 0  | + --keep-daily 30
                    s/within 36h/within 2d/           | 0  | + --keep-within 2d
                    s/daily 14/daily 9/               | 20 | - --keep-daily 14
                    s/within 36h/within 90min/        | 20 | - --keep-within 36h
                    s/ --keep-set audit//             | 20 | - --keep-set audit
                    s/interval 15m/interval 1h/       | 20 | - runs-a-day 96
                    s/ --to-region.*copies//          | 20 | prune-copies: dropped
                    s/ --start$//                     | 20 | prove: dropped
                    s/k8s.mycompany.tld/other.tld/    | 20 | - --cluster k8s.mycompany.tld
                    s/daily 14/daily many/            | 2  | the new schedule is missing
                    """)
    void edited_options_are_applied_only_if_nothing_is_lost(String edit, int exit, String shown)
            throws Exception {
        String before = Release.V0_6.recorded("cronjobs.json");
        Files.writeString(cronJobs(), before);

        Processes.Ended ended = paste("sh", CRONJOBS, "etcd-ops", edit(edit));

        assertEquals(exit, ended.code(), ended.err());
        assertTrue((ended.out() + ended.err()).contains(shown), ended.out() + ended.err());
        assertEquals(exit != 0, before.equals(Files.readString(cronJobs())));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    prod  | '"prod-prune"'          | '"gone"'  | 20 | prune-snapshots --cluster
                    prod  | '"45 * * * *"'          | '"15,45 * * * *"' | 20 | - runs-a-day 48
                    prod  | '"12","--yes"]'         | '"12"]'   | 20 | + --yes
                    wrong | ''                      | ''        | 2  | Found: prod
                    """)
    @Tag("ci")
    void pruning_that_was_turned_off_more_frequent_checks_or_a_wrong_name_stops_the_upgrade(
            String name, String text, String replacement, int exit, String shown) throws Exception {
        String before = Release.V0_7.recorded("cronjobs.json").replace(text, replacement);
        Files.writeString(cronJobs(), before);

        Processes.Ended ended = paste("sh", CRONJOBS, name, "");

        assertEquals(exit, ended.code(), ended.err());
        assertTrue(ended.err().contains(shown), ended.err());
        assertEquals(before, Files.readString(cronJobs()));
    }
}
