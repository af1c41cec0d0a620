package scripts.recovery.state;

import cluster.Snapshot;
import cluster.SnapshotRecord;

import image.DatabaseFile;
import image.Member;

import scripts.recovery.state.Rebuild.Origin;

import java.util.Optional;

/** A snapshot or an S3 backup, with its position in the Raft log. */
public record DataCopy(
        Origin origin, Rebuild.Data data, Member contents, Optional<Snapshot> snapshot) {
    public static DataCopy ofSnapshot(Snapshot snapshot, Member contents) {
        return new DataCopy(Origin.SNAPSHOT_SET, dataOf(snapshot), contents, Optional.of(snapshot));
    }

    public static DataCopy ofBackup(Rebuild.Data backup, DatabaseFile file) {
        return new DataCopy(
                Origin.S3_BACKUP, backup, Member.ofBackup("", file.term(), file), Optional.empty());
    }

    public static Rebuild.Data dataOf(Snapshot snapshot) {
        String name = SnapshotRecord.of(snapshot).set().orElse(snapshot.id());
        return new Rebuild.Data(name, snapshot.startAt().toEpochMilli(), snapshot.id());
    }

    public boolean isBackup() {
        return origin == Origin.S3_BACKUP;
    }

    /** Whether it is of this member's etcd cluster. A backup has no cluster id. */
    public boolean knows(String memberId) {
        return contents.peers().stream().anyMatch(peer -> peer.id().equals(memberId));
    }

    /** As Raft compares two logs. A backup of etcd 3.4 has no term. */
    public boolean isAfter(long term, long index) {
        boolean areTermsKnown = term != 0 && contents.lastTerm() != 0;
        if (areTermsKnown && term != contents.lastTerm()) {
            return contents.lastTerm() > term;
        }
        return contents.lastIndex() > index;
    }

    public DataCopy orLater(DataCopy other) {
        return other.isAfter(contents.lastTerm(), contents.lastIndex()) ? other : this;
    }

    public String description() {
        return (isBackup() ? "S3 backup " : "snapshot ")
                + snapshot.map(Snapshot::id).orElse(data.name());
    }
}
