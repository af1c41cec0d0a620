package launcher;

import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The main class of the jar in a packaged catalog. The first argument names the command. */
public final class PackagedCommands {
    private static final int USAGE = 2;
    private static final Pattern SCRIPT = Pattern.compile("scripts/([A-Z][A-Za-z]*)\\.class");

    private PackagedCommands() {}

    public static void main(String[] args) throws Throwable {
        String name = args.length == 0 ? "help" : args[0];
        Map<String, String> classes = classesByCommand();
        if (classes.containsKey(name)) {
            run(classes.get(name), Arrays.copyOfRange(args, 1, args.length));
        } else if (List.of("help", "-h", "--help").contains(name)) {
            System.out.println("Usage: java -jar etcd-ops.jar COMMAND [OPTIONS]\n\nCommands:");
            classes.keySet().forEach(command -> System.out.println("  " + command));
        } else {
            System.err.println("Error: the first argument must be the name of a command.");
            System.err.println("Try: java -jar etcd-ops.jar verify-quorum-volumes");
            System.exit(USAGE);
        }
    }

    private static Map<String, String> classesByCommand() throws IOException {
        Map<String, String> classes = new TreeMap<>();
        try (JarFile jar = new JarFile(System.getProperty("java.class.path"))) {
            for (JarEntry entry : jar.stream().toList()) {
                Matcher script = SCRIPT.matcher(entry.getName());
                if (script.matches()) {
                    String command = script.group(1).replaceAll("(?<=.)[A-Z]", "-$0");
                    classes.put(command.toLowerCase(Locale.ROOT), "scripts." + script.group(1));
                }
            }
        }
        return classes;
    }

    private static void run(String script, String[] args) throws Throwable {
        MethodType type = MethodType.methodType(void.class, String[].class);
        MethodHandles.publicLookup()
                .findStatic(Class.forName(script), "main", type)
                .invokeExact(args);
    }
}
