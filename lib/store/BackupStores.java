package store;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Pattern;

import aws.AwsFailure;
import aws.AwsSettings;
import aws.Connection;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;
import cluster.Clusters;
import cluster.Facts;
import cluster.MemberSpec;
import cluster.Problem;
import cluster.Problem.Severity;
import cluster.ProblemCode;
import cluster.QuorumJudgement;
import cluster.VolumeSettings;

/** The option that names kops' state store, and the backup stores that etcd-manager keeps for a cluster of it. */
public final class BackupStores {
    private static final String VARIABLE = "KOPS_STATE_STORE";
    /** A URL stands in the commands that we print, so it has no character that a shell would read. */
    public static final String BUCKET = "s3://[a-z0-9][a-z0-9.-]{1,61}[a-z0-9](/[\\w.:=+@-]+)*/?";

    @Option(names = "--state-store", paramLabel = "s3://BUCKET", converter = Url.class,
            description = "kops state store, to also check etcd-manager's backups (or set KOPS_STATE_STORE)")
    private String url = "";

    /** By etcd cluster, the stores that were found at the last look. */
    private final Map<String, String> addresses = new TreeMap<>();

    private Map<String, List<MemberSpec>> members = Map.of();

    /**
     * What a cluster runs with, as its state store says.
     *
     * @param etcd by etcd cluster, the version that etcd-manager's spec wants
     * @param kops the version that last updated the cluster; empty when older than kops 1.19, which began to write it down
     */
    public record Versions(Map<String, String> etcd, String kops) {
    }

    /** Where kops writes what its nodes read, as far as the last look showed. */
    private String base = "";

    /** The cluster spec at the last look: blank if the store has none, and absent if it could not be read. */
    private Optional<String> spec = Optional.empty();

