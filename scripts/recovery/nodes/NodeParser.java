package scripts.recovery.nodes;

import account.Instance;

import scripts.recovery.state.LockHolder;
import scripts.recovery.state.Machine;
import scripts.recovery.state.Node;
import scripts.recovery.state.NodeMember;
import scripts.recovery.state.Reported;

import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Turns the output of {@code describe_node} in {@code runbooks/commands.sh} into a {@link Node}.
 */
public final class NodeParser {
    /** Seconds left, run, machine, start time and operator. */
    private static final Pattern LOCK =
            Pattern.compile("(-?\\d{1,12}) (\\S+) (\\S+) (\\d{1,12}) (\\S+)");

    private NodeParser() {}

    public static Node parse(
            Instance instance, Collection<String> etcds, NodeCommands.Output answer) {
        if (!answer.isSuccess()) {
            // Each failed login has a line of its own.
            String said =
                    String.join("; ", new LinkedHashSet<>(answer.messages()))
                            .replace(instance.id() + ": ", "");
            return Node.unread(
                    instance, said.isEmpty() ? "The node did not report its state." : said);
        }
        Fields fields = Fields.of(answer.data());
        try {
            Map<String, NodeMember> members = new TreeMap<>();
            for (String etcd : etcds) {
                members.put(etcd, new MemberParser(etcd, fields.below(etcd)).parse());
            }
            return new Node(
                    instance,
                    Reported.read(machine(fields)),
                    members,
                    VolumeParser.all(fields, members.values()));
        } catch (Fields.Incomplete incomplete) {
            return Node.unread(instance, incomplete.getMessage());
        }
    }

    private static Machine machine(Fields node) throws Fields.Incomplete {
        return new Machine(
                node.required("identified").isPresent(),
                node.required("booted").isPresent(),
                node.required("runtime").isPresent(),
                node.required("kubelet").equals(Optional.of("active")),
                node.optional("lacks_curl").isPresent(),
                node.optional("root_failed").isPresent(),
                node.required("api_server").isPresent(),
                node.optional("api_ready").isPresent(),
                Instant.ofEpochSecond(node.number("time")),
                Fields.words(node.required("etcd_versions")),
                node.required("lock").flatMap(NodeParser::lock),
                node.all("record").stream().findFirst(),
                node.required("temporary_key_user"));
    }

    private static Optional<LockHolder> lock(String line) {
        Matcher words = LOCK.matcher(line);
        if (!words.matches()) {
            return Optional.empty();
        }
        return Optional.of(
                new LockHolder(
                        Duration.ofSeconds(Long.parseLong(words.group(1))),
                        words.group(2),
                        words.group(3),
                        Instant.ofEpochSecond(Long.parseLong(words.group(4))),
                        words.group(5)));
    }
}
