package recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import static support.RestoreFixture.C;

import practice.Settings;
import practice.World;

import support.Harness;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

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
        disks.afterCall =
                called -> {
                    if (called.equals(function)) {
                        throw new Killed();
                    }
                };
        assertThrows(Killed.class, () -> recover(options));
        disks.afterCall = called -> {};
    }
}
