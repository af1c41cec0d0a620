package report;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.w3c.dom.NodeList;
import org.xml.sax.InputSource;

import practice.Cloud;
import practice.StateStore;
import practice.World;
import practice.Worlds;

import support.Harness;
import support.RestoreFixture;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Pattern;

import javax.xml.parsers.DocumentBuilderFactory;

/** Pasting any block of a table or of a page into a shell undoes no change. */
class PastedBlocksTest {
    private static final Pattern UNDOES =
            Pattern.compile("delete-tags|create-tags|--rollback|cancel_restore");
    private static final Map<String, Shown> SHOWN = new LinkedHashMap<>();

    @TempDir private static Path folder;

    /** One run, as a table, as JSON and, if the command has one, as a page. */
    private record Shown(String table, JsonNode json, List<String> sections) {
        List<String> blocks() {
            List<String> blocks = new ArrayList<>(List.of(table.split("\n\n")));
            blocks.addAll(sections);
            return blocks;
        }

        List<String> lines(String field) {
            List<String> lines = new ArrayList<>();
            json.path(field).forEach(line -> lines.add(line.asString()));
            return lines;
        }
    }

    @BeforeAll
    static void runEveryCommand() throws Exception {
        try (Cloud cloud = Cloud.start(Worlds.named("tags-wrong"), RestoreFixture.quick())) {
            show("verify", Harness.in(cloud)::verify, "--page");
            show("fix", Harness.in(cloud)::fixTags, "--yes --page");
        }
        try (Cloud cloud = Cloud.start(Worlds.named("duplicate-volume"), RestoreFixture.quick())) {
            String retire = "--retire --yes --volume " + Worlds.DUPLICATE;
            show("retire", Harness.in(cloud)::fixTags, retire);
        }
        restores();
        backups();
    }

    private static void restores() throws Exception {
        World lost = Worlds.named("quorum-lost");
        try (Cloud cloud = Cloud.start(lost, RestoreFixture.quick())) {

            show("restore", Harness.in(cloud)::restoreVolume, "--set night-1 --yes -v --page");
        }
        try (Cloud cloud = Cloud.start(Worlds.named("one-volume-gone"), RestoreFixture.quick())) {
            show("empty", Harness.in(cloud)::restoreVolume, "--member c --empty --yes");
        }
        String key = Worlds.CLUSTER + "/backups/etcd/events/control/1/_command.json";
        World.StoredObject waiting =
                new World.StoredObject("my-kops-state", key, "{\"backup\":\"b1\"}", Instant.EPOCH);
        try (Cloud cloud = Cloud.start(lost.plus(waiting), RestoreFixture.quick())) {
            show("waiting", Harness.in(cloud)::verify, "--state-store " + StateStore.URL);
        }
        try (RestoreFixture account =
                RestoreFixture.start(lost, RestoreFixture.quick().recycleBin(Duration.ofDays(7)))) {
            account.deleteVolumes(List.of(Worlds.volumeId(Worlds.CLUSTER, "main", "a")));
            show("recycled", account.harness()::restoreVolume, "--set night-1 --yes");
        }
    }

    private static void backups() throws Exception {
        try (Cloud cloud = Cloud.start(Worlds.named("fleet-1x5"), RestoreFixture.quick())) {
            Harness tool = Harness.in(cloud);
            show("snapshot", tool::snapshotAll, "--set now");
            show("sets", tool::verifySnapshots, "-v");
            show("prune", tool::prune, "--keep-last 3");
            show("copy", tool::copySnapshots, "--set now --to-region eu-west-1");
        }
    }

    /** A final {@code --page} gets its file here. */
    private static void show(String name, Function<String[], Harness.Ran> command, String options)
            throws Exception {
        Path report = folder.resolve(name + ".json");
        Path page = folder.resolve(name + ".html");
        List<String> words = new ArrayList<>(List.of("--cluster", Worlds.CLUSTER, "-o", "table"));
        words.addAll(List.of("--report", report.toString()));
        words.addAll(List.of(options.split(" ")));
        boolean hasPage = options.endsWith("--page");
        if (hasPage) {
            words.add(page.toString());
        }
        Harness.Ran ran = command.apply(words.toArray(String[]::new));
        assertTrue(Files.exists(report), ran.shown());
        JsonNode json = new ObjectMapper().readTree(report.toFile());
        SHOWN.put(name, new Shown(ran.out(), json, hasPage ? sections(page) : List.of()));
    }

