package runbooks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import tags.Reason;
import cluster.Verdict;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import practice.Worlds;
import tags.ProblemCode;
import tags.ReportCode;
import docs.RepositoryTest;
import scripts.PracticeCloud;
import scripts.Scheduled;
import support.Checkout;
import support.Processes;

/** What is checked of a runbook without running it: its sections, its links, and whether the commands and codes exist. */
class RunbookFormTest {
    private static final List<String> SECTIONS = List.of("Symptoms", "Prerequisites", "Diagnosis", "Procedure", "Verification",
            "Rollback", "Follow-up", "Troubleshooting", "Background");
    private static final Map<String, Class<?>> COMMANDS = Stream.concat(RepositoryTest.commands(),
            Stream.of(PracticeCloud.class, Scheduled.class))
            .collect(Collectors.toMap(type -> type.getAnnotation(Command.class).name(), type -> type));
    private static final Pattern LINK = Pattern.compile("\\[[^\\]]+]\\(([^)]+)\\)");
    private static final Pattern OURS = Pattern.compile("\\./jbang ([a-z-]+)([^\n`|]*)");
    private static final Pattern CODE = Pattern.compile("`([A-Z]+(?:_[A-Z]+)+)`");
    private static final Pattern CITATION = Pattern.compile("runbooks/([\\w.-]+\\.md)(?:, ([A-Z][^\"\n]*))?");
    /** A page without its folder, and a heading in the same string or in the next one. */
    private static final Pattern SECTION = Pattern.compile("\"([\\w.-]+\\.md)(?:\",\\s+\"|, )([^\"]+)\"");

    static Stream<RunbookPage> pages() {
        return RunbookPage.all().filter(page -> page.name().startsWith("runbooks/"));
    }

    static Stream<RunbookPage> runbooks() {
        return pages().filter(page -> !page.name().matches(".*/(README|node-access|restore-troubleshooting)\\.md"));
    }

    private static String text(RunbookPage page) {
        return String.join("\n", page.lines());
    }

