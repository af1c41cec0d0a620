package scripts.recovery.view;

import cluster.Plural;

import report.Problem;
import report.Report;
import report.Row;
import report.Rows;

import scripts.recovery.copies.ListedCopy;
import scripts.recovery.plan.Stakes;
import scripts.recovery.run.RecoveryRun;
import scripts.recovery.state.StartLog;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What must stay on a small screen: the summary before the prompt, and the end of a stopped run.
 */
public record LastLines(RecoveryRun run) {
    /** Five rows of a labelled column. */
    private static final int LONGEST_ERROR = 300;

    /**
     * @param points the recovery points and their data loss
     */
    List<Rows> beforePrompt(Report report, List<Rows> points) {
        String account = report.account().isEmpty() ? "unknown" : report.account();
        Row cluster =
                Row.labelled(
                        "Cluster",
                        "%s in %s, account %s"
                                .formatted(report.cluster(), report.region(), account));
        List<Rows> blocks = new ArrayList<>();
        List<Row> rows = new ArrayList<>(List.of(cluster));
        if (points.size() == 1) {
            rows.addAll(points.get(0).rows());
        } else {
            blocks.addAll(points);
        }
        new FallbackView(run.plan()).rows().forEach(rows::add);
        Stream<Problem> givenUp =
                run.plan().namedCopies().givenUp().stream().map(ListedCopy::message);
        List<String> risks =
                Stream.concat(givenUp, run.plan().unknownRecords().stream())
                        .map(Problem::code)
                        .distinct()
                        .toList();
        if (!risks.isEmpty()) {
            rows.add(
                    Row.labelled(
                            "WARNING", "Read " + String.join(" and ", risks) + " above first."));
        }
        rows.add(Row.labelled("Kubernetes API", apiInPlan()));
        List<String> quorums = run.plan().downtime().quorums();
        if (!quorums.isEmpty() && plannedApi() != PlannedApi.STOPS) {
            rows.add(
                    Row.labelled(
                            "etcd",
                            String.join(" and ", quorums)
                                    + ": up. These steps can STOP it for a time."));
        }
        List<Row> costs = new CostView(new Stakes(run.plan()), run.costs()).rows();
        if (!costs.isEmpty()) {
            blocks.add(new Rows("", costs));
        }
        blocks.add(new Rows("", rows));
        return blocks;
    }

    /** What a plan says about the Kubernetes API. */
    enum PlannedApi {
        STAYS_UP,
        STOPS,
        DOWN,
        UNKNOWN
    }

    PlannedApi plannedApi() {
        if (!run.now().isApiUp()) {
            return unknownNodes() == 0 ? PlannedApi.DOWN : PlannedApi.UNKNOWN;
        }
        return run.plan().downtime().stopsApi() ? PlannedApi.STOPS : PlannedApi.STAYS_UP;
    }

    private String apiInPlan() {
        return switch (plannedApi()) {
            case STAYS_UP -> "Up, and it stays up.";
            case STOPS -> "Up. These steps STOP it for a time.";
            case DOWN -> "Down.";
            case UNKNOWN -> "Unknown.";
        };
    }

    /**
     * @param failure empty after an interruption
     */
    Rows afterStop(Optional<String> failure) {
        List<Row> rows = new ArrayList<>();
        rows.add(
                Row.labelled(
                        "Stopped",
                        failure.map(LastLines::shortened).orElse("The run was interrupted.")));
        rows.add(Row.labelled("Kubernetes API", api()));
        List<String> stopped = run.stopped().lines();
        for (String line : stopped.isEmpty() ? List.of("Nothing.") : stopped) {
            rows.add(Row.labelled(stopped.indexOf(line) > 0 ? " " : "Still stopped", line));
        }
        nextPlan().ifPresent(warning -> rows.add(Row.labelled("WARNING", warning)));
        rows.add(Row.labelled("Full log", run.evidence().resolve("recover.log").toString()));
        return new Rows("", rows);
    }

    /** The same for stderr, where the error and the next command follow. */
    public List<String> asMessages() {
        List<String> lines = new ArrayList<>(List.of("Kubernetes API: " + api()));
        run.stopped().lines().forEach(line -> lines.add("Still stopped on " + line));
        nextPlan().ifPresent(warning -> lines.add("WARNING: " + warning));
        return lines;
    }

    private Optional<String> nextPlan() {
        return new NextPlan(run.firstPlan(), run.plan()).difference();
    }

    String api() {
        long ready = readyApiServers();
        long unknown = unknownNodes();
        String where = " on " + ready + " of " + Plural.of(run.now().allNodes().size(), "node");
        if (unknown > 0 && unknown == run.now().allNodes().size()) {
            return "Unknown, because no node was read.";
        }
        if (unknown > 0) {
            return "Up" + where + ", and unknown on " + unknown + ".";
        }
        return ready == 0 ? "Down." : "Up" + where + ".";
    }

    /** After an interruption, the last observation can be from before a stop. */
    private long readyApiServers() {
        return run.now().allNodes().stream()
                .filter(node ->
                        node.isApiServerReady() && !run.stopped().isApiServerStopped(node.id()))
                .filter(node -> !run.stopped().isEtcdStopped(node.id(), "main"))
                .count();
    }

    private long unknownNodes() {
        return run.now().allNodes().stream().filter(node -> node.failure().isPresent()).count();
    }

    /** An error for people: without etcd's JSON, and of a length that fits the screen. */
    static String shortened(String error) {
        int start = error.indexOf("{\"");
        String text =
                start < 0
                        ? error
                        : StartLog.messageInJson(error.substring(start))
                                .map(error.substring(0, start)::concat)
                                .orElse(error);
        return text.length() <= LONGEST_ERROR ? text : text.substring(0, LONGEST_ERROR) + "...";
    }
}
