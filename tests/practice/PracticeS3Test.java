package practice;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import referee.RefereeEndpoint;
import referee.RefereeReply;
import support.EtcdManagers;

/** The S3 of the practice cloud, used by programs that this project did not write. */
@Tag("slow")
class PracticeS3Test {
    private static final World THREE = Worlds.named("three-masters");
    private static final String STORE = StateStore.backups(Worlds.CLUSTER, "main");

    private final Cloud cloud = Cloud.start(THREE);

    @TempDir
    private Path folder;

    @AfterEach
    void close() {
        cloud.close();
    }

    private String run(String script) throws IOException {
        File output = folder.resolve("output").toFile();
        ProcessBuilder shell = new ProcessBuilder("sh", "-ec", script.replace("{store}", STORE)).directory(folder.toFile())
                .redirectErrorStream(true).redirectOutput(output);
        shell.environment().put("AWS_PAGER", "");
        int code = new CommandRunner(cloud, THREE, Map.of()).run(shell);
        String said = Files.readString(output.toPath());
        assertEquals(0, code, said);
        return said;
    }

    @Test
    void the_aws_cli_lists_copies_and_removes() throws Exception {
        assumeTrue(PracticeFixture.isInstalled("aws"), "the AWS CLI is not installed: pip install awscli");
        assertEquals("""
                PRE 2026-02-03T09:00:00Z-000001/
                PRE control/
                {"timestamp":1}
                3
                """, run("""
                aws s3 ls {store}/ | sed 's/^ *//'
                echo '{"timestamp":1}' | aws s3 cp - {store}/control/etcd-cluster-created
                aws s3 cp {store}/control/etcd-cluster-created -
                aws s3 rm --quiet {store}/control/etcd-cluster-created
                aws s3api list-object-versions --bucket my-kops-state --prefix "$(echo {store}/control/etcd-cluster-created | cut -d/ -f4-)" \
                    --query 'length([Versions, DeleteMarkers][])'
                """));
    }

    @ParameterizedTest
    @ValueSource(strings = {EtcdManagers.WITHOUT_REPLACEMENT, EtcdManagers.NEWEST})
    void etcd_manager_ctl_lists_backups_and_adds_and_deletes_a_command(String version) throws Exception {
        String ctl = EtcdManagers.program("etcd-manager-ctl-" + version) + " --backup-store={store} ";
        String said = run("{ " + ctl + "list-backups; " + ctl + "restore-backup 2026-02-03T09:00:00Z-000001; "
                + ctl + "list-commands; " + ctl + "delete-command 2026-02-03T09:00:00Z-000001; echo left; "
                + ctl + "list-commands; } 2>/dev/null | grep -v '^Backup Store'");
        List<String> lines = said.lines().toList();
        assertEquals("2026-02-03T09:00:00Z-000001", lines.get(0));
        assertTrue(lines.get(1).startsWith("added restore-backup command:"), said);
        assertTrue(lines.get(2).contains("backup:\"2026-02-03T09:00:00Z-000001\""), said);
        assertEquals("left", lines.get(3));
        assertEquals(4, lines.size(), said);
    }

    @ParameterizedTest
    @ValueSource(strings = {"GET", "HEAD"})
    void the_journal_has_only_the_size_of_an_object_of_any_type(String method) throws Exception {
        RefereeEndpoint endpoint = RefereeEndpoint.local(cloud.endpoint());
        endpoint.s3("PUT /my-kops-state/key", "eu-central-1", Map.of("Content-Type", "application/xml"), "secret");
        endpoint.s3(method + " /my-kops-state/key", "eu-central-1", Map.of(), "");
        assertEquals("6 bytes", cloud.journal().get(1).reply());
    }

    @Test
    void a_fault_is_answered_in_the_words_of_S3_and_stands_in_the_journal() throws Exception {
        cloud.fault(Fault.next("GetObject", Fault.Kind.DENIED));
        RefereeReply reply = RefereeEndpoint.local(cloud.endpoint()).s3("GET /my-kops-state/key", "eu-central-1",
                Map.of(), "");
        assertEquals("403 AccessDenied", reply.status() + " " + reply.code());
        Cloud.Request seen = cloud.journal().get(0);
        assertEquals("GetObject AccessDenied key", seen.action() + " " + seen.outcome() + " " + seen.parameters().get("Key"));
    }
}
