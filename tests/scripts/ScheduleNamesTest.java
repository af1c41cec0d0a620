package scripts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import support.Harness;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The jobs of a second cluster do not replace those of the first. */
class ScheduleNamesTest {
    @TempDir private Path units;

    private static Harness.Ran scheduled(String typed) {
        return Harness.scheduled(ScheduledSettingsTest.SHELL, typed.split(" "));
    }

    private long files() throws IOException {
        try (Stream<Path> files = Files.list(units)) {
            return files.count();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " --name shared", " --name=shared"})
    void another_cluster_s_units_are_refused_with_a_command_that_works(String name)
            throws IOException {
        String first = "--systemd " + units + " --cluster k8s.one.tld" + name;
        assertEquals(0, scheduled(first).code());
        assertEquals(0, scheduled(first + " --interval 6h").code());

        Harness.Ran refused = scheduled("--systemd " + units + " --cluster k8s.one" + name);
        assertEquals(20, refused.code(), refused.err());
        assertEquals(6, files());

        String line = refused.errLines().get(1).replaceFirst("^Try: \\S+ scheduled ", "");
        assertEquals(0, scheduled(line).code(), line);
        assertEquals(12, files());
        Path kept = units.resolve((name.isEmpty() ? "etcd-ops" : "shared") + "-prune.service");
        assertTrue(Files.readString(kept).contains("--cluster k8s.one.tld "));
    }

    @Test
    void every_kubernetes_object_has_the_name_and_fits_its_limit() {
        String name = "n".repeat(35);
        JsonNode list =
                scheduled(
                                "--cronjob image --start --to-region eu-west-1 --cluster a.tld --name "
                                        + name)
                        .json();
        List<String> accounts =
                ScheduledSettingsTest.ofKind("ServiceAccount", list).stream()
                        .map(account -> account.at("/metadata/name").asString())
                        .toList();
        for (JsonNode job : ScheduledSettingsTest.ofKind("CronJob", list)) {
            String own = job.at("/metadata/name").asString();
            String account = ScheduledSettingsTest.podOf(job).get("serviceAccountName").asString();
            assertTrue(own.startsWith(name + "-") && own.length() <= 52, own);
            assertTrue(account.startsWith(name + "-") && accounts.contains(account), account);
        }
    }

    @Test
    void the_templates_take_it_as_their_default() {
        JsonNode stack = scheduled("--template --cluster a.tld --name prod").json();
        assertEquals("prod", stack.at("/Parameters/Name/Default").asString());
        JsonNode fleet = scheduled("--fleet --name prod").json();
        assertEquals("prod", fleet.at("/Parameters/Stack/Default").asString());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"--template --name ../x", "--template --name 1a", "--dockerfile --name a"})
    void a_name_that_cannot_be_used_is_a_usage_error(String typed) {
        assertEquals(2, scheduled(typed + " --cluster a.tld").code());
    }
}