    private static List<String> headings(RunbookPage page) {
        return page.lines().stream().filter(l -> l.startsWith("## ")).map(l -> l.substring(3)).toList();
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("runbooks")
    void a_runbook_has_a_procedure_and_its_sections_are_in_order(RunbookPage page) {
        List<String> found = headings(page).stream().map(heading -> heading.replace("Manual procedure", "Procedure"))
                .filter(SECTIONS::contains).distinct().toList();
        // A page with several procedures has a table that leads to the right one.
        assertTrue(found.contains("Procedure") || found.contains("Diagnosis"), page.name() + " has no procedure");
        assertEquals(SECTIONS.stream().filter(found::contains).toList(), found, page.name());
    }

    @Test
    void the_index_links_to_every_other_page() {
        String index = RepositoryTest.read(Checkout.root().resolve("runbooks/README.md"));
        assertEquals(List.of("README.md"), pages().map(page -> page.name().substring("runbooks/".length()))
                .filter(file -> !index.contains("(" + file)).toList());
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("pages")
    void a_page_shows_no_match_patterns(RunbookPage page) {
        assertEquals(List.of(), page.lines().stream().filter(Pattern.compile("\\[(\\.{2,3}|exit \\d+)]").asPredicate()).toList());
    }

    @ParameterizedTest
    @ValueSource(strings = {"quorum-lost", "cluster-deleted", "go-back", "cluster-reset"})
    void an_incident_page_has_the_usual_sections_and_its_test_runs_recover(String name) {
        RunbookPage page = RunbookPage.read("runbooks/" + name + ".md");
        assertTrue(headings(page).containsAll(List.of("Symptoms", "Procedure", "Verification", "Rollback")), name);
        assertTrue(page.parts().get(0).commands().stream().anyMatch(command -> command.text().startsWith("./jbang recover ")), name);
    }

    @Test
    void quorum_lost_begins_with_recover() {
        RunbookPage page = RunbookPage.read("runbooks/quorum-lost.md");
        assertTrue(page.lines().stream().limit(30).anyMatch(line -> line.startsWith("./jbang recover ")));
    }

    @Test
    void every_runbook_and_heading_that_a_message_cites_exists() throws IOException {
        List<MatchResult> citations = new ArrayList<>();
        for (String folder : List.of("lib", "scripts", "runbooks")) {
            try (Stream<Path> files = Files.walk(Checkout.root().resolve(folder))) {
                files.filter(file -> file.toString().matches(".*\\.(java|sh)")).map(RepositoryTest::read)
                        .map(source -> source.replaceAll("\"\\s*\\+\\s*\"", ""))
                        .map(source -> source.replace("DoubtView.RESET_RUNBOOK", "\"cluster-reset.md\"")
                                .replace("troubleshooting(\"", "\"restore-troubleshooting.md\", \""))
                        .flatMap(source -> Stream.of(CITATION, SECTION).flatMap(form -> form.matcher(source).results()))
                        .forEach(citations::add);
            }
        }
        assertFalse(citations.isEmpty());
        assertEquals(List.of(), citations.stream().filter(cited -> !exists(cited)).map(MatchResult::group).toList());
    }

    /** A message may continue after the heading. */
    private static boolean exists(MatchResult citation) {
        Path file = Checkout.root().resolve("runbooks").resolve(citation.group(1));
        String cited = citation.group(2);
        return Files.exists(file) && (cited == null || RepositoryTest.read(file).lines().filter(line -> line.startsWith("##"))
                .anyMatch(heading -> cited.startsWith(heading.replaceFirst("^#+ ", ""))));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("pages")
    void every_link_resolves(RunbookPage page) {
        Path folder = Checkout.root().resolve(page.name()).getParent();
        Matcher link = LINK.matcher(text(page));
        while (link.find()) {
            if (link.group(1).startsWith("https://")) {
                continue;
            }
            String[] target = link.group(1).split("#", 2);
            Path file = target[0].isEmpty() ? Checkout.root().resolve(page.name()) : folder.resolve(target[0]).normalize();
            assertTrue(Files.exists(file), page.name() + " links to " + link.group(1));
            if (target.length > 1) {
                Set<String> anchors = RepositoryTest.read(file).lines().filter(l -> l.startsWith("#"))
                        .map(RunbookFormTest::anchor)
                        .collect(Collectors.toCollection(TreeSet::new));
                assertTrue(anchors.contains(target[1]), page.name() + " links to " + link.group(1) + ", there are " + anchors);
            }
        }
    }

    /** The anchor that GitHub makes from a heading. */
    private static String anchor(String heading) {
        return heading.replaceFirst("^#+ ", "").toLowerCase().replaceAll("[^a-z0-9 _-]", "").replace(' ', '-');
    }

    /** Also checks commands that stand in the prose and are not run. */
    @ParameterizedTest(name = "{0}")
    @MethodSource("pages")
    void every_command_of_ours_exists_with_the_options_it_is_given(RunbookPage page) {
        for (String line : text(page).replace("\\\n", " ").lines().toList()) {
            Matcher ours = OURS.matcher(line);
            while (ours.find()) {
                if (ours.group(1).equals("package")) { // of the launcher itself
                    continue;
                }
                String where = page.name() + ": " + ours.group();
                assertTrue(COMMANDS.containsKey(ours.group(1)), where);
                Set<String> known = options(COMMANDS.get(ours.group(1)));
                String ofOurs = ours.group(2).replaceAll("\\$\\([^)]*\\)", "").split(" -- ")[0];
                Arrays.stream(ofOurs.split("\\s+")).filter(word -> word.matches("--?[a-z][a-z-]*"))
                        .forEach(option -> assertTrue(known.contains(option), where + " knows no " + option));
            }
        }
    }

    private static Set<String> options(Class<?> type) {
        Set<String> names = new TreeSet<>(List.of("--help", "--version", "-h", "-V"));
        if (type == PracticeCloud.class) { // picocli cannot make an instance
            Arrays.stream(type.getDeclaredFields()).map(field -> field.getAnnotation(Option.class)).filter(Objects::nonNull)
                    .forEach(option -> names.addAll(List.of(option.names())));
        } else {
            CommandSpec.forAnnotatedObject(type).options().forEach(option -> names.addAll(List.of(option.names())));
        }
        return names;
    }

    @Test
    void each_command_that_changes_or_judges_is_a_step_of_some_runbook() {
        Set<String> used = runbooks().flatMap(page -> page.parts().stream()).flatMap(part -> part.commands().stream())
                .flatMap(command -> OURS.matcher(command.text()).results()).map(m -> m.group(1))
                .collect(Collectors.toCollection(TreeSet::new));
        assertEquals(Set.of("fix-tags", "inspect-snapshot", "list-snapshots", "prune-snapshots", "recover", "restore-volume",
                "scheduled", "snapshot-all", "verify-quorum-volumes", "verify-snapshots"), used);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("pages")
    void every_code_that_a_page_names_is_one_that_a_report_can_hold(RunbookPage page) {
        Set<String> codes = Stream.concat(Arrays.stream(Reason.Code.values()), Arrays.stream(ProblemCode.values()))
                .map(ReportCode::word).collect(Collectors.toCollection(TreeSet::new));
        Arrays.stream(Verdict.values()).forEach(verdict -> codes.add(verdict.name()));
        Arrays.stream(ProblemCode.values()).forEach(id -> codes.add(id.name()));
        CODE.matcher(text(page)).results().map(m -> m.group(1)).forEach(code ->
                assertTrue(codes.contains(code), page.name() + " names " + code));
    }

    /** A block is pasted as a whole, so a plan and what carries it out stand in two blocks: a person reads the plan in between. */
    @Test
    void nobody_pastes_a_plan_together_with_what_carries_it_out() {
        List<String> both = RunbookPage.all().flatMap(page -> page.parts().stream()).flatMap(part -> part.blocks().stream())
                .map(RunbookPage.Block::text).filter(text -> Pattern.compile("(?s)-plan\\.json\"(\\n|$).*(--yes|as_planned)").matcher(text).find())
                .toList();
        assertEquals(List.of(), both);
    }

    /** The pages promise that their blocks work in sh and in bash; {@link RunbookTest} runs them in bash. */
    @ParameterizedTest(name = "{0}")
    @MethodSource("pages")
    void sh_reads_every_block(RunbookPage page) throws Exception {
        for (RunbookPage.Part part : page.parts()) {
            for (RunbookPage.Block block : part.blocks()) {
                Processes.Ended read = Processes.run(Checkout.root(), "sh", "-n", "-c", block.text());
                assertEquals(0, read.code(), page.name() + ":" + block.end() + ": " + read.err());
                for (String ofBash : List.of("[[", "<(", "<<<", "&>", "$'")) {
                    assertFalse(block.text().contains(ofBash), page.name() + ":" + block.end() + " has " + ofBash);
                }
            }
        }
    }

    /** A restore that has begun has moved the data away. Without its command, etcd-manager opens an empty etcd to clients. */
    @Test
    void no_text_deletes_a_restore_command_while_etcd_may_run() {
        Stream<String> remedies = Arrays.stream(ProblemCode.values()).map(ProblemCode::remedy);
        assertEquals(List.of(), Stream.concat(remedies, RunbookPage.all().map(RunbookFormTest::text))
                .filter(text -> text.contains("delete-command")).toList());
    }

    /** Each of these makes blank volumes with all live tags where volumes are missing or not found. */
    @ParameterizedTest
    @ValueSource(strings = {"quorum-lost", "manual-restore", "undo-a-recovery", "volumes-not-mounted",
        "cluster-deleted", "volume-failed"})
    void a_page_for_a_lost_quorum_forbids_what_makes_blank_volumes_before_its_first_command(String name) {
        String text = RepositoryTest.read(Checkout.root().resolve("runbooks/" + name + ".md"));
        String before = text.substring(0, text.indexOf("```sh"));
        for (String command : List.of("`kops update cluster`", "`kops reconcile cluster`", "`terraform apply`")) {
            assertTrue(before.matches("(?s).*\\*\\*[^*]*Do not run[^*]*" + Pattern.quote(command) + "[^*]*\\*\\*.*"), command);
        }
    }

    @Test
    void every_page_begins_in_a_world_and_after_an_incident_that_exist() {
        List<String> missing = new ArrayList<>();
        RunbookPage.all().flatMap(page -> page.parts().stream()).forEach(part -> {
            if (Worlds.all().stream().noneMatch(world -> world.name().equals(part.world()))
                    || !Files.isRegularFile(Checkout.root().resolve(part.incident().isEmpty() ? "README.md" : part.incident()))) {
                missing.add(part + " " + part.world() + " " + part.incident());
            }
        });
        assertEquals(List.of(), missing);
    }
}
