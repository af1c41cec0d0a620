package store;

import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.reader.UnicodeReader;

import java.io.ByteArrayInputStream;
import java.util.List;
import java.util.Optional;

/**
 * A mapping in one of kops' YAML files. A scalar gets its type only on request, so that a member
 * named "no" or "01" keeps its name.
 */
record YamlMapping(List<NodeTuple> entries) {
    private static final YamlMapping ABSENT = new YamlMapping(List.of());

    /** Omits the parser's message, because it quotes the file, which may contain credentials. */
    static YamlMapping parse(byte[] yaml) {
        LoaderOptions options = new LoaderOptions();
        options.setMergeOnCompose(true);
        try {
            Node root =
                    new Yaml(options).compose(new UnicodeReader(new ByteArrayInputStream(yaml)));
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

    private static YamlMapping of(Node node) {
        return new YamlMapping(as(MappingNode.class, node).getValue());
    }

    private static <T extends Node> T as(Class<T> type, Node node) {
        if (!type.isInstance(node)) {
            throw unexpected(node);
        }
        return type.cast(node);
    }

    private static DamagedFile unexpected(Node node) {
        int line = node.getStartMark().getLine() + 1;
        return new DamagedFile("is not a cluster spec (unexpected value on line " + line + ")");
    }

    /** kops ignores the case of the keys in its own configuration file. */
    private Optional<Node> get(String key) {
        for (NodeTuple entry : entries) {
            if (entry.getKeyNode() instanceof ScalarNode name
                    && name.getValue().equalsIgnoreCase(key)) {
                return Optional.of(entry.getValueNode())
                        .filter(value -> !value.getTag().equals(Tag.NULL));
            }
        }
        return Optional.empty();
    }

    boolean has(String key) {
        return get(key).isPresent();
    }

    YamlMapping mapping(String key) {
        return get(key).map(YamlMapping::of).orElse(ABSENT);
    }

    List<YamlMapping> list(String key) {
        List<Node> items =
                get(key).map(node -> as(SequenceNode.class, node).getValue()).orElse(List.of());
        return items.stream().map(YamlMapping::of).toList();
    }

    Optional<String> text(String key) {
        return get(key).map(node -> as(ScalarNode.class, node).getValue());
    }

    Optional<String> url(String key) {
        return text(key).map(url -> url.replaceFirst("/$", ""));
    }

    /** Empty if the key is missing, or its value has another type. */
    <T> Optional<T> value(String key, Class<T> type) {
        return get(key).map(node -> new Scalars().valueOf(as(ScalarNode.class, node)))
                .filter(type::isInstance)
                .map(type::cast);
    }

    /** Makes the library's conversion of one scalar accessible. */
    private static final class Scalars extends SafeConstructor {
        Scalars() {
            super(new LoaderOptions());
        }

        Object valueOf(ScalarNode node) {
            try {
                return constructObject(node);
            } catch (YAMLException | NumberFormatException malformed) {
                throw unexpected(node);
            }
        }
    }
}
