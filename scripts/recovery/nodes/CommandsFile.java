package scripts.recovery.nodes;

import output.Launcher;

import process.Stop;

import scripts.recovery.nodes.NodeCommands.Exit;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Runs {@code runbooks/commands.sh} in a shell, as the runbooks do.
 *
 * <p>No signal ends a process that waits for a hanging volume. So if a function is silent for long,
 * the nodes are probed, and it is abandoned if a volume hangs.
 */
public final class CommandsFile implements NodeCommands, AutoCloseable {
    private static final String COMMANDS = "runbooks/commands.sh";

    /** The functions report progress while they wait, but a command on a node can hang. */
    private static final Duration USUAL_SILENCE = Duration.ofMinutes(45);

    /** After each such silence, the nodes are asked whether a volume hangs. */
    private static final Duration PROBED_AFTER = Duration.ofSeconds(30);

    private static final String PROBE = "hanging_volumes";

    private final Map<String, String> env;
    private final Stop stop;
    private String script = "";
    private Optional<Path> sshSession = Optional.empty();

    public CommandsFile(Map<String, String> env, Stop stop) {
        this.env = Map.copyOf(env);
        this.stop = stop;
    }

    @Override
    public Exit run(
            Map<String, String> variables,
            List<String> call,
            Consumer<String> data,
            Consumer<String> messages) {
        if (!variables.containsKey(FRAMED)) {
            return run(variables, call, data, messages, stop);
        }
        Frame frame = new Frame();
        return frame.unwrap(run(variables, call, frame, messages, stop), data, messages);
    }

    @Override
    public void runDespiteInterrupt(Map<String, String> variables, List<String> call) {
        run(variables, call, line -> {}, line -> {}, new Stop());
    }

    /** Closes the ssh connections, also after Ctrl-C. */
    @Override
    public void close() {
        if (sshSession.isPresent()) {
            runDespiteInterrupt(Map.of(), List.of("close_ssh_session"));
        }
    }

    /** The folder through which all functions share one connection per node. */
    private synchronized Path sshSession() throws IOException {
        if (sshSession.isEmpty()) {
            sshSession = Optional.of(Files.createTempDirectory(Path.of("/tmp"), "etcd-ops-ssh."));
        }
        return sshSession.get();
    }

    private Exit run(
            Map<String, String> variables,
            List<String> call,
            Consumer<String> data,
            Consumer<String> messages,
            Stop until) {
        try {
            List<String> command = new ArrayList<>(List.of("sh", script()));
            command.addAll(call);
            ProcessBuilder builder = new ProcessBuilder(command);
            builder.redirectInput(new File("/dev/null")).environment().clear();
            builder.environment().putAll(env);
            builder.environment().putAll(variables);
            builder.environment().put("ETCD_OPS_SSH", sshSession().toString());
            Watchdog watchdog = silence -> whyGiveUp(variables, call, silence, until, messages);
            return until.isAsked()
                    ? Exit.FAILURE
                    : await(builder.start(), new Lines(data), new Lines(messages), watchdog, until);
        } catch (IOException e) {
            messages.accept("Cannot run " + COMMANDS + ": " + e.getMessage());
            return Exit.FAILURE;
        } catch (InterruptedException e) {
            stop.ask();
            return Exit.FAILURE;
        }
    }

    /** Decides whether a silent function is abandoned. */
    private interface Watchdog {
        Optional<Exit> after(Duration silence);
    }

    /**
     * No signal ends a process that waits for a hanging volume, so a time limit there is no help.
     */
    private Optional<Exit> whyGiveUp(
            Map<String, String> variables,
            List<String> call,
            Duration silence,
            Stop until,
            Consumer<String> messages) {
        List<String> nodes = call.stream().filter(word -> word.startsWith("i-")).toList();
        List<String> hanging = new ArrayList<>();
        if (!nodes.isEmpty() && !call.contains(PROBE)) {
            Map<String, String> limited = new HashMap<>(variables);
            limited.put(LONGEST_SILENCE, Long.toString(PROBED_AFTER.toSeconds()));
            run(limited, NodeCommands.call(nodes, PROBE), hanging::add, line -> {}, until);
            hanging.removeIf(line -> !line.startsWith("vol-"));
        }
        if (!hanging.isEmpty()) {
            messages.accept(String.join(" and ", hanging) + " hangs");
            return Optional.of(Exit.VOLUME_HANGS);
        }
        long limit =
                Optional.ofNullable(variables.get(LONGEST_SILENCE))
                        .map(Long::valueOf)
                        .orElse(USUAL_SILENCE.toSeconds());
        if (silence.toSeconds() < limit) {
            return Optional.empty();
        }
        messages.accept("no answer within " + silence.toSeconds() + " s");
        return Optional.of(Exit.FAILURE);
    }

    /** Does not wait for the end of the output, because an ssh control master keeps it open. */
    private static Exit await(
            Process process, Lines data, Lines messages, Watchdog watchdog, Stop stop)
            throws IOException, InterruptedException {
        long heardAt = System.nanoTime();
        long checkedAt = heardAt;
        try (data;
                messages) {
            while (!stop.isAsked()) {
                boolean hasEnded = process.waitFor(100, TimeUnit.MILLISECONDS);
                if (pass(process.getInputStream(), data) + pass(process.getErrorStream(), messages)
                        > 0) {
                    heardAt = System.nanoTime();
                    checkedAt = heardAt;
                }

                if (hasEnded) {
                    return Exit.of(process.exitValue());
                }
                if (System.nanoTime() - checkedAt > PROBED_AFTER.toNanos()) {
                    Optional<Exit> end =
                            watchdog.after(Duration.ofNanos(System.nanoTime() - heardAt));
                    if (end.isPresent()) {
                        return end.get();
                    }
                    checkedAt = System.nanoTime();
                }
            }
            return Exit.FAILURE;
        } finally {
            List<ProcessHandle> children = process.descendants().toList();
            process.destroy();
            children.forEach(ProcessHandle::destroy);
        }
    }

    /** Returns how many bytes were waiting. */
    private static int pass(InputStream from, Lines to) throws IOException {
        byte[] waiting = from.readNBytes(from.available());
        to.write(waiting);
        return waiting.length;
    }

    /** A command that was started from a catalog has no clone, and carries the files in its jar. */
    private synchronized String script() throws IOException {
        if (script.isEmpty()) {
            boolean isInJar = CommandsFile.class.getResource("/" + COMMANDS) != null;
            script = isInJar ? extract() : Launcher.pathOf(COMMANDS, env);
        }
        return script;
    }

    private static String extract() throws IOException {
        Path folder = Files.createTempDirectory("etcd-ops");
        folder.toFile().deleteOnExit();
        Files.createDirectory(folder.resolve("runbooks")).toFile().deleteOnExit();
        for (String name : List.of(COMMANDS, "runbooks/on-a-node.sh")) {
            try (InputStream file = CommandsFile.class.getResourceAsStream("/" + name)) {
                Files.copy(file, folder.resolve(name));
                folder.resolve(name).toFile().deleteOnExit();
            }
        }
        return folder.resolve(COMMANDS).toString();
    }
}