    /** The text of each section, as a browser copies it: without what is folded. */
    private static List<String> sections(Path page) throws Exception {
        InputSource html =
                new InputSource(
                        new StringReader(
                                Files.readString(page)
                                        .replaceAll(
                                                "(<details><summary>[^<]*</summary>).*?</details>",
                                                "$1</details>")));
        NodeList sections =
                DocumentBuilderFactory.newInstance()
                        .newDocumentBuilder()
                        .parse(html)
                        .getElementsByTagName("section");
        List<String> texts = new ArrayList<>();
        for (int n = 0; n < sections.getLength(); n++) {
            texts.add(sections.item(n).getTextContent());
        }
        return texts;
    }

    private static List<String> pasted(String shell, String name) throws Exception {
        List<String> ran = new ArrayList<>();
        for (String block : SHOWN.get(name).blocks()) {
            ran.addAll(new PastingShell(shell, folder).paste(block.lines().toList()));
        }
        return ran;
    }

    @ParameterizedTest
    @ValueSource(strings = {"bash", "zsh"})
    void no_block_undoes_a_change(String shell) throws Exception {
        PastingShell.assumeInstalled(shell);
        for (String name : List.of("fix", "retire", "restore", "empty", "waiting")) {
            assertTrue(UNDOES.matcher(SHOWN.get(name).table()).find(), name + " shows no undo");
        }
        List<String> ran = new ArrayList<>();
        for (String name : SHOWN.keySet()) {
            ran.addAll(pasted(shell, name));
        }
        assertEquals(List.of(), ran.stream().filter(UNDOES.asPredicate()).toList());
        assertTrue(ran.size() > SHOWN.size(), ran.toString());
    }

    @Test
    void after_a_restore_no_block_brings_the_replaced_volume_back() throws Exception {
        assertTrue(SHOWN.get("recycled").table().contains("restore-volume-from-recycle-bin"));
        List<String> ran = pasted("bash", "recycled");
        assertFalse(ran.toString().contains("recycle-bin"), ran.toString());
    }

    @Test
    void a_pasted_prune_command_keeps_its_retention_option() throws Exception {
        List<String> ran = pasted("bash", "prune");
        ran.removeIf(line -> !line.contains("prune-snapshots"));
        assertEquals(1, ran.size(), ran.toString());
        assertTrue(ran.get(0).contains("--keep-last 3"), ran.toString());
    }

    @Test
    void a_page_runs_only_the_steps_that_are_due() throws Exception {
        Shown verify = SHOWN.get("verify");
        assertTrue(verify.sections().get(0).contains("jbang recover --cluster "));
        List<String> steps = verify.sections().get(1).lines().toList();
        assertFalse(steps.toString().contains("# "), steps.toString());
        List<String> ran = new PastingShell("bash", folder).paste(steps);
        assertEquals(verify.lines("next").size(), ran.size(), ran.toString());
    }

    @ParameterizedTest
    @ValueSource(strings = {"fix", "retire", "restore", "empty"})
    void undo_commands_end_next_and_have_a_heading_of_their_own(String name) {
        Shown shown = SHOWN.get(name);
        List<String> next = shown.lines("next");
        List<String> undo = shown.lines("undo");
        assertFalse(undo.isEmpty());
        assertEquals(next.stream().filter(UNDOES.asPredicate()).toList(), undo);
        assertEquals(undo, next.subList(next.size() - undo.size(), next.size()));
        String block = "\nUndo, only if this change was a mistake\n  # ";
        assertTrue(
                shown.table().endsWith(block + String.join("\n  # ", undo) + "\n"), shown.table());
    }

    @Test
    void no_wrapped_sentence_starts_a_line_with_a_program() {
        for (int width = 10; width < 50; width++) {
            for (String line : RowText.broken("until then do not run terraform apply", width)) {
                assertFalse(line.startsWith("terraform"), line);
            }
        }
    }
}
