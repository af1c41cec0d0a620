package report;

import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The envelope of what a command found and did: the run, its outcome, its problems and the next
 * commands (docs/report.md). A command hands in its own sections. A report is filled as things
 * become true, so that it can be printed at any moment, also after an interrupt.
 */
public class Report {
    public static final String FORMAT_VERSION = "1.0";
    public static final String TOOL_VERSION = "0.9.0";
    public static final DateTimeFormatter RUN_TIME =
            DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);

    private static final Pattern PAGE =
            Pattern.compile("(?<![\\w/.-])(?:runbooks|docs)/[\\w.-]+\\.(?:md|sh)\\b");

    /** The kops cluster and the etcd cluster that a problem concerns. Either may be empty. */
    public record Subject(String cluster, String etcd) {}

    private static final ScopedValue<Subject> SUBJECT = ScopedValue.newInstance();

    private final String command;
    private final Instant startedAt;
    private final String runId;
    private Outcome outcome = Outcome.INTERRUPTED;
    private String account = "";
    private String region = "";
    private String cluster = "";
    private String restore = "";
    private Duration took = Duration.ZERO;
    private String qualifier = "";
    private Optional<Problem> cause = Optional.empty();
    private Optional<Problem> undecided = Optional.empty();
    private final Map<String, Object> summary = new LinkedHashMap<>();
    private final Map<Problem, Subject> problems = new LinkedHashMap<>();
    private final Set<String> next = new LinkedHashSet<>();
    private final Set<String> undo = new LinkedHashSet<>();
    private final List<Consumer<ObjectNode>> findings = new ArrayList<>();
    private final List<Consumer<ObjectNode>> ownSections = new ArrayList<>();

    public Report(String command, InstantSource time) {
        this.command = command;
        this.startedAt = time.instant();
        short chance = (short) ThreadLocalRandom.current().nextInt();
        this.runId = RUN_TIME.format(startedAt) + "-" + HexFormat.of().toHexDigits(chance);
    }

    /** Adds a section that is written between the summary and the problems. */
    public synchronized void withFindings(Consumer<ObjectNode> section) {
        findings.add(section);
    }

    /** Adds a section that is written at the end. */
    public synchronized void with(Consumer<ObjectNode> section) {
        ownSections.add(section);
    }

    public synchronized void where(String newAccount, String newRegion, String newCluster) {
        account = newAccount;
        region = newRegion;
        cluster = newCluster;
    }

    /** The clusters that were checked. */
    public synchronized List<String> clusters() {
        return cluster.isEmpty() ? List.of() : List.of(cluster.split(","));
    }

    /** Adds the problem with which the command ends. */
    public synchronized void fail(Problem problem) {
        add(problem);
        cause = Optional.of(problem);
    }

    /** The problem with which the command ended, or else the first error. */
    public synchronized Optional<Problem> cause() {
        return cause.or(this::failure);
    }

    /** The first error. */
    public synchronized Optional<Problem> failure() {
        return problems().stream().filter(Problem::isError).findFirst();
    }

    /** The restore that this run makes, continues, rolls back or plans. */
    public synchronized void restore(String name) {
        restore = name;
    }

    /** A count for people and alerts; a value is a whole number or a word. */
    public synchronized void count(String key, Object value) {
        summary.put(key, value);
    }

    public synchronized void add(Problem problem) {
        problems.putIfAbsent(problem, SUBJECT.orElse(new Subject("", "")));
    }

    /** Runs a step, all of whose problems concern this cluster. The etcd cluster may be empty. */
    public void about(String ofCluster, String etcd, Runnable step) {
        ScopedValue.where(SUBJECT, new Subject(ofCluster, etcd)).run(step);
    }

    /** Without a step that tells, it is the only cluster, or the one that is its resource. */
    public synchronized Subject subjectOf(Problem problem) {
        Subject told = problems.get(problem);
        if (!told.cluster.isEmpty()) {
            return told;
        }
        List<String> all = clusters();
        String named = all.contains(problem.resource()) ? problem.resource() : "";
        return new Subject(all.size() == 1 ? cluster : named, "");
    }

    /** For a command that fails because of what others only warn about. */
    public synchronized void raiseToErrors(Predicate<Problem> fails) {
        if (problems.keySet().stream().anyMatch(fails)) {
            restate(problem -> fails.test(problem) ? problem.asError() : problem);
        }
    }

    /** Rewords the problems, and drops those that are then repeated. */
    public synchronized void restate(UnaryOperator<Problem> reworded) {
        Map<Problem, Subject> restated = new LinkedHashMap<>();
        problems.forEach((each, subject) -> restated.putIfAbsent(reworded.apply(each), subject));
        problems.clear();
        problems.putAll(restated);
    }

    public synchronized void next(String commandLine) {
        next.add(pastable(commandLine));
    }

    /** Ends the report in the decision that this refusal needs, unless it has a next command. */
    public synchronized void leaveDecision(Problem refusal) {
        undecided = Optional.of(refusal);
    }

    /** A comment can contain other people's text, in which a newline would begin a command. */
    public static String pastable(String line) {
        return line.startsWith("# ") ? TerminalText.line(line) : line;
    }

    /**
     * Adds a command to {@code next} that undoes a change. Tables and pages show it commented out.
     */
    public synchronized void undo(String commandLine) {
        next(commandLine);
        undo.add(pastable(commandLine));
    }

    /** Adds words to the headline, if the outcome alone would mislead. */
    public synchronized void qualify(String words) {
        qualifier = words;
    }

    /** Replaces the names of runbooks and docs in the hints by their paths for this user. */
    public synchronized void locate(UnaryOperator<String> pathOf) {
        restate(problem -> located(problem, pathOf));
        if (next.isEmpty()) {
            undecided.ifPresent(refusal -> next(HintRows.decision(located(refusal, pathOf))));
        }
    }

    private static Problem located(Problem problem, UnaryOperator<String> pathOf) {
        Matcher pages = PAGE.matcher(problem.hint());
        String hint =
                pages.replaceAll(page -> Matcher.quoteReplacement(pathOf.apply(page.group())));
        return problem.withHint(hint);
    }

    public synchronized void end(Outcome how, InstantSource time) {
        outcome = how;
        took = Duration.between(startedAt, time.instant());
    }

    public synchronized Outcome outcome() {
        return outcome;
    }

    public String command() {
        return command;
    }

    public String runId() {
        return runId;
    }

    public Instant startedAt() {
        return startedAt;
    }

    public synchronized Instant endedAt() {
        return startedAt.plus(took);
    }

    /** Empty if AWS did not return it. */
    public synchronized String account() {
        return account;
    }

    public synchronized String region() {
        return region;
    }

    public synchronized String cluster() {
        return cluster;
    }

    public synchronized List<Problem> problems() {
        return List.copyOf(problems.keySet());
    }

    public synchronized List<Problem> dangers() {
        return problems().stream().filter(Problem::isDanger).toList();
    }

    public synchronized List<String> next() {
        return List.copyOf(next);
    }

    public synchronized List<String> undo() {
        return List.copyOf(undo);
    }

    public synchronized Optional<String> qualifier() {
        return Optional.ofNullable(emptyAsNull(qualifier));
    }

    /** The document, keys in the order of docs/report.md. */
    public synchronized ObjectNode json() {
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        json.put("format_version", FORMAT_VERSION)
                .put("command", command)
                .put("tool_version", TOOL_VERSION)
                .put("outcome", outcome.word())
                .put("account", emptyAsNull(account))
                .put("region", emptyAsNull(region))
                .put("cluster", emptyAsNull(cluster))
                .put("run_id", runId);
        if (!restore.isEmpty()) {
            json.put("restore", restore);
        }
        json.put("started_at", second(startedAt)).put("took_ms", took.toMillis());
        fillSummary(json.putObject("summary"));
        findings.forEach(section -> section.accept(json));
        fillProblems(json.putArray("problems"));
        next.forEach(json.putArray("next")::add);
        undo.forEach(json.putArray("undo")::add);
        ownSections.forEach(section -> section.accept(json));
        return json;
    }

    private void fillSummary(ObjectNode counts) {
        for (Map.Entry<String, Object> count : summary.entrySet()) {
            if (count.getValue() instanceof Number number) {
                counts.put(count.getKey(), number.longValue());
            } else {
                counts.put(count.getKey(), count.getValue().toString());
            }
        }
    }

    private void fillProblems(ArrayNode list) {
        for (Problem problem : problems.keySet()) {
            Subject subject = subjectOf(problem);
            list.addObject()
                    .put("code", problem.code())
                    .put("severity", problem.severity().name().toLowerCase(Locale.ROOT))
                    .put("resource", emptyAsNull(problem.resource()))
                    .put("summary", problem.summary())
                    .put("hint", emptyAsNull(problem.hint()))
                    .put("id", emptyAsNull(problem.id()))
                    .put("cluster", emptyAsNull(subject.cluster))
                    .put("etcd", emptyAsNull(subject.etcd));
        }
    }

    /** A time as reports have it. */
    public static String second(Instant at) {
        return at.truncatedTo(ChronoUnit.SECONDS).toString();
    }

    public static String emptyAsNull(String value) {
        return value.isEmpty() ? null : value;
    }
}
