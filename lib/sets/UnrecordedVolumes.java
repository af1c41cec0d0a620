package sets;

import account.Deleted;
import account.Snapshot;
import account.Volume;

import cluster.Clusters;
import cluster.EtcdCluster;
import cluster.MemberSpec;

import tags.Membership;
import tags.Reason;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the deleted volumes that may be a member's, although no snapshot records them. The Recycle
 * Bin shows a volume's availability zone, size, source and times, and no tags (AWS SDK 2.59.7,
 * VolumeRecycleBinInfo).
 *
 * @param recorded the snapshots of the cluster
 */
record UnrecordedVolumes(
        String cluster, Membership of, Vacancies vacancies, List<Snapshot> recorded) {
    /** Workloads delete volumes of the same size all the time. */
    private static final int MOST_NAMED = 3;

    /** A member can take a backup from memory after its volume is gone. */
    private static final Duration LAST_BACKUP_DELAY = Duration.ofHours(1);

    /** The likeliest first. */
    List<Deleted> among(List<Deleted> volumes) {
        if (hasMistaggedVolume()) {
            return List.of();
        }
        Set<Integer> sizes = sizes();
        Set<String> ids = snapshots().map(Snapshot::id).collect(Collectors.toSet());
        Predicate<Deleted> isRestored = volume -> ids.contains(volume.source());
        NavigableSet<Instant> savedAt = new TreeSet<>(snapshots().map(Snapshot::startAt).toList());
        List<Volume> ofCluster = clusterVolumes();
        Instant lastUse = lastBackup().map(at -> at.minus(LAST_BACKUP_DELAY)).orElse(Instant.MIN);
        List<Deleted> fitting =
                volumes.stream()
                        .filter(this::isInZone)
                        .filter(isRestored.or(volume -> sizes.contains(volume.sizeGib())))
                        .filter(volume -> volume.createdAt().isBefore(replacedAt()))
                        .filter(volume -> volume.at().isAfter(lastUse))
                        .filter(volume -> !wasMemberElsewhere(volume, savedAt))
                        .sorted(Comparator.comparing(Deleted::createdAt).thenComparing(Deleted::id))
                        .toList();
        List<Deleted> likely =
                fitting.stream().filter(isRestored.or(it -> isOfSameRun(it, ofCluster))).toList();
        // The volumes of main and events look the same.
        long vacant =
                vacancies.members().stream().filter(it -> it.member().equals(of.member())).count();
        boolean areAllFound = vacancies.etcds().size() > 1 && likely.size() >= vacant;
        Stream<Deleted> others = areAllFound ? Stream.empty() : fitting.stream();
        return Stream.concat(likely.stream(), others).distinct().limit(MOST_NAMED).toList();
    }

    private EtcdCluster etcd() {
        return vacancies.etcd(of.etcd()).orElseThrow();
    }

    private boolean hasMistaggedVolume() {
        return etcd().nearMisses().stream()
                .filter(claim -> claim.member().equals(of.member()))
                .anyMatch(claim -> !claim.has(Reason.Code.RETIRED));
    }

    /** Without a volume or a snapshot, only the name is left: kops takes it from the zone. */
    private boolean isInZone(Deleted volume) {
        List<String> zones =
                vacancies.etcds().stream()
                        .flatMap(etcd -> etcd.member(of.member()).stream())
                        .map(EtcdCluster.Member::zone)
                        .filter(zone -> !zone.isEmpty())
                        .toList();
        if (!zones.isEmpty()) {
            return zones.contains(volume.zone());
        }
        return !of.member().matches("(.*\\d)?[a-z]") || volume.zone().endsWith(of.member());
    }

    /** A volume may have been enlarged without the spec, and its siblings with it. */
    private Set<Integer> sizes() {
        Set<Integer> sizes = new HashSet<>();
        sizes.add(
                vacancies
                        .facts()
                        .specOf(of.etcd(), of.member())
                        .map(MemberSpec::sizeGib)
                        .orElse(MemberSpec.DEFAULT_SIZE_GIB));
        clusterVolumes().forEach(volume -> sizes.add(volume.sizeGib()));
        snapshots().forEach(snapshot -> sizes.add(snapshot.sizeGib()));
        return sizes;
    }

    private List<Volume> clusterVolumes() {
        return new Clusters(vacancies.facts()).volumes(cluster);
    }

    private Stream<Snapshot> snapshots() {
        return recorded.stream().filter(each -> each.record().membership().equals(Optional.of(of)));
    }

    /** kops creates all volumes of a cluster at once. */
    private static boolean isOfSameRun(Deleted volume, List<Volume> ofCluster) {
        return ofCluster.stream()
                .map(Volume::createdAt)
                .filter(volume.at()::isAfter)
                .anyMatch(created -> Vacancies.areOfOneRun(created, volume.createdAt()));
    }

    /** Whether the member's last snapshot from before the deletion shows it on another volume. */
    private boolean wasMemberElsewhere(Deleted volume, NavigableSet<Instant> savedAt) {
        Instant until = volume.at().isBefore(replacedAt()) ? volume.at() : replacedAt();
        return Optional.ofNullable(savedAt.higher(volume.createdAt()))
                .filter(until::isAfter)
                .isPresent();
    }

    /** When the member got its empty volume. */
    private Instant replacedAt() {
        return vacancies
                .member(of)
                .flatMap(EtcdCluster.Member::volume)
                .map(Volume::createdAt)
                .orElse(Instant.MAX);
    }

    /** Later ones may be those of a new cluster. */
    private Optional<Instant> lastBackup() {
        return vacancies.backupsOf(of.etcd()).stream()
                .filter(replacedAt()::isAfter)
                .max(Comparator.naturalOrder());
    }
}
