package scripts.recovery.nodes;

import scripts.recovery.state.Halt;

import tags.ProblemCode;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Runs the functions of {@code runbooks/commands.sh} for {@link NodeQueries} and {@link
 * NodeActions}.
 */
public interface NodeCommands {
    /** With this variable, a function fails once it has printed nothing for so many seconds. */
    String LONGEST_SILENCE = "ETCD_OPS_SILENCE";

    /**
     * With this variable, a single function on a node fails unless its whole answer has arrived.
     */
    String FRAMED = "ETCD_OPS_FRAMED";

    /**
     * How a function has ended. The special codes are those of sysexits.h, which sh does not use.
     */
    enum Exit {
        SUCCESS,
        FAILURE,
        /** A wait has used a part of its time. */
        STILL_WAITING,
        /** etcd does not start from a member's files, through no fault of the node. */
        COPY_UNUSABLE,

        /** The function was abandoned, because a volume of its node hangs. */
        VOLUME_HANGS;

        static Exit of(int code) {
            return switch (code) {
                case 0 -> SUCCESS;
                case 65 -> COPY_UNUSABLE;
                case 75 -> STILL_WAITING;
                default -> FAILURE;
            };
        }
    }

    /**
     * The result of a function.
     *
     * @param data its stdout
     * @param messages its stderr, which is for people
     */
    record Output(Exit exit, List<String> data, List<String> messages) {
        boolean isSuccess() {
            return exit == Exit.SUCCESS;
        }

        /** Empty after a success. If a wait timed out, its last attempt has the cause. */
        Optional<String> failure() {
            if (isSuccess()) {
                return Optional.empty();
            }
            return Optional.of(
                    Stream.concat(data.stream(), messages.stream())
                            .filter(line -> !line.startsWith("Timed out after "))
                            .reduce((earlier, later) -> later)
                            .map(Output::withClockHint)
                            .orElse("no output"));
        }

        /** The SDK corrects a wrong clock for our own reads, and the AWS CLI does not. */
        private static String withClockHint(String line) {
            if (line.contains("(RequestExpired)")) {
                return line
                        + " Your AWS credentials have expired, unless this machine's clock is wrong: date -u";
            }
            boolean mayBeClock =
                    line.matches(
                            ".*\\((AuthFailure|InvalidSignatureException|RequestTimeTooSkewed)\\).*");
            return mayBeClock ? line + " Check this machine's clock: date -u" : line;
        }

        void haltIfFailed() throws Halt {
            if (!isSuccess()) {
                throw new Halt(ProblemCode.STEP_FAILED, failure().orElseThrow());
            }
        }
    }

    /**
     * @param variables added to the environment
     * @param call the function and its arguments
     * @param data gets each line of stdout
     * @param messages gets each line of stderr
     */
    Exit run(
            Map<String, String> variables,
            List<String> call,
            Consumer<String> data,
            Consumer<String> messages);

    /**
     * @param progress gets each line of both streams when it is printed
     */
    default Output run(
            Map<String, String> variables, List<String> call, Consumer<String> progress) {
        List<String> data = new ArrayList<>();
        List<String> messages = new ArrayList<>();
        return new Output(
                run(variables, call, progress.andThen(data::add), progress.andThen(messages::add)),
                data,
                messages);
    }

    default Output run(Map<String, String> variables, List<String> call) {
        return run(variables, call, line -> {});
    }

    /** For cleaning up, which Ctrl-C must not prevent. The result is ignored. */
    default void runDespiteInterrupt(Map<String, String> variables, List<String> call) {
        run(variables, call);
    }

    /** Calls a function of {@code runbooks/on-a-node.sh}. Each argument arrives as it is. */
    static List<String> onNode(String node, String function, String... arguments) {
        return call(List.of(arguments), "call_node", node, function);
    }

    /** The same, repeated if the connection drops. */
    static List<String> repeatablyOnNode(String node, String function, String... arguments) {
        return call(List.of(arguments), "call_node_repeatably", node, function);
    }

    /** The same, on all these nodes at once. */
    static List<String> onNodes(List<String> nodes, String function, String... arguments) {
        List<String> words = call(nodes, "call_nodes");
        words.addAll(call(List.of(arguments), "--", function));
        return words;
    }

    /** The words of a call that ends with a list, such as nodes. */
    static List<String> call(Collection<String> last, String... first) {
        List<String> words = new ArrayList<>(List.of(first));
        words.addAll(last);
        return words;
    }
}
