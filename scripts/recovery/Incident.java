package scripts.recovery;

import cluster.EtcdCluster;
import cluster.Problem;
import cluster.ProblemCode;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;

import sets.RecoveryPoint;
import sets.RecoveryPoint.DataLoss;

import store.BackupStore;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The evidence folder of a recovery, and what a later run must remember. The remaining steps are
 * not stored: they always follow from the state of the account.
 */
public final class Incident {
    private static final String STATE = "recover-state.json";
    private static final Duration CONTINUED_WITHIN = Duration.ofDays(1);

    /** The name that {@code runbooks/commands.sh} gives the folder. */
    private static final DateTimeFormatter FOLDER =
            DateTimeFormatter.ofPattern("'incident-'yyyy-MM-dd-HHmmss").withZone(ZoneOffset.UTC);

    private static final ObjectMapper JSON =
            new ObjectMapper().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

    private final Path folder;
    private final State state;

    /** The contents of the state file. Maps are by etcd cluster. */
    static final class State {
        public String subject = "";
        public long confirmedAt;
        public boolean finished;
        public Set<String> plans = new TreeSet<>();
        public Set<String> acceptedRisks = new TreeSet<>();
        public Set<String> copied = new TreeSet<>();
        public Map<String, Point> confirmed = new LinkedHashMap<>();
        public Map<String, Point> restored = new LinkedHashMap<>();
        public Map<String, Long> revisionsBefore = new LinkedHashMap<>();
        public Map<String, Long> backupsBefore = new LinkedHashMap<>();
        public List<Problem> followUps = new ArrayList<>();
        public Map<String, Long> acceptedBackups = new LinkedHashMap<>();
        public String safetySet = "";
        public List<Retag> retags = new ArrayList<>();
        public RebuildLog rebuilds = new RebuildLog();

        /** The usable volumes since the last confirmation. */
        public Set<String> volumes = new TreeSet<>();
    }

    /** A {@link RecoveryPoint} in plain values. */
    record Point(
            String source,
            boolean ofSet,
            long at,
            boolean mayBeOlder,
            List<String> survivors,
            DataLoss loss,
            boolean revisionGoesBack) {
        static Point of(RecoveryPoint point) {
            RecoveryPoint.Source from = point.source().orElseThrow();
            return new Point(
                    from.name(),
                    from.kind() == RecoveryPoint.Source.Kind.SNAPSHOT_SET,
                    from.at().toEpochMilli(),
                    from.mayBeOlder(),
                    point.survivors(),
                    point.loss(),
                    point.revisionGoesBack());
        }

        boolean losesMoreThan(Point other) {
            boolean isOlder = !source.equals(other.source) && at < other.at;
            return loss.compareTo(other.loss) > 0 || isOlder;
        }
    }

    private Incident(Path folder, State state) {
        this.folder = folder;
        this.state = state;
    }

    /**
     * The unfinished recovery of this cluster, or else a new one. It writes nothing.
     *
     * @param subject the account, the region and the cluster
     */
    public static Incident of(String subject, Map<String, String> env, Instant now) {
        long since = now.minus(CONTINUED_WITHIN).toEpochMilli();
        return Stream.concat(variable(env, "EVIDENCE").stream(), folders(home(env)).stream())
                .flatMap(folder -> read(folder).stream())
                .filter(old -> old.state.subject.equals(subject) && old.state.confirmedAt > since)
                .max(Comparator.comparing(old -> old.state.confirmedAt))
                .filter(latest -> !latest.state.finished)
                .orElseGet(() -> fresh(subject, env, now));
    }

    /** A new incident, which inherits nothing. It writes nothing. */
    public static Incident fresh(String subject, Map<String, String> env, Instant now) {
        State state = new State();
        state.subject = subject;
        return new Incident(
                variable(env, "EVIDENCE").orElse(home(env).resolve(FOLDER.format(now))), state);
    }

    private static Path home(Map<String, String> env) {
        return variable(env, "INCIDENTS").or(() -> variable(env, "HOME")).orElse(Path.of(""));
    }

