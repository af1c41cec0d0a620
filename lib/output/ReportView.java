package output;

import account.Snapshot;
import account.Volume;

import cluster.EtcdCluster;
import cluster.Plural;
import cluster.QuorumJudgement;
import cluster.Times;
import cluster.Verdict;

import output.ChangeSection.Change;

import report.Outcome;
import report.Problem;
import report.Row;
import report.Rows;
import report.Tone;

import sets.KeepUntil;
import sets.SnapshotSet;
import sets.SnapshotTool;

import tags.Generation;
import tags.Reason;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What people see of a report, as rows: what is sick comes first and is explained, what is healthy
 * is counted. A terminal and a page show the same, each in its order.
 */
public record ReportView(EtcdReport report, boolean isVerbose) {
    /** Of many sets, these are only counted. */
    private static final Set<SnapshotSet.Verdict> SOUND =
            EnumSet.of(SnapshotSet.Verdict.RESTORABLE, SnapshotSet.Verdict.PENDING);

    /**
     * A check that fails lists this many volumes without --verbose, and more only by their count.
     */
    private static final int MOST_VOLUMES = 12;

    /** How many clusters are named in one line. */
    private static final int MOST_NAMES = 5;

    /** The names of the clusters, or their number if one line cannot hold them. */
    public static String inWords(List<String> names) {
        return names.size() > MOST_NAMES ? names.size() + " clusters" : String.join(", ", names);
    }

    /** The outcome, and what it is about. */
    public static Row headline(EtcdReport report) {
        String about = answeredFor(report);
        String region = report.region().isEmpty() ? "" : " in " + report.region();
        String names = sickInWords(report);
        String subject = about.isEmpty() ? report.command() : about;
        return Row.of(Tone.of(report.outcome()), report.outcome().word().toUpperCase(Locale.ROOT))
                .and(subject + region + (names.isEmpty() ? "" : ": " + names))
                .and(qualifier(report).orElse(""));
    }

    /** What the outcome is about. Of several clusters, how many have caused it. */
    public static String answeredFor(EtcdReport report) {
        List<String> all = report.clusters();
        int sick = sick(report).size();
        return all.size() < 2 || sick == 0
                ? inWords(all)
                : sick + " of " + all.size() + " clusters";
    }

    /** The names that {@link #answeredFor} only counts, if one line can hold them. */
    static String sickInWords(EtcdReport report) {
        List<String> sick = sick(report);
        return report.clusters().size() < 2 || sick.size() > MOST_NAMES ? "" : inWords(sick);
    }

    private static List<String> sick(EtcdReport report) {
        Stream<String> byVerdict =
                report.status().all().stream()
                        .filter(etcd -> etcd.verdict() != Verdict.HEALTHY)
                        .filter(etcd -> StatusSection.outcomeOf(etcd.verdict()) == report.outcome())
                        .map(EtcdCluster::cluster);
        Stream<String> byFailure =
                report.check().failures().stream()
                        .filter(failure -> failure.outcome() == report.outcome())
                        .map(CheckResult.Failure::cluster)
                        .filter(cluster -> !cluster.isEmpty());
        return Stream.concat(byVerdict, byFailure).distinct().toList();
    }

    /** The words after the outcome, if that alone or the rows below it would mislead. */
    public static Optional<String> qualifier(EtcdReport report) {
        boolean isExplainedByVolumes =
                report.status().all().stream()
                        .anyMatch(etcd ->
                                StatusSection.outcomeOf(etcd.verdict()) == report.outcome());
        String codes = isExplainedByVolumes ? "" : report.check().codesOf(report.outcome());
        return codes.isEmpty() ? report.qualifier() : Optional.of("because of " + codes);
    }

    /** The answer of a restore must fit the screen, and it has the most to say. */
    private boolean isShort() {
        return !isVerbose && report.command().equals("restore-volume");
    }

    private boolean areMany() {
        return report.clusters().size() > 1;
    }

    /** The recovery point of a restore, which comes before everything else. */
    public List<Rows> first() {
        return RecoveryView.ofPlan(report);
    }

    /** What to do now, and how to undo what was done. */
    public List<Rows> next() {
        return new NextRows(report, isVerbose).blocks();
    }

