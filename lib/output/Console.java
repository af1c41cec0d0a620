package output;

import cluster.CommandWords;
import java.io.File;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Scanner;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import picocli.CommandLine;
import process.ExitCode;
import process.Daemon;
import process.Stop;
import report.Outcome;
import report.RowText;
import report.TerminalText;

/** What a command has around it: its streams, whether they are terminals, the environment and the time. */
public record Console(
        PrintStream out, PrintStream err, boolean outIsTerminal, boolean errIsTerminal, Map<String, String> env,
        InstantSource time, Verbosity verbosity) {
    /** Which progress messages are printed. */
    public enum Verbosity { ALL, WITHOUT_ROUTINE, NONE }

    private static final int TEXT_WIDTH = 80;
    /** A terminal that nobody sees may say that it has no columns. */
    private static final int LEAST_WIDTH = 40;
    private static final int HANGING = 4;
    /** A plan that waits for its answer holds copies of every Secret. */
    private static final Duration LONGEST_QUESTION = Duration.ofMinutes(30);
    private static final Pattern COMMAND = Pattern.compile("\\b(jbang|aws|kubectl|commands\\.sh|on_node) | --\\S+ .*--");

    public Console {
        err = err instanceof Stderr ? err : new Stderr(err); // consoles of one terminal share its progress bar
    }

    public Console(PrintStream out, PrintStream err, boolean outIsTerminal, boolean errIsTerminal, Map<String, String> env,
                   InstantSource time) {
        this(out, err, outIsTerminal, errIsTerminal, env, time, Verbosity.ALL);
    }

    /** The same without progress messages. */
    public Console quiet() {
        return new Console(out, err, outIsTerminal, errIsTerminal, env, time, Verbosity.NONE);
    }

    public boolean isQuiet() {
        return verbosity == Verbosity.NONE;
    }

    /** Progress that every step of a recovery would repeat. */
    public void routine(String step) {
        if (verbosity == Verbosity.ALL) {
            progress(step);
        }
    }

    public void progress(String step) {
        if (!isQuiet()) {
            wrapped(step).forEach(err::println);
        }
    }

    /** Draws no more progress bars, so that the report can be printed while other threads still work. */
    public void endProgressBars() {
        stderr().endBars();
    }

    Stderr stderr() {
        return (Stderr) err;
    }

    /** On a terminal no word is broken. A line with a command stays whole, so that it can be pasted. */
    private List<String> wrapped(String line) {
        if (!errIsTerminal || line.length() <= LEAST_WIDTH || COMMAND.matcher(line).find()) {
            return List.of(line);
        }
        return RowText.hanging(line, width(true), HANGING);
    }

    /** A line for stdout. On a terminal it is broken between words, and continues with this further indentation. */
    public List<String> fitted(String line, int hanging) {
        return outIsTerminal ? RowText.hanging(line, width(), hanging) : List.of(line);
    }

    public static Console system() {
        return new Console(new Stdout(new FileOutputStream(FileDescriptor.out)),
                new PrintStream(new FileOutputStream(FileDescriptor.err), true, StandardCharsets.UTF_8), isTerminal(1),
                isTerminal(2), System.getenv(), InstantSource.system());
    }

    /** Remembers why it could not be written, which PrintStream does not. */
    private static final class Stdout extends PrintStream {
        private IOException failure;
        private boolean begun;

        Stdout(OutputStream out) {
            super(out, true, StandardCharsets.UTF_8);
        }

        @Override
        public void write(byte[] bytes, int from, int length) {
            try {
                out.write(bytes, from, length);
                begun = true;
            } catch (IOException e) {
                failure = e;
                setError();
            }
        }
    }

    /** Java only knows whether stdin and stdout both are a terminal; Linux says it of each. */
    private static boolean isTerminal(int descriptor) {
        try {
            String target = Files.readSymbolicLink(Path.of("/proc/self/fd/" + descriptor)).toString();
            return target.startsWith("/dev/pts/") || target.startsWith("/dev/tty") || target.equals("/dev/console");
        } catch (IOException | UnsupportedOperationException e) {
            return isTerminalByShell(descriptor);
        }
    }

    private static boolean isTerminalByShell(int descriptor) {
        try {
            return ExitCode.of(new ProcessBuilder("/bin/sh", "-c", "test -t " + descriptor).inheritIO().start()) == 0;
        } catch (IOException noShell) {
            return false;
        }
    }

    /** Whether a person can answer a question. */
    public boolean isInteractive() {
        return outIsTerminal && errIsTerminal && isTerminal(0);
    }

    /** The answer that is typed on the terminal. Empty after Ctrl-C or Ctrl-D, or if nobody answers. */
    public String ask(String question, InputStream keyboard, Stop stop) {
        CompletableFuture<String> answer = new CompletableFuture<>();
        err.println();
        err.print(question);
        Daemon.of("question", () -> {
            Scanner typed = new Scanner(keyboard, StandardCharsets.UTF_8);
            answer.complete(typed.hasNextLine() ? typed.nextLine().strip() : "");
        }).start();
        if (!stop.poll(LONGEST_QUESTION, List.of(Duration.ofMillis(100)), answer::isDone) && !stop.isAsked()) {
            err.println();
            err.println("No answer within " + LONGEST_QUESTION.toMinutes() + " minutes. Run the command again.");
        }
        return answer.getNow("");
    }

    /** The two lines of a foreseen failure: what was being done and what went wrong, and a whole command line that helps. */
    public void error(String what, String tryCommand) {
        // On a terminal no word is broken. Whoever reads a file or a pipe goes by the lines.
        String error = "Error: " + what;
        (errIsTerminal ? RowText.broken(error, width(true)) : List.of(error)).forEach(err::println);
        err.println("Try: " + tryCommand);
    }

    /**
     * Why stdout could not be written; empty where it was.
     *
     * @param forPeople whether the text is no document. Who ends {@code | head} has seen as much of it as was wanted, so that
     *                  is no failure. A reader that took nothing at all has seen nothing.
     */
    public Optional<String> outFailure(boolean forPeople) {
        if (!out.checkError()) {
            return Optional.empty();
        }
        String why = out instanceof Stdout stdout && stdout.failure != null ? stdout.failure.getMessage() : "the stream is closed";
        boolean hasSeenEnough = out instanceof Stdout stdout && stdout.begun && why.contains("Broken pipe");
        return forPeople && hasSeenEnough ? Optional.empty() : Optional.of(why);
    }

    /** Runs a command that prints a text for people, and makes no report. */
    public int run(CommandLine command, String... args) {
        Launcher launcher = Launcher.of(env);
        String name = launcher.command(command.getCommandName());
        StringWriter help = new StringWriter();
        command.setExpandAtFiles(false).setOut(new PrintWriter(help, true)).setParameterExceptionHandler((wrong, given) -> {
            error(wrong.getMessage().lines().findFirst().orElse("invalid usage"), name + " --help");
            return Outcome.USAGE;
        });
        int code = command.execute(args);
        out.print(launcher.inWords(help.toString()));
        return ended(code, name + " " + CommandWords.quoted(List.of(args)));
    }

    /** The exit code of a command that only printed a text for people: not 0 where nobody can have read the text. */
    public int ended(int code, String commandLine) {
        Optional<String> failure = outFailure(true);
        failure.ifPresent(why -> error("writing to stdout: " + why, commandLine + " >&2"));
        return code == 0 && failure.isPresent() ? Outcome.UNKNOWN.exitCode() : code;
    }

    /** How many characters a line of a text may have. Long lines are hard to read, however wide the terminal is. */
    public int width() {
        return width(outIsTerminal);
    }

    int width(boolean isTerminal) {
        int columns = isTerminal ? number(env.getOrDefault("COLUMNS", terminalWidth())) : 0;
        return columns < LEAST_WIDTH ? TEXT_WIDTH : Math.min(TEXT_WIDTH, columns);
    }

    /** Java does not know it, and shells keep COLUMNS to themselves. */
    private static String terminalWidth() {
        try {
            Process stty = new ProcessBuilder("stty", "size").redirectInput(new File("/dev/tty"))
                    .redirectError(ProcessBuilder.Redirect.DISCARD).start();
            return new String(stty.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip().replaceFirst(".* ", "");
        } catch (IOException noTerminal) {
            return "";
        }
    }

    private static int number(String text) {
        return text.matches("\\d{1,5}") ? Integer.parseInt(text) : 0;
    }

    /** Text in a colour, as the numbers of a terminal have it, where stdout shows colours. */
    public String painted(String text, String colour) {
        return TerminalText.painted(hasColour(), text, colour);
    }

    public boolean hasColour() {
        return outIsTerminal && env.getOrDefault("NO_COLOR", "").isEmpty() && !"dumb".equals(env.get("TERM"));
    }
}
