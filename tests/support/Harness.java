package support;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.StreamSupport;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import java.io.ByteArrayInputStream;
import java.io.OutputStream;
import java.util.HashMap;
import java.util.Optional;
import practice.Cloud;
import process.Clock;
import output.Console;
import scripts.CopySnapshots;
import scripts.FixTags;
import scripts.InspectSnapshot;
import scripts.ListSnapshots;
import scripts.PruneSnapshots;
import scripts.Recover;
import scripts.RestoreVolume;
import scripts.recovery.nodes.NodeCommands;
import scripts.Scheduled;
import scripts.SnapshotAll;
import scripts.VerifyQuorumVolumes;
import scripts.VerifySnapshots;
import scripts.schedule.LambdaHandler;

/** Runs a command in this JVM as its user would, against an HTTP endpoint, and keeps everything that the command showed. */
public final class Harness {
    private static final ObjectMapper JSON = new ObjectMapper();

    /** What a run showed: exit code and both streams. */
    public record Ran(int code, String out, String err) {
        public Ran {
            ReportSchema.check(out);
        }

        public JsonNode json() {
            try {
                return JSON.readTree(out);
            } catch (JacksonException e) {
                throw new IllegalStateException("stdout is not one JSON document:\n" + out, e);
            }
        }

        public List<String> errLines() {
            return err.lines().toList();
        }

        /** Both streams, for the message of a test that fails. */
        public String shown() {
            return err + out;
        }

        /** Like {@link #shown}, with only the decisive parts of a JSON report of recover. */
        public String summary() {
            if (!ShownReport.isJson(this)) {
                return shown();
            }
            JsonNode json = json();
            StringBuilder text = new StringBuilder(err + json.get("outcome").asString() + ", exit " + code + "\n");
            for (String list : List.of("problems", "data_copies", "rebuilds", "if_remount_fails", "next")) {
                json.path(list).forEach(entry -> text.append("  " + list + " " + entry + "\n"));
            }
            return text + "  planned_steps " + json.path("planned_steps").findValuesAsString("action") + "\n";
        }

        public String outcome() {
            return json().get("outcome").asString();
        }

        /** Fails unless the report has this outcome and the command ended with this exit code. */
        public Ran mustEnd(String outcome, int exitCode) {
            assertEquals(outcome + " " + exitCode, outcome() + " " + code, shown());
            return this;
        }

        /** The id of the plan that the report shows. */
        public String planId() {
            return json().get("plan_id").asString();
        }

        /** The commands that the report proposes. */
        public List<String> next() {
            return StreamSupport.stream(json().get("next").spliterator(), false).map(JsonNode::asString).toList();
        }

        /** The status of every change, in the order of the report. */
        public List<String> statuses() {
            return texts("changes", "status");
        }

        /** The codes of the problems that are errors. */
        public List<String> errors() {
            return codes("error");
        }

        public List<String> warnings() {
            return codes("warning");
        }

        private List<String> codes(String severity) {
            return StreamSupport.stream(json().get("problems").spliterator(), false)
                    .filter(p -> p.get("severity").asString().equals(severity)).map(p -> p.get("code").asString()).toList();
        }

        /** Every problem that is an error, in the order of the report: its code and what it is about. */
        public List<String> refusals() {
            return StreamSupport.stream(json().get("problems").spliterator(), false)
                    .filter(p -> p.get("severity").asString().equals("error"))
                    .map(p -> (p.get("code").asString() + " " + p.get("resource").asString("")).strip()).toList();
        }

        /** The etcd cluster of this name. With several kops clusters in the report, the first that has one. */
        public JsonNode etcd(String name) {
            return StreamSupport.stream(json().get("etcd_clusters").spliterator(), false)
                    .filter(e -> e.get("etcd").asString().equals(name)).findFirst().orElseThrow();
        }

