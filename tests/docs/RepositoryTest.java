package docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import cluster.Verdict;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import cluster.PlannedChange;
import command.ReportingCommand;
import report.Outcome;
import scripts.ListSnapshots;
import sets.SnapshotSet;
import scripts.CopySnapshots;
import scripts.FixTags;
import scripts.GameDay;
import scripts.InspectSnapshot;
import scripts.PruneSnapshots;
import scripts.Recover;
import scripts.RestoreVolume;
import scripts.Scheduled;
import scripts.SnapshotAll;
import scripts.VerifyQuorumVolumes;
import scripts.VerifySnapshots;
import support.Checkout;

/** Checks the source tree against CONTRIBUTING.md and docs/report.md. */
public class RepositoryTest {
    private static final Path ROOT = Checkout.root();
    private static final String REHEARSAL = "tests/rehearsal/";
    /**
     * What a package may import beside itself. "cluster." includes what lib/cluster imports.
     * The order has no way back, so no two packages can need each other.
     */
    private static final Map<String, List<String>> MAY_KNOW = packages(
            "lib/tags", List.of("java."),
            "lib/report", List.of("java.", "tags.", "tools.jackson."),
            "lib/account", List.of("java.", "tags."),
            "lib/history", List.of("java."),
            "lib/cluster", List.of("java.", "tags.", "account.", "history.", "report.Problem"),
            "lib/sets", List.of("java.", "cluster."),
            "lib/inventory", List.of("java.", "cluster.", "sets."),
            "lib/restore", List.of("java.", "cluster.", "sets."),
            "lib/process", List.of("java."),
            "lib/etcd", List.of("java.", "javax.net.", "process.", "tools.jackson."),
            "lib/output", List.of("java.", "cluster.", "sets.", "process.", "report.", "picocli.", "tools.jackson."),
            "lib/html", List.of("java.", "report.", "output."),
            "lib/aws", List.of("java.", "cluster.", "sets.", "process.", "report.", "output.", "javax.net.ssl.", "javax.xml.stream.",
                    "software.amazon.awssdk."),
            "lib/ec2", List.of("java.", "cluster.", "sets.", "process.", "report.", "output.", "aws.", "software.amazon.awssdk."),
            "lib/store", List.of("java.", "cluster.", "report.", "output.", "aws.", "picocli.", "software.amazon.awssdk.", "tools.jackson.",
                    "org.yaml.snakeyaml."),
            "lib/image", List.of("java.", "cluster.", "sets.", "process.", "report.", "output.", "aws.", "ec2.", "picocli.",
                    "tools.jackson.", "software.amazon.awssdk."),
            "lib/data", List.of("java.", "cluster.", "aws.", "store.", "image.", "etcd.", "picocli.", "com.google.protobuf.",
                    "tools.jackson."),
            "lib/restoretest", List.of("java.", "cluster.", "report.", "output.", "image.", "etcd.", "data.", "picocli.", "tools.jackson."),
            "lib/command", List.of("java.", "cluster.", "sets.", "process.", "report.", "output.", "aws.", "ec2.", "picocli.",
                    "store.", "tools.jackson."),
            "lib/steps", List.of("java.", "cluster.", "sets.", "restore.", "report.", "output.", "command."),
            "lib/change", List.of("java.", "cluster.", "process.", "report.", "output.", "aws.", "ec2.", "command.", "picocli."),
            "lib/apply", List.of("java.", "cluster.", "sets.", "restore.", "steps.", "report.", "output.", "aws.", "ec2.", "command.", "change.",
                    "image."),
            "scripts/copies", List.of("java.", "change.", "cluster.", "sets.", "process.", "report.", "output.", "aws.", "ec2.", "command."),
            "scripts/retention", List.of("java.", "cluster.", "sets.", "inventory.", "process.", "report.", "output.", "aws.", "ec2.",
                    "store.", "command.", "change.", "picocli.", "tools.jackson."),
            "scripts/listing", List.of("java.", "inventory.", "cluster.", "sets.", "report.", "output.", "store.", "tools.jackson."),
            "scripts/snapshots", List.of("java.", "cluster.", "sets.", "process.", "report.", "output.", "aws.", "ec2.", "store.", "command."),
            "scripts/quorum", List.of("java.", "cluster.", "sets.", "restore.", "steps.", "process.", "report.", "output.", "store.", "image.",
                    "command."),
            "scripts/tags", List.of("java.", "cluster.", "restore.", "report.", "output.", "command.", "change.", "tools.jackson."),
            "scripts/volumes", List.of("java.", "cluster.", "sets.", "restore.", "steps.", "process.", "report.", "output.", "aws.", "ec2.", "store.",
                    "image.", "command.", "change.", "apply.", "picocli."),
            "scripts/recovery/state", List.of("java.", "com.google.protobuf.", "restore.", "cluster.", "sets.", "store.", "report.", "output.", "image.", "com.fasterxml.jackson.annotation.", "tools.jackson."),
            "scripts/recovery/copies", List.of("java.", "cluster.", "sets.", "restore.", "store.", "image.", "scripts.recovery.state."),
            "scripts/recovery/plan", List.of("java.", "cluster.", "sets.", "restore.", "store.", "image.",
                    "scripts.recovery.state.", "scripts.recovery.copies."),
            "scripts/recovery/nodes", List.of("java.", "image.", "cluster.", "process.", "report.", "output.", "aws.", "ec2.", "store.",
                    "tools.jackson.", "scripts.recovery.state."),
            "scripts/recovery/observe", List.of("java.", "cluster.", "sets.", "restore.", "report.", "output.", "aws.", "ec2.", "store.", "image.",
                    "command.", "etcd.", "software.amazon.awssdk.services.autoscaling.", "process.", "data.", "com.fasterxml.jackson.annotation.", "tools.jackson.", "scripts.recovery.state.",
                    "scripts.recovery.copies.", "scripts.recovery.plan.", "scripts.recovery.nodes."),
            "scripts/recovery/run", List.of("java.", "image.", "cluster.", "sets.", "restore.", "process.", "report.", "output.", "aws.", "ec2.",
                    "store.", "command.", "scripts.recovery.state.", "scripts.recovery.copies.", "scripts.recovery.plan.", "scripts.recovery.nodes.",
                    "scripts.recovery.observe."),
            "scripts/recovery/view", List.of("java.", "cluster.", "sets.", "restore.", "report.", "output.", "aws.", "store.", "command.",
                    "tools.jackson.",
                    "scripts.recovery.state.", "scripts.recovery.copies.", "scripts.recovery.plan.", "scripts.recovery.nodes.", "scripts.recovery.observe.",
                    "scripts.recovery.run."),
            "scripts/inspect", List.of("java.", "store.", "html.", "cluster.", "report.", "output.", "image.", "tools.jackson.", "aws.",
                    "command.", "data.", "ec2.", "etcd.", "restoretest.", "sets.", "scripts.export."),
            "scripts/schedule", List.of("java.", "aws.", "cluster.", "command.", "report.", "output.", "store.", "picocli.", "scripts.retention.", "scripts.schedule.",
                    "scripts.backups.BackupCheck", "scripts.copies.Destination",
                    "scripts.SnapshotAll", "scripts.Verify", "scripts.CopySnapshots", "scripts.PruneSnapshots", "tools.jackson."),
            "scripts/backups", List.of("java.", "cluster.", "sets.", "inventory.", "report.", "output.", "aws.", "store.", "command.", "image.", "etcd.",
                    "data.", "restoretest.", "tools.jackson."),
            "scripts/metrics", List.of("java.", "inventory.", "cluster.", "sets.", "image.", "report.", "output.", "scripts.backups."),
            "scripts/freshness", List.of("java.", "cluster.", "sets.", "inventory.", "report.", "output.", "aws.", "store.", "command.", "image.",
                    "tools.jackson.", "scripts.backups.", "scripts.metrics."),
            "scripts/export", List.of("java.", "cluster.", "process.", "report.", "output.", "aws.", "ec2.", "store.", "command.", "image.", "picocli.",
                    "change.", "etcd.", "data.", "restoretest.", "tools.jackson.", "software.amazon.awssdk."),
            REHEARSAL + "disk", List.of("java."),
            REHEARSAL + "s3", List.of("java.", "javax.xml.", "org.w3c.dom."),
            REHEARSAL + "iam", List.of("java."),
            REHEARSAL + "practice", List.of("java.", "javax.", "disk.", "iam.", "s3.", "com.sun.net.httpserver.", "org.w3c.dom."),
            REHEARSAL + "node", List.of("java.", "javax.", "disk.", "etcd.", "practice.", "picocli.",
                    "tools.jackson.", "com.sun.net.httpserver.", "org.w3c.dom.", "org.xml.sax."),
            REHEARSAL + "gameday", List.of("java.", "html.", "cluster.Plural", "report.", "output.", "node.", "disk.", "etcd.", "practice.",
                    "tools.jackson.", "org.w3c.dom."));

