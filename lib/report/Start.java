package report;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.InvocationTargetException;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Where a command begins that JBang starts. The commands are in no package, and {@code jar} takes
 * no such main class for a jar that holds the libraries as well. So a script that is built by
 * itself puts its own source into its jar, and this class begins the command of that source.
 */
public final class Start {
    /** The property with the class of the command, once that is known. */
    static final String COMMAND = "etcd-ops.command";

    private static final String SOURCE = "/etcd-ops-command";

    private Start() {}

    public static void main(String[] args) throws Throwable {
        String named = System.getProperty(COMMAND);
        begin(named == null ? ofSource() : named, args);
    }

    /** Runs the command of this class, in a Java with an archive where there is one. */
    public static void begin(String command, String[] args) throws Throwable {
        System.setProperty(COMMAND, command);
        Long relay = Long.getLong(Relay.PROCESS);
        if (relay == null) {
            ClassArchive.handOver(command, args);
        } else {
            Relay.endWith(relay);
        }
        try {
            Class.forName(command).getMethod("main", String[].class).invoke(null, (Object) args);
        } catch (InvocationTargetException thrown) {
            throw thrown.getCause();
        }
    }

    /** Whether this jar starts the command of this name. */
    static boolean isCommand(String name) {
        return name.replace("-", "").equalsIgnoreCase(System.getProperty(COMMAND));
    }

    private static String ofSource() throws IOException {
        try (InputStream in = Start.class.getResourceAsStream(SOURCE)) {
            String source = in == null ? "" : new String(in.readAllBytes(), StandardCharsets.UTF_8);
            Matcher type = Pattern.compile("(?m)^public final class (\\w+)").matcher(source);
            if (!type.find()) {
                throw new IOException(SOURCE + " of this jar holds no command");
            }
            return type.group(1);
        }
    }
}
