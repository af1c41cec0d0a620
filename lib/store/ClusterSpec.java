package store;

import cluster.MemberSpec;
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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The parts of a kops cluster spec that concern etcd.
 *
 * @param configBase where kops writes the files that nodes read
 * @param backupStores the URL for each etcd cluster that names one
 * @param members by etcd cluster
 */
public record ClusterSpec(
        Optional<String> configBase,
        Map<String, String> backupStores,
        Map<String, List<MemberSpec>> members) {
    static final ClusterSpec EMPTY = new ClusterSpec(Optional.empty(), Map.of(), Map.of());

    public static ClusterSpec parse(String yaml) {
        Mapping spec = Mapping.parse(yaml).mapping("spec");
        Map<String, String> stores = new HashMap<>();
        Map<String, List<MemberSpec>> members = new HashMap<>();
        for (Mapping etcd : spec.list("etcdClusters")) {
            etcd.mapping("backups")
                    .url("backupStore")
                    .ifPresent(url -> stores.put(etcd.name(), url));
            members.put(
                    etcd.name(),
                    etcd.list("etcdMembers").stream().map(ClusterSpec::member).toList());
        }
        return new ClusterSpec(spec.url("configBase"), Map.copyOf(stores), Map.copyOf(members));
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
                member.text("encryptedVolume").orElse("").equals("true"),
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
