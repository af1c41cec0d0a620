package support;

import scripts.VerifyQuorumVolumes;

import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The classes of our dependencies as Java has them in memory, in a file that Java maps. A command
 * that the tests start as a process starts in half the time with it. The file is made once on a
 * machine, and again when a dependency changes. Without it everything works, and takes longer.
 */
public final class SharedClasses {
    private static final String JAVA =
            Path.of(System.getProperty("java.home"), "bin", "java").toString();
    private static final List<String> TUNING =
            List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xlog:disable");
    private static List<String> command;

    private SharedClasses() {}

    /**
     * Java with its options, to which the class of a script and the script's arguments are added.
     */
    public static synchronized List<String> java() throws IOException, InterruptedException {
        if (command != null) {
            return command;
        }
        String dependencies = classPath(entry -> !isOurs(entry));
        String all = dependencies + File.pathSeparator + classPath(SharedClasses::isOurs);
        Path archive = archive(dependencies);
        if (!Files.exists(archive)) {
            make(archive, dependencies, all);
        }
        List<String> words = new ArrayList<>(List.of(JAVA));
        words.addAll(TUNING);
        words.addAll(List.of("-XX:SharedArchiveFile=" + archive, "-cp", all));
        command = List.copyOf(words);
        return command;
    }

    /** These entries of the class path, in its order. */
    private static String classPath(Predicate<String> wanted) {
        return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(wanted)
                .collect(Collectors.joining(File.pathSeparator));
    }

    /**
     * Whether the project's own classes are there. They change often, and Java takes no folder into
     * an archive.
     */
    private static boolean isOurs(String entry) {
        if (Files.isDirectory(Path.of(entry))) {
            return true;
        }
        return Stream.of(SharedClasses.class, output.Console.class, VerifyQuorumVolumes.class)
                .map(type -> type.getProtectionDomain().getCodeSource().getLocation().getPath())
                .anyMatch(place -> new File(place).equals(new File(entry)));
    }

    /** Java itself looks whether the jars are still those of the archive. */
    private static Path archive(String dependencies) {
        String made =
                Integer.toHexString(
                        (JAVA + System.getProperty("java.version") + dependencies).hashCode());
        return Caches.ofTestTools().resolve("classes-" + made + ".jsa");
    }

    /** Other runs of the tests may need the same archive at the same time: one makes it. */
    private static void make(Path archive, String dependencies, String all)
            throws IOException, InterruptedException {
        Files.createDirectories(archive.getParent());
        Path lock = archive.resolveSibling(archive.getFileName() + ".lock");
        try (FileChannel only =
                FileChannel.open(lock, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            only.lock();
            if (Files.exists(archive)) {
                return;
            }
            Path list = Files.createTempFile("classes", ".txt");
            Path part = archive.resolveSibling(archive.getFileName() + ".part");
            Files.deleteIfExists(part);
            run(
                    "-XX:DumpLoadedClassList=" + list,
                    "-cp",
                    all,
                    "launcher.TrainingRun",
                    "scripts.VerifyQuorumVolumes");
            run(
                    "-Xshare:dump",
                    "-XX:SharedClassListFile=" + list,
                    "-XX:SharedArchiveFile=" + part,
                    "-cp",
                    dependencies);
            if (Files.exists(part)) {
                Files.move(part, archive, StandardCopyOption.ATOMIC_MOVE);
            }
            Files.delete(list);
        }
    }

    private static void run(String... options) throws IOException, InterruptedException {
        List<String> words = new ArrayList<>(List.of(JAVA));
        words.addAll(TUNING);
        words.addAll(List.of(options));
        new ProcessBuilder(words)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start()
                .waitFor();
    }
}
