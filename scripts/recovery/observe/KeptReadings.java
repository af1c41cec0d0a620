package scripts.recovery.observe;

import account.Snapshot;
import account.SnapshotRecord;

import history.LoggedEntry;
import history.Position;
import history.RaftPosition;
import history.StoredKeys;
import history.Writes;

import image.Copy;
import image.FilePlace;
import image.Flaw;
import image.Inspected;
import image.Log;
import image.Member;

import scripts.recovery.plan.Readings;
import scripts.recovery.state.Halt;
import scripts.recovery.state.LocalCopy;
import scripts.recovery.state.UnusableCopy;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Reads a source only if the {@link Handover} has no result under its key. Without a key, nothing
 * shows that it is unchanged.
 */
final class KeptReadings {
    private static final String SNAPSHOTS = "snapshots";

    private record OfSalvage(
            LocalCopy copy, RaftPosition end, long commit, long writes, boolean isWhole) {}

    /** A {@link Copy}, with the parts of its {@link Writes} that outlast a run. */
    private record OfFolder(
            String folder,
            String token,
            Optional<Instant> movedAt,
            Optional<Instant> writtenAt,
            Member data,
            String database,
            Optional<StoredKeys> keys,
            List<Writes.Reading> records,
            List<LoggedEntry> wal,
            FilePlace place) {
        static OfFolder of(Copy copy) {
            return new OfFolder(
                    copy.folder(),
                    copy.token(),
                    copy.movedAt(),
                    copy.writtenAt(),
                    copy.data(),
                    copy.database(),
                    copy.writes().keys(),
                    copy.writes().readings(),
                    copy.writes().wal(),
                    copy.place());
        }

        Copy toCopy() {
            return new Copy(
                    folder,
                    token,
                    movedAt,
                    writtenAt,
                    data,
                    database,
                    keys.map(stored -> Writes.ofDatabase(stored, records))
                            .orElse(Writes.UNREAD)
                            .withWal(wal),
                    place);
        }
    }

    private record OfSnapshot(String id, Member data, List<OfFolder> folders) {}

    private final Handover handover;
    private final Databases databases;
    private final Map<Path, String> keysOfCopies = new HashMap<>();

    KeptReadings(Handover handover, Databases databases) {
        this.handover = handover;
        this.databases = databases;
    }

    LocalCopy copy(Optional<String> key, Once.Reading<LocalCopy> reading)
            throws Halt, UnusableCopy {
        if (key.isEmpty()) {
            return reading.read();
        }
        Optional<Handover.Entry<LocalCopy>> kept =
                handover.take(key.get(), LocalCopy.class, databases);
        LocalCopy copy =
                kept.isPresent()
                        ? kept.get().facts().movedTo(kept.get().files().orElseThrow())
                        : reading.read();
        handover.put(key.get(), new Handover.Entry<>(copy, Optional.of(copy.path())));
        keysOfCopies.put(copy.path(), key.get());
        return copy;
    }

    /**
     * @param source the key of the files with the WAL
     */
    Readings.Salvaged salvage(
            Optional<String> source,
            Optional<LocalCopy> base,
            Once.Reading<Readings.Salvaged> reading)
            throws Halt, UnusableCopy {
        Optional<String> database =
                base.isEmpty()
                        ? Optional.of("its own")
                        : base.map(LocalCopy::path).map(keysOfCopies::get);
        if (source.isEmpty() || database.isEmpty()) {
            return reading.read();
        }
        String key = source.get() + " with " + database.get();
        Optional<Handover.Entry<OfSalvage>> kept = handover.take(key, OfSalvage.class, databases);
        if (kept.isPresent()) {
            OfSalvage facts = kept.get().facts();
            LocalCopy files = facts.copy.movedTo(kept.get().files().orElseThrow());
            try {
                Position at = Salvaging.position(files, facts.end, facts.commit, base.isEmpty());
                return new Readings.Salvaged(files, at, facts.writes, facts.isWhole);
            } catch (IOException e) {
                throw ReadFailures.ofThisMachine(files.path().toString(), e);
            }
        }
        Readings.Salvaged found = unlessDamaged(key, reading);
        Position at = found.position();
        OfSalvage facts =
                new OfSalvage(
                        found.files(), at.end(), at.commit(), found.writes(), found.isWhole());
        handover.put(key, new Handover.Entry<>(facts, Optional.of(found.files().path())));
        return found;
    }

    Log wal(Optional<String> key, Once.Reading<Log> reading) throws Halt, UnusableCopy {
        if (key.isEmpty()) {
            return reading.read();
        }
        Optional<Handover.Entry<Log>> kept = handover.take(key.get(), Log.class, databases);
        Log log = kept.isPresent() ? kept.get().facts() : unlessDamaged(key.get(), reading);
        handover.put(key.get(), new Handover.Entry<>(log, Optional.empty()));
        return log;
    }

    /** Damage is a result too. A denied read is not, because the operator can change that. */
    private <T> T unlessDamaged(String source, Once.Reading<T> reading) throws Halt, UnusableCopy {
        String key = "damage of " + source;
        Optional<Handover.Entry<String>> kept = handover.take(key, String.class, databases);
        if (kept.isPresent()) {
            throw new UnusableCopy(kept.get().facts());
        }
        try {
            return reading.read();
        } catch (UnusableCopy unusable) {
            if (unusable.getCause() instanceof Flaw) {
                handover.put(key, new Handover.Entry<>(unusable.getMessage(), Optional.empty()));
            }
            throw unusable;
        }
    }

    /** A snapshot's contents never change, but its tags can. */
    List<Inspected> snapshots(Map<String, Snapshot> existing) {
        List<Inspected> all = new ArrayList<>();
        for (OfSnapshot kept :
                handover.take(SNAPSHOTS, OfSnapshot[].class, databases)
                        .map(Handover.Entry::facts)
                        .orElse(new OfSnapshot[0])) {
            Snapshot snapshot = existing.get(kept.id);
            if (snapshot != null && !snapshot.isArchived()) {
                SnapshotRecord tags = snapshot.record();
                all.add(
                        new Inspected(
                                kept.id,
                                tags.etcd(),
                                tags.member(),
                                kept.data,
                                kept.folders.stream().map(OfFolder::toCopy).toList(),
                                false,
                                0));
            }
        }
        return all;
    }

    void keepSnapshots(Collection<Inspected> read) {
        OfSnapshot[] all =
                read.stream()
                        .filter(each -> each.data().health() != Member.Health.UNREADABLE)
                        .map(each ->
                                new OfSnapshot(
                                        each.resource(),
                                        each.data(),
                                        each.copies().stream().map(OfFolder::of).toList()))
                        .toArray(OfSnapshot[]::new);
        if (all.length > 0) {
            handover.put(SNAPSHOTS, new Handover.Entry<>(all, Optional.empty()));
        }
    }
}
