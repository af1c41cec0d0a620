package output;

import cluster.CommandWords;

import report.TerminalText;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * How the user started this command, so that the lines that we print can be pasted there, and the
 * pages that we name can be opened.
 */
public record Launcher(String before, String after, String jar) {
    /**
     * What `./jbang` was typed as; the launcher exports it. A folder has a program for each
     * command.
     */
    private static final String OURS = "ETCD_OPS_LAUNCHER";

    /** The launcher that runs: `./jbang`, or an installed JBang. */
    private static final String JBANG = "JBANG_LAUNCH_CMD";

    private static final Pattern SHOWN = Pattern.compile("\\./jbang ([a-z][a-z-]*)");
    private static final String FUNCTIONS = "runbooks/commands.sh";

    public static Launcher of(Map<String, String> env) {
        String ours = env.getOrDefault(OURS, "");
        if (ours.endsWith("/")) {
            return new Launcher(ours.equals("/") ? "" : CommandWords.quoted(ours), "", "");
        }
        if (!ours.isEmpty()) {
            return new Launcher(CommandWords.quoted(ours) + " ", "", "");
        }
        String jar = System.getProperty("java.class.path", "");
        boolean isFatJar = jar.endsWith(".jar") && !jar.contains(File.pathSeparator);
        if (env.getOrDefault(JBANG, "").isEmpty() && !isFatJar) {
            return new Launcher("./jbang ", "", "");
        }
        return new Launcher("jbang ", CatalogName.of(env).behindCommand(), isFatJar ? jar : "");
    }

    /** The folder in which a command must start, because JBang finds our catalog only there. */
    public static Optional<String> workingFolder(Map<String, String> env) {
        if (!env.getOrDefault(OURS, "").isEmpty()) {
            return Optional.empty();
        }
        CatalogName catalog = CatalogName.of(env);
        return catalog.behindCommand().isEmpty()
                ? Optional.of(Path.of(catalog.place()).toString())
                : Optional.empty();
    }

    /** Where the collection that was started lies; empty where JBang fetched the command. */
    private static Optional<Path> folder(Map<String, String> env) {
        String jbang = env.get(JBANG);
        if (env.getOrDefault(OURS, "").isEmpty() || jbang == null) {
            return Optional.empty();
        }
        return Optional.ofNullable(Path.of(jbang).toAbsolutePath().getParent());
    }

    /** The path or URL of a file of the collection, for the folder in which the user is. */
    public static String pathOf(String file, Map<String, String> env) {
        String ours = env.getOrDefault(OURS, "");
        if (ours.isEmpty()) {
            boolean isClone = env.getOrDefault(JBANG, "").isEmpty() && Files.exists(Path.of(file));
            return isClone ? file : CatalogName.of(env).place() + file;
        }
        String typed = ours.substring(0, ours.lastIndexOf('/') + 1) + file;
        // A link to the launcher, or one on the PATH, lies elsewhere.
        Optional<Path> linked = folder(env).filter(folder -> !Files.exists(Path.of(typed)));
        return linked.map(folder -> folder.resolve(file).toString())
                .orElse(typed.replaceFirst("^\\./", ""));
    }

    /** A next step that points to a heading of a page. As a comment, it is safe to paste. */
    public static String readLine(String page, String heading, Map<String, String> env) {
        return "# Read " + pathOf(page, env) + ", " + heading;
    }

    /**
     * A command that runs a shell function. It fetches the functions first if they are at a URL.
     *
     * @param variables quoted assignments
     * @param function its name and arguments, quoted
     */
    public static String functionCall(String variables, String function, Map<String, String> env) {
        String path = pathOf(FUNCTIONS, env);
        if (!path.matches("https?://.*")) {
            return variables + " sh " + CommandWords.quoted(path) + " " + function;
        }
        String files =
                path.replace("/blob/", "/raw/")
                        .replace(FUNCTIONS, "runbooks/{commands,on-a-node}.sh");
        return "curl -fsSL --create-dirs -o 'etcd-ops/runbooks/#1.sh' %s && %s sh etcd-ops/%s %s"
                .formatted(CommandWords.quoted(files), variables, FUNCTIONS, function);
    }