    /** The members that the spec named at the last look, by etcd cluster. */
    public Map<String, List<MemberSpec>> members() {
        return members;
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

    /**
     * What the stores of these etcd clusters hold; nothing where no state store is named. A store that cannot be read is a note.
     *
     * @param notes is told of the stores that cannot be read, and of a state store that does not contain the cluster
     */
    public List<BackupStore> look(Connection connection, Map<String, String> env, String cluster, Collection<String> etcds,
                                  Consumer<Problem> notes) {
        readSpec(connection, named(env), cluster, notes);
        return readStores(connection, named(env), cluster, etcds, notes).orElseGet(() -> {
            notes.accept(BackupFindings.clusterAbsent(named(env), cluster, Severity.WARNING));
            return List.of();
        });
    }

    private void readSpec(Connection connection, String named, String cluster, Consumer<Problem> notes) {
        spec = Optional.empty();
        members = Map.of();
        if (named.isEmpty()) {
            return;
        }
        if (!named.matches(BUCKET)) {
            notes.accept(unread(VARIABLE, "the value is not a valid state store (example: s3://my-kops-state)"));
            return;
        }
        String folder = named + "/" + cluster;
        base = folder;
        try (StoreReader reader = new StoreReader(connection, StoreReader.QUICK)) {
            spec = Optional.of(spec(connection, reader, folder));
            members = ClusterSpec.members(spec.get());
            base = ClusterSpec.configBase(spec.get()).orElse(folder);
        } catch (AwsFailure failure) {
            notes.accept(unread(base.equals(folder) ? named : base, failure, base.equals(folder)));
        }
    }

    /**
     * The readable backup stores, or nothing if the state store does not contain the cluster. Only files that kops writes show that
     * it does: the cluster spec, or control/etcd-cluster-spec (kops v1.36.2, etcdmanager/model.go). An operator may have put a marker
     * or an exported backup into the wrong bucket.
     */
    private Optional<List<BackupStore>> readStores(Connection connection, String named, String cluster, Collection<String> etcds,
                                                   Consumer<Problem> notes) {
        if (spec.isEmpty()) {
            return Optional.of(List.of());
        }
        List<BackupStore> stores = new ArrayList<>();
        Map<String, String> others = ClusterSpec.backupStores(spec.get());
        try (StoreReader reader = new StoreReader(connection, StoreReader.QUICK)) {
            for (String etcd : etcds) {
                String store = others.getOrDefault(etcd, base + "/backups/etcd/" + etcd).replaceFirst("/$", "");
                addresses.put(etcd, store);
                if (!store.matches(BUCKET)) {
                    notes.accept(unread(etcd, "its backup store is not in S3"));
                    continue;
                }
                try {
                    stores.add(connection.ask("reading " + store, () -> BackupStore.of(etcd, store, reader.sizes(store),
                            name -> reader.text(store + "/" + name).orElse(""))));
                } catch (AwsFailure failure) {
                    notes.accept(unread(store, failure, store.startsWith(named + "/" + cluster + "/backups/etcd/")));
                }
            }
        }
        boolean hasCluster = !spec.get().isBlank() || stores.stream().anyMatch(store -> store.members() > 0);
        return hasCluster ? Optional.of(stores) : Optional.empty();
    }

    /**
     * The spec that the nodes run with. kops writes it below the configBase of the spec that people edit, which is the same folder
     * unless somebody says otherwise.
     */
    private String spec(Connection connection, StoreReader reader, String folder) {
        return connection.ask("reading " + folder, () -> completed(reader, folder)).orElseGet(() -> {
            String edited = connection.ask("reading " + folder, () -> reader.text(folder + "/config")).orElse("");
            base = ClusterSpec.configBase(edited).filter(url -> url.matches(BUCKET)).orElse(folder);
            return base.equals(folder) ? edited : connection.ask("reading " + base, () -> completed(reader, base)).orElse(edited);
        });
    }

    /** The name was another until kops 1.21 (pkg/apis/kops/registry/registry.go at v1.21.0 and v1.22.0). */
    private static Optional<String> completed(StoreReader reader, String folder) {
        return reader.text(folder + "/cluster-completed.spec").or(() -> reader.text(folder + "/cluster.spec"));
    }

    /** The facts with what the stores tell of one cluster: when a quorum served, and who the members are. */
    public Facts told(Facts facts, Connection connection, Map<String, String> env, String cluster, Consumer<Problem> notes) {
        List<BackupStore> stores = named(env).isEmpty() ? List.of()
                : look(connection, env, cluster, QuorumJudgement.etcds(new Clusters(facts), cluster), notes);
        return stores.isEmpty() ? facts : facts.withServed(BackupStore.served(stores)).withSpecified(members);
    }

    /** What the cluster runs with; nothing where no state store is named. A store that cannot be read is a note. */
    public Versions versions(Connection connection, Map<String, String> env, String cluster, Collection<String> etcds,
                             Consumer<Problem> notes) {
        Map<String, String> etcd = new TreeMap<>();
        look(connection, env, cluster, etcds, notes).forEach(store -> etcd.put(store.etcd(), store.version()));
        if (etcd.isEmpty()) {
            return new Versions(etcd, "");
        }
        String file = base + "/kops-version.txt"; // kops pkg/apis/kops/registry/registry.go, since 1.19
        try (StoreReader reader = new StoreReader(connection, StoreReader.QUICK)) {
            return new Versions(etcd, connection.ask("reading " + file, () -> reader.text(file)).map(String::strip).orElse(""));
        } catch (AwsFailure failure) {
            notes.accept(unread(file, failure.getMessage()));
            return new Versions(etcd, "");
        }
    }

    /** Writes an object to a file. */
    public static void download(Connection connection, String url, Path to) {
        try (StoreReader reader = new StoreReader(connection, StoreReader.LONG)) {
            connection.ask("reading " + url, () -> reader.download(url, to));
        }
    }

    /** The state store that the option or the environment names. Empty if neither does. */
    public String named(Map<String, String> env) {
        return (url.isEmpty() ? env.getOrDefault(VARIABLE, "") : url).replaceFirst("/$", "");
    }

    /** The facts with the members of the cluster spec, for planning a restore. */
    public Facts withSpec(Facts facts, Connection connection, Map<String, String> env, String cluster, Consumer<Problem> notes) {
        readSpec(connection, named(env), cluster, unread -> notes.accept(unchecked(unread)));
        return facts.withSpecified(members);
    }

    /**
     * Refuses a restore while the stores of its etcd clusters would cost the restored data. Call {@link #withSpec} first: the spec
     * says where the stores are.
     *
     * @param versions by etcd cluster, the version of etcd whose data is restored; empty when nobody recorded it
     * @param notes    is told what does not speak against the restore
     * @param refusal  makes of what speaks against the restore the exception to throw
     * @return the stores that were read
     */
    public List<BackupStore> refuse(Connection connection, Map<String, String> env, String cluster, Map<String, String> versions,
                       Consumer<Problem> notes, Function<List<Problem>, ? extends RuntimeException> refusal) {
        List<BackupStore> stores = readStores(connection, named(env), cluster, versions.keySet(), unread -> notes.accept(unchecked(unread)))
                .orElseThrow(() -> refusal.apply(List.of(BackupFindings.clusterAbsent(named(env), cluster, Severity.ERROR))));
        stores.forEach(store -> BackupFindings.otherVersion(store, versions.get(store.etcd())).ifPresent(notes));
        List<Problem> refusals = new ArrayList<>();
        for (BackupStore store : stores) {
            for (Problem danger : BackupFindings.dangers(store, Severity.ERROR)) {
                if (danger.severity() == Severity.ERROR) {
                    refusals.add(danger);
                } else {
                    notes.accept(danger);
                }
            }
        }
        if (!refusals.isEmpty()) {
            throw refusal.apply(refusals);
        }
        return stores;
    }

    /** Where etcd-manager keeps the backups of this etcd cluster, as far as this is known. */
    public String address(Map<String, String> env, String cluster, String etcd) {
        String named = named(env);
        String base = named.matches(BUCKET) ? named : "s3://BUCKET";
        return addresses.getOrDefault(etcd, base + "/" + cluster + "/backups/etcd/" + etcd);
    }

    private static Problem unread(String store, String why) {
        return new Problem(ProblemCode.STORE_UNREAD.word(), Severity.NOTE, store, why, ProblemCode.STORE_UNREAD.remedy());
    }

    /** @param isInPolicy whether --iam-policy covers the place. It calls nothing, so it cannot know what only the spec names */
    private static Problem unread(String store, AwsFailure failure, boolean isInPolicy) {
        String hint = ProblemCode.STORE_UNREAD.remedy();
        if (failure.permanent().isPresent()) {
            hint = ""; // the message has the advice
        } else if (failure.kind() == AwsFailure.Kind.DENIED && !isInPolicy) {
            hint = "--iam-policy does not cover " + store + ", which the cluster spec names. Allow s3:ListBucket and s3:GetObject "
                    + "there, and kms:Decrypt if the bucket is encrypted.";
        }
        return new Problem(ProblemCode.STORE_UNREAD.word(), Severity.NOTE, store, failure.getMessage(), hint);
    }

    /** In a restore, an unread store means that a safety check was skipped. */
    private static Problem unchecked(Problem unread) {
        return new Problem(unread.code(), Severity.WARNING, unread.resource(), "The backup store was not checked. Before you start "
                + "etcd, confirm that its etcd-cluster-created file exists and that no restore-backup command is pending. "
                + "Otherwise etcd-manager discards the restored data. Cause: " + unread.summary(), unread.hint());
    }

    /** The spec of a kops cluster, as far as backups need it. */
    public static final class ClusterSpec {
        private static final String ETCDS = "spec.etcdClusters";

        private ClusterSpec() {}

        /** Where kops writes what its nodes read; empty where the spec does not say so. */
        public static Optional<String> configBase(String yaml) {
            return Optional.ofNullable(values(yaml).get("spec.configBase"))
                    .map(url -> url.replaceFirst("/$", ""));
        }

        /** The backup store of each etcd cluster that names one. */
        public static Map<String, String> backupStores(String yaml) {
            Map<String, String> stores = new TreeMap<>();
            items(values(yaml), ETCDS).forEach((etcd, values) ->
                    Optional.ofNullable(values.get("backups.backupStore")).ifPresent(url -> stores.put(etcd, url)));
            return stores;
        }

        /** The members of each etcd cluster. */
        public static Map<String, List<MemberSpec>> members(String yaml) {
            Map<String, List<MemberSpec>> members = new TreeMap<>();
            items(values(yaml), ETCDS).forEach((etcd, values) ->
                    members.put(etcd, items(values, "etcdMembers").values().stream().map(ClusterSpec::member).toList()));
            return members;
        }

        private static MemberSpec member(Map<String, String> values) {
            VolumeSettings volume = new VolumeSettings(VolumeSettings.number(values, "volumeSize"), values.getOrDefault("volumeType", ""),
                    VolumeSettings.number(values, "volumeIops"), VolumeSettings.number(values, "volumeThroughput"));
            return new MemberSpec(values.get("name"), values.getOrDefault("instanceGroup", ""), volume);
        }

        /** The items of a list by their names, each with its values by relative path. */
        private static Map<String, Map<String, String>> items(Map<String, String> values, String list) {
            Map<String, Map<String, String>> items = new LinkedHashMap<>();
            for (String key : values.keySet()) {
                if (key.matches(Pattern.quote(list) + "\\.\\d+\\.name")) {
                    String prefix = key.replaceFirst("name$", "");
                    Map<String, String> item = new LinkedHashMap<>();
                    values.keySet().stream().filter(path -> path.startsWith(prefix))
                            .forEach(path -> item.put(path.substring(prefix.length()), values.get(path)));
                    items.put(values.get(key), item);
                }
            }
            return items;
        }

        /**
         * Each value by its path, in which the items of a list have numbers. The text is YAML as kops
         * itself writes it: a key on each line, and what belongs to it is further to the right.
         */
        private static Map<String, String> values(String yaml) {
            Map<String, String> values = new LinkedHashMap<>();
            TreeMap<Integer, String> path = new TreeMap<>(); // by column
            for (String line : yaml.lines().filter(l -> !l.isBlank()).toList()) {
                String text = line.strip();
                int column = line.indexOf(text);
                if (text.startsWith("- ")) { // may stand right below the key of its list
                    path.tailMap(column, false).clear();
                    path.put(column + 1, String.valueOf(values.size()));
                    text = text.substring(2).strip();
                    column += 2;
                }
                String[] pair = text.split(":", 2);
                path.tailMap(column).clear();
                path.put(column, pair[0]);
                if (pair.length == 2 && !pair[1].isBlank()) {
                    String value = pair[1].strip().replaceAll("^[\"']|[\"']$", "");
                    values.put(String.join(".", path.values()), value);
                }
            }
            return values;
        }
    }
}
