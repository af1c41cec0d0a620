package scripts.snapshots;

import tags.OwnTags;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

import cluster.Plural;
import account.Snapshot;
import report.Problem;
import tags.ProblemCode;
import output.ChangeSection.Change.Status;
import output.ChangeSection.Change;
import sets.KeepUntil;
import sets.Labels;
import sets.SnapshotPlan;
import sets.SnapshotPlan.SnapshotCall;
import sets.SnapshotPlan.Source;
import sets.SnapshotTags;
import aws.AwsFailure;
import aws.Connection;
import aws.Retries;
import ec2.Ec2Queries;
import ec2.Ec2Writer;
import ec2.LabelFallback;

/**
 * Takes the snapshots of one cluster's set. All calls are made side by side, so that the members' moments are as near as the
 * network allows. Tags, locks and waiting come afterwards. CreateSnapshot and CreateSnapshots take no client token. So no call
 * is repeated before the set was searched for what a lost reply or another run may have left. EC2 refuses a second snapshot of a
 * volume within 15 seconds. This refusal keeps two runs that work on one set at once from taking it twice.
 */
public final class SnapshotTaker {
    /** How often and how long to look for snapshots that a lost reply may have left: EC2 shows new ones with a delay. */
    private static final List<Duration> LOOKS = Retries.seconds(0, 1, 2, 3);
    private static final Duration UNTIL_ROOM = Duration.ofSeconds(2);
    /** A volume may be blocked for good, and its calls count towards the rate limits of all clusters. */
    private static final Duration UNTIL_ROOM_OF_VOLUME = Duration.ofSeconds(10);

    private final Ec2Queries queries;
    private final Ec2Writer writer;
    private final SnapshotWatch watch;
    private final Predicate<AwsFailure> waitsForRoom;
    private final Turns turns;
    private final String set;
    private final String cluster;
    private final Consumer<SnapshotStep> log;
    private final LabelFallback labels = new LabelFallback();
    private final Map<Source, Snapshot> begun = new LinkedHashMap<>();
    private final List<Snapshot> strays = Collections.synchronizedList(new ArrayList<>());
    private final List<Snapshot> created = Collections.synchronizedList(new ArrayList<>());
    private Turns.Turn turn;

    /**
     * @param waitsForRoom whether to try again after EC2 has refused a snapshot because too many are pending
     * @param log          is told of each step when its end is known, in the calling thread
     */
    SnapshotTaker(Ec2Queries queries, Ec2Writer writer, Predicate<AwsFailure> waitsForRoom, Turns turns, String set, String cluster,
                  Consumer<SnapshotStep> log) {
        this.queries = queries;
        this.writer = writer;
        this.watch = new SnapshotWatch(queries);
        this.waitsForRoom = waitsForRoom;
        this.turns = turns;
        this.set = set;
        this.cluster = cluster;
        this.log = log;
    }

    /** Makes every call, all at once and in other threads. A call that fails keeps no other from being made. */
    Calls start(SnapshotPlan plan) {
        turn = turns.new Turn();
        CompletableFuture<Void> ended = new CompletableFuture<>();
        return new Calls(plan, ended, Connection.beside(() -> {
            try {
                return makeAll(plan.calls());
            } finally {
                ended.complete(null);
                turn.end();
            }
        }));
    }

    /** The calls for one plan, which may still be under way. */
    final class Calls {
        private final SnapshotPlan plan;
        private final CompletableFuture<Void> ended;
        private final Supplier<List<Taking>> takings;

        private Calls(SnapshotPlan plan, CompletableFuture<Void> ended, Supplier<List<Taking>> takings) {
            this.plan = plan;
            this.ended = ended;
            this.takings = takings;
        }

        CompletableFuture<Void> ended() {
            return ended;
        }

        /** Waits for the calls, and logs them. Returns all snapshots of the set, by source. */
        Map<Source, Snapshot> collect() {
            Map<Source, Snapshot> all = new LinkedHashMap<>(plan.standing());
            for (Taking taking : takings.get()) {
                for (Source source : taking.call.sources()) {
                    Snapshot snapshot = taking.found.get(source.volume().id());
                    if (snapshot != null) {
                        all.put(source, snapshot);
                    }
                    log.accept(taking.step(source, snapshot));
                }
            }
            return all;
        }
    }

    /** What EC2 has answered so far. */
    List<Snapshot> created() {
        return List.copyOf(created);
    }

