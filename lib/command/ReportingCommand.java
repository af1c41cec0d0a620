package command;

import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

import com.fasterxml.jackson.core.util.DefaultIndenter;
import com.fasterxml.jackson.core.util.DefaultPrettyPrinter;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import cluster.CommandWords;
import cluster.Problem;
import cluster.ProblemCode;
import process.Clock;
import process.Daemon;
import process.Stop;
import report.Console;
import report.Foreseen;
import report.HelpFooter;
import report.HelpLayout;
import report.Launcher;
import report.Outcome;
import report.Report;
import report.ReportLine;
import report.ReportView;
import report.RowText;
import report.TerminalText;

/**
 * The run of every command: parse, work, print one report, end with its code. A command only finds, decides and fills the
 * report. A command throws whatever goes wrong; only this class turns that into lines and codes.
 */
@Command(
        mixinStandardHelpOptions = true,
        version = "etcd-ops " + Report.TOOL_VERSION,
        sortOptions = false)

public abstract class ReportingCommand {
    /** How long Ctrl-C waits for calls that are under way, so that what they did is in the report. */
    private static final int LAST_CALLS_S = 10;

    /** With these a command answers at once, and asks nobody. */
    private static final Set<String> ABOUT_ITSELF = Set.of("-h", "--help", "-V", "--version", "--iam-policy");

    private enum Output { table, json, line }

    @Option(names = {"-o", "--output"}, paramLabel = "table|json|line",
            description = "the output format; line prints the status, counts and next step on one line (default: table on a terminal, "
                    + "otherwise json)")
    private Output output;

    @Option(names = {"-q", "--quiet"},
            description = "print only problems, for schedulers that email the output: no progress messages, and no report on exit code 0 "
                    + "unless --output is given; what endangers a recovery goes to stderr")
    private boolean isQuiet;

    @Option(names = {"-v", "--verbose"}, description = "in table output, also show details and general notes")
    private boolean isVerbose;

    @Option(names = "--report", paramLabel = "FILE", description = "also write the JSON report to this file")
    private Path reportFile;

    @Spec
    private CommandSpec spec;

    private Stop stop = new Stop();
    private final CountDownLatch ended = new CountDownLatch(1);
    private Console console;
    private Report report;
    /** Whether the two lines of a failure stand on the same terminal, and the table would say nothing else. */
    private boolean isSaid;
    private Invocation invocation;

    /** Finds, decides, fills the report; returns how the command ended. Throws {@link Foreseen} when it cannot go on. */
    protected abstract Outcome work();

    /** The variables of the environment, as whoever set them means them. */
    protected Map<String, String> meant(Map<String, String> env) {
        return env;
    }

    /** Throws {@link #wrongUsage} when options do not fit together. Nothing is begun yet. */
    protected void checkUsage() {
    }

    /** Loads what the run will need, while the command line is parsed. */
    protected void warmUp(String[] args) {
    }

    /** The foreseen failure that another exception stands for; empty for a bug. */
    protected Optional<Foreseen> foreseen(RuntimeException failure) {
        return Optional.empty();
    }

    /** Adds the fields that only this command's report has. */
    protected void fill(ObjectNode json) {
    }

    /** The human view of the report. */
    protected void table(PrintWriter out) {
        RowText text = new RowText(out, console.hasColour(), console.width());
        ReportView view = new ReportView(report, isVerbose);
        text.headline(report);
        view.first().forEach(text::print);
        details(out);
        view.found().forEach(text::print);
        view.next().forEach(text::print); // A terminal shows the end of a text.
    }

    /** What only this command's table has, below its first line. */
    protected void details(PrintWriter out) {
    }

    /** The report as one HTML page. A command with {@link PageOptions} overrides it. */
    protected String page() {
        throw new UnsupportedOperationException(name() + " has no HTML report");
    }

    /** Answers a question about the command itself, such as a list of names. If it did, there is no work and no report. */
    protected boolean answers(PrintStream out) {
        return false;
    }

    protected final ParameterException wrongUsage(String message) {
        return new ParameterException(spec.commandLine(), message);
    }

    protected final boolean isVerbose() {
        return isVerbose;
    }

    protected final boolean showsTable() {
        return output == null ? console.outIsTerminal() : output == Output.table;
    }

    protected final Console console() {
        return console;
    }

    protected final Report report() {
        return report;
    }

    protected final Stop stop() {
        return stop;
    }

    protected final String name() {
        return spec.name();
    }

    protected final Invocation invocation() {
        return invocation;
    }

    /** How the user started this command. */
    protected final Launcher launcher() {
        return Launcher.of(console.env());
    }

    /** A step that has become true. */
    protected final void say(String step) {
        console.progress(step);
    }

