package scripts.export;

import aws.AwsFailure;

import cluster.Plural;
import cluster.Problem;
import cluster.ProblemCode;

import etcd.EtcdProgram;
import etcd.PrivateFolder;
import etcd.RunningEtcd;

import image.Copy;
import image.DatabaseFile;
import image.EtcdVersion;
import image.Flaw;
import image.Inspected;
import image.Member;
import image.PackedDatabase;

import scripts.export.Ranking.ExportChoice.Chosen;
import scripts.proof.EtcdPrograms.MissingEtcd;
import scripts.proof.MemberFiles;
import scripts.proof.Workplace;

import store.BackupFiles;
import store.BackupStore;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Brings the data of a copy onto this machine, and has an etcd read its log.
 *
 * @param store writes an object of S3 to a file
 */
public record Copier(Workplace here, BiConsumer<String, Path> store) {
    /** What is done with the data before it goes away. */
    interface Use<T> {
        T of(CopiedData data) throws IOException;
    }

    /**
     * @throws Flaw where the data is damaged
     */
    <T> T copy(FoundCopy from, Use<T> use) throws IOException {
        return from.isBackup() ? backup(from.in().resource(), use) : copy(new Chosen(from, 0), use);
    }

    /**
     * @throws Flaw where the data is damaged
     */
    <T> T copy(Chosen from, Use<T> use) throws IOException {
        try (PrivateFolder folder = PrivateFolder.in(here.folder())) {
            return use.of(member(from, folder.path()));
        }
    }

    /**
     * @param url of a backup's folder
     * @throws Flaw where the data is damaged
     */
    <T> T backup(String url, Use<T> use) throws IOException {
        try (PrivateFolder folder = PrivateFolder.in(here.folder())) {
            Path packed = folder.path().resolve(BackupFiles.DATA);
            store.accept(url + "/" + BackupFiles.DATA, packed);
            Path database = folder.path().resolve("db");
            PackedDatabase.unpack(packed, database);
            here.say().accept("Read backup " + url);
            return use.of(CopiedData.whole(database));
        }
    }

    private CopiedData member(Chosen from, Path folder) throws IOException {
        Path database = MemberFiles.database(folder);
        MemberFiles.extract(here.volumes(), from.copy().in(), from.copy().copy(), folder);
        DatabaseFile.of(database); // what is damaged is no backup
        here.say().accept("Read the data of " + from.copy().place());
        return withLog(from, folder);
    }

    /** Whether a backup will have every entry of the log, as far as this can be told before. */
    boolean isReadable(Chosen from) {
        return after(from).equals(OptionalLong.of(0)) || here.programs().have(version(from.copy()));
    }

    /** How many entries of the log the database lacks; empty where the log cannot be read. */
    private static OptionalLong after(Chosen from) {
        return from.copy().copy().entriesAfterDatabase();
    }

    private static EtcdVersion version(FoundCopy copy) {
        return new EtcdVersion(copy.copy().data().version());
    }

    /** Without an etcd the database is taken as it is, and the log after it is missing. */
    private CopiedData withLog(Chosen from, Path folder) throws IOException {
        Path database = MemberFiles.database(folder);
        CopiedData whole = CopiedData.whole(database);
        if (after(from).isEmpty()) {
            return new CopiedData(
                    database, OptionalLong.empty(), Optional.empty(), "its WAL cannot be read", "");
        }
        if (from.behind() > 0) {
            whole =
                    whole.without(
                            from.behind(),
                            "the member with the newest WAL has no readable database",
                            "");
        }
        long last = from.copy().copy().data().lastIndex();
        CopiedWal wal = new CopiedWal(folder, from.copy().copy().applied());
        if (wal.isDamaged()) {
            last = wal.last();
            String why = "the WAL is damaged after entry " + last;
            whole = new CopiedData(database, OptionalLong.empty(), Optional.empty(), why, "");
        }
        long unread = last - from.copy().copy().applied();
        return unread <= 0 ? whole : read(whole, folder, new Unread(from.copy(), wal, unread));
    }

    /** Entries of a log that a database lacks. */
    private record Unread(FoundCopy log, CopiedWal wal, long count) {}

