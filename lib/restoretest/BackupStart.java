package restoretest;

import cluster.Plural;

import data.DatabaseSummary;
import data.MemberFiles;
import data.RaftSnapshot;
import data.WalFile;
import data.Workplace;

import etcd.EtcdProgram;
import etcd.LocalCluster;

import history.RaftPosition;

import image.DatabaseFile;
import image.EtcdVersion;
import image.Flaw;
import image.LogRecords;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedSet;

/** The restore test of an S3 backup: starts a real etcd on its database, and reads every key. */
public final class BackupStart {
    private static final long CLUSTER_ID = 1;

    private BackupStart() {}

    /**
     * @param folder accessible only to its owner. The database is at {@link MemberFiles#database}
     * @throws Flaw if etcd does not serve every key
     * @throws IOException if the test fails because of this machine
     */
    public static void run(
            Path folder, EtcdVersion version, DatabaseSummary summary, Workplace workplace)
            throws IOException {
        EtcdProgram program = workplace.programs().of(version);
        DatabaseFile contents = summary.database();
        String id =
                contents.members().stream()
                        .filter(peer -> !peer.isLearner())
                        .findFirst()
                        .orElseThrow(() -> Flaw.damaged("the database lists no member"))
                        .id();
        writeWal(MemberFiles.database(folder), contents, id);
        LocalCluster.Member member =
                LocalCluster.Member.alone(program, folder.resolve(MemberFiles.DATA));
        SortedSet<String> starts = KeyRanges.startsIn(MemberFiles.database(folder));
        long bytes = Files.size(MemberFiles.database(folder));
        try (LocalCluster started =
                new LocalCluster(folder, List.of(member), bytes, workplace.isStopped())) {
            started.start(member);
            if (started.revision(member).isEmpty()) {
                throw Flaw.damaged("the restore test failed: " + started.whyUnresponsive(member));
            }
            long served =
                    ServedKeys.read(started.client(member), contents.revision(), starts).count();
            if (served != summary.keys()) {
                throw Flaw.damaged(
                        "etcd serves " + served + " of its " + Plural.of(summary.keys(), "key"));
            }
        }
    }

    /** A backup has no WAL. This one is empty, and begins after the database's last entry. */
    private static void writeWal(Path database, DatabaseFile contents, String member)
            throws IOException {
        // etcd 3.4 does not record the term.
        long term = Math.max(1, contents.term());
        RaftSnapshot start =
                new RaftSnapshot(
                        new RaftPosition(term, contents.applied()),
                        contents.members(),
                        DatabaseFile.clusterVersion(database));
        start.writeInto(database.getParent());
        Path folder = Files.createDirectories(database.getParent().resolveSibling("wal"));
        try (OutputStream out = Files.newOutputStream(folder.resolve(WalFile.FIRST_SEGMENT))) {
            WalFile wal =
                    WalFile.begin(
                            out,
                            WalFile.message(Long.parseUnsignedLong(member, 16), CLUSTER_ID),
                            start.walRecord());
            wal.append(LogRecords.STATE, WalFile.message(term, 0, contents.applied()));
        }
    }
}