    /** Whether a quorum has served since the confirmation, and must now be restored again. */
    public boolean isOfEarlierOutage(Diagnosis now) {
        for (Map.Entry<String, Instant> served : BackupStore.served(now.stores()).entrySet()) {
            long known = state.backupsBefore.getOrDefault(served.getKey(), 0L);
            boolean isLater = served.getValue().toEpochMilli() > Math.max(known, state.confirmedAt);
            boolean wasDown = state.confirmed.containsKey(served.getKey());
            if (wasDown && isLater && now.restoresQuorum(served.getKey())) {
                return true;
            }
        }
        return false;
    }

    private static Optional<Path> variable(Map<String, String> env, String name) {
        return Optional.ofNullable(env.get(name))
                .filter(value -> !value.isEmpty())
                .map(value -> Path.of(value).toAbsolutePath());
    }

    private static List<Path> folders(Path home) {
        try (Stream<Path> all = Files.list(home)) {
            return all.filter(f -> f.getFileName().toString().startsWith("incident-")).toList();
        } catch (IOException none) {
            return List.of();
        }
    }

    private static Optional<Incident> read(Path folder) {
        try {
            State state = JSON.readValue(folder.resolve(STATE).toFile(), State.class);
            return Optional.of(new Incident(folder, state));
        } catch (IOException none) {
            return Optional.empty();
        }
    }

    public Path folder() {
        return folder.toAbsolutePath();
    }

    /** Whether a run has confirmed a plan. */
    public boolean hasBegun() {
        return !state.plans.isEmpty();
    }

    public boolean hasConfirmed(String plan) {
        return state.plans.contains(plan);
    }

