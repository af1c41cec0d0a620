package cluster;

import account.Trace;
import account.Volume;

import cluster.EtcdCluster.Claim;
import cluster.EtcdCluster.Member;

import tags.Reason;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Which members must have a leader before any other starts, once volumes came from snapshots. As
 * long as nobody has read the logs, EC2 only suggests it: by what runs, by what went on while the
 * snapshots were taken, by the order of the restore, and by the StartTime of the snapshots.
 */
record StartFirst(Facts facts, EtcdCluster etcd) {
    /** A member that has data. An older data set starts later. */
    private record Start(String member, boolean wentOn, Instant madeAt, Instant dataOf) {}

    private static final Comparator<Start> NEWEST_DATA_FIRST =
            Comparator.comparing(Start::wentOn)
                    .reversed()
                    .thenComparing(Start::madeAt)
                    .thenComparing(Comparator.comparing(Start::dataOf).reversed())
                    .thenComparing(Start::member);

    /** A quorum, sorted by name. Empty where any order is safe, or when too few have data. */
    List<String> members() {
        Optional<Instant> newest = newestSnapshot();
        if (newest.isEmpty() || doesEveryQuorumHaveAll()) {
            return List.of();
        }
        List<String> running = etcd.running(facts).stream().map(Member::name).toList();
        if (running.size() >= etcd.quorum() && running.size() < etcd.members().size()) {
            return running; // these have started, and the others join them
        }
        List<Start> starts = new ArrayList<>();
        for (Member member : etcd.members()) {
            member.volume()
                    .filter(v -> !facts.health(v).isLost())
                    .flatMap(v -> start(member.name(), v, newest.get()))
                    .ifPresent(starts::add);
        }
        if (starts.size() < etcd.quorum()) {
            return List.of();
        }
        // A member that is running already votes, however old its data is.
        Comparator<Start> runningFirst = Comparator.comparing(s -> !running.contains(s.member()));
        starts.sort(
                running.size() < etcd.quorum()
                        ? runningFirst.thenComparing(NEWEST_DATA_FIRST)
                        : NEWEST_DATA_FIRST);
        return starts.subList(0, etcd.quorum()).stream().map(Start::member).sorted().toList();
    }

    /** Whether all were just read, and too few of them are behind to elect a leader. */
    private boolean doesEveryQuorumHaveAll() {
        List<Content> logs = new ArrayList<>();
        for (Claim claim : etcd.claimsOfMembers()) {
            Volume voter = claim.volume();
            if (claim.has(Reason.Code.VOLUME_UNUSABLE)) {
                continue;
            }
            Content log = facts.contents().get(voter.id());
            if (!facts.isKnown(voter, Content.Kind.SOUND) || log.index() == 0 || !log.isCurrent()) {
                return false;
            }
            logs.add(log);
        }
        Predicate<Content> isBehind = log -> logs.stream().anyMatch(its -> its.isNewerThan(log));
        return logs.stream().filter(isBehind).count() < etcd.quorum();
    }

    private Optional<Instant> newestSnapshot() {
        return etcd.volumes().stream()
                .flatMap(volume -> facts.beganWith(volume).stream())
                .max(Comparator.naturalOrder());
    }

    private Optional<Start> start(String member, Volume volume, Instant newest) {
        Optional<Instant> dataOf = facts.beganWith(volume);
        boolean isItsOwn = dataOf.filter(at -> !at.isBefore(volume.createdAt())).isEmpty();
        if (isItsOwn && volume.createdAt().isBefore(newest)) {
            return Optional.of(new Start(member, true, Instant.MIN, Instant.MAX));
        }
        // A restore makes the volumes of the newest logs first, and may know more than the times
        // tell.
        boolean isOurs = !Trace.of(volume).createdBy().isEmpty();
        Instant madeAt = isOurs ? volume.createdAt() : Instant.MAX;
        return dataOf.map(at -> new Start(member, false, madeAt, at));
    }
}