        /** Every reason that the report gives for the members and near misses of an etcd cluster. */
        public List<String> reasons(String etcd) {
            List<String> reasons = new ArrayList<>();
            etcd(etcd).get("members").forEach(m -> m.get("reasons").forEach(r -> reasons.add(r.asString())));
            etcd(etcd).get("near_misses").forEach(n -> n.get("reasons").forEach(r -> reasons.add(r.asString())));
            return reasons;
        }

        /** One field of every entry of a list. */
        public List<String> texts(String list, String field) {
            return StreamSupport.stream(json().get(list).spliterator(), false).map(n -> n.get(field).asString()).toList();
        }
    }

    private final URI endpoint;
    private final Clock clock;
    private final boolean terminal;
    private final Map<String, String> env;
    private volatile ByteArrayOutputStream heard = new ByteArrayOutputStream();

    /** Commands that really wait. */
    public Harness(URI endpoint) {
        this(endpoint, Clock.SYSTEM, false, Map.of("NO_COLOR", "1"));
    }

    /** Commands that turn the clock of their cloud forward instead of waiting. */
    public static Harness in(Cloud cloud) {
        return new Harness(cloud.endpoint(), new CloudClock(cloud.clock()), false, Map.of("NO_COLOR", "1"));
    }

    /** The same, for snapshots that take minutes. */
    public static Harness withFewPolls(Cloud cloud) {
        return new Harness(cloud.endpoint(), CloudClock.withFewPolls(cloud), false, Map.of("NO_COLOR", "1"));
    }

    /** The same, for a volume that failed snapshots block. */
    public static Harness withFewRetries(Cloud cloud) {
        return new Harness(cloud.endpoint(), CloudClock.withFewRetries(cloud), false, Map.of("NO_COLOR", "1"));
    }

    /** The same, where the calls go to a proxy of the cloud. */
    public Harness through(URI proxy) {
        return new Harness(proxy, clock, terminal, env);
    }

    private Harness(URI endpoint, Clock clock, boolean terminal, Map<String, String> env) {
        this.endpoint = endpoint;
        this.clock = clock;
        this.terminal = terminal;
        this.env = env;
    }

    public Harness onTerminal() {
        return new Harness(endpoint, clock, true, env);
    }

    public Harness with(Map<String, String> newEnv) {
        return new Harness(endpoint, clock, terminal, newEnv);
    }

    public Ran verify(String... args) {
        return run(new VerifyQuorumVolumes()::run, args);
    }

    public Ran snapshotAll(String... args) {
        return run(new SnapshotAll()::run, args);
    }

    public Ran verifySnapshots(String... args) {
        return run(new VerifySnapshots()::run, args);
    }

    public Ran list(String... args) {
        return run(new ListSnapshots()::run, args);
    }

    public Ran prune(String... args) {
        return run(new PruneSnapshots()::run, args);
    }

    public Ran copySnapshots(String... args) {
        return run(new CopySnapshots()::run, args);
    }

    public Ran fixTags(String... args) {
        return run(new FixTags()::run, args);
    }

    public Ran restoreVolume(String... args) {
        return run(new RestoreVolume()::run, args);
    }

    public Ran recover(NodeCommands nodes, String... args) {
        if (!(nodes instanceof RecoveryRules.Witness witness)) {
            return run(new Recover(nodes)::run, args);
        }
        witness.watcher().beforeRun(List.of(args));
        Ran ran = run(new Recover(nodes)::run, args);
        witness.facts().ifPresent(facts -> {
            witness.watcher().afterRun(ran);
            RecoveryRules.check(facts, ran, List.of(args));
        });
        return ran;
    }

