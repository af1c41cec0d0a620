package scripts.recovery.copies;

import account.Snapshot;
import account.Volume;

import history.Position;
import history.RaftPosition;

import image.Copy;
import image.Inspected;
import image.Member;

import scripts.recovery.state.DataCopy;
import scripts.recovery.state.EtcdRecord;
import scripts.recovery.state.Halt;
import scripts.recovery.state.Identity;
import scripts.recovery.state.LocalCopy;
import scripts.recovery.state.Observation;
import scripts.recovery.state.Rebuild;
import scripts.recovery.state.UnusableCopy;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;

/** Reads one snapshot or S3 backup of an etcd cluster. */
record CopyReader(RebuildSources sources, Observation now, String etcd) {
    private static final Position NO_ENTRY =
            new Position(RaftPosition.withUnknownTerm(0), 0, OptionalLong.empty());

    /**
     * @param bases the copies onto which the WAL in a damaged snapshot can be rolled forward
     */
    DataCopy read(Item item, List<DataCopy> bases) throws Halt {
        Inventory inventory = new Inventory(etcd, now);
        if (item.is(Item.Type.S3_BACKUP)) {
            return backup(inventory.dataOfBackup(item.name()).orElseThrow());
        }
        DataCopy copy = snapshot(item.member(), inventory.snapshot(item));
        return isTorn(copy) ? new Salvages(sources, now, etcd).ofSnapshot(copy, bases) : copy;
    }

    DataCopy backup(Rebuild.Data backup) throws Halt {
        try {
            LocalCopy file = sources.fetch(etcd, backup, now);
            return new DataCopy(
                    DataCopy.Kind.S3_BACKUP,
                    "",
                    backup,
                    Optional.empty(),
                    Identity.UNKNOWN.withPeers(file.contents().members()),
                    Optional.of(sources.readings().position(file)),
                    now.record().of(etcd).rejection(backup).orElse(""));
        } catch (UnusableCopy unreadable) {
            return unreadBackup(backup, unreadable.getMessage());
        }
    }

    static DataCopy unreadBackup(Rebuild.Data backup, String why) {
        return DataCopy.unread(DataCopy.Kind.S3_BACKUP, "", backup, Optional.empty(), why);
    }

    /** Whether etcd cannot start from this snapshot, although its WAL or database has entries. */
    static boolean isTorn(DataCopy copy) {
        return copy.flaw().equals(DataCopy.DAMAGED)
                && copy.position().filter(at -> at.index() > 0).isPresent();
    }

    /** Whether its contents were read, and etcd cannot start from them. */
    static boolean isDamaged(DataCopy snapshot) {
        return snapshot.flaw().equals(DataCopy.DAMAGED);
    }

    /** A failed read leaves it unread, and the audit then decides whether that matters. */
    DataCopy snapshot(String member, Snapshot snapshot) {
        Rebuild.Data data = DataCopy.dataOf(snapshot, now.facts());
        String why = snapshot.isCompleted() ? " cannot be read." : " has not completed yet.";
        DataCopy unread =
                DataCopy.unread(
                        DataCopy.Kind.SNAPSHOT,
                        member,
                        data,
                        sourceOf(snapshot),
                        snapshot.id() + why);
        try {
            return sources.read(snapshot).map(read -> withContents(unread, read)).orElse(unread);
        } catch (Halt failed) {
            return unread;
        }
    }

    /** A volume that was retired because it failed is lost, and not left behind by a restore. */
    private Optional<Volume> sourceOf(Snapshot snapshot) {
        EtcdRecord record = now.record().of(etcd);
        return now.facts()
                .volume(snapshot.source())
                .filter(each -> each.isTaggedFor(etcd) || record.volumeRepair(each.id()).isEmpty());
    }

    private DataCopy withContents(DataCopy unread, Inspected read) {
        Member contents = read.data();
        Set<String> others = new TreeSet<>(read.copies().stream().map(Copy::token).toList());
        others.remove(contents.token());
        Optional<Position> end =
                contents.canStart() ? Optional.of(read.position()) : endOfDamaged(read);
        Identity identity =
                new Identity(Set.of(), contents.token(), others)
                        .with(List.of(contents.id(), contents.cluster()))
                        .withPeers(contents.peers());
        String rejection = now.record().of(etcd).rejection(unread.data()).orElse("");
        return new DataCopy(
                unread.kind(),
                unread.member(),
                unread.data(),
                unread.volume(),
                end.filter(at -> contents.canStart() || at.index() > 0).isPresent()
                        ? identity
                        : Identity.UNKNOWN,
                end,
                contents.canStart() ? rejection : DataCopy.DAMAGED);
    }

    /** Empty if the damage hides what the files had. */
    private static Optional<Position> endOfDamaged(Inspected read) {
        Optional<Copy> files = read.activeCopy();
        if (files.isEmpty()) {
            boolean isRuined =
                    read.data().findings().stream()
                            .anyMatch(finding -> finding.kind() == Member.Kind.RUINED);
            return Optional.of(NO_ENTRY).filter(any -> read.copies().isEmpty() && !isRuined);
        }
        return files.map(Copy::position).filter(at -> at.index() > 0);
    }
}
