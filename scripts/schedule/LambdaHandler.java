package scripts.schedule;

import aws.AwsFailure;

import command.ReportingCommand;

import output.Console;

import scripts.CopySnapshots;
import scripts.PruneSnapshots;
import scripts.SnapshotAll;
import scripts.VerifyQuorumVolumes;
import scripts.VerifySnapshots;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Runs a scheduled command in AWS Lambda. */
public record LambdaHandler(Console console) {
    /** Nothing that restores or that corrects tags may ever run unseen. */
    private static final Map<String, Supplier<ReportingCommand>> ALLOWED =
            new TreeMap<>(
                    Map.of(
                            "snapshot-all",
                            SnapshotAll::new,
                            "verify-quorum-volumes",
                            VerifyQuorumVolumes::new,
                            "verify-snapshots",
                            VerifySnapshots::new,
                            "prune-snapshots",
                            PruneSnapshots::new,
                            "copy-snapshots",
                            CopySnapshots::new));

    /** Lambda would end these without a report. */
    private static final Set<String> LONG =
            Set.of("snapshot-all", "prune-snapshots", "copy-snapshots");

    /** Marks the events of the template's copy job. */
    static final String ONCE_A_DAY = "once_a_day";

    /**
     * What AWS Lambda calls. The event is {@code {"command": "snapshot-all", "args": ["--cluster",
     * "NAME"]}}. The reply is the report of the command. What somebody should look at is thrown, so
     * that Lambda counts an error.
     */
    public void handle(InputStream event, OutputStream reply) throws IOException {
        JsonNode asked = new ObjectMapper().readTree(event);
        String command = asked.path("command").asString();
        boolean isDailyCopy =
                command.equals("copy-snapshots") && asked.path(ONCE_A_DAY).asBoolean();
        Supplier<ReportingCommand> entry =
                isDailyCopy ? CopySnapshots::onceADay : ALLOWED.get(command);
        if (entry == null) {
            throw new IllegalArgumentException(
                    "'"
                            + command
                            + "' cannot run on a schedule. Allowed commands: "
                            + String.join(", ", ALLOWED.keySet()));
        }
        List<String> args = new ArrayList<>();
        asked.path("args").forEach(word -> args.add(word.asString()));
        if (LONG.contains(command)
                && args.stream()
                        .noneMatch(word -> word.split("=", 2)[0].equals(Stack.IN_TIME.get(0)))) {
            args.addAll(Stack.IN_TIME);
        }
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        int code =
                entry.get()
                        .run(
                                args.toArray(String[]::new),
                                new Console(
                                        new PrintStream(out, true, StandardCharsets.UTF_8),
                                        console.err(),
                                        false,
                                        false,
                                        console.env(),
                                        console.time()));
        ObjectMapper json = new ObjectMapper();
        JsonNode report =
                out.size() == 0 ? json.createObjectNode() : json.readTree(out.toByteArray());
        JsonNode shown = ShortReport.of(report);
        console.out().println(shown); // one line, which CloudWatch Logs Insights can search
        String own = console.env().getOrDefault("AWS_REGION", report.path("region").asString());
        boolean areCopies = !own.equals(report.path("region").asString());
        for (Map<String, Object> metric :
                LogMetrics.lines(report, areCopies, console.time().instant())) {
            console.out().println(json.writeValueAsString(metric));
        }
        String outcome = report.path("outcome").asString("usage error");
        // A cluster that is not healthy was still snapshotted as a whole. The other commands are
        // there to tell of it.
        boolean isSaved = command.equals("snapshot-all") && outcome.equals("degraded");
        // The next run continues, and the check of the copies fails if that takes too long.
        boolean isPostponed = isDailyCopy && wasOnlyThrottled(report);
        if (code != 0 && !isSaved && !isPostponed) {
            throw new IllegalStateException(
                    command + " exited " + code + ": " + outcome + problems(shown));
        }
        reply.write(shown.toString().getBytes(StandardCharsets.UTF_8));
    }

    private static boolean wasOnlyThrottled(JsonNode report) {
        List<JsonNode> errors = errors(report);
        return !errors.isEmpty()
                && errors.stream()
                        .allMatch(error -> AwsFailure.isThrottling(error.path("code").asString()));
    }

    private static List<JsonNode> errors(JsonNode report) {
        return report.path("problems")
                .valueStream()
                .filter(problem -> problem.path("severity").asString().equals("error"))
                .toList();
    }

    private static String problems(JsonNode report) {
        return errors(report).stream()
                .map(error ->
                        "; "
                                + error.path("code").asString()
                                + " "
                                + error.path("summary").asString())
                .collect(Collectors.joining());
    }
}
