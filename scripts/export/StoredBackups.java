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
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The newest backups that etcd-manager has taken, to be ranked beside the copies on volumes.
 *
 * @param notes is told of backups that cannot be read
 */
record StoredBackups(Copier copier, Consumer<Problem> notes) {
    /**
     * Reads etcd-manager's newest backup, and the newest export or kept copy if that is later. If
     * they belong to an etcd cluster that replaced the one on the volumes, the same from before
     * that are read too.
     *
     * @param volumes the copies on the volumes, the newest first
     */
    List<Inspected> newest(BackupStore store, List<FoundCopy> volumes) {
        List<FoundCopy> own =
                volumes.stream().filter(copy -> copy.etcd().equals(store.etcd())).toList();
        List<Inspected> found = new ArrayList<>();
        List<String> newest = newestUntil(store, Instant.MAX);
        newest.forEach(name -> read(store, name, own).ifPresent(found::add));
        if (own.isEmpty() || found.stream().anyMatch(backup -> isOfAny(own, backup))) {
            return found;
        }
        newestUntil(store, own.get(0).writtenAt()).stream()
                .filter(name -> !newest.contains(name))
                .forEach(name -> read(store, name, own).ifPresent(found::add));
        return found;
    }

    /** An export or a kept copy can have a later name and older data. */
    private static List<String> newestUntil(BackupStore all, Instant last) {
        BackupStore store =
                all.without(name -> BackupStore.time(name).filter(last::isBefore).isPresent());
        Optional<String> latest = store.backups().stream().reduce((older, newer) -> newer);
        return Stream.concat(store.periodic().stream().limit(1), latest.stream())
                .distinct()
                .toList();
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
