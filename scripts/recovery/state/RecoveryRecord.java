package scripts.recovery.state;

import account.Snapshot;

import report.Problem;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * What a recovery must remember, because no later observation shows it. It is stored on the nodes
 * and the etcd volumes, so that any machine can continue. It holds no steps: they always follow
 * from the state of the cluster. The names of the fields are part of the stored format.
 *
 * <p>Add fields, and raise the format only if an older release must not act on the record. The
 * latest copy counts. A record names those that it follows, and stays stored when it has ended, so
 * that an old copy on a returning volume is ignored.
 */
public final class RecoveryRecord {
    private static final DateTimeFormatter ID =
            DateTimeFormatter.ofPattern("'incident-'yyyy-MM-dd-HHmmss").withZone(ZoneOffset.UTC);

    /** More than the number of recoveries that an old volume usually misses. */
    private static final int MOST_PREDECESSORS = 20;

    /** A record that has ended stays stored, so that it outranks the copies on absent volumes. */
    public enum Status {
        /** Nothing was confirmed yet, and nothing is stored. */
        NEW,
        RUNNING,
        ABORTING,
        FINISHED,
        ABORTED
    }

    private String id = "";
    private String subject = "";
    private String operator = "";
    private long startedAt;
    private long savedAt;
    private Status status = Status.NEW;
    private final SortedSet<String> follows = new TreeSet<>();
    private Confirmation confirmation = Confirmation.NONE;
    private final Map<String, EtcdRecord> etcds = new LinkedHashMap<>();
    private final Set<String> copies = new TreeSet<>();
    private final Set<String> forceStopped = new TreeSet<>();
    private final List<Retag> retags = new ArrayList<>();
    private final List<Problem> followUps = new ArrayList<>();
    private final List<FailedLaunch> failedLaunches = new ArrayList<>();
    private final Map<String, Integer> stalledSnapshots = new TreeMap<>();
    private final List<String> startedSets = new ArrayList<>();
    private String safetySet = "";
    private Downtime downtime;
    private boolean hasStoppedApi;
    private boolean hasChangedVolumes;
    private boolean isUnrecorded;

    private RecoveryRecord() {}

    /**
     * @param subject the account, the region and the cluster
     * @param operator empty if it is unknown
     */
    public static RecoveryRecord begunAt(Instant time, String subject, String operator) {
        RecoveryRecord record = new RecoveryRecord();
        record.id = ID.format(time);
        record.subject = subject;
        record.operator = operator;
        record.startedAt = time.toEpochMilli();
        return record;
    }

    /** Also the name of the evidence folder. */
    public String id() {
        return id;
    }

    public String subject() {
        return subject;
    }

    public Optional<String> operator() {
        return Optional.of(operator).filter(name -> !name.isEmpty());
    }

    public Instant startedAt() {
        return Instant.ofEpochMilli(startedAt);
    }

    public Status status() {
        return status;
    }

    public void become(Status next) {
        status = next;
    }

    /** The cluster shows an unfinished recovery whose record is missing or damaged. */
    public void resumeUnrecorded() {
        operator = isOpen() ? operator : "";
        isUnrecorded |= !isOpen();
        status = isOpen() ? status : Status.RUNNING;
        hasStoppedApi = true;
    }

    /** Whether it is unknown who began the recovery, and when. */
    public boolean isUnrecorded() {
        return isUnrecorded;
    }

    public boolean isOpen() {
        return status == Status.RUNNING || status == Status.ABORTING;
    }

    public boolean hasEnded() {
        return status == Status.FINISHED || status == Status.ABORTED;
    }

    /** Orders the copies of one record, even if the operators' clocks differ. */
    public long savedAt() {
        return savedAt;
    }

    public void stamp(Instant now) {
        savedAt = Math.max(savedAt + 1, now.toEpochMilli());
    }

    /** From now on, this record outranks the other one. */
    public void supersede(RecoveryRecord other) {
        savedAt = Math.max(savedAt, other.savedAt);
        follows.add(other.id);
        follows.addAll(other.follows);
        follows.remove(id);
        while (follows.size() > MOST_PREDECESSORS) {
            follows.remove(follows.first());
        }
    }

    public boolean supersedes(RecoveryRecord other) {
        return id.equals(other.id) ? savedAt >= other.savedAt : follows.contains(other.id);
    }

    public Confirmation confirmation() {
        return confirmation;
    }

    public void confirm(Confirmation given) {
        confirmation = given;
    }

