package scripts.recovery.copies;

import image.ClusterIdentity;
import image.KubeSystem;

import report.Problem;

import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.Observation;
import scripts.recovery.state.Rebuild;
import scripts.recovery.state.StrayCopy;
import scripts.recovery.state.Survivors;

import sets.DeletedData;

import store.BackupStore;

import tags.ProblemCode;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Lists the copies that only the operator can bring back: files that were moved aside on a volume,
 * and the deleted volumes of an earlier cluster. They cannot be read, and a node may show them only
 * after a rebuild has begun, so no proof applies.
 */
record CopiesOutOfReach(Observation now, Choice choice) {
    private static final int MOST_PATHS = 3;

    /** etcd-manager takes a backup this often. */
    private static final Duration BACKUP_INTERVAL = Duration.ofMinutes(15);

    private String etcd() {
        return choice.etcd();
    }

    /**
     * @param isReset whether other copies show that the present cluster has replaced an earlier one
     */
    List<ListedCopy> all(boolean isReset) {
        if (Observation.isExpendable(etcd())) {
            return List.of();
        }
        if (isReset) {
            return before(Instant.MAX);
        }

        Optional<Rebuild> rebuild = choice.rebuild().filter(it -> !it.keepsData() && !it.isBump());
        if (rebuild.isEmpty() && hasOwnQuorum()) {
            // Nothing is given up, so this needs no confirmation.
            return recentBirth().map(this::before).orElse(List.of()).stream()
                    .map(ListedCopy::asWarning)
                    .toList();
        }
        Instant keptUntil =
                rebuild.map(Rebuild::data)
                        .filter(data -> data.at() > 0 && data.salvage() == null)
                        .map(data -> Instant.ofEpochMilli(data.at()))
                        .or(() -> now.store(etcd()).flatMap(BackupStore::newestAt))
                        .orElse(Instant.EPOCH);
        List<ListedCopy> list = new ArrayList<>();
        for (MemberDisk disk : now.disks(etcd())) {
            strays(disk, copy -> mayBeLater(copy, disk, keptUntil)).ifPresent(list::add);
        }
        return list;
    }

    private boolean hasOwnQuorum() {
        return now.commits(etcd()).hasQuorum()
                || now.commits(etcd()).canElect(Survivors.voters(etcd(), now));
    }

    /**
     * If a member's own data was moved, one that lags may have gone on taking backups. That is not
     * so if the member has gone on too, even if it is damaged now.
     */
    private static boolean mayBeLater(StrayCopy copy, MemberDisk disk, Instant keptUntil) {
        boolean hasGoneOn =
                disk.is(MemberDisk.Kind.MEMBER)
                        || copy.ownWalAt().minus(BACKUP_INTERVAL).isAfter(copy.writtenAt());
        Duration longestLag = hasGoneOn ? BACKUP_INTERVAL : ClusterIdentity.KEPT_AFTER;
        return copy.writtenAt().isAfter(keptUntil.minus(longestLag));
    }

    /** When the serving Kubernetes cluster was created, unless it is old or was accepted. */
    private Optional<Instant> recentBirth() {
        if (now.disks(etcd()).stream().anyMatch(disk -> disk.hasChosen(disk.token()))) {
            return Optional.empty();
        }
        return Reset.served(now)
                .filter(any -> etcd().equals(Reset.ETCD))
                .flatMap(served ->
                        served.isBlank()
                                ? Optional.of(now.time())
                                : served.namespace().flatMap(KubeSystem::createdAt))
                .filter(born -> born.plus(ClusterIdentity.KEPT_AFTER).isAfter(now.time()));
    }

    private List<ListedCopy> before(Instant born) {
        List<ListedCopy> list = new ArrayList<>();
        for (DeletedData data : now.recycleBin().all()) {
            boolean mayBeOwn = data.mayBeLastVolume() && data.mayBeOf(etcd());
            if (mayBeOwn && data.deleted().createdAt().isBefore(born)) {
                list.add(ListedCopy.ofDeleted(etcd(), List.of(data), now.recycleBin()));
            }
        }
        for (MemberDisk disk : now.disks(etcd())) {
            strays(disk, copy -> !copy.writtenAt().isAfter(born) && !isOwnPast(copy, disk))
                    .ifPresent(list::add);
        }
        return list;
    }

    /**
     * For files in the folder of the etcd cluster that serves. If a reset had replaced them there,
     * that cluster would have a backup from before their last write.
     */
    private boolean isOwnPast(StrayCopy copy, MemberDisk disk) {
        return copy.path().startsWith("data/" + disk.token() + "/")
                && now.store(etcd())
                        .filter(store -> store.newest().isPresent())
                        .filter(store -> store.newestUntil(copy.writtenAt()).isEmpty())
                        .isPresent();
    }

    /** The newest on a volume stands for the others. */
    private Optional<ListedCopy> strays(MemberDisk disk, Predicate<StrayCopy> matters) {
        List<StrayCopy> copies = disk.strays().stream().filter(matters).toList();
        if (copies.isEmpty()) {
            return Optional.empty();
        }
        String name = disk.volumeId() + ":/" + copies.get(0).path();
        String summary =
                "%s of %s/%s on %s %s. recover does not read such files, and they may have later writes."
                        .formatted(
                                disk.volumeId(),
                                etcd(),
                                disk.member(),
                                disk.nodeId(),
                                finding(copies));
        String hint =
                "To inspect or use them, see runbooks/restore-troubleshooting.md, Files in another folder";
        return Optional.of(
                ListedCopy.ofStray(
                        etcd(),
                        name,
                        Problem.warning(ProblemCode.WRITES_NOT_SAVED, name, summary, hint)));
    }

    private static String finding(List<StrayCopy> copies) {
        List<StrayCopy> found = new ArrayList<>(copies);
        found.remove(StrayCopy.UNSEARCHED);
        if (found.isEmpty()) {
            return "could not be searched for etcd's files in other folders";
        }
        String paths =
                found.stream()
                        .limit(MOST_PATHS)
                        .map(StrayCopy::path)
                        .collect(Collectors.joining(", "));
        String more =
                found.size() > MOST_PATHS ? " and " + (found.size() - MOST_PATHS) + " more" : "";
        return "has etcd's files in %s%s, last written at %s"
                .formatted(paths, more, found.get(0).writtenAt());
    }
}
