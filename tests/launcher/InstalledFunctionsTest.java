package launcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import practice.PracticeFixture;

import support.Checkout;
import support.Processes;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The shell functions find their files in every documented installation, also after a cd. */
@Tag("slow")
class InstalledFunctionsTest {
    private static final List<String> SHELLS = List.of("bash", "zsh", "dash");

    private static final String KUBECTL =
            """
            #!/bin/sh
            case $* in
                *configmap/a*) echo '{"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "a", "namespace": "shop", "uid": "1"}}' ;;
                api-resources*) echo 'configmaps cm v1 true ConfigMap' ;;
            esac
            """;

    private static final String SESSION =
            """
            . runbooks/commands.sh && cd / || exit
            COPY=$STUBS
            read_objects shop configmap/a && node_script i-1 true | grep '^metered()'
            close_ssh_session
            """;

    @TempDir private Path folder;
    private LauncherFixture at;

    @BeforeEach
    void a_clone_with_the_real_runbooks() throws IOException {
        assumeTrue(LauncherFixture.hasJbang(), "JBang is in no local Maven repository");
        for (String tool : List.of("zsh", "jq", "curl")) {
            assumeTrue(PracticeFixture.isInstalled(tool), "apt-get install " + tool);
        }
        at = new LauncherFixture(folder);
        Path runbooks = at.clone.resolve("runbooks");
        Files.delete(runbooks.resolve("commands.sh"));
        for (Path file : LauncherFixture.list(Checkout.root().resolve("runbooks"))) {
            Files.copy(file, runbooks.resolve(file.getFileName()));
        }
        at.writeProgram("kubectl", KUBECTL);
    }

    @AfterEach
    void end() throws IOException {
        if (at != null) {
            at.end();
        }
    }

    @Test
    void they_work_in_a_clone() throws Exception {
        assertFunctionsWork(at.clone);
    }

    @Test
    void they_work_in_a_package() throws Exception {
        assertEquals(0, at.jbang("package", "etcd-ops.tar.gz").code());
        assertEquals(0, at.run("tar", "xzf", "etcd-ops.tar.gz").code());
        assertFunctionsWork(folder.resolve("etcd-ops"));
    }

    @Test
    void they_work_in_a_folder_prepared_from_a_source_catalog() throws Exception {
        assertFunctionsWork(preparedFrom(at.clone));
    }

    @Test
    void they_work_in_a_folder_prepared_from_a_prebuilt_catalog() throws Exception {
        assertEquals(0, at.jbang("package", "site/").code());
        assertFunctionsWork(preparedFrom(folder.resolve("site")));
    }

    private Path preparedFrom(Path catalog) throws Exception {
        String page = Files.readString(catalog.resolve("runbooks/README.md"));
        Matcher block = Pattern.compile("(?s)```shell\n(mkdir etcd-ops.*?)```").matcher(page);
        assertTrue(block.find(), "the block has changed");
        String pasted =
                block.group(1).replaceFirst("https://\\S*?/(?=runbooks/)", catalog.toUri() + "");
        assertFalse(pasted.contains("https://"), pasted);
        Processes.Ended ended = Processes.run(folder, "sh", "-c", pasted);
        assertEquals(0, ended.code(), ended.err());
        return folder.resolve("etcd-ops");
    }

    private void assertFunctionsWork(Path installation) throws Exception {
        Map<String, String> env =
                Map.of("STUBS", at.bin.toString(), "INCIDENTS", folder.toString());
        for (String shell : SHELLS) {
            Processes.Ended ended = Processes.run(installation, env, shell, "-c", SESSION);
            String shown = shell + ": " + ended;
            assertTrue(ended.out().contains("To restore:"), shown);
            assertTrue(ended.out().contains("metered()"), shown);

            String load = ". '%s/runbooks/commands.sh'; close_ssh_session".formatted(installation);
            String advice = Processes.run(at.bin, env, shell, "-c", load).err();
            assertFalse(advice.contains("git"), advice);
            assertTrue(advice.endsWith(": . runbooks/commands.sh\n"), advice);
        }
    }
}
