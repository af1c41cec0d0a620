package scripts.recovery.plan;

import account.Volume;

import cluster.EtcdCluster;
import cluster.Facts;

import restore.Proposal;

import scripts.recovery.state.FailedVolume;
import scripts.recovery.state.Halt;
import scripts.recovery.state.Machine;
import scripts.recovery.state.Members;
import scripts.recovery.state.Observation;
import scripts.recovery.state.Retag;

import tags.ProblemCode;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The volumes that have failed or have wrong tags. The data is chosen for the state after their
 * repair, so that one confirmation covers both.
 *
 * @param failed in the order of their repair
 * @param remounted the state once each of those is remounted, or else retired
 * @param expected the same once the tags are right too
 */
public record VolumeRepairs(
        Observation now,
        List<FailedVolume> failed,
        Observation remounted,
        List<TagChange> tags,
        Observation expected) {
    private static final int MOST_TAG_CHANGES = 10;

    /** Another snapshot would show no more than one of this age. */
    private static final Duration RECENT = Duration.ofMinutes(10);

    static VolumeRepairs none(Observation now) {
        return new VolumeRepairs(now, List.of(), now, List.of(), now);
    }

    static VolumeRepairs of(Observation now) {
        List<FailedVolume> failed = new ArrayList<>(FailedVolume.in(now));
        // A new node could attach a volume that no running node holds. After those, each repair
        // that succeeds gives the next one a member more to spare.
        failed.sort(
                Comparator.comparing(
                                (FailedVolume each) -> each.node().isPresent() || each.mayRecover())
                        .thenComparing(each -> !each.etcd().equals("main"))
                        .thenComparing(FailedVolume::commits)
                        .thenComparing(each -> !each.mayRecover()));
        Observation remounted = now;
        for (FailedVolume each : failed) {
            remounted = remounted.afterRepairing(each.id());
        }
        List<TagChange> tags = new ArrayList<>();
        Observation expected = remounted;
        Optional<TagChange> next = TagChange.next(expected);
        while (next.isPresent() && tags.size() < MOST_TAG_CHANGES) {
            tags.add(next.get());
            expected = expected.expecting(next.get().proposal().after(now.time()));
            next = TagChange.next(expected);
        }
        return new VolumeRepairs(now, failed, remounted, tags, expected);
    }

    boolean isEmpty() {
        return failed.isEmpty()
                && tags.isEmpty()
                && retagged().isEmpty()
                && now.toStop().isEmpty()
                && now.etcdNames().stream().allMatch(etcd -> unread(etcd).isEmpty());
    }

    boolean mayRetireVolumeOf(String etcd) {
        return tags.stream()
                .anyMatch(change ->
                        change.etcd().equals(etcd)
                                && change.proposal().kind() != Proposal.Kind.FIX_TAGS);
    }

    /** The members that run under the name which their volume had before. */
    public List<Retag> retagged() {
        return now.record().retags().stream().filter(retag -> retag.isUnread(now)).toList();
    }

    /** The volumes whose snapshots may show which of them the members need. */
    public List<String> unread(String etcd) {
        Facts facts = now.facts();
        if (new Members(etcd, expected).question().isEmpty()
                || !now.whySnapshotsAreUnread().isEmpty()) {
            return List.of();
        }
        return expected.etcd(etcd).claimsNotRetired().stream()
                .map(EtcdCluster.Claim::volume)
                .filter(Volume::isReadable)
                .map(Volume::id)
                .filter(id ->
                        now.record().startedSets().isEmpty()
                                ? facts.snapshotsOf(id).stream()
                                        .noneMatch(each ->
                                                each.isCompleted()
                                                        && each.startAt()
                                                                .plus(RECENT)
                                                                .isAfter(now.time()))
                                : !now.pendingSnapshotsOf(List.of(id)).isEmpty())
                .toList();
    }

    /** Whether a remount or a snapshot may still yield the data, or the answer, that is missing. */
    boolean mayShowMore(boolean awaitsCopy) {
        if (!now.toStop().isEmpty()) {
            return true;
        }
        boolean isUntried =
                failed.stream()
                        .filter(each -> !each.wouldInterruptMain())
                        .anyMatch(each ->
                                !each.isRecorded() || each.mayRecover() || each.mayWorkAgain());
        return obstacle().isEmpty()
                && (awaitsCopy
                        || isUntried
                        || now.etcdNames().stream().anyMatch(etcd -> !unread(etcd).isEmpty()));
    }

    private Optional<Halt> ofLastMember(FailedVolume volume) {
        boolean mayGetSpare =
                failed.stream()
                        .anyMatch(each ->
                                each.etcd().equals(volume.etcd())
                                        && each.mayRecover()
                                        && !each.commits());
        if (mayGetSpare || !volume.isNeededBy(volume.etcd()) || volume.mayRecover()) {
            return Optional.empty();
        }
        return Optional.of(
                new Halt(
                        ProblemCode.QUORUM_ANSWERS,
                        "The quorum of %s still serves from %s, which cannot be mounted again."
                                .formatted(volume.etcd(), volume.id())));
    }

    Optional<Halt> obstacle() {
        return failed.stream().flatMap(each -> obstacleOf(each).stream()).findFirst();
    }

    /** Why its member cannot be stopped as it is. */
    public Optional<Halt> obstacleOf(FailedVolume volume) {
        return ofLastMember(volume)
                .or(() ->
                        volume.blockedNode()
                                .map(node -> {
                                    String why =
                                            node.machine().shows(Machine::hasFailedRoot)
                                                    ? "The root volume has failed too"
                                                    : volume.id() + " hangs";
                                    return new Halt(
                                            ProblemCode.VOLUME_UNUSABLE,
                                            "%s, so etcd on %s cannot be killed. EC2 must stop the node."
                                                    .formatted(why, node.id()));
                                }));
    }
}