    public static String sentence(String text) {
        return text.substring(0, 1).toUpperCase(Locale.ROOT) + text.substring(1);
    }

    /**
     * What was found and done. The volumes are the answer of a check, but only the background of a
     * refusal.
     */
    public List<Rows> found() {
        if (isVerbose || report.outcome().exitCode() != Outcome.REFUSED.exitCode()) {
            boolean isRestored = isShort() && report.outcome() == Outcome.DONE;
            return found(!isRestored, problems());
        }
        int volumes =
                report.status().all().stream()
                        .filter(etcd -> etcd.verdict() != Verdict.HEALTHY)
                        .mapToInt(etcd -> etcd.claims().size())
                        .sum();
        return found(
                report.outcome() != Outcome.REFUSED && volumes <= MOST_VOLUMES,
                details().shortened());
    }

    private List<Rows> found(boolean showsVolumes, List<Rows> problems) {
        List<Rows> found = new ArrayList<>();
        Set<String> changed = new TreeSet<>();
        report.changes().all().forEach(change -> changed.add(change.etcd()));
        Map<SnapshotSet.Verdict, Integer> counted = new EnumMap<>(SnapshotSet.Verdict.class);
        boolean isOneSet =
                report.sets().all().stream().map(SnapshotSet::set).distinct().count() == 1;
        String headed = "";
        for (SnapshotSet set : report.sets().all()) {
            boolean isCounted = areMany() && !isVerbose && SOUND.contains(set.verdict());
            if (!isShort() && (isOneSet || !isCounted) && !set.set().equals(headed)) {
                headed = set.set();
                found.add(heading(headed));
            }
            if (isCounted) {
                counted.merge(set.verdict(), 1, Integer::sum);
            } else if (!isShort() || isWorthARow(set, changed)) {
                found.add(Rows.of(set(set)));
            }
        }
        for (Map.Entry<SnapshotSet.Verdict, Integer> sound : counted.entrySet()) {
            String sets = "snapshot sets of " + Plural.of(sound.getValue(), "etcd cluster");
            found.add(Rows.of(counted(sets, toneOf(sound.getKey()), sound.getKey().word())));
        }
        clusters().forEach(etcd -> found.add(showsVolumes ? etcd : headOf(etcd)));
        add(found, planned(), changes());
        found.addAll(problems);
        if (!isShort() && !report.status().all().isEmpty() && report.sets().all().isEmpty()) {
            cannotProve(found);
        }
        return found;
    }

    /** The recovery point already names the snapshot set of a restore. */
    private boolean isWorthARow(SnapshotSet set, Set<String> changed) {
        boolean isNamed =
                report.recovery().hasPoints() && set.verdict() == SnapshotSet.Verdict.RESTORABLE;
        return !isNamed && (changed.isEmpty() || changed.contains(set.etcd()));
    }

    private static Rows headOf(Rows block) {
        return Rows.of(block.rows().get(0).with(List.of()));
    }

    private static void add(List<Rows> found, String title, List<Row> rows) {
        if (!rows.isEmpty()) {
            found.add(new Rows(title, rows));
        }
    }

    // ---- clusters and sets

    /** Shows the time of the oldest snapshot, so that a reused set does not look new. */
    private Rows heading(String name) {
        List<SnapshotSet> sets =
                report.sets().all().stream().filter(set -> set.set().equals(name)).toList();
        List<Snapshot> snapshots = sets.stream().flatMap(set -> set.snapshots().stream()).toList();
        String by =
                sets.stream().allMatch(SnapshotTool::isOurs)
                        ? ""
                        : ", by " + SnapshotTool.inWords(snapshots);
        Instant now = report.startedAt();
        List<Row> rows = new ArrayList<>(List.of(Row.labelled("Snapshot set", name)));
        Times.earliest(snapshots, Snapshot::startAt)
                .ifPresent(at -> rows.add(Row.labelled("Taken", TimeText.withAge(at, now) + by)));
        KeepUntil.inEffect(snapshots, now)
                .filter(KeepUntil::isReadable)
                .map(until -> TimeText.minute(until.time()) + " UTC")
                .ifPresent(until -> rows.add(Row.labelled("Kept until", until)));
        return new Rows("", rows);
    }

