package image;

import cluster.Plural;

import report.Problem;
import report.Problem.Severity;

import tags.ProblemCode;

import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;

/**
 * What was read from snapshots, as a report shows it: problems, the fields {@code snapshots} and
 * {@code starts}, a table.
 */
public final class InspectionReport {
    /** The export takes the newer database. */
    private static final String EXPORT =
            "do not start etcd from this data: it may be the only copy of the latest writes. Back"
                    + " them up: inspect-snapshot --export FOLDER";

    private InspectionReport() {}

    // ---- problems

    public static List<Problem> problems(List<Judged> judged) {
        List<Problem> problems = new ArrayList<>();
        for (Judged etcd : judged) {
            if (etcd.isMixed()) {
                problems.add(
                        Problem.error(
                                ProblemCode.MEMBERS_MIXED, etcd.etcd(), etcd.order().because()));
            } else if (etcd.order().verdict() == StartOrder.Verdict.ORDERED) {
                problems.add(
                        Problem.warning(
                                ProblemCode.START_ORDER,
                                etcd.etcd(),
                                "start "
                                        + String.join(", ", etcd.order().first())
                                        + " first: "
                                        + etcd.order().because()));
            }
            etcd.learners()
                    .forEach(i ->
                            problems.add(
                                    Problem.warning(
                                            ProblemCode.MEMBER_DOUBTFUL,
                                            i.resource(),
                                            i.label()
                                                    + " is a learner: it does not vote or"
                                                    + " count toward quorum",
                                            "")));
            etcd.snapshots().forEach(i -> problems.addAll(problems(i)));
        }
        return problems;
    }

    /** What speaks against a snapshot by itself. */
    public static List<Problem> problems(Inspected snapshot) {
        return snapshot.data().findings().stream()
                .map(finding -> problem(snapshot.resource(), finding))
                .toList();
    }

    private static Problem problem(String resource, Member.Finding finding) {
        ProblemCode code =
                switch (finding.kind()) {
                    case DOUBTFUL -> ProblemCode.MEMBER_DOUBTFUL;
                    case OLD_DATABASE, DAMAGED, RUINED, NO_ETCD -> ProblemCode.MEMBER_DAMAGED;
                    case NO_FILE_SYSTEM -> ProblemCode.NO_FILE_SYSTEM;
                    case UNREADABLE -> ProblemCode.VOLUME_UNREADABLE;
                };
        return new Problem(
                code.word(),
                finding.kind() == Member.Kind.DOUBTFUL ? Severity.WARNING : Severity.ERROR,
                resource,
                finding.sentence(),
                finding.kind() == Member.Kind.OLD_DATABASE ? EXPORT : code.remedy());
    }

    // ---- JSON

    public static void fill(ObjectNode json, List<Judged> judged) {
        ArrayNode snapshots = json.putArray("snapshots");
        judged.forEach(etcd -> fill(snapshots, etcd.snapshots()));
        ArrayNode starts = json.putArray("starts");
        judged.forEach(etcd -> fill(starts.addObject(), etcd));
    }

    /** How the members of an etcd cluster can start. */
    public static void fill(ObjectNode node, Judged etcd) {
        node.put("etcd", etcd.etcd())
                .put("verdict", etcd.order().verdict().word())
                .put("voters", etcd.voters())
                .put("quorum", etcd.order().quorum());
        etcd.order().first().forEach(node.putArray("first")::add);
        etcd.learners().forEach(learner -> node.withArray("learners").add(learner.label()));
        node.put("entries_at_risk", etcd.order().atRisk()).put("because", etcd.order().because());
    }

    public static void fill(ArrayNode snapshots, Collection<Inspected> read) {
        read.forEach(i -> fill(snapshots.addObject(), i));
    }

    /** What was not read is null: a 0 would be a claim. */
    private static void fill(ObjectNode node, Inspected i) {
        Member data = i.data();
        boolean hasLog = !data.id().isEmpty();
        node.put("snapshot", i.resource())
                .put("etcd", i.etcd().orElse(null))
                .put("member", i.member().orElse(null))
                .put("health", data.health().word())
                .put("node_id", text(data.id()))
                .put("cluster_id", text(data.cluster()))
                .put("name", text(data.name()))
                .put("term", number(hasLog, data.term()))
                .put("commit", number(hasLog, data.commit()))
                .put("last_term", number(hasLog, data.lastTerm()))
                .put("last_index", number(hasLog, data.lastIndex()))
                .put("snapshot_index", number(hasLog, data.snapshot()))
                .put("revision", number(data.revision() > 0, data.revision()))
                .put("etcd_version", text(data.version()))
                .put("token", text(data.token()))
                .put("quarantined", data.isQuarantined())
                .put("db_file_bytes", number(data.databaseBytes() > 0, data.databaseBytes()))
                .put("db_bytes", number(data.usedBytes() > 0, data.usedBytes()))
                .put("deep", i.isDeep())
                .put("blocks_read", i.blocks())
                .put("bytes_read", (long) i.blocks() * Image.BLOCK)
                .put("cost_usd", i.dollars());
    }

    private static Long number(boolean isKnown, long value) {
        return isKnown ? value : null;
    }

    private static String text(String value) {
        return value.isEmpty() ? null : value;
    }

    // ---- the table

    /** How many members can start, as a part of a sentence. */
    public static String able(Judged etcd) {
        return etcd.able()
                + "/"
                + etcd.voters()
                + " members can start ("
                + etcd.order().quorum()
                + " needed)";
    }

    public static void print(Judged etcd, PrintWriter out) {
        out.println();
        out.println(
                etcd.etcd()
                        + "  "
                        + etcd.order().verdict().name().replace('_', ' ')
                        + "  "
                        + able(etcd));
        if (!etcd.order().first().isEmpty()
                && (etcd.order().verdict() != StartOrder.Verdict.ANY_ORDER
                        || etcd.order().atRisk() > 0)) {
            out.println(
                    "  start first: "
                            + String.join(", ", etcd.order().first())
                            + (etcd.order().atRisk() == 0
                                    ? ""
                                    : "  (entries at risk in another order: "
                                            + etcd.order().atRisk()
                                            + ")"));
        }
        out.println("  " + etcd.order().because());
        int width = etcd.snapshots().stream().mapToInt(i -> i.label().length()).max().orElse(0);
        for (Inspected i : etcd.snapshots()) {
            Member data = i.data();
            out.println(
                    String.format(
                                    Locale.ROOT,
                                    "  %-10s  %-" + width + "s  %s",
                                    data.health().word(),
                                    i.label(),
                                    i.resource())
                            + (etcd.learners().contains(i) ? "  (non-voting learner)" : ""));
            if (!data.id().isEmpty()) {
                out.println(
                        "      WAL to index "
                                + data.lastIndex()
                                + ", term "
                                + data.lastTerm()
                                + ", committed "
                                + data.commit()
                                + ", revision "
                                + data.revision()
                                + ", etcd "
                                + data.version());
            }
            if (i.dollars() > 0) {
                out.println(
                        String.format(
                                Locale.ROOT,
                                "      read %s, $%.4f",
                                Plural.of(i.blocks(), "block"),
                                i.dollars()));
            }
        }
    }
}
