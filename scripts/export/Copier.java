package scripts.export;

import cluster.Plural;

import command.Context;

import data.EtcdPrograms.MissingEtcd;
import data.JoinedData;
import data.LocalRecords;
import data.MemberFiles;
import data.OpenedBackup;
import data.Workplace;

import etcd.EtcdProgram;
import etcd.LocalCluster;
import etcd.PrivateFolder;

import history.RecordSource;

import image.DiskSpace;
import image.EtcdVersion;
import image.Flaw;
import image.Revisions;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Brings the data of a copy onto this machine, and has an etcd replay its WAL. Each method throws a
 * {@link Flaw} if the data is damaged.
 */
public final class Copier implements AutoCloseable {
    /** What is done with the data before it is deleted. */
    interface Use<T> {
        T of(CopiedData data) throws IOException;
    }

    private final Context ops;
    private final Workplace here;

    /** The backups that the log has named. A comparison reads each of them again. */
    private final Set<String> logged = new HashSet<>();

    private Optional<PrivateFolder> keptBackups = Optional.empty();

    public Copier(Context ops, ExportOptions options, Workplace.ImageSource images) {
        this.ops = ops;
        Map<String, String> env = ops.console().env();
        here =
                new Workplace(
                        images,
                        options.etcds.programs(env),
                        PrivateFolder.parent(env),
                        ops.stop()::isAsked,
                        ops::say);
    }

    public Workplace here() {
        return here;
    }

    <T> T copy(FoundCopy from, Use<T> use) throws IOException {
        // The replay of a WAL needs a spare copy of the database.
        boolean replays = from.copy().entriesAfterDatabase().orElse(0) > 0;
        DiskSpace.require(here.folder(), from.copy().data().databaseBytes() * (replays ? 2 : 1));
        try (PrivateFolder folder = PrivateFolder.in(here.folder())) {
            if (from.isBackup()) {
                return use.of(
                        CopiedData.whole(open(from.in().resource(), folder.path()).database()));
            }
            return use.of(member(from, folder.path()));
        }
    }

    /**
     * @param location a backup's folder in S3, or its file
     */
    OpenedBackup open(String location, Path folder) throws IOException {
        OpenedBackup opened =
                location.startsWith("s3://")
                        ? OpenedBackup.download(ops.session().connection(), location, folder)
                        : OpenedBackup.of(Path.of(location), folder);
        if (logged.add(location)) {
            ops.say("Read backup " + location);
        }
        return opened;
    }

    /**
     * Keeps a backup, packed, until the run ends, because comparisons read it again.
     *
     * @param downloads a folder that is about to be deleted. The user's own file is not in it
     */
    RecordSource keep(OpenedBackup opened, Path downloads) throws IOException {
        if (keptBackups.isEmpty()) {
            keptBackups = Optional.of(PrivateFolder.in(here.folder()));
        }
        Path own = Files.createTempDirectory(keptBackups.get().path(), "backup");
        boolean isDownload = opened.packed().startsWith(downloads);
        Path packed = own.resolve(opened.packed().getFileName());
        return new LocalRecords(
                isDownload ? Files.move(opened.packed(), packed) : opened.packed(), own);
    }

    @Override
    public void close() {
        try {
            if (keptBackups.isPresent()) {
                keptBackups.get().close();
            }
        } catch (IOException left) {
            ops.say("WARNING: " + left.getMessage());
        }
    }

    private CopiedData member(FoundCopy copy, Path folder) throws IOException {
        MemberFiles.extract(here.volumes(), copy.in(), copy.copy(), folder);
        JoinedData joined = JoinedData.of(folder, copy.copy());
        ops.say("Read the data of " + copy.place());
        CopiedData data = CopiedData.whole(MemberFiles.database(folder));
        if (copy.copy().entriesAfterDatabase().isEmpty()) {
            data = data.without(Omission.unknown("its WAL cannot be read", ""));
        } else if (!joined.isWholeAtCrash()) {
            String why = "the WAL is damaged after entry " + joined.lastIndex();
            data = data.without(Omission.unknown(why, ""));
        }
        return joined.entries() == 0 ? data : replayed(data, joined, version(copy));
    }

    private static EtcdVersion version(FoundCopy copy) {
        return new EtcdVersion(copy.copy().data().version());
    }

    /** If no etcd replays the WAL, the database is taken as it is. */
    private CopiedData replayed(CopiedData data, JoinedData joined, EtcdVersion version)
            throws IOException {
        Path asItWas = joined.folder().resolve("db");
        EtcdProgram etcd;
        try {
            etcd = here.programs().of(version);
        } catch (MissingEtcd none) {
            return data.without(Omission.of(joined.entries(), none.getMessage(), none.remedy()));
        }
        DiskSpace.require(here.folder(), Files.size(data.database()));
        Files.copy(data.database(), asItWas);
        try {
            replay(etcd, joined);
            ops.say("etcd " + etcd.version() + " replayed " + Plural.of(joined.entries(), "entry"));
            return data.readBy(etcd.version());
        } catch (InterruptedIOException interrupted) {
            throw interrupted;
        } catch (IOException | Flaw failed) {
            Files.move(asItWas, data.database(), StandardCopyOption.REPLACE_EXISTING);
            return data.without(Omission.of(joined.entries(), failed.getMessage(), ""));
        } finally {
            Files.deleteIfExists(asItWas);
        }
    }

    private void replay(EtcdProgram etcd, JoinedData joined) throws IOException {
        Path folder = joined.folder();
        LocalCluster.Member member =
                LocalCluster.Member.alone(etcd, folder.resolve(MemberFiles.DATA));
        long served;
        try (LocalCluster local =
                new LocalCluster(
                        folder, List.of(member), MemberFiles.size(folder), here.isStopped())) {
            local.start(member);
            Optional<Long> revision = local.revision(member);
            if (revision.isEmpty()) {
                throw new IOException(local.whyUnresponsive(member));
            }
            served = revision.get();
            local.shutDown(member);
        }
        if (Revisions.verify(MemberFiles.database(folder)).revision() < served) {
            throw new IOException("etcd exited before it had saved revision " + served);
        }
    }
}
