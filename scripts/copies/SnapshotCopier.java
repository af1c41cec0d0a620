package scripts.copies;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;

import account.Snapshot;
import cluster.PlannedChange;
import report.Problem;
import aws.AwsFailure;
import aws.Connection;
import aws.Retries;
import change.ChangeMaker.ChangeResult;
import change.ChangeMaker;
import ec2.Ec2Queries;
import ec2.Ec2Writer;
import ec2.LabelFallback;
import process.Stop;
import sets.SetFindings;

/**
 * Copies snapshots into the region of its connection. CopySnapshot takes no client token, so before a call is repeated the region is
 * searched for a copy that a lost reply or another run may have left.
 */
public final class SnapshotCopier implements ChangeMaker {
    private static final List<Duration> LOOKS = Retries.seconds(1, 2, 5, 10);
    private static final Duration NEWS = Duration.ofSeconds(30);
    private static final Duration SLOT_PAUSE = Duration.ofSeconds(20);

    private final Ec2Queries queries;
    private final Ec2Writer writer;
    private final How how;
    private final Map<String, Map<String, String>> tags;
    private final Destination destination;
    private final String set;
    private final Consumer<String> told;
    private final long end;
    private final Set<String> copied = new HashSet<>();
    private final LabelFallback labels = new LabelFallback();

    /**
     * How the copies are made.
     *
     * @param from    the region of the sources
     * @param key     the KMS key of the copies; without it the key that the account uses in the region
     * @param minutes the time in which EC2 must complete each copy; 0 leaves it to EC2
     * @param lock    days for which each copy is locked
     * @param longest how long to wait for EC2 to accept and complete all copies
     * @param awaitsCompletion false if it is enough that EC2 has accepted them
     */
    public record How(String from, Optional<String> key, int minutes, Optional<Integer> lock, Duration longest,
            boolean awaitsCompletion) {
    }

    /**
     * @param tags the tags of each copy, by the id of its source
     * @param told is told what is waited for
     */
    public SnapshotCopier(Connection there, How how, Map<String, Map<String, String>> tags, Destination destination, String set,
                          Consumer<String> told) {
        this.queries = new Ec2Queries(there);
        this.writer = new Ec2Writer(there);
        this.how = how;
        this.tags = tags;
        this.destination = destination;
        this.set = set;
        this.told = told;
        this.end = there.stop().nanos() + how.longest.toNanos();
    }

    /** The sources that this run copied: EC2 may show a new copy with a delay. */
    public Set<String> copied() {
        return copied;
    }

    /** The labels that a policy refused. */
    public List<Problem> labelsLeftOut() {
        return labels.warnings();
    }

    @Override
    public ChangeResult make(PlannedChange change) {
        Copying copying = new Copying(change.target());
        boolean already = copying.isAmong(() -> destination.of(set));
        if (!already) {
            Retries.make(writer.stop(), copying);
        }
        return new ChangeResult(copying.copy, already);
    }

    private final class Copying implements Retries.Step {
        private final String source;
        private String copy = "";

        private Copying(String source) {
            this.source = source;
        }

        @Override
        public void act() {
            copy = labels.send(List.of(source), tags.get(source),
                    sent -> writer.copySnapshot(how.from, source, how.key, how.minutes, sent));
            copied.add(source);
        }

        @Override
        public boolean isDone() {
            return isAmong(() -> destination.search(set));
        }

        private boolean isAmong(Supplier<List<Snapshot>> there) {
            copy = CopyPlan.copyOf(source, how.from, Retries.asked(writer.stop(), there)).map(Snapshot::id).orElse("");
            return !copy.isEmpty();
        }

        /** EC2 shows a new copy with a delay. */
        @Override
        public List<Duration> looks() {
            return Retries.seconds(0, 1, 2, 3);
        }

        /** Waits while EC2 makes as many copies as it takes at once. Other tools' copies count too. */
        @Override
        public Optional<Duration> pause(AwsFailure failure, int attempt) {
            if (!failure.isPassing()) {
                return Optional.empty();
            }
            Optional<Duration> usual = Retries.Step.super.pause(failure, attempt);
            if (usual.isPresent() || isLate()) {
                return usual;
            }
            told.accept("Still waiting to copy " + source + ": " + failure.code());
            return Optional.of(SLOT_PAUSE);
        }
    }

    private boolean isLate() {
        return writer.stop().nanos() > end;
    }

    void awaitCompletion(String copy) {
        if (!how.awaitsCompletion) {
            return;
        }
        Stop stop = writer.stop();
        AtomicLong news = new AtomicLong(stop.nanos() + NEWS.toNanos());
        AtomicReference<List<Snapshot>> seen = new AtomicReference<>(List.of());
        stop.poll(Duration.ofNanos(end - stop.nanos()), LOOKS, () -> {
            seen.set(Retries.asked(stop, () -> queries.snapshots(List.of(copy))));
            boolean hasEnded = seen.get().stream().anyMatch(snapshot -> snapshot.isCompleted() || snapshot.isFailed());
            if (!hasEnded && stop.nanos() > news.get()) {
                told.accept("Still waiting for " + copy + ": " + seen.get().stream().mapToInt(Snapshot::progress).sum() + "%");
                news.addAndGet(NEWS.toNanos());
            }
            return hasEnded;
        });
        if (!stop.isAsked() && seen.get().stream().noneMatch(Snapshot::isCompleted)) {
            throw AwsFailure.notCopied(copy, inWords(seen.get()));
        }
    }

    /** Waits until the copy is completed, and locks it. */
    @Override
    public String settled(PlannedChange change) {
        String copy = change.resource();
        awaitCompletion(copy);
        lock(copy);
        return copy;
    }

    /** Locks the copies that an interrupted run has left unlocked. Locking the others again could shorten their locks. */
    public void finishLocks(List<String> copies, Consumer<String> onUnknown) {
        if (how.lock.isEmpty()) {
            return;
        }
        List<String> locked;
        try {
            locked = queries.lockedOf(copies);
        } catch (AwsFailure failure) {
            onUnknown.accept("The copies may not be locked: " + failure.getMessage());
            return;
        }
        for (String copy : copies) {
            if (!locked.contains(copy)) {
                lock(copy);
                told.accept("Locked " + copy);
            }
        }
    }

    private void lock(String copy) {
        if (how.lock.isPresent()) {
            int days = how.lock.get();
            Retries.make(writer.stop(), () -> writer.lock(copy, days));
        }
    }

    private static String inWords(List<Snapshot> now) {
        if (!now.isEmpty() && now.get(0).isFailed()) {
            return "in the state error. " + now.get(0).whyFailed() + " " + SetFindings.advice(now.get(0));
        }
        return now.isEmpty() ? "gone" : now.get(0).state() + ", " + now.get(0).progress() + "%";
    }
}
