package scripts.export;

import aws.AwsFailure;

import cluster.Problem;
import cluster.ProblemCode;

import data.OpenedBackup;

import etcd.PrivateFolder;

import image.Flaw;
import image.Inspected;

import store.BackupStore;

import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The newest backups that etcd-manager has taken, to be ranked beside the copies on volumes.
 *
 * @param notes is told of backups that cannot be read
 */
record StoredBackups(Copier copier, Consumer<Problem> notes) {
    /**
     * Reads the newest backup. If it belongs to an etcd cluster that replaced the one on the
     * volumes, the newest backup from before that is read too.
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
        try (PrivateFolder folder = PrivateFolder.in(copier.here().folder())) {
            OpenedBackup opened = copier.open(url, folder.path());
            BackupPlace place =
                    new BackupPlace(url, Optional.of(store.etcd()), BackupStore.time(name));
            return Optional.of(place.with(opened.verify(), "", volumes));
        } catch (Flaw damaged) {
            notes.accept(Problem.warning(ProblemCode.BACKUP_DAMAGED, url, damaged.getMessage()));
        } catch (AwsFailure | IOException cannot) {
            notes.accept(
                    new Problem(
                            ProblemCode.STORE_UNREAD.word(),
                            Problem.Severity.NOTE,
                            url,
                            cannot.getMessage(),
                            cannot instanceof AwsFailure failure
                                    ? failure.advice(ProblemCode.STORE_UNREAD.remedy())
                                    : ""));
        }
        return Optional.empty();
    }
}
