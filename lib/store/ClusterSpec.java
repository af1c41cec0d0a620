package store;

import cluster.MemberSpec;
import cluster.ValueForms;
import cluster.VolumeSettings;

import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;

import java.io.StringReader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * The parts of a kops cluster spec that concern etcd.
 *
 * @param configBase where kops writes the files that nodes read
 * @param backupStores the URL for each etcd cluster that names one
 * @param members by etcd cluster
 * @param backupIntervals for each etcd cluster that sets one
 * @param unmanaged the etcd clusters that run without etcd-manager, and so without S3 backups
 * @param ignored the names of etcd clusters that kops cannot have written
 */
public record ClusterSpec(
        Optional<String> configBase,
        Map<String, String> backupStores,
        Map<String, List<MemberSpec>> members,
        Map<String, Duration> backupIntervals,
        Set<String> unmanaged,
        List<String> ignored) {
    static final ClusterSpec EMPTY =
            new ClusterSpec(Optional.empty(), Map.of(), Map.of(), Map.of(), Set.of(), List.of());

    /** A duration as Go writes it, such as 1h30m0s. */
    private static final Pattern DURATION_PART =
            Pattern.compile("(\\d{1,9}(?:\\.\\d+)?)(h|m(?!s)|s)");

    public static ClusterSpec parse(String yaml) {
        Mapping spec = Mapping.parse(yaml).mapping("spec");
        Map<String, String> stores = new HashMap<>();
        Map<String, List<MemberSpec>> members = new HashMap<>();
        Map<String, Duration> intervals = new HashMap<>();
        Set<String> unmanaged = new HashSet<>();
        List<String> ignored = new ArrayList<>();
        for (Mapping etcd : spec.list("etcdClusters")) {
            if (!ValueForms.isEtcdName(etcd.name())) {
                ignored.add(etcd.name());
                continue;
            }
            etcd.mapping("manager")
                    .text("backupInterval")
                    .ifPresent(text -> intervals.put(etcd.name(), duration(text)));
            if (!usesManager(etcd, spec.text("kubernetesVersion").orElse(""))) {
                unmanaged.add(etcd.name());
            }
            etcd.mapping("backups")
                    .url("backupStore")
                    .ifPresent(url -> stores.put(etcd.name(), url));
            members.put(
                    etcd.name(),
                    etcd.list("etcdMembers").stream().map(ClusterSpec::member).toList());
        }
        return new ClusterSpec(
                spec.url("configBase"),
                Map.copyOf(stores),
                Map.copyOf(members),
                Map.copyOf(intervals),
                Set.copyOf(unmanaged),
                List.copyOf(ignored));
    }

    /** The default of the provider is that of kops 1.12.0 (pkg/model/components/etcd.go). */
    private static boolean usesManager(Mapping etcd, String kubernetes) {
        boolean isBefore112 = kubernetes.matches("v?1\\.(\\d|1[01])(\\D.*)?");
        return etcd.text("provider")
                .map(provider -> !provider.equalsIgnoreCase("Legacy"))
                .orElse(!isBefore112 || etcd.get("manager").isPresent());
    }

    private static Duration duration(String text) {
        double seconds = 0;
        for (MatchResult part : DURATION_PART.matcher(text).results().toList()) {
            int unit = Map.of("h", 3600, "m", 60, "s", 1).get(part.group(2));
            seconds += Double.parseDouble(part.group(1)) * unit;
        }
        return Duration.ofSeconds(Math.round(seconds));
    }

    /** The backup store that the spec names, otherwise the default of kops below this base. */
    String backupStore(String etcd, String base) {
        return backupStores.getOrDefault(etcd, base + "/backups/etcd/" + etcd);
    }

    private static MemberSpec member(Mapping member) {
        VolumeSettings volume =
                new VolumeSettings(
                        member.number("volumeSize"),
                        member.text("volumeType").orElse(""),
                        member.number("volumeIops"),
                        member.number("volumeThroughput"));
        return new MemberSpec(
                member.name(),
                member.text("instanceGroup").orElse(""),
                volume,
                member.text("encryptedVolume").map(Boolean::parseBoolean),
                member.text("kmsKeyId").orElse(""));
    }

    /** A YAML mapping. Scalars stay text, so that a member named "no" or "01" keeps its name. */
    private record Mapping(List<NodeTuple> entries) {
        private static final Mapping ABSENT = new Mapping(List.of());

        /**
         * Omits the parser's message, because it quotes the file, which may contain credentials.
         */
        static Mapping parse(String yaml) {
            try {
                Node root = new Yaml().compose(new StringReader(yaml));
                if (root == null) {
                    throw new DamagedFile("is empty");
                }
                return of(root);
            } catch (MarkedYAMLException malformed) {
                int line = malformed.getProblemMark().getLine() + 1;
                throw new DamagedFile("is not valid YAML (line " + line + ")");
            } catch (YAMLException malformed) {
                throw new DamagedFile("is not valid YAML");
            }
        }

        private static Mapping of(Node node) {
            return new Mapping(as(MappingNode.class, node).getValue());
        }

        private static <T extends Node> T as(Class<T> type, Node node) {
            if (!type.isInstance(node)) {
                int line = node.getStartMark().getLine() + 1;
                throw new DamagedFile(
                        "is not a cluster spec (unexpected value on line " + line + ")");
            }
            return type.cast(node);
        }

        private Optional<Node> get(String key) {
            for (NodeTuple entry : entries) {
                if (entry.getKeyNode() instanceof ScalarNode name && name.getValue().equals(key)) {
                    return Optional.of(entry.getValueNode())
                            .filter(value -> !value.getTag().equals(Tag.NULL));
                }
            }
            return Optional.empty();
        }

        Mapping mapping(String key) {
            return get(key).map(Mapping::of).orElse(ABSENT);
        }

        List<Mapping> list(String key) {
            List<Node> items =
                    get(key).map(node -> as(SequenceNode.class, node).getValue()).orElse(List.of());
            return items.stream().map(Mapping::of).toList();
        }

        Optional<String> text(String key) {
            return get(key).map(node -> as(ScalarNode.class, node).getValue());
        }

        Optional<String> url(String key) {
            return text(key).map(url -> url.replaceFirst("/$", ""));
        }

        int number(String key) {
            return text(key).map(VolumeSettings::number).orElse(0);
        }

        String name() {
            return text("name")
                    .orElseThrow(() -> new DamagedFile("has an unnamed etcd cluster or member"));
        }
    }
}
