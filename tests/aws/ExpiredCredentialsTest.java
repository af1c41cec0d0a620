package aws;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import practice.Cloud;
import practice.World;
import practice.Worlds;

import support.Harness;
import support.RestoreFixture;
import support.RestoreProxy;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The credentials expire after each writing call in turn. */
@Tag("ci")
class ExpiredCredentialsTest {
    /** What a command has left in the account, without the ids and times of that run. */
    private record Result(List<String> resources, long sets, long locks) {}

    /** A command that ends in {@code --plan} is applied as its plan prints it. */
    @ParameterizedTest
    @CsvSource({
        "three-masters, snapshot-all",
        "single-master, snapshot-all --etcd main --keep-for 7d --lock 1 --no-wait",
        "tags-wrong, fix-tags --plan",
        "duplicate-volume, fix-tags --retire --volume DUPLICATE --plan",
        "quorum-lost, restore-volume --set night-1 --yes",
        "quorum-lost, restore-volume --etcd main --discard-survivors --plan",
        "one-volume-gone, restore-volume --empty --member c --plan",
        "restored, restore-volume --rollback s1.1 --plan",
        "fleet-1x3, prune-snapshots --keep-last 2 --plan",
        "fleet-1x1, copy-snapshots --to-region eu-west-1 --lock 1 --plan"
    })
    void the_message_names_the_cause_and_the_printed_command_finishes_the_work(
            String scenario, String command) throws IOException {
        World world = world(scenario);
        String line = command.replace("DUPLICATE", Worlds.DUPLICATE);
        Result expected;
        long writes;
        try (Cloud cloud = Cloud.start(world, RestoreFixture.quick())) {
            run(Harness.in(cloud), line).mustEnd("done", 0);
            expected = result(cloud);
            writes =
                    cloud.journal().stream().filter(c -> RestoreProxy.isChange(c.action())).count();
        }
        for (int write = 1; write <= writes; write++) {
            try (Cloud cloud = Cloud.start(world, RestoreFixture.quick());
                    RestoreProxy proxy = new RestoreProxy(cloud.endpoint(), call -> {})) {
                proxy.expireAfter(write);
                Harness.Ran stopped = run(Harness.in(cloud).through(proxy.endpoint()), line);
                if (write < writes || stopped.code() != 0) {
                    Harness.Ran continued = Harness.in(cloud).paste(continuation(stopped));
                    assertEquals(0, continued.code(), stopped.err() + continued.err());
                }
                assertEquals(expected, result(cloud), stopped.err());
            }
        }
    }

    private static World world(String scenario) {
        if (!scenario.equals("restored")) {
            return Worlds.named(scenario);
        }
        try (RestoreFixture account = RestoreFixture.restored()) {
            return account.now();
        }
    }

    private static Harness.Ran run(Harness tool, String line) {
        Harness.Ran ran = tool.paste(line.replace(" --plan", "") + " --cluster " + Worlds.CLUSTER);
        return line.endsWith("--plan") ? tool.paste(ran.next().get(0)) : ran;
    }

    private static String continuation(Harness.Ran stopped) {
        String command = stopped.next().get(0);
        String end = "your AWS credentials have expired; renew them first)\nTry: " + command + "\n";
        assertTrue(stopped.err().endsWith(end), stopped.err());
        return command;
    }

    private static Result result(Cloud cloud) {
        List<World.Snapshot> snapshots = new ArrayList<>(cloud.snapshots());
        snapshots.addAll(cloud.snapshots("eu-west-1"));
        List<String> resources = new ArrayList<>();
        cloud.volumes().forEach(volume -> resources.add(volume.snapshotId() + text(volume.tags())));
        snapshots.forEach(snapshot -> resources.add(snapshot.volumeId() + text(snapshot.tags())));
        long sets = snapshots.stream().map(s -> s.tags().get("etcd-ops/set")).distinct().count();
        long locks =
                cloud.journal().stream()
                        .filter(call -> call.action().equals("LockSnapshot"))
                        .map(call -> call.parameters().get("SnapshotId"))
                        .distinct()
                        .count();
        return new Result(resources.stream().sorted().toList(), sets, locks);
    }

    private static String text(Map<String, String> tags) {
        return new TreeMap<>(tags).toString().replaceAll("[\\d-]+T[\\d:.]+Z(-\\w{4})?", "TIME");
    }
}