    void awaitEndOfTurn() {
        turn.awaitEnd();
    }

    private List<Taking> makeAll(List<SnapshotCall> calls) {
        List<Supplier<List<Taking>>> begun = calls.stream().map(call -> Connection.beside(() -> make(call))).toList();
        return begun.stream().flatMap(each -> each.get().stream()).toList();
    }

    /** EC2 refuses CreateSnapshots as a whole if it objects to one volume. The node's other volumes must still be saved. */
    private List<Taking> make(SnapshotCall call) {
        Taking taking = new Taking(call).made();
        if (call.instance().isEmpty() || !taking.isRefused) {
            return List.of(taking);
        }
        return makeAll(call.sources().stream().map(source -> new SnapshotCall("", List.of(source), List.of())).toList());
    }

    /** What one call is to take, and what of it is there: of a call whose reply got lost, or of another run. */
    private final class Taking implements Retries.Step {
        private final SnapshotCall call;
        private final Map<String, Snapshot> found = new HashMap<>();
        private final Set<String> ofOthers = new HashSet<>();
        private boolean mayBeOurs;
        private int failures;
        private boolean isRefused;
        private boolean isAccepted;

        private Optional<AwsFailure> failure = Optional.empty();

        private Taking(SnapshotCall call) {
            this.call = call;
        }

        private Taking made() {
            if (!writer.stop().isAsked()) {
                try {
                    Retries.make(writer.stop(), this);
                    isAccepted = true;
                } catch (AwsFailure why) {
                    failure = Optional.of(why);
                    isRefused = why.mayBeAboutOneVolume() && hasMadeNothing();
                }
            }
            return this;
        }

        /** After a lost reply, snapshots may exist that EC2 does not show yet. */
        private boolean hasMadeNothing() {
            return !mayBeOurs && found.isEmpty();
        }

        /** @param snapshot null where there is none */
        private SnapshotStep step(Source source, Snapshot snapshot) {
            String volume = source.volume().id();
            if (snapshot == null) {
                return isAccepted ? SnapshotStep.failed(source, AwsFailure.notMade("snapshotting " + volume))
                        : new SnapshotStep("create_snapshot", source, volume, Map.of(), failure);
            }
            if (ofOthers.contains(volume)) {
                return SnapshotStep.already(source, snapshot);
            }
            begun.put(source, snapshot);
            Map<String, String> shown = Map.of("snapshot", snapshot.id(), "start_at", snapshot.startAt().toString());
            return new SnapshotStep("create_snapshot", source, volume, shown, Optional.empty());
        }

        @Override
        public void act() {
            for (Snapshot taken : create(without(call, found.keySet()))) {
                if (call.volumes().contains(taken.volume())) {
                    found.putIfAbsent(taken.volume(), taken);
                    created.add(taken);
                } else {
                    strays.add(taken);
                }
            }
        }

        @Override
        public boolean isDone() {
            try {
                for (Snapshot seen : queries.snapshotsOfSet(set, cluster, call.volumes())) {
                    boolean isMissing = call.volumes().contains(seen.volume()) && !found.containsKey(seen.volume());
                    if (isMissing && !seen.isFailed()) {
                        found.put(seen.volume(), seen);
                        if (!mayBeOurs) {
                            ofOthers.add(seen.volume());
                        }
                    }
                }
            } catch (AwsFailure unseen) {
                return false;
            }
            return found.keySet().containsAll(call.volumes());
        }

        @Override
        public List<Duration> looks() {
            return LOOKS;
        }

        @Override
        public Optional<Duration> pause(AwsFailure failure, int attempt) {
            mayBeOurs |= failure.mayHaveHadEffect();
            if (failure.isTooManyPendingOfVolume() && !call.instance().isEmpty() && hasMadeNothing()) {
                return Optional.empty(); // Only that volume must wait.
            }
            Optional<Duration> pause = turns.isAbandoned() ? Optional.empty() : pauseAfter(failure, attempt);
            if (failure.isTooFast() || failure.isTooManyPending() && !failure.isTooManyPendingOfVolume()) {
                turn.waitForRegion();
            } else {
                pause.ifPresent(turn::giveWay);
            }
            return pause;
        }

