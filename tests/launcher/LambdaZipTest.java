package launcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import practice.Cloud;
import practice.Worlds;

import java.nio.file.Files;
import java.nio.file.Path;

/** {@code scheduled --zip} writes code that runs by itself, however etcd-ops is installed. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
class LambdaZipTest {
    private Path folder;
    private InstalledJbang user;

    @BeforeAll
    void every_installation(@TempDir Path temp) throws Exception {
        folder = temp;
        user = new InstalledJbang(folder);
        user.output(
                """
                set -e
                "$CLONE/jbang" package
                mv etcd-ops-catalog site
                mkdir 'a b' && tar xzf etcd-ops.tar.gz -C 'a b'
                jbang catalog add --name sources "$CLONE/jbang-catalog.json"
                jbang catalog add --name prebuilt $SITE/etcd-ops-catalog/jbang-catalog.json
                jbang catalog add --name package "$PWD/a b/etcd-ops/jbang-catalog.json"
                jbang export fatjar -O fat.jar scheduled@sources
                """);
    }

    @AfterAll
    void end() throws Exception {
        if (user != null) {
            user.close();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "\"$CLONE/jbang\" scheduled",
                "jbang scheduled@sources",
                "jbang scheduled@prebuilt",
                "jbang scheduled@package",
                "XDG_CACHE_HOME=$PWD/cache 'a b/etcd-ops/scheduled'",
                "java -jar 'a b/etcd-ops/jars/etcd-ops.jar' scheduled",
                "java -jar fat.jar"
            })
    void the_zip_runs_a_job_and_fits_into_lambda(String scheduled) throws Exception {
        user.output(scheduled + " --zip code.zip");

        // The zip is not compressed. From S3, only the unzipped size is limited.
        long size = Files.size(folder.resolve("code.zip"));
        assertTrue(size < 250_000_000, "Unzipped, Lambda accepts no " + size + " bytes");
        user.output("rm -rf task && mkdir task && cd task && jar xf ../code.zip");
        try (Cloud cloud = Cloud.start(Worlds.named("three-masters"))) {
            String job = "java -cp 'task:task/lib/*' scripts.VerifyQuorumVolumes -o line";
            String line = user.output("AWS_ENDPOINT_URL=" + cloud.endpoint() + " " + job);
            assertEquals("HEALTHY", line.split(" ")[0], line);
        }
    }
}