    /** The status of the volumes. */
    public List<Rows> clusters() {
        List<Rows> found = new ArrayList<>();
        Map<String, List<EtcdCluster>> byCluster = new LinkedHashMap<>();
        for (EtcdCluster etcd : report.status().all()) {
            byCluster.computeIfAbsent(etcd.cluster(), name -> new ArrayList<>()).add(etcd);
        }
        List<List<EtcdCluster>> sick = new ArrayList<>(byCluster.values());
        if (areMany()) {
            sick.removeIf(etcds -> worst(etcds) == Verdict.HEALTHY);
            sick.sort(Comparator.comparing(ReportView::worst).reversed());
        }
        for (List<EtcdCluster> etcds : sick) {
            for (EtcdCluster etcd : etcds) {
                if (report.sets().all().isEmpty() || etcd.verdict() != Verdict.HEALTHY) {
                    found.add(Rows.of(etcdCluster(etcd, worst(etcds))));
                }
            }
        }
        int healthy = byCluster.size() - sick.size();
        if (healthy > 0 && !sick.isEmpty()) {
            String others = Plural.of(healthy, "other cluster");
            found.add(Rows.of(counted(others, Tone.GOOD, Verdict.HEALTHY.word())));
        }
        return found;
    }

    /** What is sound is not told one by one. */
    private static Row counted(String what, Tone tone, String verdict) {
        return Row.of(what).and(tone, word(verdict));
    }

    private static Verdict worst(List<EtcdCluster> etcds) {
        return etcds.stream()
                .map(EtcdCluster::verdict)
                .max(Comparator.naturalOrder())
                .orElse(Verdict.HEALTHY);
    }

    private Row etcdCluster(EtcdCluster etcd, Verdict worst) {
        String label =
                report.sets().all().isEmpty() || etcd.membersExpected().isEmpty()
                        ? ""
                        : "volumes: ";
        Row head =
                Row.of(etcd.etcd())
                        .and(
                                Tone.of(StatusSection.outcomeOf(etcd.verdict())),
                                word(etcd.verdict().word()))
                        .and(label + counts(etcd), generation(etcd.generation()))
                        .and(ofCluster(etcd.cluster()));
        boolean isBesideSick = etcd.verdict() == Verdict.HEALTHY && worst != Verdict.HEALTHY;
        if (isBesideSick && !isVerbose) {
            return head;
        }
        List<Row> members = new ArrayList<>();
        etcd.members().forEach(member -> members.addAll(member(member)));
        List<Row> nearMisses = etcd.nearMisses().stream().map(ReportView::claim).toList();
        if (!nearMisses.isEmpty()) {
            members.add(Row.of("other volumes").with(nearMisses));
        }
        return head.with(members);
    }

    /** Only older ones go by other tags than those that everybody has today. */
    private String generation(Generation generation) {
        boolean isToday = generation == Generation.ETCD_MANAGER;
        return isToday && !isVerbose ? "" : "(" + generation.word() + ")";
    }

    public static String counts(EtcdCluster etcd) {
        int members = etcd.membersExpected().size();
        if (members == 0) {
            return "no usable volume";
        }
        String count = etcd.counted() + "/" + members + " members have a usable volume";
        return count + " (" + etcd.quorum() + " needed)";
    }

    private String ofCluster(String cluster) {
        boolean isNamedAbove = ReportView.sickInWords(report).equals(cluster);
        return areMany() && !isNamedAbove ? "of " + cluster : "";
    }

    private List<Row> member(EtcdCluster.Member member) {
        Row mark = member.counted() ? Row.of(Tone.GOOD, "ok") : Row.of(Tone.BAD, "--");
        Row named = mark.and(member.name());
        if (member.claims().isEmpty()) {
            return List.of(named.and("no volume"));
        }
        List<Row> rows = new ArrayList<>();
        for (EtcdCluster.Claim claim : member.claims()) {
            Row claimed = claim(claim);
            String[] place = claimed.cells().stream().map(Row.Cell::text).toArray(String[]::new);
            boolean isObvious = !isVerbose && member.claims().size() > 1 && isOnlyDuplicate(claim);
            rows.add(named.and(place).with(isObvious ? List.of() : claimed.below()));
        }
        return rows;
    }

