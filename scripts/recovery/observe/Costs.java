package scripts.recovery.observe;

import aws.AwsFailure;

import data.KeyChanges;
import data.KeyChanges.Change;
import data.KeyDigest;
import data.UnappliedWrites;

import scripts.recovery.copies.Readings;
import scripts.recovery.copies.RebuildSources;
import scripts.recovery.plan.Stakes;
import scripts.recovery.state.DataCopy;
import scripts.recovery.state.Halt;
import scripts.recovery.state.LocalCopy;
import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.Observation;
import scripts.recovery.state.UnusableCopy;

import java.nio.file.Files;
import java.util.List;
import java.util.Optional;

/**
 * Reads databases in full to count what a plan gives up. What the planner has not fetched goes into
 * a folder of its own, so that no step gets outdated files or a failure from here.
 *
 * <p>The counts cover main and up to three other copies, without the writes that are only in a WAL.
 * While a quorum serves, a database is downloaded only for this, or if the cluster may have been
 * reset.
 */
final class Costs {
    private static final String ETCD = Stakes.ETCD;

    private record Source(LocalCopy files, boolean isWalComplete) {}

    private record Keys(KeyDigest digest, long unappliedWrites) {}

    private final Stakes stakes;
    private final Observation now;
    private final RebuildSources sources;
    private final Databases scratch;
    private final MemberCopies members;
    private final Once<Keys> keptKeys = new Once<>();

    Costs(Stakes stakes, RebuildSources sources, Databases scratch, MemberCopies members) {
        this.stakes = stakes;
        this.now = stakes.plan().expected();
        this.sources = sources;
        this.scratch = scratch;
        this.members = members;
    }

    List<Cost> count() {
        if (stakes.goesBack()) {
            return List.of(
                    cost(stakes.present().map(MemberDisk::volumeId).orElse(""), this::present));
        }
        return stakes.rivals().stream()
                .limit(Stakes.MOST_RIVALS)
                .map(rival -> cost(rival.name(), () -> files(rival.name(), rival.copy())))
                .toList();
    }

    private Cost cost(String name, Once.Reading<Source> reading) {
        try {
            Source source = reading.read();
            Keys other = keys(source.files);
            Keys kept = keptKeys.get(ETCD, () -> keys(kept()));
            List<Change> changes = KeyChanges.between(kept.digest, other.digest);
            long uncompared = kept.unappliedWrites + other.unappliedWrites;
            return stakes.goesBack()
                    ? Cost.ofAll(name, changes, uncompared, source.isWalComplete)
                    : Cost.ofOwnWrites(name, changes, uncompared, source.isWalComplete);
        } catch (Halt | UnusableCopy | AwsFailure unread) {
            return Cost.unknown(name, unread.getMessage());
        } catch (OutOfMemoryError tooManyKeys) {
            return Cost.unknown(name, "The keys do not fit into Java's heap.");
        }
    }

    private LocalCopy kept() throws Halt, UnusableCopy {
        if (stakes.restore().filter(restore -> !restore.awaitsMount()).isPresent()) {
            return sources.fetch(stakes.restore().get(), now);
        }
        if (stakes.kept().isPresent()) {
            return files(stakes.kept().get().name(), stakes.kept()).files;
        }
        if (!now.serves(ETCD)) {
            throw new UnusableCopy("The kept data was not read.");
        }
        return present().files;
    }

    private Source present() throws Halt, UnusableCopy {
        return files(
                stakes.present()
                        .orElseThrow(
                                () -> new UnusableCopy("No intact member has the present data.")));
    }

    private Source files(String name, Optional<DataCopy> ranked) throws Halt, UnusableCopy {
        Optional<LocalCopy> fetched =
                ranked.isPresent() ? sources.fetched(ETCD, ranked.get(), now) : Optional.empty();
        if (fetched.isPresent()) {
            return new Source(fetched.get(), !ranked.get().hasDamagedWal());
        }
        Optional<MemberDisk> disk = stakes.plan().now().mounted(ETCD, name);
        if (disk.isPresent()) {
            return files(disk.get());
        }
        Optional<String> backup = RebuildSources.urlOf(ETCD, name, now);
        return new Source(
                backup.isPresent()
                        ? scratch.backup(backup.get())
                        : scratch.member(sources.contentsOf(name, now)),
                true);
    }

    private Source files(MemberDisk disk) throws Halt, UnusableCopy {
        Readings.Salvaged found = members.salvage(ETCD, disk, disk.token(), Optional.empty());
        return new Source(found.files(), found.isWhole());
    }

    private static Keys keys(LocalCopy copy) throws Halt, UnusableCopy {
        return Databases.read(
                copy,
                database ->
                        new Keys(
                                KeyDigest.of(database),
                                Files.isDirectory(copy.path())
                                        ? UnappliedWrites.in(copy.path())
                                        : 0));
    }
}
