package etcd;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** An etcd of this machine, which can read the log of a copied member. */
public record EtcdProgram(Path file, String version) {
    private static final Pattern VERSION =
            Pattern.compile("etcd Version: (\\d+\\.\\d+\\.\\d+\\S*)");

    /** The program in this file; empty where it is no etcd. */
    public static Optional<EtcdProgram> of(Path file) {
        try {
            ProcessBuilder asked = new ProcessBuilder(file.toString(), "--version");
            RunningEtcd.clean(asked.environment());
            Process process = asked.redirectErrorStream(true).start();
            process.getOutputStream().close();
            String said =
                    new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            Matcher version = VERSION.matcher(said);
            return version.find()
                    ? Optional.of(new EtcdProgram(file, version.group(1)))
                    : Optional.empty();
        } catch (IOException notAProgram) {
            return Optional.empty();
        }
    }

    /**
     * All etcds on a path.
     *
     * @param path as in PATH; etcd and etcd-VERSION are looked for
     */
    public static List<EtcdProgram> on(String path) {
        return in(named("etcd(-v?\\d+\\.\\d+\\.\\d+)?", path));
    }

    public static List<EtcdProgram> in(List<Path> files) {
        return files.stream().flatMap(file -> of(file).stream()).toList();
    }

    /** The programs whose names match, in the order of the path. */
    public static List<Path> named(String name, String path) {
        List<Path> programs = new ArrayList<>();
        for (String folder : path.split(File.pathSeparator)) {
            File[] found = new File(folder).listFiles((in, file) -> file.matches(name));
            if (found != null) {
                Stream.of(found)
                        .sorted()
                        .map(File::toPath)
                        .filter(Files::isExecutable)
                        .forEach(programs::add);
            }
        }
        return programs;
    }

    /** Those on the PATH of this process. */
    public static List<EtcdProgram> installed() {
        return on(System.getenv().getOrDefault("PATH", ""));
    }

    /** Such as 3.5; an etcd of another minor version would change the form of the data. */
    public String minor() {
        return version.replaceFirst("^(\\d+\\.\\d+)\\..*", "$1");
    }
}