    private static boolean isOnlyDuplicate(EtcdCluster.Claim claim) {
        return claim.reasons().stream().allMatch(r -> r.code() == Reason.Code.DUPLICATE_NAME);
    }

    private static Row claim(EtcdCluster.Claim claim) {
        Volume volume = claim.volume();
        String held = volume.attachedTo().map(node -> " " + node).orElse("");
        String reasons =
                claim.reasons().stream().map(Reason::toString).collect(Collectors.joining(" "));
        Row place = Row.of(volume.zone(), volume.id(), volume.state() + held);
        return reasons.isEmpty() ? place : place.with(List.of(Row.prose(reasons)));
    }

    private Row set(SnapshotSet set) {
        int members = set.membersExpected().size();
        String count =
                Plural.of(set.parts().size(), "snapshot") + " for " + Plural.of(members, "member");
        String label = isShort() ? "snapshot set " + set.set() + ": " : "snapshot set: ";
        String more = isShort() ? "" : ", " + set.skew().toMillis() + " ms apart";
        Row head =
                Row.of(set.etcd())
                        .and(toneOf(set.verdict()), word(set.verdict().word()))
                        .and(label + count + more, ofCluster(set.cluster()));
        if (isShort()) {
            return head; // The changes name the snapshots that are used.
        }
        List<Row> parts = new ArrayList<>();
        for (SnapshotSet.Part part : set.parts()) {
            Snapshot snapshot = part.snapshot();
            boolean isPending = snapshot.state().equals("pending");
            String state = snapshot.state() + (isPending ? " " + snapshot.progress() + "%" : "");
            parts.add(Row.of(part.member(), snapshot.id(), "of " + part.sourceVolume()).and(state));
        }
        return head.with(parts);
    }

    private static String word(String word) {
        return word.toUpperCase(Locale.ROOT);
    }

    // ---- changes and problems

    private String planned() {
        return "Changes"
                + (report.changes().planId().isEmpty()
                        ? ""
                        : "  (plan " + report.changes().planId() + ")");
    }

    private List<Row> changes() {
        List<Change> changes = new ArrayList<>(report.changes().all());
        int all = changes.size();
        changes.removeIf(change -> !isVerbose && change.status() == Change.Status.NOT_REACHED);
        List<Row> rows = new ArrayList<>();
        if (report.changes().planId().isEmpty()) {
            rows.addAll(ChangeRows.open(changes));
        } else {
            rows.addAll(isShort() ? ChangeRows.inShort(changes) : ChangeRows.planned(changes));
        }
        // A refusal says that nothing was changed.
        if (changes.size() < all && report.outcome() != Outcome.REFUSED) {
            String left = Plural.of(all - changes.size(), "change");
            rows.add(Row.prose("Not reached: " + left + ". Add --verbose to list them."));
        }
        return rows;
    }

    /** The problems, without the warning that precedes the next commands. */
    public List<Rows> problems() {
        return problemsExcept(problem -> false);
    }

    public List<Rows> problemsExcept(Predicate<Problem> isShownElsewhere) {
        return details().except(isShownElsewhere);
    }

    private ProblemRows details() {
        return new ProblemRows(report, isVerbose, isShort());
    }

    /** It holds for every cluster, and would push the verdict off the screen. */
    private void cannotProve(List<Rows> found) {
        if (isVerbose) {
            List<Row> open = new ArrayList<>();
            QuorumJudgement.cannotProve(report.status().all())
                    .forEach(what -> open.add(Row.prose("- " + what.replace("`", ""))));
            add(found, "Not verifiable through the EC2 API", open);
        } else if (report.outcome() == Outcome.HEALTHY) {
            String more =
                    "The EC2 API cannot verify everything. Use --verbose to see what else to"
                            + " check.";
            found.add(Rows.of(Row.prose(more)));
        }
    }

    private static Tone toneOf(SnapshotSet.Verdict verdict) {
        return switch (verdict) {
            case RESTORABLE -> Tone.GOOD;
            case PENDING, ARCHIVED -> Tone.DOUBTFUL;
            case FAILED, INCOMPLETE -> Tone.BAD;
        };
    }
}