        private Optional<Duration> pauseAfter(AwsFailure failure, int attempt) {
            if (failure.isTooManyPendingOfVolume() && BlockingSnapshots.of(queries, call.volumes()).outlastAnyWait()) {
                return Optional.empty();
            }
            if (failure.isTooManyPending()) {
                Duration pause = failure.isTooManyPendingOfVolume() ? UNTIL_ROOM_OF_VOLUME : UNTIL_ROOM;
                return waitsForRoom.test(failure) ? Optional.of(pause) : Optional.empty();
            }
            return writer.backoff().pause(failure, attempt).or(() -> Retries.Step.super.pause(failure, failures++));
        }
    }

    /** Snapshots of volumes that were excluded: an endpoint may ignore ExcludeDataVolumeIds. No part of any member. */
    public List<Problem> strays() {
        return strays.stream().map(stray -> Problem.warning(ProblemCode.STRAY_SNAPSHOT, stray.id(),
                "EC2 snapshotted " + stray.volume() + " although the request excluded it")).toList();
    }

    private static SnapshotCall without(SnapshotCall call, Set<String> volumes) {
        List<Source> left = call.sources().stream().filter(s -> !volumes.contains(s.volume().id())).toList();
        List<String> excluded = new ArrayList<>(call.excluded());
        call.volumes().stream().filter(volumes::contains).forEach(excluded::add);
        return new SnapshotCall(call.instance(), left, excluded);
    }

    private List<Snapshot> create(SnapshotCall call) {
        String description = SnapshotTags.description(cluster, set);
        if (call.instance().isEmpty()) {
            Source source = call.sources().get(0);
            return labels.send(call.volumes(), SnapshotTags.of(set, cluster, source).wanted(),
                    tags -> List.of(writer.createSnapshot(source.volume().id(), description, tags)));
        }
        Map<String, String> common = SnapshotTags.common(set, cluster);
        Map<String, String> labelled = new LinkedHashMap<>(common);
        labelled.putAll(sharedLabels(call));
        if (call.sources().stream().allMatch(source -> isCopied(source, common.keySet()))) {
            try {
                return writer.createSnapshots(call.instance(), call.excluded(), true, description, common);
            } catch (AwsFailure failure) {
                // A policy may require a label in the request itself, or refuse one that EC2 would copy.
                boolean hasLabels = call.sources().stream().anyMatch(source -> !labelsOf(source).isEmpty());
                if (!hasLabels || !LabelFallback.mayBeAboutTags(failure)) {
                    throw failure;
                }
            }
        }
        return labels.send(call.volumes(), labelled,
                tags -> writer.createSnapshots(call.instance(), call.excluded(), false, description, tags));
    }

    /** The keys that all labelled volumes of a call have. A value that differs is corrected afterwards. */
    private Map<String, String> sharedLabels(SnapshotCall call) {
        List<Map<String, String>> all = call.sources().stream().map(this::labelsOf).filter(of -> !of.isEmpty()).toList();
        Map<String, String> shared = new LinkedHashMap<>(all.isEmpty() ? Map.of() : all.get(0));
        all.forEach(of -> shared.keySet().retainAll(of.keySet()));
        return shared;
    }

    private Map<String, String> labelsOf(Source source) {
        return Labels.of(SnapshotTags.of(set, cluster, source).wanted());
    }

    /** The labels that do not fit on the snapshots of these volumes, those that a policy refused, and cleanup marks. */
    public List<Problem> labelsLeftOut(Set<Source> sources) {
        List<Problem> warnings = new ArrayList<>(labels.warnings());
        Map<String, Map<String, String>> tags = new HashMap<>();
        for (Source source : sources) {
            Labels.overLimit(source.volume().id(), SnapshotTags.of(set, cluster, source).leftOut()).ifPresent(warnings::add);
            tags.put(source.volume().id(), source.volume().tags());
        }
        warnings.addAll(Labels.marksLeftOut(tags));
        return warnings;
    }

    /**
     * Whether EC2 may copy the volume's tags. AWS does not say what becomes of a key that is both copied and set, as that of a
     * restored volume would be. What is not copied is written afterwards.
     */
    private boolean isCopied(Source source, Set<String> alsoSet) {
        return SnapshotTags.of(set, cluster, source).dropped() == 0 && Labels.cleanupMarks(source.volume().tags()).isEmpty()
                && Collections.disjoint(source.volume().tags().keySet(), alsoSet);
    }

