package report;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import cluster.EtcdCluster;
import cluster.Plan;
import cluster.Problem;
import cluster.Reader;
import cluster.Reason;
import cluster.Snapshot;
import cluster.Verdict;
import cluster.Volume;
import cluster.VolumeSummary;
import sets.RecoveryPoint;
import sets.SnapshotSet;

/**
 * What a command found and did: one JSON document, the same shape for all commands (docs/report.md). Filled as things become
 * true, so that it can be printed at any moment, also when the command is interrupted.
 */
public final class Report {
    public static final String FORMAT_VERSION = "1.0";
    public static final String TOOL_VERSION = "0.3.0";
    /** How many clusters are named in one line. */
    private static final int MOST_NAMES = 5;
    public static final DateTimeFormatter RUN_TIME =
            DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);

    private static final Pattern PAGE = Pattern.compile("(?<![\\w/.-])(?:runbooks|docs)/[\\w.-]+\\.(?:md|sh)\\b");

    private final String command;
    private final Instant startedAt;
    private final String runId;
    private Outcome outcome = Outcome.INTERRUPTED;
    private String account = "";
    private String region = "";
    private String cluster = "";
    private String restore = "";
    private Duration took = Duration.ZERO;
    private String planId = "";
    private final Map<String, Object> summary = new LinkedHashMap<>();
    private final List<EtcdCluster> etcdClusters = new ArrayList<>();
    private final List<SnapshotSet> sets = new ArrayList<>();
    private final List<Change> changes = new ArrayList<>();
    private final List<Problem> problems = new ArrayList<>();
    private final List<String> next = new ArrayList<>();
    private final List<String> undo = new ArrayList<>();
    private final List<RecoveryPoint> recovery = new ArrayList<>();
    /** By cluster and etcd cluster. A backup store that was not read has no entry. */
    private final Map<List<String>, Optional<Instant>> newestBackups = new LinkedHashMap<>();
    private Map<String, Boolean> isBackupAhead = Map.of();
    private String qualifier = "";
    private String followUp = "";
    private final List<WayStep> way = new ArrayList<>();
    private final List<String> recoverCommands = new ArrayList<>();
    private final List<String> rechecks = new ArrayList<>();
    private final List<Consumer<ObjectNode>> more = new ArrayList<>();

    public Report(String command, InstantSource time) {
        this.command = command;
        this.startedAt = time.instant();
        short chance = (short) ThreadLocalRandom.current().nextInt();
        this.runId = RUN_TIME.format(startedAt) + "-" + HexFormat.of().toHexDigits(chance);
    }

    public synchronized void where(String newAccount, String newRegion, String newCluster) {
        account = newAccount;
        region = newRegion;
        cluster = newCluster;
    }

    /** The clusters that were looked at. */
    public synchronized List<String> clusters() {
        return cluster.isEmpty() ? List.of() : List.of(cluster.split(","));
    }

    /** For people: the names of the clusters, or how many there are where a line could not hold the names. */
    public synchronized String clustersInWords() {
        return inWords(clusters());
    }

    private static String inWords(List<String> names) {
        return names.size() > MOST_NAMES ? names.size() + " clusters" : String.join(", ", names);
    }

    /** The same for the answer: of several clusters, how many made it what it is. */
    public synchronized String answeredFor() {
        int sick = sick().size();
        return clusters().size() < 2 || sick == 0 ? clustersInWords() : sick + " of " + clusters().size() + " clusters";
    }

    /** The names behind {@link #answeredFor}, as far as a line can hold them; empty where it has them. */
    synchronized String sickInWords() {
        List<String> sick = sick();
        return clusters().size() < 2 || sick.size() > MOST_NAMES ? "" : inWords(sick);
    }

    private List<String> sick() {
        return etcdClusters.stream().filter(etcd -> etcd.verdict() != Verdict.HEALTHY && Outcome.of(etcd.verdict()) == outcome)
                .map(EtcdCluster::cluster).distinct().toList();
    }

    /** What must not be done while a quorum is lost or in doubt. */
    synchronized Optional<Problem> danger() {
        return problems.stream().filter(problem -> problem.code().equals(Danger.CODE)).findFirst();
    }

    /** Why there is no answer, or another one than was hoped for. */
    public synchronized Optional<Problem> failure() {
        return problems.stream().filter(problem -> problem.severity() == Problem.Severity.ERROR).findFirst();
    }

    /** Whether the failure is all that there is to say. */
    public synchronized boolean isOnly(Foreseen failure) {
        return etcdClusters.isEmpty() && sets.isEmpty() && changes.isEmpty() && problems.equals(List.of(failure.problem()))
                && next.equals(List.of(failure.tryCommand()));
    }

    /** The restore that this run makes, continues, rolls back or plans. */
    public synchronized void restore(String name) {
        restore = name;
    }

    /** A count for people and alerts; a value is a whole number or a word. */
    public synchronized void count(String key, Object value) {
        summary.put(key, value);
    }

    public synchronized void judged(List<EtcdCluster> judged) {
        etcdClusters.addAll(judged);
    }

    /** Takes the place of what was said of the sets before. */
    public synchronized void sets(List<SnapshotSet> judged) {
        sets.clear();
        sets.addAll(judged);
    }

    public synchronized void add(Change change) {
        changes.add(change);
    }

    /** What is to be done: all of it, before the first change is made. */
    public synchronized void plan(Plan plan) {
        planId = plan.isEmpty() ? "" : plan.id();
    }

    /** The id of a plan that consists of the steps of several commands. */
    public synchronized void planId(String id) {
        planId = id;
    }

    /** Takes the place of what was said of the changes before. */
    public synchronized void changes(List<Change> all) {
        changes.clear();
        changes.addAll(all);
    }

    public synchronized void add(Problem problem) {
        if (!problems.contains(problem)) {
            problems.add(problem);
        }
    }

    public synchronized void next(String commandLine) {
        String line = Launcher.runnable(commandLine);
        if (!next.contains(line)) {
            next.add(line);
        }
    }

    /** Adds a command to {@code next} that undoes a change. Tables and pages show it commented out. */
    public synchronized void undo(String commandLine) {
        next(commandLine);
        String line = Launcher.runnable(commandLine);
        if (!undo.contains(line)) {
            undo.add(line);
        }
    }

    /** The result of the restore that this run plans or makes. */
    public synchronized void recovery(List<RecoveryPoint> points) {
        recovery.addAll(points);
    }

    /** Records that an S3 backup store was read, with the time of its newest backup if it has one. */
    public synchronized void backups(String ofCluster, String etcd, Optional<Instant> newest) {
        newestBackups.put(List.of(ofCluster, etcd), newest);
    }

    /** Records, by etcd cluster, whether the data of the S3 backup is ahead of the survivors. */
    public synchronized void backupsCompared(Map<String, Boolean> isAhead) {
        isBackupAhead = Map.copyOf(isAhead);
    }

    /** Empty if they were not compared. */
    synchronized Optional<Boolean> isBackupAhead(String etcd) {
        return Optional.ofNullable(isBackupAhead.get(etcd));
    }

    /** Adds words to the headline, if the outcome alone would mislead. */
    public synchronized void qualify(String words) {
        qualifier = words;
    }

    /** Sets a sentence about what to do after the last step. */
    public synchronized void followUp(String sentence) {
        followUp = sentence;
    }

    /** Every step from here to healthy, the next one first; of several clusters, one after the other. */
    public synchronized void way(List<WayStep> steps) {
        for (WayStep step : steps) {
            WayStep runnable = new WayStep(Launcher.runnable(step.line()), step.does(), step.takes(), step.recovery(),
                    step.volumes());
            if (!way.contains(runnable)) {
                way.add(runnable);
            }
        }
    }

    /** Names the pages of the collection where they lie for this user. */
    public synchronized void locate(UnaryOperator<String> pathOf) {
        problems.replaceAll(problem -> new Problem(problem.code(), problem.severity(), problem.resource(), problem.summary(),
                PAGE.matcher(problem.hint()).replaceAll(page -> Matcher.quoteReplacement(pathOf.apply(page.group())))));
    }

    /** Adds fields that stand in this report only, once it is written. */
    public synchronized void with(Consumer<ObjectNode> fields) {
        more.add(fields);
    }

    public synchronized void end(Outcome how, InstantSource time) {
        outcome = how;
        took = Duration.between(startedAt, time.instant());
        List<Problem> restated = problems.stream().map(new ExpectedProblems(this)::restated).distinct().toList();
        problems.clear();
        problems.addAll(restated);
        Danger.of(etcdClusters).ifPresent(this::add);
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

    /** Empty where AWS did not tell. */
    public synchronized String account() {
        return account;
    }

    public synchronized String region() {
        return region;
    }

    public synchronized String cluster() {
        return cluster;
    }

    public synchronized List<EtcdCluster> etcdClusters() {
        return List.copyOf(etcdClusters);
    }

    public synchronized List<SnapshotSet> sets() {
        return List.copyOf(sets);
    }

    /** Empty where no plan was made. */
    public synchronized String planId() {
        return planId;
    }

    public synchronized List<Change> changes() {
        return List.copyOf(changes);
    }

    public synchronized List<Problem> problems() {
        return List.copyOf(problems);
    }

    public synchronized List<String> next() {
        return List.copyOf(next);
    }

    public synchronized List<String> undo() {
        return List.copyOf(undo);
    }

    synchronized List<RecoveryPoint> recovery() {
        return List.copyOf(recovery);
    }

    synchronized boolean hasReadBackups(String ofCluster, String etcd) {
        return newestBackups.containsKey(List.of(ofCluster, etcd));
    }

    synchronized Optional<Instant> newestBackup(String ofCluster, String etcd) {
        return newestBackups.getOrDefault(List.of(ofCluster, etcd), Optional.empty());
    }

    public synchronized Optional<String> qualifier() {
        return Optional.ofNullable(emptyAsNull(qualifier));
    }

    synchronized Optional<String> followUp() {
        return Optional.ofNullable(emptyAsNull(followUp));
    }

    /** Adds the command that carries out a cluster's recovery steps. It is for people, and is not part of the JSON. */
    public synchronized void recommend(String recover) {
        recoverCommands.add(recover);
    }

    synchronized List<String> recoverCommands() {
        return List.copyOf(recoverCommands);
    }

    /** Adds the verify command to re-run after each recovery step of a cluster. */
    public synchronized void recheck(String line) {
        rechecks.add(Launcher.runnable(line));
    }

    synchronized List<String> rechecks() {
        return List.copyOf(rechecks);
    }

    /** Empty where the cluster is healthy, and where nobody looked for a way. */
    public synchronized List<WayStep> way() {
        return List.copyOf(way);
    }

    /** The document, keys in the order of docs/report.md. */
    public synchronized ObjectNode json() {
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        json.put("format_version", FORMAT_VERSION).put("command", command).put("tool_version", TOOL_VERSION)
                .put("outcome", outcome.word()).put("account", emptyAsNull(account)).put("region", emptyAsNull(region))
                .put("cluster", emptyAsNull(cluster)).put("run_id", runId);
        if (!restore.isEmpty()) {
            json.put("restore", restore);
        }
        json.put("started_at", second(startedAt)).put("took_ms", took.toMillis());
        ObjectNode counts = json.putObject("summary");
        summary.forEach((key, value) -> counts.set(key, value instanceof Number number
                ? counts.numberNode(number.longValue()) : counts.textNode(value.toString())));
        fillClusters(json.putArray("etcd_clusters"), etcdClusters);
        fillSets(json.putArray("sets"), sets, startedAt.plus(took));
        json.put("plan_id", planId.isEmpty() && !changes.isEmpty() ? fingerprint() : emptyAsNull(planId));
        fillChanges(json.putArray("changes"), changes);
        fillProblems(json.putArray("problems"), problems);
        next.forEach(json.putArray("next")::add);
        undo.forEach(json.putArray("undo")::add);
        ArrayNode steps = json.putArray("way");
        for (WayStep step : way) {
            ObjectNode node = steps.addObject().put("line", step.line()).put("does", step.does())
                    .put("takes_s", step.takes().toSeconds());
            if (!step.volumes().isEmpty()) {
                new VolumeTable(step.volumes(), startedAt()).fill(node.putArray("volumes"));
            }
        }
        RecoveryView.fill(json, this);
        more.forEach(fields -> fields.accept(json));
        return json;
    }

    /** The fingerprint of what is to be changed: the same changes in any order, and however far they came, have the same. */
    private String fingerprint() {
        List<String> lines = changes.stream()
                .map(c -> String.join("\n", c.action(), c.resource(), c.etcd(), c.member(), c.before().toString())).toList();
        return Plan.fingerprint(lines);
    }

    /** A time as reports have it. */
    public static String second(Instant at) {
        return at.truncatedTo(ChronoUnit.SECONDS).toString();
    }

    private static String emptyAsNull(String value) {
        return value.isEmpty() ? null : value;
    }

    private static void fillClusters(ArrayNode list, List<EtcdCluster> judged) {
        for (EtcdCluster etcd : judged) {
            ObjectNode node = list.addObject().put("cluster", etcd.cluster()).put("etcd", etcd.etcd())
                    .put("verdict", etcd.verdict().word()).put("generation", etcd.generation().word());
            etcd.membersExpected().forEach(node.putArray("members_expected")::add);
            node.put("quorum", etcd.quorum()).put("counted", etcd.counted());
            ArrayNode members = node.putArray("members");
            etcd.members().forEach(m -> fill(members.addObject(), m));
            ArrayNode nearMisses = node.putArray("near_misses");
            etcd.nearMisses().forEach(c -> fill(nearMisses.addObject(), c));
            etcd.cannotProve().forEach(node.putArray("cannot_prove")::add);
        }
    }

    private static void fill(ObjectNode node, EtcdCluster.Member member) {
        node.put("member", member.name()).put("counted", member.counted()).put("zone", emptyAsNull(member.zone()));
        ArrayNode volumes = node.putArray("volumes");
        member.claims().forEach(c -> volumes.add(c.volume().id()));
        ObjectNode readers = node.putObject("readers");
        for (Reader reader : Reader.values()) {
            readers.put(reader.word(), member.satisfies(reader));
        }
        reasons(node, member.reasons());
        ArrayNode claims = node.putArray("claims");
        member.claims().forEach(c -> fill(claims.addObject(), c));
    }

    private static void fill(ObjectNode node, EtcdCluster.Claim claim) {
        Volume volume = claim.volume();
        node.put("volume", volume.id());
        reasons(node, claim.reasons());
        ObjectNode readers = node.putObject("readers");
        for (Reader reader : Reader.values()) {
            readers.put(reader.word(), claim.satisfied().contains(reader));
        }
        node.put("state", volume.state()).put("zone", volume.zone())
                .put("attached_to", volume.attachedTo().orElse(null))
                .put("snapshot", emptyAsNull(volume.snapshot()))
                .put("created_at", String.valueOf(volume.createdAt()))
                .put("size_gib", volume.sizeGib()).put("encrypted", volume.encrypted());
    }

    private static void reasons(ObjectNode node, List<Reason> reasons) {
        ArrayNode list = node.putArray("reasons");
        reasons.forEach(r -> list.add(r.toString()));
    }

    private static void fillSets(ArrayNode list, List<SnapshotSet> sets, Instant now) {
        for (SnapshotSet set : sets) {
            ObjectNode node = list.addObject().put("set", set.set()).put("cluster", set.cluster()).put("etcd", set.etcd())
                    .put("verdict", set.verdict().word());
            set.membersExpected().forEach(node.putArray("members_expected")::add);
            node.put("quorum", set.quorum()).put("skew_ms", set.skew().toMillis());
            node.put("newest_start_at", set.newestStartAt().map(Instant::toString).orElse(null));
            set.newestStartAt().ifPresentOrElse(
                    at -> node.put("age_s", Math.max(0, Duration.between(at, now).toSeconds())), () -> node.putNull("age_s"));
            ArrayNode snapshots = node.putArray("snapshots");
            set.parts().forEach(p -> fill(snapshots.addObject(), p));
        }
    }

    private static void fill(ObjectNode node, SnapshotSet.Part part) {
        Snapshot snapshot = part.snapshot();
        node.put("member", part.member()).put("snapshot", snapshot.id()).put("volume", part.sourceVolume())
                .put("zone", part.zone()).put("start_at", snapshot.startAt().toString()).put("state", snapshot.state())
                .put("size_gib", snapshot.sizeGib()).put("encrypted", snapshot.encrypted());
    }

    private static void fillChanges(ArrayNode list, List<Change> changes) {
        for (Change change : changes) {
            ObjectNode node = list.addObject().put("action", change.action()).put("resource", change.resource())
                    .put("etcd", emptyAsNull(change.etcd())).put("member", emptyAsNull(change.member()))
                    .put("reason", emptyAsNull(change.reason()));
            fill(node.putObject("before"), change.before());
            fill(node.putObject("after"), change.after());
            node.put("status", change.status().word());
        }
    }

    private static void fill(ObjectNode node, Map<String, String> values) {
        new TreeMap<>(values).forEach(node::put);
    }

    private static void fillProblems(ArrayNode list, List<Problem> problems) {
        for (Problem problem : problems) {
            list.addObject().put("code", problem.code())
                    .put("severity", problem.severity().name().toLowerCase(Locale.ROOT))
                    .put("resource", emptyAsNull(problem.resource())).put("summary", problem.summary())
                    .put("hint", emptyAsNull(problem.hint()))
                    .put("id", emptyAsNull(problem.id()));
        }
    }

    /**
     * What costs the data of a cluster whose quorum is lost or in doubt, and the page that leads on.
     */
    private static final class Danger {
        static final String CODE = "NO_KOPS_UPDATE";

        private Danger() {}

        static Optional<Problem> of(List<EtcdCluster> judged) {
            return judged.stream()
                    .max(Comparator.comparing(EtcdCluster::verdict))
                    .filter(worst -> worst.verdict().compareTo(Verdict.AT_RISK) >= 0)
                    .map(Danger::of);
        }

        private static Problem of(EtcdCluster worst) {
            return new Problem(
                    CODE,
                    Problem.Severity.WARNING,
                    "",
                    "kops and Terraform can create empty volumes, which nodes mount in place of the missing ones",
                    "do not run kops update, kops reconcile or terraform apply until the cluster is"
                            + " healthy. Runbook: " + page(worst));
        }

        private static String page(EtcdCluster worst) {
            if (worst.verdict() != Verdict.LOST) {
                return "runbooks/volumes-not-mounted.md";
            }
            boolean isSingle = worst.membersExpected().size() == 1;
            return isSingle ? "runbooks/single-master.md" : "runbooks/quorum-lost.md";
        }
    }

    /** One thing done to AWS, or to be done. {@code before} and {@code after} hold only what differs. */
    public record Change(
            String action, String resource, String etcd, String member, String reason, Map<String, String> before,
            Map<String, String> after, Status status) {

        public enum Status {
            PLANNED, DONE, ALREADY, FAILED, UNDONE, NOT_REACHED;

            String word() {
                return name().toLowerCase(Locale.ROOT);
            }
        }
    }

    /**
     * One step of the way from here to healthy.
     *
     * @param line a whole command line, or a line that begins with {@code #} where only a person can go
     *     on
     * @param does what the line does, in a few words
     * @param takes how long it usually takes
     * @param recovery the result of the step if it restores from snapshots, otherwise empty
     * @param volumes the volumes concerned if the step is a question that is due, otherwise empty
     */
    public record WayStep(String line, String does, Duration takes, List<RecoveryPoint> recovery, List<VolumeSummary> volumes) {
        public WayStep(String line, String does, Duration takes) {
            this(line, does, takes, List.of(), List.of());
        }

        String takesInWords() {
            long seconds = takes.toSeconds();
            return seconds < 60 ? seconds + " s" : Math.round(seconds / 60.0) + " min";
        }
    }
}