    /** The same for refusals whose hint is a whole command. */
    protected final Foreseen refuse(List<Problem> refusals) {
        return refuse(refusals, refusals.get(0).hint());
    }

    /** Reports every refusal; the first one is the error. */
    protected final Foreseen refuse(List<Problem> refusals, String tryCommand) {
        List<Problem> problems = refusals.stream().distinct().toList();
        problems.forEach(report::add);
        int more = problems.size() - 1;
        Problem first = problems.get(0);
        return new Foreseen(Outcome.REFUSED, first, "refused" + (first.resource().isEmpty() ? "" : " on " + first.resource())
                + ": " + first.code() + ": " + first.summary() + (more == 0 ? "" : " (" + more + " more in the report)"),
                tryCommand);
    }

    /** Runs as a process: Ctrl-C still prints the report, and the process ends with the command's code. */
    public static void main(ReportingCommand command, String[] args) {
        Thread onSignal = new Thread(command::interrupted, "interrupted");
        Runtime.getRuntime().addShutdownHook(onSignal);
        warmUp(command, args);
        int code = command.run(args, Console.system());
        try {
            Runtime.getRuntime().removeShutdownHook(onSignal);
        } catch (IllegalStateException ending) {
            return; // A signal came: the JVM ends with the signal's code once its hooks are through.
        }
        System.exit(code);
    }

    /** Start-up is most of a short run, so what is needed later is loaded while the command line is parsed. */
    private static void warmUp(ReportingCommand command, String[] args) {
        if (!Collections.disjoint(List.of(args), ABOUT_ITSELF)) {
            return;
        }
        Thread thread = Daemon.of("warm-up", () -> {
            command.warmUp(args);
            json(new Report("warm-up", InstantSource.system()).json());
        });
        thread.setUncaughtExceptionHandler((t, e) -> { }); // What fails here fails again when it is needed, and is said then.
        thread.start();
    }

