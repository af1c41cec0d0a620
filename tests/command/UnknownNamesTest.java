package command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import practice.Cloud;
import practice.World;
import practice.Worlds;

import support.Harness;
import support.RestoreFixture;
import support.TruthTable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/**
 * A name that nothing has is a question about the command line. A name that is meant for certain
 * gives the answer of that name.
 */
class UnknownNamesTest {
    private static final String C = Worlds.CLUSTER;
    private Cloud cloud;

    @BeforeEach
    void start() {
        cloud = Cloud.start(RestoreFixture.withSet(Worlds.named("three-masters")));
    }

    @AfterEach
    void stop() {
        cloud.close();
    }

    private Harness.Ran run(String line) {
        List<String> words = new ArrayList<>(Arrays.asList(line.split(" +")));
        String[] args = words.subList(1, words.size()).toArray(String[]::new);
        Harness user = Harness.in(cloud);
        return switch (words.get(0)) {
            case "verify-quorum-volumes" -> user.verify(args);
            case "list-snapshots" -> user.list(args);
            case "verify-snapshots" -> user.verifySnapshots(args);
            case "fix-tags" -> user.fixTags(args);
            case "restore-volume" -> user.restoreVolume(args);
            case "prune-snapshots" -> user.prune(args);
            case "copy-snapshots" -> user.copySnapshots(args);
            case "inspect-snapshot" -> user.inspect(args);
            default -> user.snapshotAll(args);
        };
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "verify-quorum-volumes --etcd mian | main",
                "verify-quorum-volumes --etcd prod | main, events",
                "verify-quorum-volumes --etcd etcd-main | main",
                "verify-quorum-volumes --cluster k8s.mycompany.tdl | k8s.mycompany.tld",
                "verify-snapshots --cluster k8s.mycompany.tdl | k8s.mycompany.tld",
                "list-snapshots --cluster k8s.mycompany.tdl | k8s.mycompany.tld",
                "verify-snapshots --etcd mian | main",
                "verify-quorum-volumes --region eu-centrl-1 | eu-central-1",
                "snapshot-all --cluster k8s.mycompany.tdl | k8s.mycompany.tld",
                "snapshot-all --etcd mian | main",
                "fix-tags --cluster k8s.mycompany.tdl | k8s.mycompany.tld",
                "fix-tags --cluster k8s.mycompany.tld --etcd mian --yes | main",
                "fix-tags --cluster k8s.mycompany.tld --etcd main --member b --volume vol-01234567"
                        + " | vol-0",
                "restore-volume --cluster k8s.mycompany.tld --etcd mian --set s1 --yes | main",
                "restore-volume --cluster k8s.mycompany.tld --set s2 --yes | s1",
                "restore-volume --cluster k8s.mycompany.tld --etcd main --member x --empty --yes |"
                        + " a, b, c",
                "prune-snapshots --cluster k8s.mycompany.tld --keep-last 1 --keep-set s2 --yes |"
                        + " s1",
                "copy-snapshots --cluster k8s.mycompany.tld --to-region eu-west-1 --set s2 | s1",
                "inspect-snapshot --cluster k8s.mycompany.tld --set s2 | s1"
            })
    void a_name_that_nothing_has_is_refused_beside_those_there_are(String line, String named) {
        Harness.Ran ran = run(line).mustEnd("refused", 20);
        assertTrue(ran.shown().contains(named), ran.shown());
        assertFalse(ran.out().contains("\"lost\""), ran.out());
        assertTrue(
                cloud.journal().stream()
                        .noneMatch(call ->
                                call.toString().matches(".*(Create|Delete)(Tags|Volume|Snap).*")));
    }

    /** The line that is printed shows its plan first, whatever was typed. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "restore-volume --cluster k8s.mycompny.tld --set s1 --yes"
                        + " | restore-volume --cluster k8s.mycompany.tld --set s1",
                "copy-snapshots --cluster k8s.mycompny.tld --to-region eu-west-1"
                        + " | copy-snapshots --cluster k8s.mycompany.tld --to-region eu-west-1",
                "copy-snapshots --cluster k8s.mycompany.tld --to-region eu-west-1 --set x1 --yes |"
                        + " copy-snapshots --cluster k8s.mycompany.tld --to-region eu-west-1 --set s1",
                "inspect-snapshot --cluster k8s.mycompany.tld --set=ss1"
                        + " | inspect-snapshot --cluster k8s.mycompany.tld --set=s1",
                "verify-quorum-volumes --etcd mian | verify-quorum-volumes --etcd main",
                "verify-quorum-volumes --etcd=events,Mian | verify-quorum-volumes --etcd=events,main",
                "inspect-snapshot --cluster k8s.mycompany.tld --set s2"
                        + " | list-snapshots --cluster k8s.mycompany.tld"
            })
    void a_slip_of_the_fingers_is_put_right(String typed, String meant) {
        assertEquals(meant, tried(run(typed)));
    }

    @Test
    void a_cluster_that_the_environment_misspells_is_put_right_in_the_line() {
        Harness.Ran ran =
                Harness.in(cloud)
                        .with(Map.of("KOPS_CLUSTER_NAME", "k8s.mycompny.tld"))
                        .restoreVolume("--set", "s1");
        assertEquals("restore-volume --cluster " + C + " --set s1", tried(ran));
    }

    /** Without the words that name this cloud. */
    private static String tried(Harness.Ran ran) {
        List<String> said = ran.mustEnd("refused", 20).errLines();
        return said.get(said.size() - 1)
                .replaceFirst(" --region \\S+ --endpoint-url \\S+", "")
                .replaceFirst("^Try: ./jbang ", "");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "verify-quorum-volumes --etcd Main",
                "verify-quorum-volumes --etcd main,events",
                "verify-quorum-volumes --cluster K8S.mycompany.tld"
            })
    void a_healthy_cluster_is_healthy_however_it_is_typed(String line) {
        run(line).mustEnd("healthy", 0);
    }

    @Test
    void a_wrong_tag_is_found_however_its_etcd_cluster_is_typed() {
        World world = Worlds.named("three-masters");
        String volume = TruthTable.vol("main", "b");
        try (Cloud wrong =
                Cloud.start(world.withVolume(volume, v -> v.untag("k8s.io/role/control-plane")))) {
            Harness user = Harness.in(wrong);
            user.fixTags("--cluster", C, "--etcd", "Main").mustEnd("planned", 0);
            Harness.Ran ran = user.fixTags("--cluster", " " + C + "\r", "--etcd", " main");
            assertTrue(
                    ran.mustEnd("planned", 0)
                            .next()
                            .get(0)
                            .contains(" --cluster " + C + " --etcd main "),
                    ran.out());
        }
    }

    @Test
    void a_set_and_a_member_are_found_where_only_capitals_differ() {
        Harness.Ran set =
                run("copy-snapshots --cluster " + C + " --to-region eu-west-1 --set S1")
                        .mustEnd("planned", 0);
        assertTrue(set.next().get(0).contains("--set s1 "), set.out());
    }

    @Test
    void a_cluster_of_which_only_a_set_is_left_is_lost() {
        World world = RestoreFixture.withSet(Worlds.named("three-masters"));
        for (World.Volume v : world.volumes()) {
            world = world.without(v.id());
        }
        try (Cloud gone = Cloud.start(world)) {
            Harness.in(gone).verify("--cluster", C).mustEnd("lost", 20);
        }
    }

    @Test
    void beside_a_region_that_cannot_be_reached_stands_the_nearest() {
        Harness.Ran ran =
                new Harness(null)
                        .with(Map.of("HTTPS_PROXY", "http://127.0.0.1:1"))
                        .verify("--region", "eu-centrl-1");
        assertEquals(
                "Try: ./jbang verify-quorum-volumes --region eu-central-1", ran.errLines().get(1));
    }

    @Test
    void a_variable_with_spaces_names_the_cluster() {
        Harness.Ran ran =
                Harness.in(cloud)
                        .with(Map.of("KOPS_CLUSTER_NAME", " " + C + "\r"))
                        .verify("--etcd", "main");
        assertEquals(C, ran.mustEnd("healthy", 0).json().get("cluster").asString());
    }
}