    /** Runs a command line that needs no nodes and has no quoted word, as typed or as a report prints it. */
    public Ran paste(String line) {
        String own = line.replaceFirst("^\\S*jbang ", "").replaceAll(" --endpoint-url \\S+", "");
        String[] words = Arrays.stream(own.split(" (?=[^']*(?:'[^']*'[^']*)*$)")) // not within quotes
                .map(word -> word.replaceFirst("^'([^']*)'$", "$1")).toArray(String[]::new);
        String[] args = Arrays.copyOfRange(words, 1, words.length);
        return switch (words[0].replace("@ops", "")) {
            case "snapshot-all" -> snapshotAll(args);
            case "verify-quorum-volumes" -> verify(args);
            case "fix-tags" -> fixTags(args);
            case "restore-volume" -> restoreVolume(args);
            case "verify-snapshots" -> verifySnapshots(args);
            case "list-snapshots" -> list(args);
            case "prune-snapshots" -> prune(args);
            case "copy-snapshots" -> copySnapshots(args);
            default -> throw new AssertionError("not a command of etcd-ops: " + line);
        };
    }

    /** Invokes the Lambda function, and returns the error that Lambda would count. */
    public Optional<String> lambda(String event) {
        return invoke(event).error();
    }

    /** @param log what the function wrote to stdout: its report and its metrics */
    public record Invoked(Optional<String> error, String log) {}

    public Invoked invoke(String event) {
        Map<String, String> variables = new HashMap<>(env);
        variables.putIfAbsent("AWS_REGION", "eu-central-1");
        variables.put("AWS_ENDPOINT_URL", endpoint.toString());
        ByteArrayOutputStream log = new ByteArrayOutputStream();
        PrintStream unread = new PrintStream(OutputStream.nullOutputStream());
        Optional<String> error = Optional.empty();
        try {
            new LambdaHandler(new Console(new PrintStream(log, true, StandardCharsets.UTF_8), unread, false, false, variables, clock))
                    .handle(new ByteArrayInputStream(event.getBytes(StandardCharsets.UTF_8)), unread);
        } catch (IllegalStateException failed) {
            error = Optional.of(failed.getMessage());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new Invoked(error, log.toString(StandardCharsets.UTF_8));
    }

    /** It needs no endpoint. */
    public static Ran scheduled(Map<String, String> env, String... args) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        int code = Scheduled.run(args, new Console(new PrintStream(out, true, StandardCharsets.UTF_8),
                new PrintStream(err, true, StandardCharsets.UTF_8), false, false, env, Clock.SYSTEM));
        return new Ran(code, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
    }

    public Ran inspect(String... args) {
        return run(new InspectSnapshot()::run, args);
    }

    /**
     * A command as a process of its own, for signals. It has the classes of the tests, so that nothing is built.
     *
     * @param command the class of the script
     */
    public static Processes.Started process(URI endpoint, String command, String... args) throws IOException, InterruptedException {
        List<String> words = new ArrayList<>(SharedClasses.java());
        words.addAll(List.of("scripts." + command, "--endpoint-url", endpoint.toString()));
        words.addAll(List.of(args));
        return Processes.start(Path.of("/"), Map.of(), words.toArray(String[]::new));
    }

    /** What the command that runs now has said on stderr. Unlike {@link Ran#err}, it includes any {@link SlowCallNotice}. */
    public String heard() {
        return heard.toString(StandardCharsets.UTF_8);
    }

    private interface Entry {
        int run(String[] args, Console console);
    }

    private Ran run(Entry entry, String... args) {
        List<String> all = new ArrayList<>(List.of(args).contains("--region") ? List.of() : List.of("--region", "eu-central-1"));
        if (endpoint != null) {
            all.addAll(List.of("--endpoint-url", endpoint.toString()));
        }
        all.addAll(List.of(args));
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        heard = err;
        Console console = new Console(new PrintStream(out, true, StandardCharsets.UTF_8),
                new PrintStream(err, true, StandardCharsets.UTF_8), terminal, terminal, env, clock);
        int code = entry.run(all.toArray(String[]::new), console);
        return new Ran(code, out.toString(StandardCharsets.UTF_8), SlowCallNotice.removedFrom(err.toString(StandardCharsets.UTF_8)));
    }
}
