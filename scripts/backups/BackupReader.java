package scripts.backups;

import aws.AwsFailure;
import aws.Connection;

import cluster.CommandWords;

import data.DatabaseSummary;
import data.EtcdPrograms;
import data.OpenedBackup;
import data.Workplace;

import etcd.PrivateFolder;
import etcd.RunningEtcd;

import image.EtcdVersion;
import image.Revisions.Revision;

import restoretest.BackupStart;

import store.BackupFiles;

import tags.ProblemCode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;

/** Downloads S3 backups into a private folder, and checks them. */
final class BackupReader {
    /**
     * @param untested why the restore test that was asked for did not run
     */
    record Intact(DatabaseSummary contents, Optional<Unread> untested) {}

    /** The failure says nothing about the backup. */
    record Unread(String why, String hint) {}

    private final Connection connection;
    private final Workplace workplace;

    BackupReader(Connection connection, Workplace workplace) {
        this.connection = connection;
        this.workplace = workplace;
    }

    /**
     * @param starts whether a real etcd must serve it too
     * @throws Flaw if the backup is damaged
     */
    Intact read(BackupFiles backup, boolean starts, Consumer<Revision> listener)
            throws IOException {
        workplace.say().accept("Reading " + backup.url());
        try (PrivateFolder temporary = PrivateFolder.in(workplace.folder())) {
            Path folder = temporary.path();
            EtcdVersion version = OpenedBackup.recordedVersion(connection, backup.url(), folder);
            OpenedBackup opened = OpenedBackup.download(connection, backup.url(), folder);
            Files.delete(opened.packed());
            DatabaseSummary contents = DatabaseSummary.of(opened.database(), listener);
            return new Intact(
                    contents, starts ? start(folder, version, contents) : Optional.empty());
        }
    }

    private Optional<Unread> start(Path folder, EtcdVersion version, DatabaseSummary contents) {
        try {
            BackupStart.run(folder, version, contents, workplace);
            return Optional.empty();
        } catch (EtcdPrograms.MissingEtcd missing) {
            return Optional.of(new Unread(missing.getMessage(), missing.remedy()));
        } catch (IOException e) {
            return Optional.of(explain(e));
        }
    }

    /** For a failure of AWS or of this machine. */
    Unread explain(Exception cause) {
        if (cause instanceof AwsFailure failure) {
            boolean isDenied = failure.kind() == AwsFailure.Kind.DENIED;
            return new Unread(
                    failure.getMessage(),
                    failure.advice(isDenied ? ProblemCode.BACKUP_UNREAD.remedy() : ""));
        }
        String hint =
                cause instanceof RunningEtcd.Starved
                        ? RunningEtcd.Starved.REMEDY
                        : "df -h " + CommandWords.quoted(workplace.folder().toString());
        return new Unread(cause.getMessage(), hint);
    }
}