    private CopiedData read(CopiedData whole, Path folder, Unread entries) throws IOException {
        Path database = whole.database();
        Path asItWas = folder.resolve("db");
        try {
            EtcdProgram etcd = here.programs().of(version(entries.log));
            Files.copy(database, asItWas);
            entries.wal.commitInto(folder, entries.wal.last(), entries.log.copy().data().peers());
            Replay.run(etcd, folder, here.isStopped());
            DatabaseFile.of(database);
            here.say()
                    .accept(
                            "etcd "
                                    + etcd.version()
                                    + " replayed "
                                    + Plural.of(entries.count, "entry"));
            return whole.readBy(etcd.version());
        } catch (InterruptedIOException interrupted) {
            throw interrupted;
        } catch (MissingEtcd none) {
            return whole.without(entries.count, none.getMessage(), none.remedy());
        } catch (IOException | Flaw cannot) {
            Files.move(asItWas, database, StandardCopyOption.REPLACE_EXISTING);
            return whole.without(entries.count, cannot.getMessage(), "");
        }
    }

    /**
     * Has a real etcd bring the log of a copied member into its database. This etcd knows no other
     * member, and nobody reaches it: it listens on sockets in a folder that only its owner may
     * enter.
     */
    private static final class Replay {
        /**
         * etcd takes a socket's name only where it looks like a host and a port, and etcd-manager
         * reads its backups in the same way (pkg/etcd/restore.go).
         */
        private static final String CLIENTS = "127.0.0.1:1";

        private static final String PEERS = "127.0.0.1:2";
        private static final String QUESTION =
                "GET /health?exclude=NOSPACE HTTP/1.1\r\nHost: etcd\r\nConnection: close\r\n\r\n";

        private static final int PAUSE_MS = 100;

        private Replay() {}

        /**
         * @param folder only its owner may enter it, and it holds {@link MemberFiles#DATA}
         * @param isStopped whether the user wants no more of it
         */
        static void run(EtcdProgram program, Path folder, BooleanSupplier isStopped)
                throws IOException {

            List<String> options =
                    List.of(
                            "--name=copy",
                            "--data-dir=" + MemberFiles.DATA,
                            "--force-new-cluster",
                            "--listen-client-urls=unix://" + CLIENTS,
                            "--advertise-client-urls=unix://" + CLIENTS,
                            "--listen-peer-urls=unix://" + PEERS,
                            "--quota-backend-bytes=" + RunningEtcd.QUOTA);
            Path log = folder.resolve("log");
            try (RunningEtcd etcd = RunningEtcd.start(program, folder, log, options, Map.of())) {
                while (!hasEverything(folder)) {
                    if (isStopped.getAsBoolean()) {
                        throw new InterruptedIOException("interrupted");
                    }
                    if (!etcd.isRunning()) {
                        throw new IOException(etcd.why());
                    }
                    TimeUnit.MILLISECONDS.sleep(PAUSE_MS);
                }
                etcd.end(); // it writes what it holds back
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("interrupted");
            }
        }

        /** A healthy etcd has just read linearizably: it leads, and has applied its whole log. */
        private static boolean hasEverything(Path folder) {
            Path socket = folder.resolve(CLIENTS);
            if (!Files.exists(socket)) {
                return false;
            }
            try (SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
                channel.write(ByteBuffer.wrap(QUESTION.getBytes(StandardCharsets.US_ASCII)));
                ByteBuffer answer = ByteBuffer.allocate(4096);
                while (answer.hasRemaining() && channel.read(answer) >= 0) {
                    continue; // until etcd closes the connection
                }
                String text =
                        new String(answer.array(), 0, answer.position(), StandardCharsets.UTF_8);
                return text.contains("\"health\":\"true\"");
            } catch (IOException notYet) {
                return false;
            }
        }
    }

    /**
     * The data of a copy on this machine, with as much of its log as could be read.
     *
     * @param database in a folder that only its owner may enter; it goes away after the data was
     *     used
     * @param missing how many entries of the log the database lacks; empty where nobody knows
     * @param readBy the etcd that read the log; empty where none did
     * @param why something is missing
     * @param remedy what would bring it
     */
    record CopiedData(
            Path database,
            OptionalLong missing,
            Optional<String> readBy,
            String why,
            String remedy) {

        static CopiedData whole(Path database) {
            return new CopiedData(database, OptionalLong.of(0), Optional.empty(), "", "");
        }

        /**
         * Reads by key the revision at which it was last written.
         *
         * @return what is not among them, and why; empty where everything is
         */
        String keys(Map<String, Long> into) throws IOException {
            into.putAll(DatabaseFile.keys(database));
            if (why.isEmpty() || missing.isEmpty()) {
                return why;
            }
            return Plural.of(missing.getAsLong(), "entry") + " of its WAL, because " + why;
        }

        boolean isWhole() {
            return missing.isPresent() && missing.getAsLong() == 0;
        }

        CopiedData readBy(String etcd) {
            return new CopiedData(database, missing, Optional.of(etcd), why, remedy);
        }

        /** The same, with more entries that are missing. */
        CopiedData without(long entries, String because, String help) {
            OptionalLong all =
                    missing.isEmpty() ? missing : OptionalLong.of(missing.getAsLong() + entries);
            return new CopiedData(database, all, readBy, because, help);
        }
    }

