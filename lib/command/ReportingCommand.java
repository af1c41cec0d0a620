package command;

import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

import output.EtcdReport;
import tools.jackson.databind.node.ObjectNode;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import aws.AwsFailure;
import aws.Connection;
import cluster.CommandWords;
import report.Problem;
import store.BackupStores;
import tags.ProblemCode;
import process.Clock;
import process.Daemon;
import process.Stop;
import output.Console;
import report.Foreseen;
import report.JsonText;
import output.HelpLayout;
import output.Launcher;
import report.Outcome;
import report.Report;
import output.ReportLine;
import output.ReportView;
import report.RowText;
import report.TerminalText;

/**
 * The base class of every command that writes a report. It parses the command line, hands the command a {@link Context}, prints the
 * report and exits. A command throws whatever goes wrong; only this class turns that into messages and exit codes.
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
    private Optional<AwsSession> outer = Optional.empty();
    private final CountDownLatch ended = new CountDownLatch(1);
    private Console console;
    private EtcdReport report;
    /** Whether the two lines of a failure stand on the same terminal, and the table would say nothing else. */
    private boolean isSaid;
    private Invocation invocation;

    /** The command's procedure. It fills the report, and throws {@link Foreseen} if it cannot go on. */
    protected abstract Outcome run(Context ops);

    /** Throws {@link Context#wrongUsage} if options do not fit together. It must not call AWS. */
    protected void checkUsage(Context ops) {
    }

    /** Loads what the run will need, while the command line is parsed. */
    protected void warmUp(String[] args) {
        Connection.warmUp(AwsOptions.endpointIn(args).or(() -> Connection.endpointOf(System.getenv())));
    }

    /** Adds the fields that only this command's report has. */
    protected void fill(ObjectNode json) {
    }

    /** The human view of the report. */
    protected void table(PrintWriter out) {
        RowText text = new RowText(out, console.hasColour(), console.width());
        ReportView view = new ReportView(report, isVerbose);
        text.headline(ReportView.headline(report));
        view.first().forEach(text::print);
        details(out);
        view.found().forEach(text::print);
        view.next().forEach(text::print); // A terminal shows the end of a text.
    }

    /** What only this command's table has, below its first line. */
    protected void details(PrintWriter out) {
    }

    /** The report as one HTML page. A command with {@link PageOptions} overrides it. */
    protected String page(EtcdReport finished) {
        throw new UnsupportedOperationException(spec.name() + " has no HTML report");
    }

    /** Answers a question about the command itself, such as a list of names. If it did, there is no work and no report. */
    protected boolean answers(PrintStream out) {
        return false;
    }

    protected final boolean isVerbose() {
        return isVerbose;
    }

    protected final boolean showsTable() {
        return output == null ? console.outIsTerminal() : output == Output.table;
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
            JsonText.of(new EtcdReport("warm-up", InstantSource.system()).json());
        });
        thread.setUncaughtExceptionHandler((t, e) -> { }); // What fails here fails again when it is needed, and is said then.
        thread.start();
    }

    private void interrupted() {
        stop.ask();
        try {
            if (!ended.await(LAST_CALLS_S, TimeUnit.SECONDS) && report != null) {
                console.endProgressBars();
                // A FIFO that nobody reads blocks the report, and must not keep the process alive.
                Thread printing = Daemon.of("last-report", () -> print(Outcome.INTERRUPTED));
                printing.start();
                printing.join(TimeUnit.SECONDS.toMillis(LAST_CALLS_S));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Runs as a step of another command, with its sign-in, its Ctrl-C and what it has found. */
    public final EtcdReport runWithin(AwsSession shared, List<String> args, Console around) {
        outer = Optional.of(shared);
        stop = shared.connection().stop();
        run(args.toArray(String[]::new), around);
        return Objects.requireNonNull(report, () -> "wrong usage of " + spec.name() + ": " + args);
    }

    public final int run(String[] typed, Console around) {
        CommandLine line = new CommandLine(this).setExpandAtFiles(false);
        console = around;
        String[] args = Invocation.prepare(line, typed);
        stop.goBy(Clock.of(console.time()));
        invocation = new Invocation(spec, args, console.env());
        try {
            line.parseArgs(args);
            console = isQuiet ? console.quiet() : console;
            Context ops = new Context(spec, invocation, console, stop, outer);
            if (answersAboutItself(line, ops)) {
                return console.ended(0, invocation.again(List.of(args)));
            }
            checkStateStore(line);
            checkFiles(ops);
            checkUsage(ops);
            return runParsed(ops);
        } catch (ParameterException e) {
            Optional<String> planning = invocation.insteadOfDryRun();
            if (planning.isPresent()) {
                console.error(spec.name() + " has no --dry-run, because planning is the default", planning.get());
                return Outcome.USAGE;
            }
            String message = e.getMessage();
            for (String arg : args) {
                String word = arg.replaceFirst("^--?[a-z-]+=", "");
                message = message.replace(word, TerminalText.withoutPassword(word));
            }
            String guess = invocation.insteadOfUnknownOption(e).map(option -> ". Did you mean " + option + "?").orElse("");
            console.error(message.lines().findFirst().orElse("usage error") + guess, invocation.again(List.of("--help")));
            return Outcome.USAGE;
        } finally {
            ended.countDown();
        }
    }

    private boolean answersAboutItself(CommandLine line, Context ops) {
        if (line.isUsageHelpRequested()) {
            console.out().print(Launcher.of(console.env()).inWords(HelpLayout.installIn(line).getUsageMessage()));
        } else if (line.isVersionHelpRequested()) {
            line.printVersionHelp(console.out());
        } else if (invocation.has("--iam-policy")) {
            checkStateStore(line);
            checkUsage(ops);
            console.out().println(JsonText.of(ops.iamPolicy()));
        } else {
            return answers(console.out());
        }
        return true;
    }

    private int runParsed(Context ops) {
        report = ops.report();
        Outcome outcome;
        try {
            outcome = run(ops);
        } catch (Foreseen foreseen) {
            outcome = fail(foreseen);
        } catch (AwsFailure failure) {
            outcome = fail(ops.awsErrors().explain(failure));
        } catch (CancellationException stopped) {
            outcome = Outcome.INTERRUPTED;
        } catch (ParameterException usage) {
            throw usage; // Some usage errors only show once AWS has answered.
        } catch (OutOfMemoryError tooLarge) {
            outcome = noMemory(tooLarge);
        } catch (RuntimeException bug) {
            outcome = bug.getCause() instanceof OutOfMemoryError ofOtherThread ? noMemory(ofOtherThread) : crash(bug);
        }
        return print(stop.isAsked() ? Outcome.INTERRUPTED : outcome).exitCode();
    }

    private Outcome noMemory(OutOfMemoryError tooLarge) {
        return fail(new Foreseen(Outcome.UNKNOWN, ProblemCode.NO_MEMORY, "Java's heap of " + (Runtime.getRuntime().maxMemory() >> 20)
                + " MiB is too small (" + tooLarge.getMessage() + "). Use a machine or container with 1 GiB of memory per million keys",
                "free -m"));
    }

    private Outcome crash(RuntimeException bug) {
        report.add(Problem.error(ProblemCode.BUG, "", bug.toString()));
        bug.printStackTrace(console.err());
        return Outcome.CRASHED;
    }

    private Outcome fail(Foreseen foreseen) {
        report.fail(foreseen.problem());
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
        String json = forPeople && file.isEmpty() ? "" : JsonText.of(tree);
        boolean once = !forPeople && file.filter(OutputFile.STDOUT::isSame).isPresent(); // stdout holds one document, and this is it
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
            console.error("cannot write the report to stdout: " + unread.get() + (kept ? "; it was saved to " + file.get() : "")
                    + (outcome == Outcome.DONE ? "; all changes were made" : ""),
                    kept ? "cat " + CommandWords.quoted(file.get().toString()) : lookAgain());
        }
        Optional<OutputFile> page = pageFile();
        written &= unread.isEmpty() & (page.isEmpty() || write(page.get(), "the HTML report", page(report)));
        if (written || outcome.exitCode() != 0) {
            return outcome;
        }
        // For a command that applies a plan, exit 22 would say that nothing has changed.
        boolean hasAppliedPlan = outcome == Outcome.DONE && spec.findOption("--yes") != null;
        return hasAppliedPlan ? Outcome.PARTIAL : Outcome.UNKNOWN;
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

    private void checkStateStore(CommandLine line) {
        if (spec.findOption("--state-store") != null && !invocation.has("--state-store")) {
            BackupStores.ofVariable(line, console.env());
        }
    }

    private void checkFiles(Context ops) {
        Optional<OutputFile> page = pageFile();
        check(ops, "--report", reportFile());
        check(ops, "--page", page);
        if (page.isPresent() && reportFile().filter(page.get()::isSame).isPresent()) {
            throw ops.wrongUsage("--page " + page.get() + ": --report names the same file");
        }
    }

    private Optional<OutputFile> reportFile() {
        return Optional.ofNullable(reportFile).map(OutputFile::new);
    }

    private Optional<OutputFile> pageFile() {
        return Optional.ofNullable(spec.findOption("--page")).map(ArgSpec::<Path>getValue).map(OutputFile::new);
    }

    private void check(Context ops, String option, Optional<OutputFile> file) {
        if (file.isPresent() && !file.get().isWritable()) {
            throw ops.wrongUsage(option + " " + file.get() + ": not a writable file");
        }
    }

    private boolean write(OutputFile file, String what, String text) {
        try {
            file.write(text);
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
