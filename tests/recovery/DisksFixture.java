package recovery;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static support.RestoreFixture.C;

import practice.Settings;
import practice.World;
import practice.Worlds;

import support.Checkout;
import support.Harness;
import support.RestoreFixture;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/** An account whose nodes report what is on their volumes. */
abstract class DisksFixture extends RecoverFixture {
    NodesWithDisks disks;

    @Override
    void start(World world, Settings settings) {
        super.start(world, settings);
        disks = new NodesWithDisks(account);
    }

    Harness harness() {
        Map<String, String> env = Map.of("KOPS_CLUSTER_NAME", C, "HOME", home.toString());
        return Harness.in(account.cloud()).with(env);
    }

    @Override
    Harness.Ran recover(String... options) {
        return harness().recover(disks, options);
    }

    /** The options that apply the plan which these options show. */
    String[] confirming(String... options) {
        List<String> words = new ArrayList<>(List.of(options));
        words.addAll(List.of("--yes", "--plan", recover(options).planId()));
        return words.toArray(String[]::new);
    }

    /** The table, with its wrapped lines joined. */
    String screen(String... options) {
        List<String> words = new ArrayList<>(List.of(options));
        words.addAll(List.of("-o", "table"));
        return recover(words.toArray(String[]::new)).out().replaceAll("\\s+", " ");
    }

    String calls() {
        return String.join(" ", disks.calls);
    }

    @Override
    void assertNothingChanged() {
        assertEquals("", calls());
        super.assertNothingChanged();
    }

    @Override
    void killAfter(String function, String... options) {
        killAt(function, 1, options);
    }

    /** Runs recover, and kills it once it has called this function so often. */
    void killAt(String function, int times, String... options) {
        AtomicInteger calls = new AtomicInteger();
        disks.afterCall =
                called -> {
                    if (called.equals(function) && calls.incrementAndGet() == times) {
                        disks.isDead = true;
                        throw new Killed();
                    }
                };
        try {
            // A step that calls several nodes at once reports the kill as a crash.
            Harness.Ran ran = recover(options);
            assertTrue(disks.isDead, ran.shown());
        } catch (Killed expected) {
            assertTrue(disks.isDead);
        }
        disks.afterCall = called -> {};
        disks.isDead = false;
    }

    /** Reads the plan and confirms it, if there is one. No recovery is unfinished afterwards. */
    Harness.Ran confirmWhatIsProposed(String... options) {
        Harness.Ran ran = recover(options);
        if (ran.next().toString().contains("--yes --plan")) {
            ran = recover(RestoreFixture.with(options, "--yes", "--plan", ran.planId()));
            ran.mustEnd("done", 0);
        }
        assertTrue(ran.json().get("unfinished").isNull(), ran.shown());
        assertEquals(List.of(), ran.texts("planned_steps", "does"), ran.shown());
        assertEquals(List.of(), ran.texts("causes", "code"), ran.shown());
        return ran;
    }

    void exceedQuota() {
        raiseAlarms("alarm:NOSPACE");
    }

    void raiseAlarms(String... alarms) {
        String errors = String.join("\",\"", alarms);
        disks.reportOnAllNodes(
                "main.status=[{\"Status\":{\"header\":{\"revision\":7},\"errors\":[\"%s\"]}}]"
                        .formatted(errors));
    }

    /** The next run is a colleague's, with an empty home directory. */
    void changeMachine() {
        home = assertDoesNotThrow(() -> Files.createTempDirectory(home, "colleague"));
        disks.stored.changeMachine();
    }

    /** The same, once the lock of a killed run has expired. */
    void continueElsewhere() {
        changeMachine();
        account.cloud().clock().advance(Duration.ofMinutes(2));
    }

    /** These members of main keep exiting because of their data. */
    void damage(String... members) {
        Path recording = Checkout.root().resolve("tests/recovery/causes/one-damaged.txt");
        List<String> lines =
                new ArrayList<>(assertDoesNotThrow(() -> Files.readAllLines(recording)));
        lines.removeIf(line -> !line.startsWith("main.log="));
        lines.addAll(List.of("main.process=", "main.status=", "main.serves="));
        for (String member : members) {
            disks.reported.put(Worlds.instanceId(C, member), lines);
        }
    }

    void loseMain(String... members) {
        List<String> lost = Stream.of(members).map(RecoverFixture::main).toList();
        lost.forEach(volume -> account.ec2().detachVolume(r -> r.volumeId(volume)));
        account.cloud().clock().advance(Duration.ofMinutes(1));
        account.deleteVolumes(lost);
    }
}