    /** The words that start a command of ours. */
    public String command(String name) {
        if (jar.isEmpty()) {
            return before + name + after;
        }
        // A jar holds one command. Others may lie beside it.
        Path beside = Path.of(jar).resolveSibling(name + ".jar");
        boolean isThis = isMainClass(name);
        return isThis || Files.exists(beside)
                ? "java -jar " + CommandWords.quoted(isThis ? jar : beside.toString())
                : before + name + after;
    }

    /** Whether {@code java -jar} starts this command from the jar. */
    private boolean isMainClass(String name) {
        try (JarFile file = new JarFile(jar)) {
            Manifest manifest = file.getManifest();
            String main =
                    manifest == null ? null : manifest.getMainAttributes().getValue("Main-Class");
            return ("scripts." + name.replace("-", "")).equalsIgnoreCase(main);
        } catch (IOException unreadable) {
            return false;
        }
    }

    /** A text that names commands as `./jbang NAME`, in the words of this launcher. */
    public String inWords(String text) {
        return SHOWN.matcher(text)
                .replaceAll(m -> Matcher.quoteReplacement(TerminalText.line(command(m.group(1)))));
    }

    /**
     * By which name an installed JBang knows our catalog, and where the catalog lies. JBang does
     * not tell a program how it was called, but its lists of catalogs keep the description of each.
     *
     * @param behindCommand {@code @NAME}, or nothing in the folder of the catalog
     * @param place a folder or a URL that ends with a slash; empty where no list has our catalog
     */
    private record CatalogName(String behindCommand, String place) {
        private static final ObjectMapper JSON = new ObjectMapper();

        /** How the description of our catalog begins. */
        private static final String OURS = "etcd-ops:";

        /** The name that the README gives it. */
        private static final CatalogName USUAL = new CatalogName("@ops", "");

        static CatalogName of(Map<String, String> env) {
            CatalogName here = USUAL;
            for (Path file : lists(env)) {
                JsonNode list = read(file);
                for (Map.Entry<String, JsonNode> catalog : list.path("catalogs").properties()) {
                    // JBang 0.132.1 stores no description for a catalog that was added by its URL.
                    boolean hasUsualName = USUAL.behindCommand.equals("@" + catalog.getKey());
                    if (isOurs(catalog.getValue())
                            || hasUsualName && !catalog.getValue().has("description")) {
                        String address = catalog.getValue().path("catalog-ref").asString("");
                        boolean isUrl = address.contains("://");
                        String whole = isUrl ? address : file.resolveSibling(address).toString();
                        return new CatalogName(
                                "@" + catalog.getKey(), whole.replaceFirst("[^/]*$", ""));
                    }
                }
                if (isOurs(list) && here.equals(USUAL)) {
                    here = new CatalogName("", file.getParent() + "/");
                }
            }
            return here;
        }

        /** JBang looks from the current folder upwards, and then in its own folder. */
        private static List<Path> lists(Map<String, String> env) {
            List<Path> files = new ArrayList<>();
            String here = env.getOrDefault("PWD", "");
            for (Path at = here.isEmpty() ? null : Path.of(here); at != null; at = at.getParent()) {
                files.add(at.resolve("jbang-catalog.json"));
                files.add(at.resolve(".jbang/jbang-catalog.json"));
            }
            String own = env.getOrDefault("JBANG_DIR", env.getOrDefault("HOME", "") + "/.jbang");
            files.add(Path.of(own, "jbang-catalog.json"));
            return files;
        }

        private static JsonNode read(Path file) {
            try {
                return Files.isRegularFile(file)
                        ? JSON.readTree(file.toFile())
                        : JSON.missingNode();
            } catch (JacksonException unreadable) {
                return JSON.missingNode();
            }
        }

        private static boolean isOurs(JsonNode catalog) {
            return catalog.path("description").asString("").startsWith(OURS);
        }
    }
}
