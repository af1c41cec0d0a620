package report;

import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The classes of a build and its libraries as Java has them in memory. Without them, Java spends
 * half of the time of a run on loading them.
 *
 * <p>JBang itself starts Java without it. So the command is handed over to a second Java, which
 * costs less than a tenth of a second. The archive lies in the cache of {@code ./jbang}, which also
 * clears it.
 */
final class ClassArchive {
    /** As {@code ./jbang} calls its own. The size stands before it. */
    private static final String KIND = ".SharedArchiveFile";

    /** Commands that do not speak to AWS lack it, and gain little. */
    private static final String TRAINING = "/cli/TrainingRun.class";

    /** Its run loads most of what all commands of a build need. */
    private static final String VERIFY = "VerifyQuorumVolumes";

    private static final String FOLDER = "libraries-";

    /** The archive and what is needed to make it. */
    private static final long NEEDED_MB = 100;

    /** Nobody looks for what a command has left running. */
    private static final Duration LONGEST = Duration.ofSeconds(50);

    /** With these, the user wants to know something of the first Java. */
    private static final Pattern OF_ITS_OWN =
            Pattern.compile(" -(agent|javaagent|XX:\\S*(Archive|AOT|FlightRecord))");

    private static final String JAVA = Path.of(System.getProperty("java.home"), "bin/java") + "";

    private static final String CLASS_PATH = System.getProperty("java.class.path");

    private ClassArchive() {}

    /**
     * Hands over to a Java that has an archive, and does not return then. Where there is none, it
     * is made beside this run. Whatever stands in the way only costs time.
     */
    static void handOver(String command, String[] args) throws InterruptedException {
        boolean isFatJar = !CLASS_PATH.contains(File.pathSeparator);
        if (isFatJar || ClassArchive.class.getResource(TRAINING) == null) {
            return;
        }
        try {
            Path folder = folder();
            Path file = complete(folder);
            if (file != null) {
                start(file, command, args);
            } else if (isTimeToTry(folder)) {
                makeLater(folder, command);
            }
        } catch (IOException | UnsupportedOperationException noCache) {
            return;
        }
    }

    private static void start(Path file, String command, String[] args)
            throws IOException, InterruptedException {
        List<String> line = new ArrayList<>(List.of(JAVA));
        line.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
        if (OF_ITS_OWN.matcher(String.join(" ", line)).find()) {
            return;
        }
        line.add("-XX:SharedArchiveFile=" + file);
        line.add("-D" + Start.COMMAND + "=" + command);
        line.add("-D" + Relay.PROCESS + "=" + ProcessHandle.current().pid());
        line.addAll(List.of("-cp", CLASS_PATH, Start.class.getName()));
        line.addAll(List.of(args));
        Relay.run(new ProcessBuilder(line), null);
    }

    /** One for each Java, and for each build. */
    private static Path folder() throws IOException {
        StringBuilder state = new StringBuilder(JAVA + Runtime.version());
        for (String jar : CLASS_PATH.split(File.pathSeparator)) {
            state.append(jar).append(new File(jar).lastModified());
        }
        Path cache = OwnCache.open();
        return cache.resolve(FOLDER + Integer.toHexString(state.toString().hashCode()));
    }

    /** Java 17 aborts on an archive that was cut short. So it must have the size that it names. */
    private static Path complete(Path folder) {
        String[] names = folder.toFile().list();
        for (String name : names == null ? new String[0] : names) {
            Path file = folder.resolve(name);
            if (name.equals(file.toFile().length() + KIND)) {
                folder.resolve("used").toFile().setLastModified(System.currentTimeMillis());
                return file;
            }
        }
        return null;
    }

    /** What a full disk or a busy machine prevented is tried again in another hour. */
    private static boolean isTimeToTry(Path folder) throws IOException {
        Path used = folder.resolve("used");
        Instant hourAgo = Instant.now().minus(Duration.ofHours(1));
        if (Files.exists(used) && Files.getLastModifiedTime(used).toInstant().isAfter(hourAgo)) {
            return false;
        }
        markUsed(folder);
        return true;
    }

    private static void markUsed(Path folder) throws IOException {
        Files.createDirectories(folder);
        Files.writeString(folder.resolve("used"), "");
    }

    private static void makeLater(Path folder, String command) throws IOException {
        List<String> line = new ArrayList<>(List.of("nice", "-n", "10", JAVA));
        line.addAll(List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp", CLASS_PATH));
        line.addAll(List.of(ClassArchive.class.getName(), folder.toString(), command));
        unheard(line).start();
    }

    private static ProcessBuilder unheard(List<String> line) {
        return new ProcessBuilder(line)
                .redirectInput(new File("/dev/null"))
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.DISCARD);
    }

    /** Makes the archive, in a process of its own. Arguments: its folder, and a command's class. */
    public static void main(String[] args) throws IOException, InterruptedException {
        Instant end = Instant.now().plus(LONGEST);
        Path folder = Path.of(args[0]);
        Path classes = folder.resolve("part.classes");
        Path part = folder.resolve("part.archive");
        forget(folder.getParent());
        OwnCache.delete(folder.toFile()); // It may hold an archive that was cut short.
        markUsed(folder);
        try {
            boolean hasVerify = ClassArchive.class.getResource("/" + VERIFY + ".class") != null;
            // A run that came to no verdict has loaded most of them, too.
            String list = "-XX:DumpLoadedClassList=" + classes;
            run(
                    end,
                    List.of(
                            list,
                            "-cp",
                            CLASS_PATH,
                            "cli.TrainingRun",
                            hasVerify ? VERIFY : args[1]));
            List<String> dump = List.of("-Xshare:dump", "-XX:SharedClassListFile=" + classes);
            List<String> line = new ArrayList<>(dump);
            line.addAll(List.of("-XX:SharedArchiveFile=" + part, "-cp", CLASS_PATH));
            if (run(end, line) == 0) {
                Path place = folder.resolve(Files.size(part) + KIND);
                Files.move(part, place, StandardCopyOption.ATOMIC_MOVE);
            }
        } finally {
            Files.deleteIfExists(classes);
            Files.deleteIfExists(part);
        }
    }

    private static int run(Instant end, List<String> options)
            throws IOException, InterruptedException {
        List<String> line = new ArrayList<>(List.of(JAVA, "-XX:+UseSerialGC", "-Xlog:disable"));
        line.addAll(options);
        Process process = unheard(line).start();
        long left = Duration.between(Instant.now(), end).toMillis();
        if (process.waitFor(left, TimeUnit.MILLISECONDS)) {
            return process.exitValue();
        }
        process.destroyForcibly().waitFor();
        return 1;
    }

    /** What was used longest ago, as {@code ./jbang} does when it builds. */
    private static void forget(Path cache) throws IOException {
        String limit = System.getenv().getOrDefault("ETCD_OPS_CACHE_MB", "");
        long left = (limit.matches("[1-9]\\d{0,8}") ? Long.parseLong(limit) : 400) - NEEDED_MB;
        File[] folders =
                cache.toFile().listFiles((in, name) -> new File(in, name + "/used").exists());
        Arrays.sort(folders, Comparator.comparing(each -> -new File(each, "used").lastModified()));
        for (File folder : folders) {
            try (Stream<Path> files = Files.walk(folder.toPath())) {
                left -= files.mapToLong(file -> file.toFile().length()).sum() >> 20;
            }
            if (left < 0) {
                OwnCache.delete(folder);
            }
        }
    }
}
