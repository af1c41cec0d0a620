package output;

import cluster.VolumeSummary;

import report.Report;

import sets.RecoveryPoint;

import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The next steps and recovery points: the fields {@code way} and {@code recovery}. */
public final class RecoverySection {
    private final Set<WayStep> steps = new LinkedHashSet<>();
    private final List<RecoveryPoint> points = new ArrayList<>();
    private final List<RecoveryPoint> pointsAfterStop = new ArrayList<>();

    /** By cluster and etcd cluster. A backup store that was not read has no entry. */
    private final Map<List<String>, Optional<Instant>> newestBackups = new HashMap<>();

    private final Map<String, String> lossByOtherCopies = new HashMap<>();
    private final List<String> recoverCommands = new ArrayList<>();

    private Map<String, Boolean> isBackupAhead = Map.of();
    private String followUp = "";

    /**
     * One recovery step.
     *
     * @param line a whole command line, or a line that begins with {@code #} if the operator must
     *     decide
     * @param does what the line does, in a few words
     * @param takes how long it usually takes
     * @param recovery the result of the step if it restores from snapshots, otherwise empty
     * @param volumes the volumes concerned if the step is a question that is due, otherwise empty
     */
    public record WayStep(
            String line,
            String does,
            Duration takes,
            List<RecoveryPoint> recovery,
            List<VolumeSummary> volumes) {
        public WayStep(String line, String does, Duration takes) {
            this(line, does, takes, List.of(), List.of());
        }
    }

    RecoverySection() {}

    /** For a restore that is refused only until etcd is stopped. Only the screen shows them. */
    public synchronized void addPointsAfterStop(List<RecoveryPoint> more) {
        pointsAfterStop.addAll(more);
    }

    /** Whether the screen shows a recovery point. */
    synchronized boolean hasPoints() {
        return !points.isEmpty() || !pointsAfterStop.isEmpty();
    }

    synchronized List<RecoveryPoint> pointsAfterStop() {
        return List.copyOf(pointsAfterStop);
    }

    /** Adds the next step of a cluster. */
    public synchronized void addStep(WayStep step) {
        String line = Report.pastable(step.line());
        steps.add(new WayStep(line, step.does, step.takes, step.recovery, step.volumes));
    }

    /** Empty if the cluster is healthy, or the command plans no steps. */
    synchronized List<WayStep> steps() {
        return List.copyOf(steps);
    }

    /** Adds the result of the restore that this run plans or makes. */
    public synchronized void addPoints(List<RecoveryPoint> more) {
        points.addAll(more);
    }

    synchronized List<RecoveryPoint> points() {
        return List.copyOf(points);
    }

    /**
     * Records that an S3 backup store was read, with the time of its newest backup if it has one.
     */
    public synchronized void backups(String ofCluster, String etcd, Optional<Instant> newest) {
        newestBackups.put(List.of(ofCluster, etcd), newest);
    }

    /** Records, by etcd cluster, whether the data of the S3 backup is ahead of the survivors. */
    public synchronized void backupsCompared(Map<String, Boolean> isAhead) {
        isBackupAhead = Map.copyOf(isAhead);
    }

    /** Records that other copies may have later writes, with the words that replace "None". */
    public synchronized void otherCopies(String etcd, String dataLoss) {
        lossByOtherCopies.put(etcd, dataLoss);
    }

    synchronized Optional<String> lossByOtherCopies(String etcd) {
        return Optional.ofNullable(lossByOtherCopies.get(etcd));
    }

    /** Empty if they were not compared. */
    synchronized Optional<Boolean> isBackupAhead(String etcd) {
        return Optional.ofNullable(isBackupAhead.get(etcd));
    }

    synchronized boolean hasReadBackups(String ofCluster, String etcd) {
        return newestBackups.containsKey(List.of(ofCluster, etcd));
    }

    synchronized Optional<Instant> newestBackup(String ofCluster, String etcd) {
        return newestBackups.getOrDefault(List.of(ofCluster, etcd), Optional.empty());
    }

    /**
     * Adds the command that recovers a cluster without a runbook. It is for people, and is not part
     * of the JSON.
     */
    public synchronized void recommend(String recover) {
        recoverCommands.add(recover);
    }

    synchronized List<String> recoverCommands() {
        return List.copyOf(recoverCommands);
    }

    /** Sets a sentence about what to do after the last step. */
    public synchronized void followUp(String sentence) {
        followUp = sentence;
    }

    synchronized Optional<String> followUp() {
        return Optional.of(followUp).filter(sentence -> !sentence.isEmpty());
    }

    /** Takes the report, because its problems tell why a backup store was not read. */
    void write(ObjectNode json, EtcdReport report) {
        ArrayNode list = json.putArray("way");
        for (WayStep step : steps()) {
            ObjectNode node =
                    list.addObject()
                            .put("line", step.line())
                            .put("does", step.does())
                            .put("takes_s", step.takes().toSeconds());
            if (!step.volumes().isEmpty()) {
                new VolumeTable(step.volumes(), report.startedAt()).fill(node.putArray("volumes"));
            }
        }
        RecoveryView.fill(json, report);
    }
}