    public void createFolder() throws IOException {
        Files.createDirectories(
                folder,
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    }

    /** Records the data loss and the risks of this plan as accepted. */
    public void confirm(Diagnosis plan, Optional<String> target, Instant now) {
        state.confirmedAt = now.toEpochMilli();
        state.plans.add(plan.planId());
        state.volumes.clear();
        plan.risks().forEach(risk -> state.acceptedRisks.add(Diagnosis.key(risk)));
        state.rebuilds.accept(plan.rebuilds(), target);
        state.rebuilds.acceptedStops.addAll(plan.stopKeys());
        plan.recoveryPoints().forEach(point -> state.confirmed.put(point.etcd(), Point.of(point)));
        for (BackupStore store : plan.stores()) {
            store.newestAt()
                    .ifPresent(at -> state.acceptedBackups.put(store.etcd(), at.toEpochMilli()));
            newestBackup(store)
                    .ifPresent(at -> state.backupsBefore.put(store.etcd(), at.toEpochMilli()));
        }
        for (EtcdCluster etcd : plan.etcds()) {
            plan.revision(etcd.etcd())
                    .ifPresent(
                            revision -> state.revisionsBefore.putIfAbsent(etcd.etcd(), revision));
        }
        rememberVolumes(plan);
    }

    /** A confirmation holds only as long as these volumes exist. */
    void rememberVolumes(Diagnosis now) {
        for (EtcdCluster etcd : now.etcds()) {
            etcd.members().stream()
                    .filter(member -> member.counted() || now.plan().covers(etcd.etcd()))
                    .flatMap(member -> member.volume().stream())
                    .forEach(volume -> state.volumes.add(volume.id()));
        }
        save();
    }

    /** The newest backup from before the restore. Later ones contain only the restored data. */
    public Optional<Instant> newestBackup(BackupStore store) {
        String etcd = store.etcd();
        if (!state.restored.containsKey(etcd) && !state.rebuilds.finished.containsKey(etcd)) {
            return store.newestAt();
        }
        return Optional.ofNullable(state.backupsBefore.get(store.etcd()))
                .map(Instant::ofEpochMilli);
    }

    /** Why the steps from here need another confirmation. */
    public Optional<String> unconfirmed(Diagnosis now) {
        for (Rebuild rebuild : now.rebuilds()) {
            boolean isBump = rebuild.origin() == Rebuild.Origin.RUNNING_CLUSTER;
            if (!isBump && !state.rebuilds.accepted.contains(rebuild.key())) {
                return Optional.of("The plan for " + rebuild.etcd() + " needs your confirmation.");
            }
        }
        if (!state.rebuilds.acceptedStops.containsAll(now.stopKeys())) {
            return Optional.of("Stopping a node needs your confirmation.");
        }
        for (RecoveryPoint point : now.recoveryPoints()) {
            Point accepted = state.confirmed.get(point.etcd());
            boolean losesMore = accepted == null || Point.of(point).losesMoreThan(accepted);
            if (point.loss() != DataLoss.NONE && losesMore) {
                return Optional.of(
                        "The restore of "
                                + point.etcd()
                                + " can lose more data than you confirmed.");
            }
        }
        boolean mayLoseData =
                now.recoveryPoints().stream().anyMatch(point -> point.loss() != DataLoss.NONE);
        mayLoseData |= !now.rebuilds().stream().allMatch(Rebuild::keepsData);
        if (mayLoseData && deletedVolume(now).isPresent()) {
            return Optional.of(
                    deletedVolume(now).get() + " was deleted after you confirmed the plan.");
        }
        return now.risks().stream()
                .filter(risk -> !isAccepted(risk, now))
                .findFirst()
                .map(risk -> "Newer data may exist (" + Diagnosis.key(risk) + ").");
    }

    Optional<String> deletedVolume(Diagnosis now) {
        return state.volumes.stream().filter(id -> now.facts().volume(id).isEmpty()).findFirst();
    }

    /** Whether a later S3 backup or a higher revision shows that the etcd cluster has been up. */
    boolean hasServedSinceConfirmation(String etcd, Diagnosis now) {
        Instant known = Instant.ofEpochMilli(state.acceptedBackups.getOrDefault(etcd, 0L));
        Optional<Instant> backup = now.store(etcd).flatMap(BackupStore::newestAt);
        return backup.filter(known::isBefore).isPresent()
                || now.revision(etcd).orElse(0) > revisionBefore(etcd).orElse(0L);
    }

    private boolean isAccepted(Problem risk, Diagnosis now) {
        boolean isKnown = state.acceptedRisks.contains(Diagnosis.key(risk));
        if (!risk.is(ProblemCode.BACKUP_NEWER)) {
            return isKnown;
        }
        String etcd = risk.resource();
        // Files of the first release have only backupsBefore.
        long accepted =
                state.acceptedBackups.getOrDefault(
                        etcd, state.backupsBefore.getOrDefault(etcd, 0L));
        Instant newest = now.store(etcd).flatMap(BackupStore::newestAt).orElseThrow();
        return isKnown && newest.toEpochMilli() <= accepted;
    }

    /** The last snapshot set of main from before its restore. */
    public Optional<String> safetySet() {
        return Optional.of(state.safetySet).filter(set -> !set.isEmpty());
    }

    void savedMain(String set) {
        if (!state.restored.containsKey("main") && !state.rebuilds.finished.containsKey("main")) {
            state.safetySet = set;
            save();
        }
    }

    List<Retag> retags() {
        return List.copyOf(state.retags);
    }

    /** Called before the change, so that a run which is killed during it does not forget it. */
    void retagging(Retag retag) {
        state.retags.add(retag);
        save();
    }

    /** etcd-manager was started or stopped on these nodes, so it will use the current tags. */
    void forgetRetags(List<String> nodes, List<String> etcds) {
        if (state.retags.removeIf(
                retag -> nodes.contains(retag.node()) && etcds.contains(retag.etcd()))) {
            save();
        }
    }

    /** Called before the restore, so that a run which is killed during it does not forget it. */
    void restoring(RecoveryPoint point) {
        if (point.loss() != DataLoss.NONE || !state.restored.containsKey(point.etcd())) {
            state.restored.put(point.etcd(), Point.of(point));
            state.rebuilds.finished.remove(point.etcd());
            state.rebuilds.bumped.remove(point.etcd());
            save();
        }
    }

    public boolean hasRestored() {
        return !state.restored.isEmpty() || !state.rebuilds.finished.isEmpty();
    }

    /** A change is saved only with the next confirmation or {@link #update}. */
    RebuildLog rebuilds() {
        return state.rebuilds;
    }

    void update(Consumer<RebuildLog> change) {
        change.accept(state.rebuilds);
        save();
    }

    void beginRebuilds(Diagnosis now) {
        now.rebuilds().forEach(state.rebuilds::begin);
        state.rebuilds.isBackupAhead = isBackupAhead(now);
        state.rebuilds.inDoubt.removeAll(state.rebuilds.isBackupAhead.keySet());
        state.rebuilds.inDoubt.addAll(now.notCompared());
        save();
    }

    /** By etcd cluster, the latest comparison of its S3 backup with its survivors. */
    public Map<String, Boolean> isBackupAhead(Diagnosis now) {
        Map<String, Boolean> results = new LinkedHashMap<>(state.rebuilds.isBackupAhead);
        now.notCompared().forEach(results::remove);
        results.putAll(now.plan().isBackupAhead());
        return results;
    }

    void skipBump(Rebuild bump, String why) {
        state.rebuilds.abandon(bump);
        state.rebuilds.unbumped.add(bump.etcd());
        state.rebuilds.bumped.remove(bump.etcd());
        state.rebuilds.toRestart.add(bump.etcd());
        String summary = "The revision of " + bump.etcd() + " was not bumped: " + why;
        ProblemCode code = ProblemCode.REVISION;
        followUp(Problem.warning(code, bump.etcd(), summary, code.remedy()));
    }

    /** The snapshot set with the data that a rebuild replaced. */
    public Optional<String> returnSet() {
        return Optional.of(state.rebuilds.returnSet).filter(set -> !set.isEmpty());
    }

    boolean hasCopied(SafetyCopy copy) {
        return state.copied.contains(copy.key());
    }

    void copied(SafetyCopy copy) {
        state.copied.add(copy.key());
        save();
    }

    /** The results of the restores so far, and of those that are still planned. */
    public List<RecoveryPoint> recoveryPoints(Diagnosis now) {
        Map<String, RecoveryPoint> points = new LinkedHashMap<>();
        state.restored.forEach((etcd, point) -> points.put(etcd, result(now, etcd, point)));
        List<Rebuild> rebuilds = new ArrayList<>(state.rebuilds.finished.values());
        rebuilds.addAll(now.rebuilds());
        rebuilds.removeIf(Rebuild::keepsData);
        rebuilds.forEach(rebuild -> points.put(rebuild.etcd(), rebuild.point(now.cluster())));
        for (RecoveryPoint planned : now.recoveryPoints()) {
            if (planned.loss() != DataLoss.NONE || !points.containsKey(planned.etcd())) {
                points.put(planned.etcd(), planned);
            }
        }
        return List.copyOf(points.values());
    }

    /** A revision that is lower now than it was before outranks the prediction. */
    private RecoveryPoint result(Diagnosis now, String etcd, Point point) {
        long before = revisionBefore(etcd).orElse(0L);
        boolean isLower = now.revision(etcd).orElse(before) < before;
        boolean isWorse = isLower && point.loss.compareTo(DataLoss.POSSIBLE) < 0;
        Instant at = Instant.ofEpochMilli(point.at);
        return new RecoveryPoint(
                now.cluster(),
                etcd,
                Optional.of(
                        new RecoveryPoint.Source(point.source, point.ofSet, at, point.mayBeOlder)),
                point.survivors,
                List.of(),
                isWorse ? DataLoss.POSSIBLE : point.loss,
                isLower || point.revisionGoesBack);
    }

    Optional<Long> revisionBefore(String etcd) {
        return Optional.ofNullable(state.revisionsBefore.get(etcd));
    }

    /** Remembers something that the operator must do after the recovery. */
    void followUp(Problem problem) {
        if (!state.followUps.contains(problem)) {
            state.followUps.add(problem);
            save();
        }
    }

    public List<Problem> followUps() {
        return List.copyOf(state.followUps);
    }

    public boolean isFinished() {
        return state.finished;
    }

    public void finish() {
        state.finished = true;
        save();
    }

    public void log(String line) {
        try {
            Path file = folder.resolve("recover.log");
            Files.writeString(
                    file, line + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } catch (IOException ignored) {
            // The same line is on stderr, so a full disk is no reason to stop.
        }
    }

    private void save() {
        try {
            Path part = folder.resolve(STATE + ".part");
            JSON.writerWithDefaultPrettyPrinter().writeValue(part.toFile(), state);
            Files.move(part, folder.resolve(STATE), StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
