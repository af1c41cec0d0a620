package node;

import java.nio.file.Path;
import java.util.Optional;

import disk.Tier;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The options that say what runs on practice nodes, and how their volumes keep their bytes. */
public final class NodeOptions {

    @Option(names = "--tier", paramLabel = "block|image|directory", converter = TierName.class,
            description = "how volume contents are stored (default: the first tier that works on this machine)")
    private Optional<Tier> tier = Optional.empty();

    @Option(names = "--etcd-version", paramLabel = "X.Y", defaultValue = "",
            description = "etcd version from the PATH to run on the nodes, such as 3.5 (default: the newest if etcd-manager "
            + "is used, otherwise the first found)")
    private String etcdVersion;

    @Option(names = "--etcd-manager", paramLabel = "FILE", description = "etcd-manager binary to run on the nodes (default: "
            + "the one on the PATH, otherwise a simulated one)")
    private Optional<Path> etcdManager = Optional.empty();

    public Optional<Tier> tier() {
        return tier;
    }

    public String etcdVersion() {
        return etcdVersion;
    }

    /** Empty for an imitation. */
    public Optional<Path> etcdManager() {
        return etcdManager.or(() -> Programs.onPath("etcd-manager"));
    }

    static final class TierName implements ITypeConverter<Tier> {
        @Override
        public Tier convert(String value) {
            for (Tier tier : Tier.values()) {
                if (tier != Tier.NONE && tier.name().equalsIgnoreCase(value)) {
                    return tier;
                }
            }
            throw new TypeConversionException("'" + value + "' is not one of block, image, directory");
        }
    }
}
