package etcd;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Starts programs in a session of their own. Neither Ctrl-C nor a kill of the whole job reaches
 * them there.
 */
final class Apart {
    private static final boolean HAS_SESSIONS = hasSessions();

    private Apart() {}

    private static boolean hasSessions() {
        try {
            return new ProcessBuilder("setsid", "true").start().onExit().join().exitValue() == 0;
        } catch (IOException notOnLinux) {
            return false;
        }
    }

    /** A shell that runs this script. Without sessions it has at least a group of its own. */
    static ProcessBuilder shell(String script, List<String> arguments) {
        List<String> command = new ArrayList<>();
        if (HAS_SESSIONS) {
            command.addAll(List.of("setsid", "sh", "-c", script));
        } else {
            command.addAll(List.of("sh", "-c", "set -m\n(\n" + script + ") <&0 &\nwait $!"));
        }
        command.add("etcd-ops");
        command.addAll(arguments);
        return new ProcessBuilder(command);
    }
}