    /** What the confirmed plan takes down. Empty if the API was down, and in older records. */
    public Optional<Downtime> downtime() {
        return Optional.ofNullable(downtime);
    }

    public void announced(Optional<Downtime> planned) {
        downtime = planned.orElse(null);
    }

    public EtcdRecord of(String etcd) {
        return etcds.computeIfAbsent(etcd, name -> new EtcdRecord());
    }

    public List<EtcdRecord> etcds() {
        return List.copyOf(etcds.values());
    }

    public boolean hasBegun(Rebuild rebuild) {
        return of(rebuild.etcd())
                .begun()
                .filter(begun -> begun.key().equals(rebuild.key()))
                .isPresent();
    }

    /** The rebuild is done. Another one needs a new confirmation and new snapshots. */
    public void finish(Rebuild rebuild) {
        of(rebuild.etcd()).finish(rebuild);
        abandon(rebuild);
    }

    public void abandon(Rebuild rebuild) {
        of(rebuild.etcd()).forgetRebuild();

        copies.remove(rebuild.key());
    }

    /** The finished rebuilds: first those that replaced data, then the repairs. */
    public List<Rebuild> finishedRebuilds() {
        List<Rebuild> done = new ArrayList<>();
        etcds.values().forEach(etcd -> etcd.rebuilt().ifPresent(done::add));
        etcds.values().forEach(etcd -> done.addAll(etcd.repairs()));
        return done;
    }

    public boolean hasRestored() {
        return etcds.values().stream().anyMatch(EtcdRecord::hasNewData);
    }

    /**
     * @param key of a safety copy, or of a rebuild before which the volumes are snapshotted
     */
    public boolean hasCopied(String key) {
        return copies.contains(key);
    }

    public void copied(String key) {
        copies.add(key);
    }

    public boolean hasForceStopped(String node) {
        return forceStopped.contains(node);
    }

    public void forceStopped(String node) {
        forceStopped.add(node);
    }

    /** The reason for --stop-node is gone, so the node is treated as if it had been stopped. */
    public void spare(String node) {
        forceStopped(node);
    }

    List<FailedLaunch> failedLaunches() {
        return failedLaunches;
    }

    public void failedToLaunch(FailedLaunch launch) {
        failedLaunches.removeIf(earlier -> earlier.zone().equals(launch.zone()));
        failedLaunches.add(launch);
    }

    /** The next run tries them again. */
    public void forgetFailedLaunches() {
        failedLaunches.clear();
    }

    /** When the recovery began that created this token. Empty if etcd-manager created it. */
    public static Optional<Instant> timeOfToken(String token) {
        try {
            return Optional.of(Instant.from(ID.parse(token.replaceFirst("-[0-9a-f]{8}$", ""))));
        } catch (DateTimeParseException other) {
            return Optional.empty();
        }
    }

    public boolean hasStoppedApi() {
        return hasStoppedApi;
    }

    public void stoppedApi(boolean isStopped) {
        hasStoppedApi = isStopped;
    }

    /** Whether it has restored or retagged a volume, which --abort does not undo. */
    public boolean hasChangedVolumes() {
        return hasChangedVolumes;
    }

    public void changingVolumes() {
        hasChangedVolumes = true;
    }

    public List<Retag> retags() {
        return List.copyOf(retags);
    }

    public void retagging(Retag retag) {
        retags.add(retag);
    }

    /** etcd-manager was restarted, so it uses the current tags. */
    public void forget(Retag done) {
        retags.remove(done);
    }

    /** The snapshot sets from before its changes, oldest first. */
    public List<String> startedSets() {
        return List.copyOf(startedSets);
    }

    public void startedSet(String set) {
        startedSets.add(set);
    }

    /** The last snapshot set of main from before its restore. */
    public Optional<String> safetySet() {
        return Optional.of(safetySet).filter(set -> !set.isEmpty());
    }

    public void savedMain(String set) {
        if (!of("main").hasNewData()) {
            safetySet = set;
        }
    }

    /** What the operator must do after the recovery. */
    public List<Problem> followUps() {
        return List.copyOf(followUps);
    }

    public void followUp(Problem problem) {
        if (!followUps.contains(problem)) {
            followUps.add(problem);
        }
    }

    /** Whether a run has waited for it in vain, and it has made no progress since. */
    public boolean isStalled(Snapshot snapshot) {
        return snapshot.progress() <= stalledSnapshots.getOrDefault(snapshot.id(), -1);
    }

    public void stalled(Snapshot snapshot) {
        stalledSnapshots.put(snapshot.id(), snapshot.progress());
    }
}
