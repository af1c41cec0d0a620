package data;

import cluster.CommandWords;

import etcd.EtcdProgram;

import image.EtcdVersion;

import picocli.CommandLine.Option;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** The etcds that this machine has. */
public final class EtcdPrograms {
    private final List<Path> named;
    private final String path;
    private List<EtcdProgram> found;

    /**
     * @param named by the user; where one is, no other is looked for
     * @param path as in PATH; programs called etcd or etcd-VERSION are looked for
     */
    public EtcdPrograms(List<Path> named, String path) {
        this.named = List.copyOf(named);
        this.path = path;
    }

    /**
     * The one for data of this version. Another minor version would change the form of the data.
     */
    public EtcdProgram of(EtcdVersion version) throws MissingEtcd {
        EtcdProgram nearest = null;
        for (EtcdProgram program : all()) {
            if (program.version().equals(version.text())) {
                return program;
            }
            if (nearest == null && program.minor().equals(version.minor())) {
                nearest = program;
            }
        }
        if (nearest == null) {
            throw new MissingEtcd(version, inWords());
        }
        return nearest;
    }

    private List<EtcdProgram> all() {
        if (found == null) {
            found = named.isEmpty() ? EtcdProgram.on(path) : EtcdProgram.in(named);
        }
        return found;
    }

    private String inWords() {
        String where = named.isEmpty() ? "the PATH has " : "--etcd-program provides ";
        return where + (all().isEmpty() ? "no etcd" : "only etcd " + versions());
    }

    private String versions() {
        return all().stream()
                .map(EtcdProgram::version)
                .distinct()
                .collect(Collectors.joining(", "));
    }

    /** This machine has no etcd that fits the data. */
    public static final class MissingEtcd extends IOException {
        private static final long serialVersionUID = 1L;
        private final String version;

        MissingEtcd(EtcdVersion version, String others) {
            super("the data was written by etcd " + version.text() + ", but " + others);
            this.version = version.text();
        }

        /** Brings it from a control-plane node, where it runs. */
        public String remedy() {
            String file = CommandWords.quoted("etcd-" + version);
            String running = "/proc/$(pgrep -xo etcd)/exe";
            return "ssh NODE 'sudo cat "
                    + running
                    + "' >"
                    + file
                    + " && chmod +x "
                    + file
                    + " && echo 'now name it: --etcd-program' ./"
                    + file;
        }
    }

    /** The option that names the etcds which read data. */
    public static final class EtcdOptions {
        @Option(
                names = "--etcd-program",
                paramLabel = "FILE",
                description =
                        "etcd binary that reads the data; repeat for each minor version (default:"
                                + " search the PATH)")
        private List<Path> programs = new ArrayList<>();

        public boolean isGiven() {
            return !programs.isEmpty();
        }

        /** What is wrong with it; empty where nothing is. */
        public Optional<String> wrongUsage() {
            for (Path program : programs) {
                if (EtcdProgram.of(program).isEmpty()) {
                    return Optional.of("--etcd-program " + program + " is not an etcd binary");
                }
            }
            return Optional.empty();
        }

        public EtcdPrograms programs(Map<String, String> env) {
            return new EtcdPrograms(programs, env.getOrDefault("PATH", ""));
        }
    }
}
