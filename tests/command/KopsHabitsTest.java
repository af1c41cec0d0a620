package command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import practice.Cloud;
import practice.StateStore;
import practice.Worlds;

import support.Harness;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** A user of kops brings its options and its configuration file. */
class KopsHabitsTest {
    @ParameterizedTest
    @CsvSource({
        "--name=k8s.mycompany.tld, --cluster",
        "--state=s3://my-kops-state, --state-store",
        "--Clustr=k8s.mycompany.tld, --cluster"
    })
    void the_options_of_kops_and_misspelt_ones_lead_to_ours(String typed, String ours) {
        Harness.Ran ran = new Harness(null).verify(typed);

        assertEquals(2, ran.code());
        assertTrue(ran.err().contains("Did you mean " + ours + "?"), ran.err());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "kops_state_store: \"s3://my-kops-state\" | UTF-8",
                "\uFEFFKOPS_STATE_STORE: s3://my-kops-state/ # ours | UTF-8",
                "{\"kops_state_store\": \"s3://my-kops-state\"} | UTF-16"
            })
    void a_state_store_in_the_file_of_kops_is_named_and_not_read(
            String yaml, Charset encoding, @TempDir Path home) throws IOException {
        Files.writeString(home.resolve(".kops.yaml"), yaml, encoding);
        try (Cloud cloud = Cloud.start(Worlds.named("three-masters"))) {
            Harness harness = Harness.in(cloud).with(Map.of("HOME", home.toString()));

            String table = harness.verify("-o", "table").out();

            assertTrue(table.contains("add --state-store s3://my-kops-state"), table);
            assertTrue(
                    cloud.journal().stream().noneMatch(call -> call.action().equals("GetObject")));
            assertFalse(
                    harness.verify("--state-store", StateStore.URL)
                            .out()
                            .contains("STORE_NOT_SET"));
        }
    }
}
