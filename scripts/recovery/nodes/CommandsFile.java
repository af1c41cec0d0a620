package scripts.recovery.nodes;

import process.Stop;

import report.Launcher;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Runs {@code runbooks/commands.sh} in a shell, as the printed recovery steps do. */
public final class CommandsFile implements NodeCommands, AutoCloseable {
    private static final String COMMANDS = "runbooks/commands.sh";

    /** The functions report progress while they wait, but a command on a node can hang. */
    private static final Duration LONGEST_SILENCE = Duration.ofMinutes(45);

    private final Map<String, String> env;
    private final Stop stop;
    private String script = "";
    private Optional<Path> sshSession = Optional.empty();

    public CommandsFile(Map<String, String> env, Stop stop) {
        this.env = Map.copyOf(env);
        this.stop = stop;
    }

    @Override
    public Exit run(Map<String, String> variables, List<String> call, Consumer<String> output) {
        return run(variables, call, output, stop);
    }

    @Override
    public void runDespiteInterrupt(Map<String, String> variables, List<String> call) {
        run(variables, call, line -> {}, new Stop());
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
            Map<String, String> variables, List<String> call, Consumer<String> output, Stop until) {
        try {
            List<String> command = new ArrayList<>(List.of("sh", script()));
            command.addAll(call);
            ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
            builder.redirectInput(new File("/dev/null")).environment().clear();
            builder.environment().putAll(env);
            builder.environment().putAll(variables);
            builder.environment().put("ETCD_OPS_SSH", sshSession().toString());
            return until.isAsked()
                    ? Exit.FAILURE
                    : await(builder.start(), new Lines(output), until);
        } catch (IOException e) {
            output.accept("Cannot run " + COMMANDS + ": " + e.getMessage());
            return Exit.FAILURE;
        } catch (InterruptedException e) {
            stop.ask();
            return Exit.FAILURE;
        }
    }

    /** Does not wait for the end of the output, because an ssh control master keeps it open. */
    private static Exit await(Process process, Lines output, Stop stop)
            throws IOException, InterruptedException {
        long deadline = System.nanoTime() + LONGEST_SILENCE.toNanos();
        InputStream printed = process.getInputStream();
        try (output) {
            boolean hasEnded = false;
            while (!hasEnded && !stop.isAsked() && System.nanoTime() < deadline) {
                hasEnded = process.waitFor(100, TimeUnit.MILLISECONDS);
                if (printed.available() > 0) {
                    deadline = System.nanoTime() + LONGEST_SILENCE.toNanos();
                }
                output.write(printed.readNBytes(printed.available()));
            }
            return hasEnded ? Exit.of(process.exitValue()) : Exit.FAILURE;
        } finally {
            List<ProcessHandle> children = process.descendants().toList();
            process.destroy();
            children.forEach(ProcessHandle::destroy);
        }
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
