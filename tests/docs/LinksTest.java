package docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import support.Checkout;
import support.Processes;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Checks that links in Markdown files, and the pages that the sources cite, exist. */
class LinksTest {
    private static final Path ROOT = Checkout.root();
    private static final Pattern FENCED = Pattern.compile("(?ms)^ *```.*?^ *```$");
    private static final Pattern LINK = Pattern.compile("\\]\\((?![a-z]+:)([^)\\s]+)[^)]*\\)");
    private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.*)$");
    private static final Pattern DOCS_PAGE = Pattern.compile("(?<![\\w/])(docs/[\\w.-]+\\.md)");

    /** A comment cites this page of another project. */
    private static final String ETCD_MANAGER_PAGE = "docs/backupstructure.md";

    @Test
    void every_relative_link_and_anchor_resolves() throws IOException {
        assertLinksResolve(ROOT);
    }

    @Test
    @Tag("slow")
    void links_also_resolve_in_the_package_and_the_catalog(@TempDir Path folder) throws Exception {
        String script = "\"$0\" package && tar xzf etcd-ops.tar.gz";
        Processes.Ended packed = Processes.run(folder, "sh", "-c", script, ROOT + "/jbang");
        assertEquals(0, packed.code(), packed.err());
        assertLinksResolve(folder.resolve("etcd-ops"));
        assertLinksResolve(folder.resolve("etcd-ops-catalog"));
    }

    private static void assertLinksResolve(Path root) throws IOException {
        List<Path> pages = files(".*\\.md", root);
        assertFalse(pages.isEmpty());
        List<String> broken = new ArrayList<>();
        for (Path page : pages) {
            for (String link : matches(LINK, prose(page))) {
                if (!resolves(page, link)) {
                    broken.add(root.relativize(page) + ": " + link);
                }
            }
        }
        assertEquals(List.of(), broken);
    }

    @Test
    void every_docs_page_that_a_source_cites_exists() throws IOException {
        List<String> missing = new ArrayList<>();
        for (String folder : List.of("lib", "scripts", "runbooks")) {
            for (Path source : files(".*\\.(java|sh)", ROOT.resolve(folder))) {
                for (String page : matches(DOCS_PAGE, Files.readString(source))) {
                    if (!page.equals(ETCD_MANAGER_PAGE) && !Files.exists(ROOT.resolve(page))) {
                        missing.add(ROOT.relativize(source) + ": " + page);
                    }
                }
            }
        }
        assertEquals(List.of(), missing);
    }

    private static boolean resolves(Path page, String link) throws IOException {
        String[] parts = link.split("#", 2);
        Path target = parts[0].isEmpty() ? page : page.resolveSibling(parts[0]);
        return parts.length == 1
                ? Files.exists(target)
                : Files.isRegularFile(target) && anchors(target).contains(parts[1]);
    }

    /** The anchors that GitHub generates. A repeated heading gets a number. */
    private static Set<String> anchors(Path page) throws IOException {
        Set<String> anchors = new HashSet<>();
        for (String heading : matches(HEADING, prose(page))) {
            String slug =
                    heading.toLowerCase(Locale.ROOT).replaceAll("[^\\w -]", "").replace(' ', '-');
            String anchor = slug;
            for (int n = 1; !anchors.add(anchor); n++) {
                anchor = slug + "-" + n;
            }
        }
        return anchors;
    }

    private static String prose(Path page) throws IOException {
        return FENCED.matcher(Files.readString(page)).replaceAll("");
    }

    private static List<String> matches(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(match -> match.group(1)).toList();
    }

    /** Does not enter build output or hidden directories, where other tests write concurrently. */
    private static List<Path> files(String namePattern, Path folder) throws IOException {
        List<Path> found = new ArrayList<>();
        try (Stream<Path> entries = Files.list(folder)) {
            for (Path entry : entries.sorted().toList()) {
                String name = entry.getFileName().toString();
                if (name.matches(namePattern)) {
                    found.add(entry);
                } else if (Files.isDirectory(entry) && !name.matches("\\..*|target|node_modules")) {
                    found.addAll(files(namePattern, entry));
                }
            }
        }
        return found;
    }
}
