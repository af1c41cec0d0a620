package scripts.export;

import cluster.Plural;

import etcd.PrivateFolder;

import image.Copy;
import image.DatabaseFile;
import image.PackedDatabase;

import report.Problem;
import report.Report;

import store.BackupFiles;
import store.BackupStore;

import tags.ProblemCode;

import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A backup in the form of etcd-manager (v3.0.20260707, docs/backupstructure.md and
 * pkg/backup/vfs.go).
 */
public final class Backup {
    private static final int WHOLE = BackupStore.FIRST_EXPORT + 50_000;

    private Backup() {}

    /**
     * The name tells the time of the data. A number follows, which sets backups of one second
     * apart. Of two exports of one moment, whoever takes the last in the list gets the one that
     * lacks nothing. etcd-manager counts its own backups from 1.
     *
     * <p>The prefix protects the export from etcd-manager's retention, which would delete it unless
     * it were the first backup of its hour. Retention ignores names that do not begin with a time
     * (v3.0.20260707, pkg/backupcontroller/cleanup.go and parse.go).
     *
     * @param taken names that are there already
     * @param isWhole whether it has every entry of the log
     */
    static String name(Instant at, Collection<String> taken, boolean isWhole) {
        Instant second = at.truncatedTo(ChronoUnit.SECONDS);
        for (int number = isWhole ? WHOLE : BackupStore.FIRST_EXPORT; ; number++) {
            String name = String.format("%s%s-%06d", BackupStore.KEPT, second, number);
            if (!taken.contains(name)) {
                return name;
            }
        }
    }

    /**
     * @param version of the etcd that wrote the data: an etcd of the same line will read it
     * @param members how many the cluster had
     */
    static String meta(String version, Instant at, int members) {
        Map<String, Object> spec = Map.of("memberCount", members, "etcdVersion", version);
        String time = Long.toString(at.getEpochSecond());
        Map<String, Object> meta =
                Map.of("etcdVersion", version, "timestamp", time, "clusterSpec", spec);
        return new ObjectMapper().valueToTree(meta).toPrettyString();
    }

    /** Neither a kill nor a power loss leaves a partial file under the final name. */
    private static void finish(Path part, String name) throws IOException {
        try (FileChannel file = FileChannel.open(part, StandardOpenOption.WRITE)) {
            file.force(true);
        }
        Files.move(part, part.resolveSibling(name), StandardCopyOption.ATOMIC_MOVE);
    }

    private static void write(Path database, String meta, Path folder) throws IOException {
        Path part = folder.resolve("part");
        PackedDatabase.pack(database, part);
        finish(part, BackupFiles.DATA);
        try (OutputStream out = PackedDatabase.ownersFile(part)) {
            out.write(meta.getBytes(StandardCharsets.UTF_8));
        }
        finish(part, BackupFiles.META);
    }

    /**
     * A backup that was made from a copy.
     *
     * @param files the folder with {@link BackupFiles#DATA} and {@link BackupFiles#META}
     * @param name of the backup, as etcd-manager lists it
     * @param store where it lies, as etcd-manager-ctl takes it
     * @param revision of the key-value store in the backup
     * @param copied how much of the log it holds
     * @param newerBackup a backup in S3 with a higher revision
     */
    record Exported(
            FoundCopy from,
            Path files,
            String name,
            String store,
            long revision,
            CopiedData copied,
            long bytes,
            Optional<FoundCopy> newerBackup) {

        /**
         * Makes a backup of etcd-manager from the data of a member.
         *
         * @param parent gets a folder with the backup, which only its owner may enter
         * @param store that the backup is for, as etcd-manager-ctl takes it
         * @param taken the names in that store
         */
        static Exported make(
                Copier copier,
                ExportChoice.Chosen from,
                PrivateFolder parent,
                String store,
                Collection<String> taken)
                throws IOException {
            FoundCopy copy = from.copy();
            return copier.copy(
                    copy,
                    read -> {
                        CopiedData copied = read.without(from.omissions());
                        long revision = DatabaseFile.of(copied.database()).revision();
                        Path files = Files.createTempDirectory(parent.path(), "backup");
                        String version = copy.copy().data().version();
                        String meta = Backup.meta(version, copy.writtenAt(), copy.members());
                        Backup.write(copied.database(), meta, files);
                        return new Exported(
                                copy,
                                files,
                                Backup.name(copy.writtenAt(), taken, copied.isWhole()),
                                store,
                                revision,
                                copied,
                                Files.size(files.resolve(BackupFiles.DATA)),
                                from.newerBackup(revision));
                    });
        }

        String url() {
            return store + "/" + name;
        }

        boolean isWhole() {
            return copied.isWhole();
        }

        /** What it lacks. */
        Problem behind() {
            OptionalLong missing = copied.missing();
            String entries =
                    missing.isPresent()
                            ? "missing " + Plural.of(missing.getAsLong(), "WAL entry")
                            : "an unknown number of WAL entries is missing";
            return Problem.warning(
                    ProblemCode.EXPORT_BEHIND,
                    name,
                    entries + ": " + copied.why(),
                    copied.remedy());
        }

        void fill(ObjectNode node) {
            Copy copy = from.copy();
            OptionalLong missing = copied.missing();
            node.put("etcd", from.etcd())
                    .put("member", from.in().member().orElse(null))
                    .put("snapshot", from.in().resource())
                    .put("folder", copy.folder())
                    .put("trashed_at", copy.movedAt().map(Report::second).orElse(null))
                    .put("written_at", copy.writtenAt().map(Report::second).orElse(null))
                    .put("etcd_version", copy.data().version())
                    .put("revision", revision)
                    .put("entries_missing", missing.isPresent() ? missing.getAsLong() : null)
                    .put("log_read_by", copied.readBy().orElse(null))
                    .put("store", store)
                    .put("backup", name)
                    .put("bytes", bytes);
        }

        /** For people. */
        String line() {
            return from.etcd()
                    + "  revision "
                    + revision
                    + " from "
                    + from.place()
                    + "  ->  "
                    + url();
        }
    }
}
