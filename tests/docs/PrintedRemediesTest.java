package docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

import practice.Cloud;
import practice.StateStore;
import practice.World;
import practice.Worlds;

import runbooks.RunbookPage;

import support.Checkout;
import support.Harness;

import tags.ProblemCode;
import tags.Reason;
import tags.ReportCode;

import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What commands and pages tell an operator to do must exist, and must not lead into another loss.
 */
class PrintedRemediesTest {
    private static final Pattern FILE = Pattern.compile("[\\w/-]+\\.(?:md|sh)\\b");
    private static final Pattern TYPED = Pattern.compile("\\. runbooks/commands\\.sh; ([^.,]*)");
    private static final Pattern BAN =
            Pattern.compile(
                    "(?i)\\b(nobody run|do not run|run no|run neither)\\b[^.]*kops update[^.]*");

    private static List<String> remedies() {
        List<String> all = new ArrayList<>();
        Stream.of(Reason.Code.values(), ProblemCode.values())
                .flatMap(Arrays::stream)
                .map(ReportCode.class::cast)
                .forEach(code -> all.add(code.sentence() + ". " + code.remedy()));
        return all;
    }

    private static List<String> pages() {
        return RunbookPage.all().map(page -> String.join(" ", page.lines())).toList();
    }

    private static List<String> found(Pattern pattern, List<String> texts, int group) {
        return texts.stream()
                .flatMap(text -> pattern.matcher(text).results())
                .map((MatchResult match) -> match.group(group))
                .toList();
    }

    @Test
    void every_file_that_a_remedy_names_exists() {
        List<String> files = found(FILE, remedies(), 0);
        assertTrue(files.contains("runbooks/manual-restore.md"), files.toString());
        for (String file : files) {
            assertTrue(Files.exists(Checkout.root().resolve(file)), file);
        }
    }

    @Test
    void every_command_of_the_runbooks_that_a_remedy_types_exists() {
        String functions = RepositoryTest.read(Checkout.root().resolve("runbooks/commands.sh"));
        List<String> typed = found(TYPED, remedies(), 1);
        assertFalse(typed.isEmpty());
        for (String command : String.join(";", typed).split(";")) {
            String name = command.strip().split(" ")[0];
            assertTrue(functions.contains("\n" + name + "() {"), name);
        }
    }

    /** The names of the members resolve only in the container of etcd-manager (its pkg/hosts). */
    @Test
    void nobody_is_told_to_ask_all_members_at_once() {
        Pattern all = Pattern.compile("etcdctl [^`;]*--cluster\\b");
        assertEquals(List.of(), found(all, remedies(), 0));
        assertEquals(List.of(), found(all, pages(), 0));
    }

    /**
     * Since kops 1.31 {@code kops reconcile cluster} begins with an update, and is what kops
     * advises.
     */
    @Test
    void who_must_not_run_kops_update_must_not_run_kops_reconcile() {
        List<String> bans = new ArrayList<>(found(BAN, remedies(), 0));
        bans.addAll(found(BAN, pages(), 0));
        assertTrue(bans.size() >= 5, bans.toString());
        for (String ban : bans) {
            assertTrue(ban.contains("kops reconcile"), ban);
        }
    }

    private static Harness.Ran restore(World world, String... more) {
        try (Cloud cloud = Cloud.start(world)) {
            List<String> line =
                    new ArrayList<>(List.of("--cluster", Worlds.CLUSTER, "--set", "night-1"));
            line.addAll(List.of("--etcd", "main", "--state-store", StateStore.URL));
            line.addAll(List.of(more));
            return new Harness(cloud.endpoint()).restoreVolume(line.toArray(String[]::new));
        }
    }

    /**
     * A volume that is left holds what no backup has. After the restore it is too late to choose.
     */
    @Test
    void a_restore_names_the_backup_only_where_it_may_be_the_better_way() {
        World lost = Worlds.named("quorum-lost");
        World nothingLeft = lost;
        for (World.Volume volume : lost.volumes()) {
            if (volume.tags().containsKey("k8s.io/etcd/main")) {
                nothingLeft = nothingLeft.without(volume.id());
            }
        }
        Harness.Ran planned = restore(nothingLeft).mustEnd("planned", 0);
        assertTrue(planned.texts("problems", "code").contains("BACKUP_FIRST"), planned.out());
        String address = StateStore.backups(Worlds.CLUSTER, "main");
        assertTrue(
                planned.out().contains("--backup-store=" + address + " list-backups"),
                planned.out());
        Harness.Ran done = restore(nothingLeft, "--yes").mustEnd("done", 0);
        assertFalse(done.texts("problems", "code").contains("BACKUP_FIRST"), done.out());
        Harness.Ran survivor = restore(lost).mustEnd("planned", 0);
        assertFalse(survivor.texts("problems", "code").contains("BACKUP_FIRST"), survivor.out());
    }

    @Test
    void a_node_that_holds_a_volume_is_not_to_be_stopped() {
        World three = Worlds.named("three-masters");
        try (Cloud cloud = Cloud.start(three)) {
            Harness.Ran refused =
                    new Harness(cloud.endpoint())
                            .restoreVolume(
                                    "--cluster",
                                    Worlds.CLUSTER,
                                    "--etcd",
                                    "events",
                                    "--member",
                                    "c",
                                    "--empty")
                            .mustEnd("refused", 20);
            String node = Worlds.instanceId(Worlds.CLUSTER, "c");
            assertTrue(
                    refused.next().get(0).matches(".*ETCD=events .*commands.sh stop_etcd " + node),
                    refused.out());
            assertFalse(refused.out().contains("stop-instances"), refused.out());
        }
    }
}
