package runbooks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import practice.Cloud;
import practice.CommandRunner;
import practice.OtherAnswer;
import practice.Refusal;
import practice.Settings;
import practice.StateStore;
import practice.World;
import practice.Worlds;

import support.RestoreFixture;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The first trial changes only what it creates, and removes all of that. */
@Tag("slow")
class TrialRunbookTest {
    private static final RunbookPage PAGE = RunbookPage.read("runbooks/first-trial.md");
    private static final RunbookPage.Part TRIAL = PAGE.parts().get(0);
    private static final String TEXT = String.join("\n", PAGE.lines());
    private static final String POLICY = TEXT.split("```(json)?")[1];
    private static final String VALUES = TRIAL.blocks().get(0).text();

    /** The stub of the AWS CLI, which is first on the PATH, does not pass on {@code aws ebs}. */
    private static final String WITHOUT_STUBS = "PATH=${PATH#*:}\n";

    /** A neighbour with tags to repair, snapshots to prune, and volumes that EC2 would delete. */
    private static final World NEIGHBOUR =
            RestoreFixture.nodesGone(RestoreFixture.withSet(Worlds.named("three-masters")))
                    .withVolumes(volume -> volume.untag("k8s.io/role/master"));

    @TempDir private Path folder;

    private static Map<String, String> environment(Cloud cloud) {
        Map<String, String> kops =
                Map.of("KOPS_CLUSTER_NAME", Worlds.CLUSTER, "KOPS_STATE_STORE", StateStore.URL);
        return new CommandRunner(cloud, NEIGHBOUR, kops).settings();
    }

    private static List<Cloud.Request> writes(Cloud cloud) {
        return cloud.journal().stream()
                .filter(call -> !call.action().matches("(Describe|List|Get|Head).*"))
                .toList();
    }

    @Test
    void the_trial_passes_with_its_policy_and_leaves_the_account_as_it_was() throws Exception {
        RunbookTest.mustHaveTools(TRIAL);
        try (Cloud cloud =
                Cloud.start(NEIGHBOUR, Settings.defaults().snapshotTakes(Duration.ofSeconds(1)))) {
            cloud.policy(POLICY);
            List<World.Volume> volumes = cloud.volumes();
            List<World.Snapshot> snapshots = cloud.snapshots();
            Set<String> objects = cloud.objects().keySet();
            List<String> commands =
                    TRIAL.commands().stream().map(RunbookPage.Command::text).toList();

            RunbookTest.compare(
                    TRIAL, RunbookShell.paste(commands, environment(cloud), folder).answers());

            assertEquals(volumes, cloud.volumes());
            assertEquals(snapshots, cloud.snapshots());
            assertEquals(objects, cloud.objects().keySet());
            List<String> called = cloud.journal().stream().map(Cloud.Request::action).toList();
            assertTrue(called.containsAll(List.of("DeleteBucket", "DescribeAutoScalingGroups")));
            String written = writes(cloud).toString();
            volumes.forEach(volume -> assertFalse(written.contains(volume.id()), volume.id()));
            snapshots.forEach(
                    snapshot -> assertFalse(written.contains(snapshot.id()), snapshot.id()));
        }
    }

