package scripts.export;

import aws.AwsFailure;

import data.OpenedBackup;

import etcd.PrivateFolder;

import history.RecordSource;

import image.DatabaseFile;
import image.Flaw;
import image.Inspected;

import report.Problem;

import store.BackupStore;

import tags.ProblemCode;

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
    /** Each is downloaded whole. */
    private static final int MOST_EXPORTS = 3;

    /**
     * Reads etcd-manager's newest backup, and the last exports and kept copies from after it. If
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
        Optional<String> periodic = store.periodic().stream().findFirst();
        List<String> names = store.backups();
        int first = periodic.map(names::indexOf).orElse(-1) + 1;
        List<String> later =
                names.subList(Math.max(first, names.size() - MOST_EXPORTS), names.size());
        return Stream.concat(periodic.stream(), later.stream()).toList();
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
            DatabaseFile contents = opened.verify();
            RecordSource records = copier.kept().keep(opened, folder.path());
            return Optional.of(place.with(contents, records, "", volumes));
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
