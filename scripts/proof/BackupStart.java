package scripts.proof;

import cluster.RaftPosition;

import etcd.EtcdProgram;

import image.DatabaseFile;
import image.Flaw;
import image.LogRecords;
import image.Member.Peer;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The restore test of an S3 backup: starts a real etcd on its database, and reads every key. */
public final class BackupStart {
    /** It has no peers, so nothing connects to this. */
    private static final String PEER_URL = "https://backup.invalid:2380";

    private static final long CLUSTER_ID = 1;

    private record Alone(Peer self, EtcdProgram program, Path folder)
            implements StartedMembers.Member {
        @Override
        public boolean dropsPeers() {
            return true;
        }
    }

    private BackupStart() {}

    /**
     * Returns how many keys etcd serves at the revision of the database.
     *
     * @param folder accessible only to its owner. The database is at {@link MemberFiles#database}
     * @throws Flaw if etcd does not serve the data
     * @throws IOException if the test fails because of this machine
     */
    public static long run(
            Path folder, EtcdProgram program, DatabaseFile contents, Workplace workplace)
            throws IOException {
        String id =
                contents.members().stream()
                        .filter(peer -> !peer.isLearner())
                        .findFirst()
                        .orElseThrow(() -> Flaw.damaged("the database lists no member"))
                        .id();
        writeWal(MemberFiles.database(folder), contents, id);
        Alone member =
                new Alone(
                        new Peer(id, "backup", false, PEER_URL),
                        program,
                        folder.resolve(MemberFiles.DATA));
        long bytes = Files.size(MemberFiles.database(folder));
        try (StartedMembers started =
                new StartedMembers(folder, List.of(member), bytes, workplace)) {
            started.start(member);
            if (started.revision(member).isEmpty()) {
                throw Flaw.damaged("the restore test failed: " + started.whyUnresponsive(member));
            }
            return started.read(member, contents.revision()).count();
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