    /**
     * Writes what the snapshots' tags still lack, and reads them back until they are there: one CreateSnapshots call gives
     * all its snapshots the same tags, and an endpoint may ignore CopyTagsFromSource. Returns the snapshots as read.
     */
    Map<Source, Snapshot> label(Map<Source, Snapshot> snapshots) {
        Map<Source, Snapshot> now = snapshots;
        for (Duration look : LOOKS) {
            Map<Source, Map<String, String>> missing = missingTags(now);
            if (missing.isEmpty() || writer.stop().isAsked()) {
                return now;
            }
            writer.stop().pause(look);
            Map<Source, Snapshot> before = now;
            boolean allWritten = true;
            for (Map.Entry<Source, Map<String, String>> tags : missing.entrySet()) {
                String id = before.get(tags.getKey()).id();
                allWritten &= tag(tags.getKey(), id, tags.getValue());
            }
            if (!allWritten) {
                return now;
            }
            now = watch.refresh(now);
        }
        missingTags(now).forEach((source, tags) -> log.accept(new SnapshotStep("tag", source, snapshots.get(source).id(), tags,
                Optional.of(AwsFailure.notSeen("reading back the tags of " + snapshots.get(source).id())))));
        return now;
    }

    /** Writes the tags that the account's policies allow, and reports only those. */
    private boolean tag(Source source, String snapshot, Map<String, String> tags) {
        try {
            Map<String, String> written = Retries.asked(writer.stop(), () -> labels.send(List.of(source.volume().id()), tags, sent -> {
                if (!sent.isEmpty()) {
                    writer.backoff().run(() -> writer.tag(List.of(snapshot), sent));
                }
                return sent;
            }));
            if (!written.isEmpty()) {
                log.accept(new SnapshotStep("tag", source, snapshot, written, Optional.empty()));
            }
            return true;
        } catch (AwsFailure failure) {
            log.accept(new SnapshotStep("tag", source, snapshot, tags, Optional.of(failure)));
            return false;
        }
    }

    private Map<Source, Map<String, String>> missingTags(Map<Source, Snapshot> snapshots) {
        Map<Source, Map<String, String>> missing = new LinkedHashMap<>();
        snapshots.forEach((source, snapshot) -> {
            Map<String, String> tags = SnapshotTags.of(set, cluster, source).missingFrom(snapshot.tags());
            tags.keySet().removeAll(labels.leftOut(source.volume().id()));
            if (!tags.isEmpty()) {
                missing.put(source, tags);
            }
        });
        return missing;
    }

    /** Writes on the snapshots that were taken here what became known since. */
    public void add(Function<Source, Map<String, String>> known) {
        begun.forEach((source, snapshot) -> {
            Map<String, String> tags = known.apply(source);
            if (!tags.isEmpty() && !writer.stop().isAsked()) {
                step("tag", source, snapshot.id(), tags, () -> writer.tag(List.of(snapshot.id()), tags));
            }
        });
    }

    /** Protects the snapshots from pruning, and updates them in the map. A longer protection is never shortened. */
    public void keep(Map<Source, Snapshot> snapshots, KeepUntil until) {
        String time = until.time().toString();
        Map<String, String> tags = Map.of(OwnTags.KEEP_UNTIL, time);
        snapshots.replaceAll((source, snapshot) -> {
            if (writer.stop().isAsked() || KeepUntil.inEffect(List.of(snapshot), until.time()).isPresent()) {
                return snapshot;
            }
            boolean isTagged = step("tag", source, snapshot.id(), tags, () -> writer.tag(List.of(snapshot.id()), tags));
            return isTagged ? snapshot.withTag(OwnTags.KEEP_UNTIL, time) : snapshot;
        });
    }

    public void lock(Map<Source, Snapshot> snapshots, int days) {
        snapshots.forEach((source, snapshot) -> {
            if (!writer.stop().isAsked()) {
                step("lock", source, snapshot.id(), Map.of("lock_days", Integer.toString(days)),
                        () -> writer.lock(snapshot.id(), days));
            }
        });
    }

    private boolean step(String action, Source source, String resource, Map<String, String> after, Runnable call) {
        try {
            Retries.make(writer.stop(), () -> writer.backoff().run(call));
            log.accept(new SnapshotStep(action, source, resource, after, Optional.empty()));
            return true;
        } catch (AwsFailure failure) {
            log.accept(new SnapshotStep(action, source, resource, after, Optional.of(failure)));
            return false;
        }
    }

    /** Looks at snapshots that were just begun, of any number of clusters at once. */
    public static final class SnapshotWatch {
        /** Looks in which a snapshot may be unseen. */
        private static final int UNSEEN = 10;

        private final Ec2Queries queries;
        private final Map<String, Integer> unseen = new HashMap<>();

