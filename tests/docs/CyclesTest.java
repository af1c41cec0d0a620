package docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

import report.Report;

import support.Checkout;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.lang.classfile.constantpool.Utf8Entry;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Imports do not show what a file uses of its own package, so this reads the bytecode. */
class CyclesTest {
    /** To understand one file of a cycle, a reader needs all of them. */
    private static final int MOST_FILES = 12;

    /** A class in the descriptor or generic signature of a field or method. */
    private static final Pattern TYPE = Pattern.compile("L([\\w/$]+)[;<]");

    @Test
    void no_cycle_in_lib_or_scripts_has_more_than_a_dozen_files() throws Exception {
        Map<String, Set<String>> uses = usesByFile();
        assertTrue(uses.get("report/Report").contains("report/Outcome"), uses.keySet().toString());

        assertEquals(
                List.of(), cycles(uses).stream().filter(each -> each.size() > MOST_FILES).toList());
    }

    @Test
    void a_cycle_has_only_the_files_that_lead_back_to_it() {
        Map<String, Set<String>> uses =
                Map.of(
                        "above", Set.of("a"),
                        "a", Set.of("b"),
                        "b", Set.of("c"),
                        "c", Set.of("a", "below"),
                        "below", Set.of());

        assertEquals(Set.of(Set.of("a", "b", "c")), cycles(uses));
    }

    /** By source file, such as {@code cluster/Facts}, the others that its classes name. */
    private static Map<String, Set<String>> usesByFile() throws IOException, URISyntaxException {
        Path classes =
                Path.of(Report.class.getProtectionDomain().getCodeSource().getLocation().toURI());
        Map<String, Set<String>> uses = new HashMap<>();
        try (Stream<Path> files = Files.walk(classes)) {
            for (Path file : files.filter(each -> each.toString().endsWith(".class")).toList()) {
                ClassModel type = ClassFile.of().parse(file);
                String source = sourceOf(type.thisClass().asInternalName());
                if (isInLibOrScripts(source)) {
                    uses.computeIfAbsent(source, _ -> new HashSet<>()).addAll(namedBy(type));
                }
            }
        }
        uses.forEach((source, used) ->
                used.removeIf(other -> other.equals(source) || !uses.containsKey(other)));
        return uses;
    }

    private static Set<String> namedBy(ClassModel type) {
        Set<String> named = new HashSet<>();
        for (PoolEntry entry : type.constantPool()) {
            if (entry instanceof ClassEntry other) {
                named.add(sourceOf(other.asInternalName()));
            } else if (entry instanceof Utf8Entry text) {
                TYPE.matcher(text.stringValue())
                        .results()
                        .forEach(other -> named.add(sourceOf(other.group(1))));
            }
        }
        return named;
    }

    private static String sourceOf(String className) {
        return className.replaceFirst("\\$.*", "");
    }

    private static boolean isInLibOrScripts(String source) {
        String file = source.startsWith("scripts/") ? source : "lib/" + source;
        return Files.exists(Checkout.root().resolve(file + ".java"));
    }

    /** The largest groups of files in which each one leads to every other. */
    private static Set<Set<String>> cycles(Map<String, Set<String>> uses) {
        Map<String, Set<String>> reached = new HashMap<>();
        uses.keySet().forEach(file -> reached.put(file, reachedFrom(file, uses)));
        Set<Set<String>> cycles = new HashSet<>();
        for (String file : uses.keySet()) {
            Set<String> cycle = new TreeSet<>(reached.get(file));
            cycle.removeIf(other -> !reached.get(other).contains(file));
            if (!cycle.isEmpty()) {
                cycles.add(cycle);
            }
        }
        return cycles;
    }

    private static Set<String> reachedFrom(String file, Map<String, Set<String>> uses) {
        Set<String> reached = new HashSet<>();
        Deque<String> open = new ArrayDeque<>(List.of(file));
        while (!open.isEmpty()) {
            uses.get(open.pop()).stream().filter(reached::add).forEach(open::add);
        }
        return reached;
    }
}
