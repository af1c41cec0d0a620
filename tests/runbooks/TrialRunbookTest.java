package runbooks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import practice.Cloud;
import practice.CommandRunner;
import practice.Settings;
import practice.StateStore;
import practice.World;
import practice.Worlds;

import support.RestoreFixture;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** The first trial changes only what it creates, and removes all of that. */
@Tag("slow")
class TrialRunbookTest {
    private static final RunbookPage PAGE = RunbookPage.read("runbooks/first-trial.md");
    private static final RunbookPage.Part TRIAL = PAGE.parts().get(0);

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
                .filter(call -> !call.action().matches("(Describe|List|Get).*"))
                .toList();
    }

    @Test
    void the_trial_passes_with_its_policy_and_leaves_the_account_as_it_was() throws Exception {
        RunbookTest.mustHaveTools(TRIAL);
        try (Cloud cloud =
                Cloud.start(NEIGHBOUR, Settings.defaults().snapshotTakes(Duration.ofSeconds(1)))) {
            cloud.policy(String.join("\n", PAGE.lines()).split("```(json)?")[1]);
            List<World.Volume> volumes = cloud.volumes();
            List<World.Snapshot> snapshots = cloud.snapshots();
            List<String> commands =
                    TRIAL.commands().stream().map(RunbookPage.Command::text).toList();

            RunbookTest.compare(
                    TRIAL, RunbookShell.paste(commands, environment(cloud), folder).answers());

            assertEquals(volumes, cloud.volumes());
            assertEquals(snapshots, cloud.snapshots());
            String written = writes(cloud).toString();
            volumes.forEach(volume -> assertFalse(written.contains(volume.id()), volume.id()));
            snapshots.forEach(
                    snapshot -> assertFalse(written.contains(snapshot.id()), snapshot.id()));
        }
    }

    @Test
    void the_optional_copy_works_under_its_printed_policy_and_is_removed() throws Exception {
        RunbookTest.mustHaveTools(TRIAL);
        List<String> blocks =
                Pattern.compile("(?s)```shell\n(.*?)```")
                        .matcher(String.join("\n", PAGE.lines()))
                        .results()
                        .map(block -> block.group(1))
                        .toList();
        World volumes =
                Worlds.kops(
                        "t.invalid",
                        Worlds.REGION,
                        Worlds.TagSet.KOPS_1_26,
                        List.of("main", "events"),
                        new LinkedHashMap<>(Map.of("a", "eu-central-1a")));
        try (Cloud cloud =
                Cloud.start(
                        volumes.plus(Worlds.set("t", volumes, Instant.now())),
                        RestoreFixture.quick())) {
            Map<String, String> env = new HashMap<>(environment(cloud));
            env.putAll(Map.of("TRIAL", "t", "EVIDENCE", folder.toString()));
            String profile =
                    "[profile trial-copy]\naws_access_key_id = x\naws_secret_access_key = x\n";
            env.put(
                    "AWS_CONFIG_FILE",
                    Files.writeString(folder.resolve("config"), profile).toString());
            String values =
                    ". runbooks/commands.sh\n"
                            + blocks.get(0)
                            + "KEY="
                            + Worlds.kmsKey("eu-west-1")
                            + "\n";

            paste(values + blocks.get(1), env);
            cloud.policy(Files.readString(folder.resolve("copy-policy.json")));
            paste(values + blocks.get(2), env);
            assertEquals(2, cloud.snapshots("eu-west-1").size());
            cloud.policy(String.join("\n", PAGE.lines()).split("```(json)?")[1]);
            paste(values + blocks.get(3), env);
            assertEquals(List.of(), cloud.snapshots("eu-west-1"));
        }
    }

    private void paste(String text, Map<String, String> env) throws Exception {
        List<String> output =
                RunbookShell.paste(List.of(text), env, Files.createTempDirectory(folder, "shell"))
                        .answers()
                        .get(0);
        assertEquals(List.of(), RunbookShell.failures(output), output.toString());
    }

    /** Subshells let each command run after an earlier one failed, as in an interactive shell. */
    @Test
    void no_command_writes_if_the_name_is_empty_and_kops_points_at_a_real_cluster()
            throws Exception {
        RunbookTest.mustHaveTools(TRIAL);
        List<String> commands = new ArrayList<>(List.of(TRIAL.blocks().get(0).text()));
        commands.add("export TRIAL= KOPS_CLUSTER_NAME=" + Worlds.CLUSTER);
        TRIAL.blocks().stream()
                .skip(1)
                .flatMap(block -> block.commands().stream())
                .forEach(command -> commands.add("(" + command.text() + ")"));
        commands.add("echo finished");
        try (Cloud cloud = Cloud.start(NEIGHBOUR, RestoreFixture.quick())) {
            List<List<String>> answers =
                    RunbookShell.run(commands, environment(cloud), folder).answers();
            assertEquals(List.of("finished"), answers.get(answers.size() - 1));
            assertEquals(List.of(), writes(cloud));
        }
    }
}
