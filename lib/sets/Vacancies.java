package sets;

import account.Snapshot;
import account.Volume;

import cluster.Clusters;
import cluster.EtcdCluster;
import cluster.Facts;

import tags.Membership;
import tags.Reason;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Finds the members whose own data may be on a deleted volume.
 *
 * @param emptyOnNodes the volumes that a node has found unused
 * @param backups by etcd cluster, the times of its S3 backups
 */
public record Vacancies(
        List<EtcdCluster> etcds,
        Facts facts,
        Set<String> emptyOnNodes,
        Map<String, List<Instant>> backups,
        Instant now) {
    /** A cluster that has run on new volumes for this long is kept. */
    private static final Duration KEPT_AFTER = Duration.ofDays(7);

    /** What has become of a member's volume. */
    enum State {
        FILLED,
        /** It has none, or only an empty one. */
        VACANT,
        /**
         * A quorum of main was created empty at once, so its data cannot come from the earlier
         * volumes.
         */
        RECREATED
    }

    public boolean isAny() {
        return etcds.stream().anyMatch(etcd -> etcd.members().isEmpty()) || !members().isEmpty();
    }

    public boolean has(Membership of) {
        return stateOf(of) != State.FILLED;
    }

    List<Membership> members() {
        List<Membership> all = new ArrayList<>();
        for (EtcdCluster etcd : etcds) {
            etcd.members().forEach(member -> all.add(new Membership(etcd.etcd(), member.name())));
        }
        return all.stream().filter(this::has).toList();
    }

    Optional<EtcdCluster> etcd(String name) {
        return etcds.stream().filter(each -> each.etcd().equals(name)).findFirst();
    }

    /** Empty if it was removed, or was not checked. */
    Optional<EtcdCluster.Member> member(Membership of) {
        return etcd(of.etcd()).flatMap(etcd -> etcd.member(of.member()));
    }

    State stateOf(Membership of) {
        // Once all volumes are deleted, only the snapshots name the members.
        if (etcd(of.etcd()).filter(etcd -> etcd.members().isEmpty()).isPresent()) {
            return State.VACANT;
        }
        if (member(of).filter(this::hasOnlyEmptyVolumes).isPresent()) {
            return State.VACANT;
        }
        boolean isRecreated =
                member(of)
                        .flatMap(EtcdCluster.Member::volume)
                        .filter(volume -> isOfNewQuorum(volume, etcd(of.etcd()).orElseThrow()))
                        .isPresent();
        return isRecreated ? State.RECREATED : State.FILLED;
    }

    private boolean hasOnlyEmptyVolumes(EtcdCluster.Member member) {
        return member.claims().stream().allMatch(claim -> isEmpty(claim, member));
    }

    private boolean isEmpty(EtcdCluster.Claim claim, EtcdCluster.Member member) {
        String id = claim.volume().id();
        boolean seemsBlank = claim.has(Reason.Code.BLANK_SUSPECT) && !member.counted();
        return seemsBlank || facts.isBlank(id) || emptyOnNodes.contains(id);
    }

    private boolean isOfNewQuorum(Volume volume, EtcdCluster etcd) {
        Instant before = volume.createdAt().minus(OtherTools.ONE_RUN);
        // New members get their data from an older one, as when one member becomes three.
        boolean hasOlderMember =
                etcd.volumes().stream().anyMatch(other -> other.createdAt().isBefore(before));
        if (hasOlderMember || !etcd.etcd().equals("main")) {
            return false;
        }
        long createdTogether =
                etcd.volumes().stream()
                        .filter(this::isNewAndWasEmpty)
                        .filter(other -> areOfOneRun(other.createdAt(), volume.createdAt()))
                        .count();
        boolean isOfQuorum = isNewAndWasEmpty(volume) && createdTogether >= etcd.quorum();
        return isOfQuorum && existedBefore(etcd, before);
    }

    /** Whoever creates one with our commands has been told what the Recycle Bin has. */
    private boolean isNewAndWasEmpty(Volume volume) {
        boolean isNew = volume.createdAt().plus(KEPT_AFTER).isAfter(now);
        return isNew && volume.snapshot().isEmpty() && !volume.isMadeEmpty();
    }

    static boolean areOfOneRun(Instant one, Instant other) {
        return Duration.between(one, other).abs().compareTo(OtherTools.ONE_RUN) < 0;
    }

    private boolean existedBefore(EtcdCluster etcd, Instant time) {
        Clusters index = new Clusters(facts);
        List<Instant> signs = new ArrayList<>(backupsOf(etcd.etcd()));
        index.volumes(etcd.cluster()).forEach(volume -> signs.add(volume.createdAt()));
        facts.nodes(etcd.cluster()).forEach(node -> signs.add(node.launchedAt()));
        for (Snapshot snapshot : index.records(etcd.cluster(), etcd.etcd())) {
            signs.add(snapshot.startAt());
        }
        return signs.stream().anyMatch(time::isAfter);
    }

    List<Instant> backupsOf(String etcd) {
        return backups.getOrDefault(etcd, List.of());
    }
}