    private void interrupted() {
        stop.ask();
        try {
            if (!ended.await(LAST_CALLS_S, TimeUnit.SECONDS) && report != null) {
                print(Outcome.INTERRUPTED);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Runs as a step of another command, whose Ctrl-C stops this one too. */
    public final Report runWithin(Stop outer, List<String> args, Console around) {
        stop = outer;
        run(args.toArray(String[]::new), around);
        return Objects.requireNonNull(report, () -> "wrong usage of " + name() + ": " + args);
    }

    public final int run(String[] typed, Console around) {
        console = around.with(meant(around.env()));
        CommandLine line = new CommandLine(this).setExpandAtFiles(false);
        String[] args = Typed.Words.meant(line.getCommandSpec(), typed);
        stop.goBy(Clock.of(console.time()));
        invocation = new Invocation(spec, args, console.env());
        try {
            line.parseArgs(args);
            console = isQuiet ? console.quiet() : console;
            boolean answered = true;
            if (line.isUsageHelpRequested()) {
                console.out().print(launcher().inWords(HelpFooter.installIn(HelpLayout.installIn(line)).getUsageMessage()));
            } else if (line.isVersionHelpRequested()) {
                line.printVersionHelp(console.out());
            } else {
                answered = answers(console.out());
            }
            if (answered) {
                return console.ended(0, invocation.again(List.of(args)));
            }
            checkFiles();
            checkUsage();
            return runParsed();
        } catch (ParameterException e) {
            Optional<String> planning = invocation.insteadOfDryRun();
            if (planning.isPresent()) {
                console.error(name() + " has no --dry-run, because planning is the default", planning.get());
                return Outcome.USAGE;
            }
            String message = e.getMessage();
            for (String arg : args) {
                String word = arg.replaceFirst("^--?[a-z-]+=", "");
                message = message.replace(word, TerminalText.withoutPassword(word));
            }
            Optional<List<String>> meant = Typed.Words.respelt(e, List.of(args));
            console.error(message.lines().findFirst().orElse("usage error") + (meant.isPresent() ? ". Did you mean this?" : ""),
                    invocation.again(meant.orElse(List.of("--help"))));
            return Outcome.USAGE;
        } finally {
            ended.countDown();
        }
    }

    private int runParsed() {
        report = new Report(spec.name(), console.time());
        Outcome outcome;
        try {
            outcome = work();
        } catch (Foreseen foreseen) {
            outcome = fail(foreseen);
        } catch (RuntimeException failure) {
            outcome = foreseen(failure).map(this::fail).orElseGet(() -> {
                report.add(Problem.error(ProblemCode.BUG, "", failure.toString()));
                failure.printStackTrace(console.err());
                return Outcome.CRASHED;
            });
        }
        return print(stop.isAsked() ? Outcome.INTERRUPTED : outcome).exitCode();
    }

    private Outcome fail(Foreseen foreseen) {
        report.add(foreseen.problem());
        if (foreseen.leavesDecision()) {
            report.leaveDecision(foreseen.problem());
        } else if (report.next().isEmpty()) {
            report.next(foreseen.tryCommand());
        }
        console.error(foreseen.getMessage(), foreseen.tryCommand());
        isSaid = console.outIsTerminal() && console.errIsTerminal() && report.isOnly(foreseen);
        return foreseen.outcome();
    }

    private synchronized Outcome print(Outcome outcome) {
        report.end(outcome, console.time());
        report.locate(file -> Launcher.pathOf(file, console.env()));
        boolean forPeople = output == null ? console.outIsTerminal() : output != Output.json;
        boolean isSilent = isQuiet && output == null && outcome.exitCode() == 0;
        ObjectNode tree = report.json();
        fill(tree);
        Optional<OutputFile> file = reportFile();
        String json = forPeople && file.isEmpty() ? "" : json(tree);
        boolean once = !forPeople && file.filter(OutputFile::isStdout).isPresent(); // stdout holds one document, and this is it
        boolean written = file.isEmpty() || once || write(file.get(), "the report", json);
        if (isQuiet && (isSilent || !showsTable())) {
            report.dangers().forEach(danger -> console.err().println("Warning: " + danger.code() + ": " + danger.summary()));
        }
        if (!isSilent || !written) {
            show(forPeople && written, json);
        }
        Optional<String> unread = console.outFailure(forPeople && written);
        if (unread.isPresent()) {
            boolean kept = written && file.filter(OutputFile::keepsText).isPresent();
            console.error("cannot write the report to stdout: " + unread.get() + (kept ? "; it was saved to " + file.get() : ""),
                    kept ? "cat " + CommandWords.quoted(file.get().toString()) : lookAgain());
        }
        Optional<OutputFile> page = pageFile();
        written &= unread.isEmpty() & (page.isEmpty() || write(page.get(), "the HTML report", page()));
        return written || outcome.exitCode() != 0 ? outcome : Outcome.UNKNOWN;
    }

    private void show(boolean forPeople, String json) {
        if (!forPeople) {
            console.out().println(json);
            return;
        }
        PrintWriter out = new TerminalText(console.out());
        if (output == Output.line) {
            out.println(ReportLine.of(report));
        } else if (!isSaid) {
            table(out);
        }
        out.flush();
    }

    /** This command line with its report in a file, and without what would change anything. */
    private String lookAgain() {
        List<String> words = invocation.without(List.of("--yes", "--plan", "--dry-run", "--report"));
        words.addAll(spec.findOption("--dry-run") == null ? List.of() : List.of("--dry-run"));
        words.addAll(List.of("--report", "report.json"));
        return invocation.again(words);
    }

    /** @param tree of maps, lists and plain values */
    protected static String json(Object tree) {
        try {
            return TerminalText.lines(new ObjectMapper().writer(pretty()).writeValueAsString(tree));
        } catch (IOException e) {
            throw new IllegalStateException("a tree of plain values is always JSON", e);
        }
    }

    private static DefaultPrettyPrinter pretty() {
        DefaultIndenter indent = new DefaultIndenter("  ", "\n");
        return new DefaultPrettyPrinter().withObjectIndenter(indent).withArrayIndenter(indent);
    }

    private void checkFiles() {
        Optional<OutputFile> page = pageFile();
        check("--report", reportFile());
        check("--page", page);
        if (page.isPresent() && reportFile().filter(page.get()::isSame).isPresent()) {
            throw wrongUsage("--page " + page.get() + ": --report names the same file");
        }
    }

    private Optional<OutputFile> reportFile() {
        return Optional.ofNullable(reportFile).map(OutputFile::new);
    }

    private Optional<OutputFile> pageFile() {
        return Optional.ofNullable(spec.findOption("--page")).map(ArgSpec::<Path>getValue).map(OutputFile::new);
    }

    private void check(String option, Optional<OutputFile> file) {
        if (file.isPresent() && !file.get().isWritable()) {
            throw wrongUsage(option + " " + file.get() + ": not a writable file");
        }
    }

    private boolean write(OutputFile file, String what, String text) {
        try {
            file.write(text, this::say);
            return true;
        } catch (IOException e) {
            console.error("cannot write " + what + " to " + file + ": " + e.getMessage()
                    + (what.equals("the report") ? "; it was printed to stdout instead" : ""),
                    "df -h " + CommandWords.quoted(file.toString().replaceFirst("[^/]*$", ".")));
            return false;
        }
    }

    /** The option for the report as an HTML page. */
    public static final class PageOptions {
        @Option(names = "--page", paramLabel = "FILE", description = "also write a self-contained HTML report to this file")
        private Path file;
    }
}
