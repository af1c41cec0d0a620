package store;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

import aws.AwsSettings;
import aws.Connection;
import picocli.CommandLine;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.TypeConversionException;
import report.Problem;
import tags.ProblemCode;

/** The option that names kops' state store, and the backup stores that etcd-manager keeps for a cluster of it. */
public final class BackupStores {
    static final String VARIABLE = "KOPS_STATE_STORE";
    /** A URL stands in the commands that we print, so it has no character that a shell would read. */
    public static final String BUCKET = "s3://[a-z0-9][a-z0-9.-]{1,61}[a-z0-9](/[\\w.:=+@-]+)*/?";

    @Option(names = "--state-store", paramLabel = "s3://BUCKET", converter = Url.class,
            description = "kops state store, to also check etcd-manager's backups (or set KOPS_STATE_STORE)")
    private String url = "";

    /**
     * What a cluster runs with, as its state store says.
     *
     * @param etcd by etcd cluster, the version that etcd-manager's spec wants
     * @param kops the version that last updated the cluster; empty when older than kops 1.19, which began to write it down
     */
    public record Versions(Map<String, String> etcd, String kops) {
    }

    static final class Url implements ITypeConverter<String> {
        @Override
        public String convert(String value) {
            if (!value.matches(BUCKET)) {
                throw new TypeConversionException(AwsSettings.shown(value) + " is not a valid state store (example: s3://my-kops-state)");
            }
            return value;
        }
    }

    /** The option again, for a command that shall look at the same store. */
    public List<String> again() {
        return url.isEmpty() ? List.of() : List.of("--state-store", url);
    }

    /** Reads the cluster spec and the backup stores of these etcd clusters, if a state store is named. */
    public StoreContents look(Connection connection, Map<String, String> env, String cluster, Collection<String> etcds) {
        try (StateStoreReader reader = new StateStoreReader(connection, named(env))) {
            return reader.read(cluster, etcds);
        }
    }

    /** What the cluster runs with; nothing where no state store is named. A store that cannot be read is a note. */
    public Versions versions(Connection connection, Map<String, String> env, String cluster, Collection<String> etcds,
                             Consumer<Problem> notes) {
        try (StateStoreReader reader = new StateStoreReader(connection, named(env))) {
            StoreContents contents = reader.read(cluster, etcds);
            contents.problems().forEach(notes);
            Map<String, String> etcd = new TreeMap<>();
            contents.backups().forEach(store -> etcd.put(store.etcd(), store.version()));
            return new Versions(etcd, etcd.isEmpty() ? "" : reader.kopsVersion(contents, notes));
        }
    }

    /** The kops version that last updated the cluster. Empty if it is unknown. */
    public static String kopsVersion(Connection connection, StoreContents contents, Consumer<Problem> notes) {
        try (StateStoreReader reader = new StateStoreReader(connection, contents.url())) {
            return reader.kopsVersion(contents, notes);
        }
    }

    /** Writes an object to a file. */
    public static void download(Connection connection, String url, Path to) {
        try (StoreReader reader = new StoreReader(connection, StoreReader.LONG)) {
            connection.ask("reading " + url, () -> reader.download(url, to));
        }
    }


    /** The compressed size of a backup in bytes, or 0 if its data file is missing. */
    public static long size(Connection connection, String url) {
        try (StoreReader reader = new StoreReader(connection, StoreReader.QUICK)) {
            var data = connection.ask("listing " + url, () -> reader.objects(url)).get(BackupFiles.DATA);
            return data == null ? 0 : data.size();
        }
    }

    /** Where etcd-manager keeps the backups of this etcd cluster, unless the cluster spec names another place. */
    public String address(Map<String, String> env, String cluster, String etcd) {
        return ClusterSpec.EMPTY.backupStore(etcd, folder(named(env), cluster));
    }

    /** The cluster's folder, with a placeholder if the state store is unknown. */
    static String folder(String stateStore, String cluster) {
        return (stateStore.matches(BUCKET) ? stateStore : "s3://BUCKET") + "/" + cluster;
    }

    /** A note about the state store in the configuration file of kops (v1.36.2, cmd/kops/root.go). It may be another cluster's. */
    public static Optional<Problem> configuredForKops(Map<String, String> env) {
        if (!env.containsKey("HOME") || !env.getOrDefault(VARIABLE, "").isEmpty()) {
            return Optional.empty();
        }
        Path home = Path.of(env.get("HOME"));
        String name = Files.exists(home.resolve(".kops.yaml")) ? ".kops.yaml" : ".kops/config";
        try {
            byte[] file = Files.readAllBytes(home.resolve(name));
            return YamlMapping.parse(file).url(VARIABLE).filter(store -> store.matches(BUCKET)).map(store ->
                    Problem.note(ProblemCode.STORE_NOT_SET, store,
                            "~/" + name + " names the state store " + store + ", but this command does not use that setting",
                            "to use it, add --state-store " + store));
        } catch (IOException | DamagedFile unusable) {
            return Optional.empty();
        }
    }

    /** A quoted or capitalised S3 URL is a usage error. It would be taken for another kind of store, and not be read. */
    public static String ofVariable(CommandLine command, Map<String, String> env) {
        String url = env.getOrDefault(VARIABLE, "").strip();
        if (url.matches("(?is).*s3://.*") && !url.startsWith("s3://")) {
            throw new ParameterException(command, VARIABLE + " is not a URL such as s3://my-kops-state");
        }
        return url;
    }

    /** The state store that the option or the environment names. Empty if neither does. */
    public String named(Map<String, String> env) {
        return (url.isEmpty() ? env.getOrDefault(VARIABLE, "").strip() : url).replaceFirst("/$", "");
    }
}