        public SnapshotWatch(Ec2Queries queries) {
            this.queries = queries;
        }

        /** Renews these snapshots in their maps, with one look for all. Returns all of them. */
        public List<Snapshot> renewed(List<Map<Source, Snapshot>> maps) {
            Map<Source, Snapshot> all = new LinkedHashMap<>();
            maps.forEach(all::putAll);
            Map<Source, Snapshot> now = refresh(all);
            maps.forEach(map -> map.replaceAll((source, old) -> now.get(source)));
            return List.copyOf(now.values());
        }

        private Snapshot renewed(Snapshot old, Map<String, Snapshot> read) {
            Snapshot now = read.get(old.id());
            if (now != null) {
                return now;
            }
            return isGone(old) ? old.inState(Snapshot.GONE) : old;
        }

        /** A new snapshot may be unseen for a moment. A snapshot that stays unseen was deleted by somebody. */
        private boolean isGone(Snapshot snapshot) {
            return unseen.merge(snapshot.id(), 1, Integer::sum) >= UNSEEN;
        }

        /**
         * What the snapshots are now. A snapshot that EC2 does not show yet is as it was, and after several looks it is gone.
         *
         * @throws AwsFailure when EC2 cannot be asked for long
         */
        Map<Source, Snapshot> refresh(Map<Source, Snapshot> snapshots) {
            List<String> ids = snapshots.values().stream().map(Snapshot::id).toList();
            Map<String, Snapshot> read = new HashMap<>();
            Retries.asked(queries.stop(), () -> queries.snapshots(ids)).forEach(snapshot -> read.put(snapshot.id(), snapshot));
            Map<Source, Snapshot> now = new LinkedHashMap<>();
            snapshots.forEach((source, old) -> now.put(source, renewed(old, read)));
            return now;
        }
    }

    /**
     * One thing that was done for a snapshot, that AWS refused, or that Ctrl-C kept from being tried.
     *
     * @param resource the volume that was snapshotted, or the snapshot that was tagged or locked
     * @param after    what it made; empty when it was not reached
     * @param failure  why it was not done; empty when it was, or was not reached
     */
    public record SnapshotStep(
            String action, Source source, String resource, Map<String, String> after, Status status, Optional<AwsFailure> failure) {

        SnapshotStep(String action, Source source, String resource, Map<String, String> after, Optional<AwsFailure> failure) {
            this(action, source, resource, after,
                    failure.isPresent() ? Status.FAILED : after.isEmpty() ? Status.NOT_REACHED : Status.DONE, failure);
        }

        /** A snapshot that could not even be tried. */
        public static SnapshotStep failed(Source source, AwsFailure failure) {
            return new SnapshotStep("create_snapshot", source, source.volume().id(), Map.of(), Optional.of(failure));
        }

        /** A snapshot that this run does not take: the set has it already. */
        public static SnapshotStep already(Source source, Snapshot snapshot) {
            return new SnapshotStep("create_snapshot", source, source.volume().id(), Map.of("snapshot", snapshot.id()),
                    Status.ALREADY, Optional.empty());
        }

        /** A snapshot that a dry run does not take. */
        public static SnapshotStep planned(Source source) {
            return new SnapshotStep("create_snapshot", source, source.volume().id(), Map.of(), Status.PLANNED, Optional.empty());
        }

        public boolean isDone() {
            return status == Status.DONE;
        }

        /** The step as the report lists it. */
        public Change change() {
            return new Change(action, resource, source.etcd(), source.member(), failure.map(AwsFailure::code).orElse(""), Map.of(),
                    after, status);
        }

        public Optional<Problem> problem() {
            return failure.map(f -> new Problem(f.code(), Problem.Severity.ERROR, resource, who() + ": " + f.getMessage(), ""));
        }

        /** What stderr says of the step. Tags are not worth a line. */
        public Optional<String> line() {
            if (failure.isPresent()) {
                return failure.map(f -> "Failed " + f.getMessage());
            }
            return !isDone() ? Optional.empty() : switch (action) {
                case "create_snapshot" -> Optional.of("Snapshotted " + resource + " (" + who() + ") as " + after.get("snapshot"));
                case "lock" -> Optional.of("Locked " + resource + " for " + Plural.of(Long.parseLong(after.get("lock_days")), "day"));
                default -> Optional.empty();
            };
        }

        private String who() {
            return (source.etcd() + " " + source.member()).strip();
        }
    }
}
