package scripts.recovery;

import cluster.EtcdCluster;
import cluster.Plural;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import report.Report;
import report.ReportView;
import report.Row;
import report.Rows;
import report.Tone;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The rows and JSON fields that only {@code recover} has.
 *
 * @param logs by node and etcd cluster, the last log lines of a member that does not answer
 */
public record RecoverView(
        StepRunner runner,
        Incident incident,
        List<Preflight.Check> checks,
        Map<String, List<String>> logs,
        boolean hasSavedLogs) {
    /** The steps that every recovery ends with usually take this long. */
    private static final Duration FINISHING = Duration.ofMinutes(2);

    /** Everything between the headline and the next command. */
    public List<Rows> blocks(Report report, boolean hasApplied, boolean hasWork) {
        ReportView common = new ReportView(report, false);
        Causes causes = new Causes(runner.now());
        CauseView causeView = new CauseView(causes);
        String next = hasWork || report.next().isEmpty() ? "" : report.next().get(0);
        boolean isRefused = checks.stream().anyMatch(Preflight.Check::preventsRecovery);
        boolean isOffered = runner.now().hasRebuilds() && !isRefused;
        List<Rows> blocks = new ArrayList<>(causeView.blocks(isOffered, next));
        blocks.addAll(common.first());
        if (common.first().isEmpty() && hasWork) {
            boolean isOpen = runner.now().endsWithQuestion();
            String loss =
                    isOpen
                            ? "Unknown. It depends on your decision."
                            : "None. These steps do not restore snapshots.";
            blocks.add(new Rows("", List.of(Row.labelled("Data loss", loss))));
        }
        blocks.addAll(etcds(causes));
        if (hasApplied) {
            blocks.add(result());
        } else if (causes.isEmpty()) {
            blocks.add(checkResults());
        } else if (hasSavedLogs) {
            blocks.add(new Rows("", List.of(Row.labelled("Logs", incident.folder().toString()))));
        }
        if (incident.hasBegun() && !runner.stopped().lines().isEmpty()) {
            blocks.add(
                    new Rows(
                            "Still stopped, as last known",
                            runner.stopped().lines().stream().map(Row::of).toList()));
        }
        if (hasWork && !incident.isFinished()) {
            blocks.add(plannedSteps());
        }
        if (causes.isEmpty()) {
            blocks.addAll(logLines());
        }
        for (Rows problems : common.problemsExcept(causeView::shows)) {
            blocks.add(incident.isFinished() ? new Rows("Follow-up", problems.rows()) : problems);
        }
        return blocks;
    }

    /** For each etcd cluster, its volumes and what etcd says on each node. */
    private List<Rows> etcds(Causes causes) {
        List<Rows> blocks = new ArrayList<>();
        for (EtcdCluster etcd : runner.now().etcds()) {
            List<Row> nodes = runner.now().nodes().stream().map(node -> row(node, etcd)).toList();
            String volumes =
                    "%d/%d usable volumes (%d needed)"
                            .formatted(etcd.counted(), etcd.members().size(), etcd.quorum());
            Row head = Row.of(etcd.etcd()).and(Tone.of(etcd.verdict()), volumes);
            if (!causes.isEmpty()
                    && !causes.concern(etcd)
                    && !runner.now().silent().contains(etcd)) {
                blocks.add(new Rows("", List.of(head.and("serving"))));
                continue;
            }
            List<Row> below = nodes.isEmpty() ? List.of(Row.of("No node is running.")) : nodes;
            blocks.add(new Rows("", List.of(head.with(below))));
        }
        return blocks;
    }

    private Row row(Node node, EtcdCluster etcd) {
        String state = word(node.state(etcd.etcd())).replace('_', ' ');
        OptionalLong revision = node.revision(etcd.etcd());
        Tone tone = node.serves(etcd.etcd()) ? Tone.GOOD : Tone.BAD;
        String member = member(node, etcd);
        return Row.of(node.id(), member.isEmpty() ? "-" : member)
                .and(
                        tone,
                        state + (revision.isPresent() ? ", revision " + revision.getAsLong() : ""));
    }

    private String member(Node node, EtcdCluster etcd) {
        for (EtcdCluster.Claim claim : etcd.claims()) {
            if (claim.volume().attachedTo().filter(node.id()::equals).isPresent()) {
                return claim.member();
            }
        }
        return "";
    }

    private static String word(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }

    /** How the nodes were reached. Empty if none was. */
    public Optional<String> access() {
        return runner.now().allNodes().stream()
                .filter(node -> node.failure().isEmpty())
                .map(RecoverView::access)
                .distinct()
                .reduce((one, other) -> one + "; " + other);
    }

    private static String access(Node node) {
        return node.temporaryKeyUser()
                .map(user -> "EC2 Instance Connect as " + user + ", with a temporary key")
                .orElse("Your ssh configuration");
    }

    private Rows checkResults() {
        List<Row> rows = new ArrayList<>();
        access().ifPresent(method -> rows.add(Row.labelled("Access", method)));
        for (boolean hasPassed : List.of(true, false)) {
            List<String> names =
                    checks.stream()
                            .filter(check -> check.failures().isEmpty() == hasPassed)
                            .map(Preflight.Check::name)
                            .toList();
            if (!names.isEmpty()) {
                String label = hasPassed ? "Checks passed" : "Checks failed";
                rows.add(Row.labelled(label, String.join(", ", names)));
            }
        }
        return new Rows("", rows);
    }

    private Rows plannedSteps() {
        long seconds = runner.seconds();
        if (!runner.now().endsWithQuestion()) {
            seconds += FINISHING.toSeconds();
        }
        List<Row> rows = new ArrayList<>();
        runner.plan().forEach(text -> rows.add(Row.of((rows.size() + 1) + ".", sentence(text))));
        return new Rows("Steps, about " + Math.max(1, Math.round(seconds / 60.0)) + " min", rows);
    }

    private static String sentence(String text) {
        return text.substring(0, 1).toUpperCase(Locale.ROOT) + text.substring(1);
    }

    private List<Rows> logLines() {
        List<Rows> blocks = new ArrayList<>();
        logs.forEach(
                (member, lines) ->
                        blocks.add(
                                new Rows(
                                        "Log of " + member,
                                        lines.stream().map(Row::comment).toList())));
        return blocks;
    }

    /** What a run that has taken steps leaves behind. */
    private Rows result() {
        List<Row> rows = new ArrayList<>();
        List<String> revisions = new ArrayList<>();
        for (EtcdCluster etcd : runner.now().etcds()) {
            OptionalLong now = runner.now().revision(etcd.etcd());
            incident.revisionBefore(etcd.etcd())
                    .filter(before -> now.isPresent())
                    .map(
                            before ->
                                    etcd.etcd()
                                            + " "
                                            + before
                                            + " before, "
                                            + now.getAsLong()
                                            + " now")
                    .ifPresent(revisions::add);
        }
        if (!revisions.isEmpty()) {
            rows.add(Row.labelled("Revisions", String.join("; ", revisions)));
        }
        List<Node> nodes = runner.now().allNodes();
        long ready = nodes.stream().filter(Node::isApiServerReady).count();
        String servers = "Ready on " + ready + " of " + Plural.of(nodes.size(), "node");
        long unknown = nodes.stream().filter(node -> node.failure().isPresent()).count();
        rows.add(
                Row.labelled(
                        "API servers", servers + (unknown > 0 ? ", unknown on " + unknown : "")));
        runner.newSet()
                .ifPresent(set -> rows.add(Row.labelled("New snapshots", "Snapshot set " + set)));
        incident.returnSet()
                .ifPresent(set -> rows.add(Row.labelled("Replaced data", "Snapshot set " + set)));
        rows.add(Row.labelled("Evidence", incident.folder().toString()));
        rows.add(Row.labelled(" ", "It can contain every Secret. Delete it after the incident."));
        return new Rows("", rows);
    }

    public void fill(ObjectNode json) {
        ArrayNode nodes = json.putArray("nodes");
        runner.now().nodes().forEach(node -> fillMembers(addNode(nodes, node), node));
        ArrayNode apiNodes = json.putArray("api_nodes");
        runner.now().apiNodes().forEach(node -> addNode(apiNodes, node));
        ArrayNode checked = json.putArray("checks");
        for (Preflight.Check check : checks) {
            checked.addObject()
                    .put("check", check.name())
                    .put("passed", check.failures().isEmpty())
                    .put("required", check.isRequired());
        }
        ArrayNode steps = json.putArray("steps");
        for (Progress.Taken step : runner.taken()) {
            steps.addObject()
                    .put("does", step.does())
                    .put("status", step.isDone() ? "done" : "failed")
                    .put("took_ms", step.took().toMillis());
        }
        json.put("new_set", runner.newSet().orElse(null));
        json.put("return_set", incident.returnSet().orElse(null));
        ArrayNode rebuilds = json.putArray("rebuilds");
        List<Rebuild> all = incident.rebuilds().done();
        all.addAll(runner.now().rebuilds());
        for (Rebuild rebuild : all) {
            rebuilds.addObject().put("etcd", rebuild.etcd()).put("from", word(rebuild.origin()));
        }
        new CauseView(new Causes(runner.now())).fill(json.putArray("causes"));
        json.put(
                "evidence",
                incident.hasBegun() || hasSavedLogs ? incident.folder().toString() : null);
    }

    private ObjectNode addNode(ArrayNode nodes, Node node) {
        ObjectNode json = nodes.addObject();
        json.put("instance", node.id())
                .put("zone", node.instance().zone())
                .put("reachable", node.failure().isEmpty())
                .put("api_server", node.failure().isEmpty() ? node.runsApiServer() : null)
                .put("api_server_ready", node.failure().isEmpty() ? node.isApiServerReady() : null);
        String method = node.temporaryKeyUser().isPresent() ? "instance_connect" : "ssh_config";
        json.put("access", node.failure().isEmpty() ? method : null);
        runner.stopped().on(node.id()).forEach(json.putArray("stopped")::add);
        return json;
    }

    private void fillMembers(ObjectNode json, Node node) {
        ArrayNode members = json.putArray("members");
        for (EtcdCluster etcd : runner.now().etcds()) {
            OptionalLong revision = node.revision(etcd.etcd());
            String name = member(node, etcd);
            ObjectNode member =
                    members.addObject()
                            .put("etcd", etcd.etcd())
                            .put("member", name.isEmpty() ? null : name)
                            .put("state", word(node.state(etcd.etcd())))
                            .put("revision", revision.isPresent() ? revision.getAsLong() : null);
            ArrayNode log = member.putArray("log");
            logs.getOrDefault(logName(etcd, node.id()), List.of()).forEach(log::add);
        }
    }

    static String logName(EtcdCluster etcd, String node) {
        return etcd.etcd() + " on " + node;
    }
}
