package node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import disk.Tool;
import etcd.EtcdProgram;

/** The programs that run on nodes. A {@code manager} is there where the real etcd-manager runs. */
public record Programs(Path manager, EtcdProgram etcd) {

    private static final List<Tool> NEEDED = List.of(Tool.IP, Tool.LOSETUP, Tool.NSENTER, Tool.OPENSSL, Tool.UNSHARE);

    /** The first program of this name on the PATH. */
    public static Optional<Path> onPath(String name) {
        return named(Pattern.quote(name)).findFirst();
    }

    /** The programs whose names match, in the order of the PATH. */
    static Stream<Path> named(String regex) {
        return EtcdProgram.named(regex, System.getenv().getOrDefault("PATH", "")).stream();
    }

    /** What this machine lacks for nodes of their own; empty when it lacks nothing. */
    public static String lacks() throws IOException {
        for (Tool tool : NEEDED) {
            if (!tool.isThere()) {
                return tool.missing();
            }
        }
        Tool.Ran ran = Tool.UNSHARE.tried("--net", "--mount", "--pid", "--uts", "--fork", "true");
        return ran.exit() == 0 ? "" : "namespaces require root on Linux: " + ran.firstLines();
    }

    String managerName() {
        return manager.getFileName().toString();
    }

    /**
     * Lays out what the containers of a node see: etcd-manager, and each etcd under all numbers of its line up to its own, as
     * kops does with links. etcd-manager looks for certain numbers when it restores a backup (pkg/etcdversions/mappings.go).
     */
    void install(Path images) throws IOException {
        Path opt = Files.createDirectories(images.resolve("opt"));
        take(manager, images.resolve("etcd-manager"));
        for (EtcdProgram each : EtcdProgram.installed()) {
            Path own = opt.resolve("etcd-v" + each.version());
            if (Files.exists(own)) {
                continue;
            }
            Path bin = Files.createDirectories(own.resolve("usr/local/bin")); // an image volume, as in kops 1.34 and later
            take(each.file(), bin.resolve("etcd"));
            for (String name : List.of("etcdctl", "etcdutl")) {
                Optional<Path> client = named(name + "-" + Pattern.quote(each.minor()) + "\\..*").findFirst()
                        .or(() -> onPath(name));
                if (client.isPresent()) {
                    take(client.get(), bin.resolve(name));
                }
            }
            int patch = Integer.parseInt(each.version().substring(each.version().lastIndexOf('.') + 1));
            for (int n = 0; n < patch; n++) {
                Path link = opt.resolve("etcd-v" + each.minor() + "." + n);
                if (!Files.exists(link)) {
                    Files.createSymbolicLink(link, own.getFileName());
                }
            }
        }
    }

    static void take(Path program, Path as) throws IOException {
        try {
            Files.createLink(as, program.toRealPath());
        } catch (IOException otherFileSystem) {
            Files.copy(program, as);
        }
    }
}
