package scripts.recovery.nodes;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Collects what {@code framed} in {@code runbooks/on-a-node.sh} prints. Only its last attempt
 * counts.
 */
final class Frame implements Consumer<String> {
    private final List<String> lines = new ArrayList<>();
    private boolean hasBegun;
    private boolean isWhole;

    @Override
    public void accept(String line) {
        switch (line) {
            case "--- answer" -> {
                lines.clear();
                hasBegun = true;
                isWhole = false;
            }
            case "--- end" -> isWhole = hasBegun;
            default -> lines.add(line);
        }
    }

    /** Passes on a whole answer. One that was cut short is a failure, whatever its exit status. */
    NodeCommands.Exit unwrap(
            NodeCommands.Exit exit, Consumer<String> data, Consumer<String> messages) {
        if (isWhole) {
            lines.forEach(data);
            return exit;
        }
        if (exit == NodeCommands.Exit.FAILURE || exit == NodeCommands.Exit.VOLUME_HANGS) {
            return exit;
        }
        messages.accept("The node's answer was cut short");
        return NodeCommands.Exit.FAILURE;
    }
}