    /**
     * The newest backups that etcd-manager has taken, to be ranked beside the copies on volumes.
     *
     * @param notes is told of backups that cannot be read
     */
    record StoredBackups(Copier copier, Consumer<Problem> notes) {
        /**
         * Reads the newest backup. Where it is of a cluster that was made anew since, the newest
         * one of the volumes' time is read too.
         *
         * @param volumes the copies on the volumes, the newest first
         */
        List<Inspected> newest(BackupStore all, List<FoundCopy> volumes) {
            List<FoundCopy> own =
                    volumes.stream().filter(copy -> copy.etcd().equals(all.etcd())).toList();
            BackupStore store = all.without(name -> isExportOf(own, name));
            List<Inspected> found = new ArrayList<>();
            Optional<String> newest = store.newest();
            newest.flatMap(name -> read(store, name, own)).ifPresent(found::add);
            if (found.stream().anyMatch(backup -> isOfAny(own, backup))) {
                return found;
            }
            own.stream()
                    .findFirst()
                    .flatMap(copy -> copy.copy().writtenAt())
                    .flatMap(store::newestUntil)
                    .filter(name -> !newest.equals(Optional.of(name)))
                    .flatMap(name -> read(store, name, own))
                    .ifPresent(found::add);
            return found;
        }

        /** An export of a volume that is at hand has nothing that the volume lacks. */
        private static boolean isExportOf(List<FoundCopy> volumes, String name) {
            Optional<Instant> at = BackupStore.time(name);
            return BackupStore.isExport(name)
                    && volumes.stream()
                            .map(copy -> copy.writtenAt().truncatedTo(ChronoUnit.SECONDS))
                            .anyMatch(written -> at.equals(Optional.of(written)));
        }

        private static boolean isOfAny(List<FoundCopy> volumes, Inspected backup) {
            String cluster = backup.data().cluster();
            return volumes.stream().anyMatch(copy -> copy.cluster().equals(cluster));
        }

        private Optional<Inspected> read(BackupStore store, String name, List<FoundCopy> volumes) {
            String url = store.url() + "/" + name;
            Instant at = BackupStore.time(name).orElse(Instant.EPOCH);
            try {
                Copy copy =
                        copier.backup(
                                url, data -> copy(DatabaseFile.of(data.database()), at, volumes));
                return Optional.of(
                        new Inspected(
                                url,
                                Optional.of(store.etcd()),
                                Optional.empty(),
                                copy.data(),
                                List.of(copy),
                                true,
                                0));
            } catch (Flaw damaged) {
                notes.accept(
                        Problem.warning(ProblemCode.BACKUP_DAMAGED, url, damaged.getMessage()));
            } catch (AwsFailure | IOException cannot) {
                notes.accept(
                        new Problem(
                                ProblemCode.STORE_UNREAD.word(),
                                Problem.Severity.NOTE,
                                url,
                                cannot.getMessage(),
                                ProblemCode.STORE_UNREAD.remedy()));
            }
            return Optional.empty();
        }

        /**
         * A backup names the members of its cluster. They tell whether a volume is of the same one.
         */
        private static Copy copy(DatabaseFile backup, Instant at, List<FoundCopy> volumes) {
            List<String> members = backup.members().stream().map(Member.Peer::id).sorted().toList();
            Optional<FoundCopy> relative =
                    volumes.stream().filter(copy -> copy.hasAnyOf(members)).findFirst();
            String cluster = relative.map(FoundCopy::cluster).orElse(String.join(" ", members));
            return new Copy(
                    "",
                    "",
                    Optional.empty(),
                    Optional.of(at),
                    Member.ofBackup(cluster, backup),
                    BackupFiles.DATA,
                    backup.applied(),
                    backup.revision());
        }
    }
}
