package launcher;

import java.lang.reflect.InvocationTargetException;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The main class of the jar in a packaged catalog. The first argument names the command. */
public final class PackagedCommands {
    private static final int USAGE = 2;

    private static final List<String> SCRIPTS =
            List.of(
                    "SnapshotAll",
                    "VerifyQuorumVolumes",
                    "VerifySnapshots",
                    "PruneSnapshots",
                    "RestoreVolume",
                    "FixTags",
                    "CopySnapshots",
                    "InspectSnapshot",
                    "Scheduled",
                    "PracticeCloud",
                    "GameDay",
                    "Completion");

    private PackagedCommands() {}

    public static void main(String[] args) throws Throwable {
        String name = args.length == 0 ? "help" : args[0];
        Optional<String> script =
                SCRIPTS.stream().filter(each -> commandOf(each).equals(name)).findFirst();
        if (script.isPresent()) {
            run(script.get(), Arrays.copyOfRange(args, 1, args.length));
        } else if (List.of("help", "-h", "--help").contains(name)) {
            System.out.println("Usage: java -jar etcd-ops.jar COMMAND [OPTIONS]\n\nCommands:");
            SCRIPTS.forEach(each -> System.out.println("  " + commandOf(each)));
        } else {
            System.err.println("Error: this jar contains all commands. Name one first.");
            System.err.println("Try: java -jar etcd-ops.jar verify-quorum-volumes");
            System.exit(USAGE);
        }
    }

    private static String commandOf(String script) {
        return script.replaceAll("(?<=.)[A-Z]", "-$0").toLowerCase(Locale.ROOT);
    }

    private static void run(String script, String[] args) throws Throwable {
        try {
            Class.forName("scripts." + script)
                    .getMethod("main", String[].class)
                    .invoke(null, (Object) args);
        } catch (InvocationTargetException thrown) {
            throw thrown.getCause();
        }
    }
}