    @Test
    void clean_up_in_a_new_shell_removes_the_written_snapshot_and_the_copies() throws Exception {
        RunbookTest.mustHaveTools(TRIAL);
        try (Cloud cloud = Cloud.start(NEIGHBOUR, RestoreFixture.quick())) {
            cloud.policy(POLICY);
            List<World.Snapshot> before = cloud.snapshots();
            String values = VALUES + " TO=eu-west-1 KEY=" + Worlds.kmsKey("eu-west-1");
            String start = values + "\n" + block("first_zone()");
            String again = start + "TRIAL=trial-1 EVIDENCE='" + folder + "'\n";

            paste(cloud, again + block("create-volume") + block("list-snapshots"));
            String inspected = paste(cloud, again + block("start-snapshot") + "echo exit code $?");
            for (String expected :
                    List.of("UNKNOWN", "exit code 22", "the volume has an XFS file system")) {
                assertTrue(inspected.contains(expected), inspected);
                assertTrue(TEXT.contains(expected), "the page must announce " + expected);
            }
            paste(cloud, again + block("--iam-policy"));
            cloud.policy(Files.readString(folder.resolve("copy-policy.json")));
            String copied = paste(cloud, again + block("--profile trial-copy"));
            assertTrue(copied.contains("DONE"), copied);
            assertEquals(6, cloud.snapshots("eu-west-1").size());

            cloud.policy(POLICY);
            Stream<String> cleanUp = PAGE.section("Clean up").stream().map(RunbookPage.Block::text);
            paste(cloud, again + cleanUp.collect(Collectors.joining("\n")));
            assertEquals(List.of(), cloud.snapshots("eu-west-1"));
            assertEquals(before, cloud.snapshots());
            assertEquals(NEIGHBOUR.volumes().size(), cloud.volumes().size());
        }
    }

    @ParameterizedTest
    @CsvSource({", true", "PAGE_BEFORE_FILTERS, false"})
    void the_check_of_the_assumption_tells_the_answers_apart(
            OtherAnswer answer, boolean isFilteredFirst) throws Exception {
        RunbookTest.mustHaveTools(TRIAL);
        Settings usual = RestoreFixture.quick().emptyPages(false);
        try (Cloud cloud = Cloud.start(NEIGHBOUR, answer == null ? usual : usual.answer(answer))) {
            String output = paste(cloud, block("vol-00000000")).strip();
            assertEquals(isFilteredFirst, output.equals("null"), output);
        }
    }

    /** Subshells let each command run after an earlier one failed, as in an interactive shell. */
    @ParameterizedTest
    @ValueSource(strings = {"AWS_REGION=ap-east-1", "TO=ap-east-1", "TO=eu-west-1 KEY=backups"})
    void no_command_writes_after_a_wrong_value_even_if_kops_points_at_a_real_cluster(String wrong)
            throws Exception {
        RunbookTest.mustHaveTools(TRIAL);
        List<String> commands = new ArrayList<>(List.of(VALUES + " " + wrong));
        commands.add(block("first_zone()"));
        commands.add("export KOPS_CLUSTER_NAME=" + Worlds.CLUSTER + " AWS_REGION=" + Worlds.REGION);
        TRIAL.blocks().stream()
                .skip(2)
                .flatMap(block -> block.commands().stream())
                .map(command -> command.text().replace(" --wait 2m", ""))
                .forEach(command -> commands.add("(" + command + ")"));
        commands.add("(" + WITHOUT_STUBS + block("start-snapshot") + ")");
        commands.add("echo finished");
        try (Cloud cloud = Cloud.start(NEIGHBOUR, RestoreFixture.quick())) {
            cloud.refuse(new Refusal.DisabledRegion("ap-east-1"));
            List<List<String>> answers =
                    RunbookShell.run(commands, environment(cloud), folder).answers();
            assertEquals(List.of("finished"), answers.get(answers.size() - 1));
            assertEquals(List.of(), writes(cloud));
        }
    }

    /** The first block of the page that has this text. */
    private static String block(String text) {
        return Pattern.compile("(?s)```(?:sh|shell)\n(.*?)```")
                .matcher(TEXT)
                .results()
                .map(block -> block.group(1))
                .filter(block -> block.contains(text))
                .findFirst()
                .orElseThrow();
    }

    /** The output of a new shell. */
    private String paste(Cloud cloud, String text) throws Exception {
        String profile = "[profile trial-copy]\naws_access_key_id = x\naws_secret_access_key = x\n";
        Map<String, String> env = new HashMap<>(environment(cloud));
        env.put("AWS_CONFIG_FILE", Files.writeString(folder.resolve("config"), profile).toString());
        Path shell = Files.createTempDirectory(folder, "shell");
        return String.join(
                "\n",
                RunbookShell.paste(List.of(WITHOUT_STUBS + text), env, shell).answers().get(0));
    }
}
