package scripts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import tools.jackson.databind.JsonNode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import practice.Cloud;
import practice.PracticeClock;
import practice.Fault;
import practice.Settings;
import practice.StateStore;
import practice.World;
import practice.Worlds;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.ec2.model.Tag;
import cluster.DecisionsTest;
import support.Harness;
import support.TruthTable;
import support.TruthTableRow;

/** What verify-quorum-volumes answers and shows. It changes nothing. */
class VerifyQuorumVolumesTest {

    static Stream<TruthTableRow> rows() {
        return TruthTable.stream();
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("rows")
    void judges_every_row_of_the_truth_table(TruthTableRow row) {
        row.checkJudgement(DecisionsTest.facts(row.world()));
    }

    static Stream<TruthTableRow> rowsOfEachKind() {
        return TruthTable.ofEachKind(TruthTable.stream());
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("rowsOfEachKind")
    void answers_a_row_of_each_kind(TruthTableRow row) {
        try (Cloud cloud = Cloud.start(row.world(), row.settings().clock(PracticeClock.manual(TruthTable.NOW)))) {
            row.check(Harness.in(cloud));
        }
    }

    @Test
    void asks_each_question_once_and_nothing_per_volume() throws Exception {
        try (Cloud cloud = Cloud.start(Worlds.named("five-masters"))) {
            Harness.in(cloud).verify();
            assertEquals(List.of("DescribeInstances", "DescribeKey", "DescribeSnapshots", "DescribeVolumeStatus",
                    "DescribeVolumes"), cloud.journal().stream().map(Cloud.Request::action).sorted().toList());
        }
    }

    @Test
    void judges_all_clusters_of_the_region_when_none_is_named() throws Exception {
        try (Cloud cloud = Cloud.start(Worlds.named("with-noise"))) {
            Harness.Ran ran = Harness.in(cloud).verify();
            assertEquals(List.of(Worlds.CLUSTER, Worlds.CLUSTER, "staging.mycompany.tld", "staging.mycompany.tld"),
                    ran.texts("etcd_clusters", "cluster"));
            assertEquals(0, ran.code());
        }
    }

    @Test
    void takes_the_cluster_that_kops_itself_would_take() throws Exception {
        try (Cloud cloud = Cloud.start(Worlds.named("with-noise"))) {
            Harness.Ran ran = Harness.in(cloud).with(Map.of("KOPS_CLUSTER_NAME", "staging.mycompany.tld")).verify();
            assertEquals(List.of("staging.mycompany.tld", "staging.mycompany.tld"), ran.texts("etcd_clusters", "cluster"));
        }
    }

    /**
     * A tag of main c is set (`key=value`) or removed (`key`). Who still finds the volume and takes it: protokube,
     * etcd-manager before 1.26 and since, the node's IAM policy, kops update cluster.
     */
    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {
        "x=y                                           | true,  true,  true,  true,  true",
        "KubernetesCluster                             | false, true,  true,  false, false",
        "Name                                          | true,  true,  true,  true,  false",
        "k8s.io/role/master                            | false, false, true,  false, true",
        "k8s.io/role/master=true                       | true,  false, true,  false, true",
        "k8s.io/role/control-plane                     | true,  true,  false, true,  true",
        "k8s.io/role/control-plane=true                | true,  true,  false, true,  true",
        "kubernetes.io/cluster/k8s.mycompany.tld=shared | true, false, false, true,  true",
        "k8s.io/etcd/main=c                            | false, true,  true,  true,  true",
        "k8s.io/etcd/main=z/a,b,c                      | false, false, false, true,  true",
        "k8s.io/etcd/main=                             | false, false, false, true,  true",
        "k8s.io/etcd/main                              | false, false, false, true,  true",
        "Name=b.etcd-main.k8s.mycompany.tld            | true,  true,  true,  true,  false"})
    void a_report_says_which_of_five_readers_find_a_volume(String edit, String readers) throws Exception {
        String[] tag = edit.split("=", 2);
        World world = Worlds.named("three-masters").withVolume(TruthTable.vol("main", "c"),
                v -> tag.length == 1 ? v.untag(tag[0]) : v.tag(tag[0], tag[1]));
        try (Cloud cloud = Cloud.start(world)) {
            JsonNode main = Harness.in(cloud).verify("--etcd", "main").etcd("main");
            JsonNode claims = main.get("members").get(2).get("claims");
            JsonNode said = (claims.isEmpty() ? main.get("near_misses") : claims).get(0).get("readers");
            List<String> names = new ArrayList<>();
            said.propertyNames().forEach(names::add);
            assertEquals(List.of("protokube", "etcd_manager_before_1_26", "etcd_manager", "node_iam", "kops_update"), names);
            assertEquals(readers.replace(" ", ""),
                    String.join(",", names.stream().map(n -> said.get(n).asString()).toList()));
        }
    }

    @Test
    void no_restore_is_proposed_where_one_node_holds_all_volumes() {
        try (Cloud cloud = Cloud.start(TruthTable.row("one node holds the volumes of all members").world())) {
            Harness.Ran ran = Harness.in(cloud).verify().mustEnd("lost", 20);
            assertFalse(ran.next().toString().contains("restore-volume"), ran.next()::toString);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            kops update made all volumes of main anew                        | warning
            kops update made all volumes of main anew, and no node holds them |
            all volumes of main were made anew, and no backup is younger     | warning
            all volumes of main were made anew, and a backup is younger      | note
            """)
    void no_restore_is_proposed_over_volumes_from_which_etcd_may_serve(String row, String says) {
        try (Cloud cloud = Cloud.start(TruthTable.row(row).world())) {
            Harness.Ran ran = Harness.in(cloud).verify("--state-store", StateStore.URL);
            List<String> codes = ran.texts("problems", "code");
            int at = codes.indexOf("MADE_ANEW");
            assertEquals(says, at < 0 ? null : ran.texts("problems", "severity").get(at), ran.shown());
            assertFalse(ran.next().toString().contains("_etcd"), "nothing is stopped before the data was read");
            assertFalse(ran.next().toString().contains("restore-volume"), "there is no set");
        }
    }

    @Test
    void without_volume_status_and_key_states_the_result_is_unknown() {
        try (Cloud cloud = Cloud.start(Worlds.named("three-masters"))) {
            cloud.fault(Fault.next("DescribeVolumeStatus", Fault.Kind.DENIED));
            cloud.fault(Fault.next("DescribeKey", Fault.Kind.DENIED));
            Harness.Ran ran = Harness.in(cloud).verify();
            assertEquals(List.of("UNTOLD", "UNTOLD"), ran.mustEnd("unknown", 22).errors());
            assertEquals(List.of("allow ec2:DescribeVolumeStatus", "allow kms:DescribeKey in your role and in the key policy"),
                    ran.texts("problems", "hint").stream().filter(hint -> hint.startsWith("allow")).toList());
        }
    }

    @Test
    void a_copy_of_a_volume_is_not_taken_for_blank() {
        World detached = Worlds.named("three-masters").withVolume(TruthTable.vol("main", "c"), World.Volume::detached);
        World.Volume old = detached.volume(TruthTable.vol("main", "c"));
        World recorded = detached.plus(World.Snapshot.of(Worlds.id("snap", "c"), old, old.createdAt().plusSeconds(60)));
        try (Cloud cloud = Cloud.start(recorded, Settings.defaults().volumeCreating(Duration.ZERO));
                Ec2Client ec2 = Ec2Client.builder().httpClientBuilder(UrlConnectionHttpClient.builder())
                        .region(Region.EU_CENTRAL_1).endpointOverride(cloud.endpoint()).build()) {
            List<Tag> tags = old.tags().entrySet().stream().map(t -> Tag.builder().key(t.getKey()).value(t.getValue()).build())
                    .toList();
            ec2.copyVolumes(r -> r.sourceVolumeId(old.id()).tagSpecifications(t -> t.resourceType("volume").tags(tags)));
            ec2.deleteVolume(r -> r.volumeId(old.id()));
            Harness.Ran ran = Harness.in(cloud).verify();
            assertEquals(List.of(), ran.reasons("main"), ran.shown());
        }
    }

    private static World noVolumeOfEvents() {
        World world = Worlds.named("three-masters");
        for (String m : List.of("a", "b", "c")) {
            world = world.without(TruthTable.vol("events", m));
        }
        return world;
    }

    @Test
    void events_without_any_volume_is_a_warning() throws Exception {
        try (Cloud cloud = Cloud.start(noVolumeOfEvents())) {
            Harness.Ran ran = Harness.in(cloud).verify();
            assertEquals(0, ran.code());
            assertTrue(ran.texts("problems", "code").contains("EVENTS_UNSEEN"));
        }
    }

    @Test
    void events_without_any_volume_is_lost_when_asked_for() throws Exception {
        try (Cloud cloud = Cloud.start(noVolumeOfEvents())) {
            assertEquals(20, Harness.in(cloud).verify("--etcd", "events").code());
        }
    }

    @Test
    void a_region_without_any_cluster_is_an_error() throws Exception {
        try (Cloud cloud = Cloud.start(World.empty("empty", "nothing", "eu-central-1"))) {
            Harness.Ran ran = Harness.in(cloud).verify().mustEnd("refused", 20);
            assertEquals(List.of("CLUSTER_UNSEEN"), ran.texts("problems", "code"));
            assertTrue(ran.next().get(0).startsWith("for region in $(aws ec2 describe-regions "), ran.out());
        }
    }

    @Test
    void a_mistyped_cluster_is_lost_and_the_clusters_of_the_region_are_named() throws Exception {
        try (Cloud cloud = Cloud.start(Worlds.named("three-masters"))) {
            Harness.Ran ran = Harness.in(cloud).verify("--cluster", "k8s.mycompany.tdl");
            assertEquals(20, ran.code());
            assertEquals("clusters in this region: k8s.mycompany.tld", ran.json().get("problems").get(0).get("hint").asString());
        }
    }

    @Test
    void on_a_terminal_the_verdict_comes_first_and_lines_fit() throws Exception {
        try (Cloud cloud = Cloud.start(Worlds.named("two-volumes-gone"))) {
            Harness.Ran ran = Harness.in(cloud).onTerminal().verify();
            assertEquals(20, ran.code());
            List<String> lines = ran.out().lines().toList();
            assertEquals("LOST  k8s.mycompany.tld in eu-central-1", lines.get(0));
            assertEquals("main  LOST  1/3 members have a usable volume (2 needed)", lines.get(2));
            assertEquals("  --  b  no volume", lines.get(4));
            assertEquals(List.of(), lines.stream().filter(l -> l.length() > 80 && !l.matches("  (# .*)?\\./jbang .*")).toList());
            assertFalse(ran.out().contains("\u001b"), "NO_COLOR is set");
        }
    }

    @Test
    void account_region_and_cluster_come_first_and_only_on_stderr() throws Exception {
        try (Cloud cloud = Cloud.start(Worlds.named("three-masters"))) {
            Harness.Ran ran = Harness.in(cloud).verify();
            assertEquals("Account 123456789012, region eu-central-1, cluster k8s.mycompany.tld\n", ran.err());
            assertEquals("1.0", ran.json().get("format_version").asString());
        }
    }

    @Test
    void a_dead_endpoint_is_two_lines_and_a_report() {
        Harness.Ran ran = new Harness(URI.create("http://127.0.0.1:1")).verify();
        assertEquals(22, ran.code());
        assertEquals(2, ran.errLines().size(), ran.err());
        assertTrue(ran.errLines().get(0).startsWith("Error: describing volumes in eu-central-1: ConnectException"), ran.err());
        assertEquals("Try: aws ec2 describe-availability-zones --region eu-central-1 --endpoint-url http://127.0.0.1:1",
                ran.errLines().get(1));
        assertEquals("unknown", ran.json().get("outcome").asString());
    }

    @Test
    void a_denied_call_is_two_lines_with_what_was_being_done_and_the_code_of_AWS() throws Exception {
        try (Cloud cloud = Cloud.start(Worlds.named("three-masters"))) {
            cloud.fault(Fault.next(9, "DescribeInstances", Fault.Kind.DENIED));
            Harness.Ran ran = Harness.in(cloud).verify();
            assertEquals(22, ran.code());
            assertEquals(2, ran.errLines().size(), ran.err());
            assertTrue(ran.err().startsWith("Error: describing instances in eu-central-1: UnauthorizedOperation"), ran.err());
            assertTrue(ran.err().endsWith(" --iam-policy\n"), ran.err());
        }
    }

    @Test
    void a_reply_cut_in_half_is_not_an_answer() throws Exception {
        try (Cloud cloud = Cloud.start(Worlds.named("three-masters"))) {
            cloud.fault(Fault.next(9, "DescribeVolumes", Fault.Kind.REPLY_CUT));
            Harness.Ran ran = Harness.in(cloud).verify();
            assertEquals(22, ran.code());
            assertEquals(2, ran.errLines().size(), ran.err());
            assertFalse(ran.err().contains("\tat "), ran.err());
            assertEquals("unknown", ran.json().get("outcome").asString());
        }
    }

    @Test
    void a_throttled_read_is_repeated() throws Exception {
        try (Cloud cloud = Cloud.start(Worlds.named("three-masters"))) {
            cloud.fault(Fault.next("DescribeVolumes", Fault.Kind.THROTTLED));
            assertEquals(0, Harness.in(cloud).verify().code());
        }
    }

    @ParameterizedTest
    @MethodSource("badCommandLines")
    void a_wrong_command_line_is_two_lines_and_nothing_is_asked(String args, String error) throws Exception {
        try (Cloud cloud = Cloud.start(Worlds.named("three-masters"))) {
            Harness.Ran ran = Harness.in(cloud).verify(args.split(" "));
            assertEquals(2, ran.code());
            assertEquals("Error: " + error + "\nTry: ./jbang verify-quorum-volumes --help\n", ran.err());
            assertEquals("", ran.out());
            assertEquals(List.of(), cloud.journal());
        }
    }

    static Stream<Arguments> badCommandLines() {
        return Stream.of(
                Arguments.of("--bogus", "Unknown option: '--bogus'"),
                Arguments.of("--kops-version latest",
                        "Invalid value for option '--kops-version': 'latest' is not a kops version (example: 1.26)"),
                Arguments.of("--endpoint-url localhost",
                        "Invalid value for option '--endpoint-url': 'localhost' is not a URL such as http://127.0.0.1:4566"),
                Arguments.of("--report /nowhere/x.json",
                        "--report /nowhere/x.json: not a writable file"));
    }

    @Test
    void writes_the_report_to_a_file_as_well(@TempDir Path folder) throws Exception {
        try (Cloud cloud = Cloud.start(Worlds.named("three-masters"))) {
            Path file = folder.resolve("a report.json");
            Harness.Ran ran = Harness.in(cloud).verify("--report", file.toString());
            assertEquals(ran.out(), Files.readString(file));
            try (Stream<Path> files = Files.list(folder)) {
                assertEquals(List.of(file), files.toList());
            }
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            one-volume-gone  | Read
            two-volumes-gone | Read
            quorum-lost      | Read
            tags-wrong       | fix-tags
            old-twin         | fix-tags
            three-masters    | ''
            """)
    void a_report_proposes_the_commands_that_may_fix_what_is_wrong(String world, String commands) {
        try (Cloud cloud = Cloud.start(Worlds.named(world))) {
            Stream<String> next = Harness.in(cloud).verify().next().stream().map(line -> line.split(" ")[1]);
            assertEquals(commands, String.join(" ", next.toList()));
        }
    }

    @Test
    void it_waits_until_the_cluster_is_healthy_or_the_time_is_over() {
        try (Cloud cloud = Cloud.start(Worlds.named("three-masters"))) {
            Harness.Ran ran = Harness.in(cloud).verify("--wait", "10m").mustEnd("healthy", 0);
            assertFalse(ran.err().contains("Not healthy yet"), ran.err());
        }
        try (Cloud cloud = Cloud.start(Worlds.named("one-volume-gone"))) {
            Harness.Ran ran = Harness.in(cloud).verify("--wait", "1m").mustEnd("degraded", 21);
            assertEquals(4, ran.errLines().stream().filter(line -> line.startsWith("Not healthy yet")).count(), ran.err());
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            three-masters   | --quiet                                 | 0  | ''
            three-masters   | --quiet -o line                         | 0  | HEALTHY k8s.mycompany.tld: main 3 of 3, events 3 of 3
            three-masters   | -o line                                 | 0  | HEALTHY k8s.mycompany.tld: main 3 of 3, events 3 of 3
            one-volume-gone | --quiet -o line                         | 21 | DEGRADED k8s.mycompany.tld: main 2 of 3, events 3 of 3; error: NO_VOLUME; next: # Read
            with-noise      | -o line                                 | 0  | HEALTHY k8s.mycompany.tld, staging.mycompany.tld
            """)
    void it_can_say_less(String world, String options, int code, String out) {
        try (Cloud cloud = Cloud.start(Worlds.named(world))) {
            Harness.Ran ran = Harness.in(cloud).verify(options.split(" "));
            assertEquals(code, ran.code(), ran.shown());
            assertEquals(out, ran.out().strip().replaceFirst(" runbooks/.*", ""));
            assertEquals(!options.contains("--quiet"), ran.err().startsWith("Account "), ran.err());
        }
    }

    @Test
    void quiet_still_reports_what_is_wrong() {
        try (Cloud cloud = Cloud.start(Worlds.named("one-volume-gone"))) {
            Harness.Ran ran = Harness.in(cloud).verify("--quiet").mustEnd("degraded", 21);
            assertEquals("", ran.err());
        }
        Harness.Ran wrong = new Harness(null).verify("--quiet", "--no-such-option");
        assertEquals(2, wrong.errLines().size(), wrong.err());
    }
}