    /** The packages that every command with AWS options needs. */
    private static final List<String> SHARED = List.of(
            "lib/tags", "lib/report", "lib/account", "lib/history", "lib/cluster", "lib/sets", "lib/process", "lib/output",
            "lib/aws", "lib/ec2", "lib/store", "lib/command");

    /** The files that are commands. Each folder beside them is a package that only some of them need. */
    private static List<Path> scripts() {
        return javaFiles("scripts").stream().filter(f -> f.getParent().endsWith("scripts")).toList();
    }

    public static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static List<Path> javaFiles(String... folders) {
        List<Path> files = new ArrayList<>();
        for (String folder : folders) {
            try (Stream<Path> found = Files.walk(ROOT.resolve(folder))) {
                found.filter(f -> f.toString().endsWith(".java")).sorted().forEach(files::add);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        assertFalse(files.isEmpty());
        return files;
    }

    private static List<String> all(String regex, String text) {
        return Pattern.compile(regex, Pattern.MULTILINE).matcher(text).results().map((MatchResult m) -> m.group(1)).toList();
    }

    private static Map<String, List<String>> packages(Object... foldersAndNames) {
        Map<String, List<String>> packages = new LinkedHashMap<>();
        for (int n = 0; n < foldersAndNames.length; n += 2) {
            @SuppressWarnings("unchecked") List<String> names = (List<String>) foldersAndNames[n + 1];
            packages.put((String) foldersAndNames[n], names);
        }
        return packages;
    }

    static Set<String> packages() {
        return MAY_KNOW.keySet();
    }

    @Test
    void every_folder_of_sources_is_a_package_of_the_table() {
        Set<String> folders = javaFiles("lib", "scripts", "tests/rehearsal").stream()
                .map(f -> ROOT.relativize(f.getParent()).toString()).filter(f -> !f.equals("scripts") && !f.equals("lib/launcher"))
                .collect(Collectors.toCollection(TreeSet::new));
        assertEquals(folders, new TreeSet<>(packages()));
    }

    @ParameterizedTest
    @MethodSource("packages")
    void a_package_imports_only_what_it_may_know(String folder) {
        String own = nameOf(folder) + ".";
        List<String> allowed = new ArrayList<>(MAY_KNOW.get(folder));
        if (allowed.contains("cluster.")) {
            allowed.addAll(MAY_KNOW.get("lib/cluster"));
        }
        for (Path file : javaFiles(folder)) {
            for (String name : all("^import (?:static )?([\\w.]+);", read(file))) {
                assertTrue(name.startsWith(own) || allowed.stream().anyMatch(name::startsWith), file + " imports " + name);
            }
        }
    }

    @ParameterizedTest
    @MethodSource("packages")
    void a_package_info_names_every_file_of_its_package_once_in_order(String folder) {
        List<String> files = javaFiles(folder).stream().map(f -> f.getFileName().toString())
                .filter(f -> !f.equals("package-info.java")).toList();
        assertEquals(files, all("^//SOURCES (\\S+)$", read(ROOT.resolve(folder + "/package-info.java"))));
    }

    @Test
    void one_class_alone_writes_to_EC2_and_it_deletes_nothing_but_tags_and_marked_snapshots() {
        for (Path file : javaFiles("lib", "scripts")) {
            String code = read(file);
            String name = file.getFileName().toString();
            List<String> calls = all("\\bec2\\s*\\.(\\w+)\\(", code);
            if (name.equals("Ec2Writer.java")) {
                List<String> withoutDryRuns = all("\\bec2\\s*\\.(\\w+)\\((?!r -> r\\.dryRun\\(true\\))", code);
                assertEquals(List.of(), withoutDryRuns.stream()
                        .filter(c -> !c.matches("(create|copy|lock)\\w+|deleteTags|deleteSnapshot|stopInstances")).toList());
            } else if (name.equals("Ec2Queries.java")) {
                assertEquals(List.of(), calls.stream().filter(c -> !c.matches("(describe|list)\\w+")).toList());
            } else if (!name.equals("Connection.java")) {
                assertFalse(code.contains("Ec2Client"), name + " must not hold a client");
            }
        }
    }

    @Test
    void every_script_has_an_alias_of_its_name_and_description() throws Exception {
        JsonNode aliases = new ObjectMapper().readTree(ROOT.resolve("jbang-catalog.json").toFile()).get("aliases");
        Map<String, String> catalog = new TreeMap<>();
        aliases.properties().forEach(a -> catalog.put(
                a.getValue().get("script-ref").asString(), a.getKey() + ": " + a.getValue().get("description").asString()));
        Map<String, String> scripts = new TreeMap<>();
        for (Path file : scripts()) {
            String alias = kebab(file);
            scripts.put("scripts/" + file.getFileName(), alias + ": " + all("^//DESCRIPTION (.*)$", read(file)).get(0));
        }
        scripts.put("tests/MavenTests.java", "test: The project's own tests");
        assertEquals(scripts, catalog);
    }

    @Test
    void every_mutant_matches_its_source_exactly_once() throws Exception {
        for (JsonNode mutant : new ObjectMapper().readTree(ROOT.resolve("tests/bench/mutants.json").toFile())) {
            String source = read(ROOT.resolve(mutant.get("file").asString()));
            long matches = Pattern.compile(mutant.get("replace").asString(), Pattern.LITERAL).matcher(source).results().count();
            assertEquals(1, matches, mutant.get("name").asString());
        }
    }

    private static String kebab(Path file) {
        return file.getFileName().toString().replace(".java", "").replaceAll("(?<=.)([A-Z])", "-$1").toLowerCase();
    }

    /** Maven and ./jbang compile everything together, so only JBang would notice a missing or needless package. */
    @Test
    void every_script_names_exactly_the_packages_that_its_sources_import() {
        for (Path script : scripts()) {
            Set<String> imported = new TreeSet<>();
            for (Path file : sourcesOf(script)) {
                List<String> imports = all("^import (?:static )?([\\w.]+);", read(file));
                packages().stream().filter(folder -> !file.startsWith(ROOT.resolve(folder)))
                        .filter(folder -> imports.stream().anyMatch(name -> name.startsWith(nameOf(folder) + ".")))
                        .forEach(imported::add);
            }
            assertEquals(imported, packagesOf(script), script.toString());
        }
    }

    @ParameterizedTest
    @CsvSource({
        "SnapshotAll, scripts/snapshots",
        "VerifyQuorumVolumes, lib/image lib/restore lib/steps lib/html scripts/quorum",
        "FixTags, lib/image lib/restore lib/steps lib/html lib/change lib/apply scripts/tags",
        "RestoreVolume, lib/image lib/restore lib/steps lib/html lib/change lib/apply scripts/volumes"})
    void a_main_script_reaches_only_the_shared_packages_and_its_own(String script, String own) {
        Set<String> allowed = new TreeSet<>(SHARED);
        allowed.addAll(List.of(own.split(" ")));
        assertEquals(allowed, packagesOf(ROOT.resolve("scripts/" + script + ".java")));
    }

    @ParameterizedTest
    @ValueSource(classes = {SnapshotAll.class, VerifyQuorumVolumes.class, FixTags.class, RestoreVolume.class,
        PruneSnapshots.class, VerifySnapshots.class, CopySnapshots.class, Scheduled.class,
        InspectSnapshot.class, Recover.class})
    void a_script_has_no_mutable_field_but_its_options_and_what_it_prints(Class<?> script) {
        assertEquals(List.of(), Stream.of(script.getDeclaredFields())
                .filter(field -> !Modifier.isFinal(field.getModifiers()))
                .filter(field -> field.getAnnotations().length == 0) // picocli sets the annotated ones
                .map(Field::getName).filter(name -> !name.matches("view|findings")).toList());
    }

    @ParameterizedTest
    @MethodSource("commands")
    void a_command_has_one_base_class(Class<?> type) {
        assertEquals(ReportingCommand.class, type.getSuperclass());
    }

    @Test
    void steps_are_planned_without_the_report_or_the_command_line() {
        assertEquals(List.of("StepReport.java"), javaFiles("lib/steps").stream()
                .filter(file -> !all("^import (report(?!\\.Problem\\b)|output|command)\\.", read(file)).isEmpty())
                .map(file -> file.getFileName().toString()).toList());
    }

    private static Set<String> packagesOf(Path script) {
        return sourcesOf(script).stream().filter(file -> file.endsWith("package-info.java"))
                .map(file -> ROOT.relativize(file.getParent()).toString()).collect(Collectors.toCollection(TreeSet::new));
    }

    private static Set<Path> sourcesOf(Path script) {
        Set<Path> sources = new TreeSet<>();
        addWithSources(script, sources);
        return sources;
    }

    private static void addWithSources(Path file, Set<Path> sources) {
        if (sources.add(file)) {
            all("^//SOURCES (\\S+)$", read(file)).forEach(name -> addWithSources(file.resolveSibling(name).normalize(), sources));
        }
    }

    private static String nameOf(String folder) {
        return folder.replaceFirst("^(lib/|" + REHEARSAL + ")", "").replace('/', '.');
    }

    public static Stream<Class<?>> commands() {
        return Stream.of(CopySnapshots.class, FixTags.class, GameDay.class, InspectSnapshot.class, PruneSnapshots.class,
                ListSnapshots.class, Recover.class,
                RestoreVolume.class, SnapshotAll.class, VerifyQuorumVolumes.class, VerifySnapshots.class);
    }

    @Test
    void the_tests_are_compiled_with_every_library_of_what_they_test() {
        String path = System.getProperty("java.class.path");
        for (Path file : javaFiles("lib", "scripts", "tests/rehearsal")) {
            for (String dependency : all("^//DEPS [^:]+:([^@\\s]+)", read(file))) {
                assertTrue(path.contains("/" + dependency.replace(':', '-') + ".jar"), "tests/pom.xml must have " + dependency);
            }
        }
    }

    @Test
    void the_class_path_has_one_light_http_client() {
        String path = System.getProperty("java.class.path");
        assertTrue(path.contains("url-connection-client"), path);
        assertEquals(List.of("annotations", "core", "databind"),
                all("/jackson-(annotations|core|databind)-[\\d.]+\\.jar", path).stream().sorted().toList());
        assertFalse(Stream.of("netty", "httpclient", "httpcore", "apache-client", "aws-crt").anyMatch(path::contains), path);
    }

    @ParameterizedTest
    @MethodSource("commands")
    void a_commands_help_names_its_exit_codes_in_its_own_words_and_ends_with_examples(Class<?> type) {
        Command command = type.getAnnotation(Command.class);
        Set<String> known = Arrays.stream(Outcome.values()).map(o -> Integer.toString(o.exitCode()))
                .collect(Collectors.toCollection(TreeSet::new));
        known.add(Integer.toString(Outcome.USAGE));
        List<String> codes = Arrays.stream(command.exitCodeList()).map(line -> line.split(":")[0]).toList();
        assertTrue(known.containsAll(codes) && codes.containsAll(List.of("0", "2", "130")), codes.toString());
        List<String> examples = Arrays.stream(command.footer()).filter(line -> line.startsWith("  ./jbang ")).toList();
        assertTrue(examples.size() == 1 || examples.size() == 2, examples.toString());
        CommandSpec spec = CommandSpec.forAnnotatedObject(type);
        for (String example : examples) {
            assertTrue(example.startsWith("  ./jbang " + command.name()), example);
            all("(--[a-z-]+)", example.split("\\|")[0]).forEach(option ->
                    assertTrue(spec.findOption(option) != null, option + " in" + example));
        }
    }

    @Test
    void the_docs_name_every_field_verdict_and_problem() {
        String page = read(ROOT.resolve("docs/report.md")) + read(ROOT.resolve(REHEARSAL + "README.md")).split("### The report")[1]
                + read(ROOT.resolve("docs/codes.md")).replaceAll("### (\\w+)", "`$1`");
        List<String> said = List.of("new Problem\\(\\s*\"(\\w+)\"", "\\.put(?:Array|Object|Null)?\\(\"([a-z_]+)\"",
                "\"((?:No|Garbled|Not|Changed)[A-Z]\\w+)\"");
        List<String> decided = List.of("(?:refuse|unproven|Proof|tag|change)\\([^;]*?\"([A-Z]+_[A-Z_]+)\"");
        List<String> words = new ArrayList<>(Stream.concat(
                words(said, "lib/command", "lib/change", "lib/steps", "lib/report", "lib/output", "lib/aws", "lib/ec2",
                        REHEARSAL + "gameday", "scripts"),
                words(decided, "lib/restore")).distinct().sorted().toList());
        Stream.of(Verdict.values()).map(Verdict::word).forEach(words::add);
        Stream.of(SnapshotSet.Verdict.values()).map(SnapshotSet.Verdict::word).forEach(words::add);
        Stream.of(PlannedChange.Action.values()).map(PlannedChange.Action::word).forEach(words::add);
        assertEquals(List.of(), words.stream().filter(w -> !page.contains("`" + w + "`") && !page.contains("`" + w + "[]`")).toList());
    }

    private static Stream<String> words(List<String> regexes, String... folders) {
        return javaFiles(folders).stream().filter(file -> !file.endsWith("CronJobs.java")) // Kubernetes' fields, not ours
                .map(RepositoryTest::read).flatMap(code -> regexes.stream().flatMap(regex -> all(regex, code).stream()));
    }

    @Test
    void no_test_waits_for_a_time_or_measures_one() {
        Pattern clock = Pattern.compile("Thread\\.sleep|nanoTime|currentTimeMillis|@Timeout|TimeUnit\\.\\w+\\.sleep");
        List<String> allowed = List.of("Await.java", "MavenTests.java", "RepositoryTest.java");
        assertEquals(List.of(), javaFiles("tests").stream()
                .filter(f -> !f.startsWith(ROOT.resolve(REHEARSAL)) && !f.startsWith(ROOT.resolve("tests/bench")))
                .filter(f -> !allowed.contains(f.getFileName().toString()) && clock.matcher(read(f)).find()).toList());
    }

    @Test
    void sources_are_plain_ascii_since_javac_reads_them_in_the_users_locale() {
        assertEquals(List.of(), javaFiles("lib", "scripts", "tests").stream()
                .filter(f -> !read(f).chars().allMatch(c -> c < 128)).toList());
    }
}
