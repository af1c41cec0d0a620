package cluster;

import account.Snapshot;
import account.Volume;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Where the volumes of one etcd cluster came from. {@link OriginReasons} draws the conclusions.
 *
 * @param all one for each member that has exactly one volume
 * @param snapshots by member, also for members without a volume
 */
record Origins(
        Ledger ledger, String etcd, List<Origin> all, Map<String, List<Snapshot>> snapshots) {
    /**
     * @param volumes by member, its only volume
     */
    static Origins of(Ledger ledger, String etcd, Map<String, Volume> volumes) {
        Map<String, List<Snapshot>> snapshots =
                ledger.clusters()
                        .ofRecords(
                                List.of("members", ledger.cluster(), etcd),
                                () -> byMember(ledger.clusters().records(ledger.cluster(), etcd)));
        List<Origin> all = new ArrayList<>();
        for (String member : volumes.keySet()) {
            Volume volume = volumes.get(member);
            all.add(
                    new Origin(
                            member,
                            volume,
                            ledger.facts().originOf(volume),
                            ledger.isHeldByNode(volume),
                            ledger.existedAt(etcd, member),
                            snapshots.getOrDefault(member, List.of())));
        }
        return new Origins(ledger, etcd, all, snapshots);
    }

    private static Map<String, List<Snapshot>> byMember(List<Snapshot> snapshots) {
        return snapshots.stream()
                .collect(Collectors.groupingBy(snapshot -> snapshot.record().member().orElse("")));
    }

    Facts facts() {
        return ledger.facts();
    }

    /**
     * Whether each member's volume was attached by this time. A quorum that served then used these
     * volumes, because a node runs only one volume of an etcd cluster, and it filled those that
     * were empty.
     */
    boolean wereAllAttachedBy(Instant time, int members) {
        boolean hasEveryMember = !all.isEmpty() && all.size() == members;
        return hasEveryMember && all.stream().allMatch(o -> o.volume().isAttachedSince(time));
    }

    /** The member list of the last snapshot before this time. Empty if none has recorded one. */
    List<String> membersBefore(Instant time) {
        return snapshots.values().stream()
                .flatMap(List::stream)
                .filter(s -> s.startAt().isBefore(time) && s.record().members().isPresent())
                .max(Comparator.comparing(Snapshot::startAt))
                .flatMap(last -> last.record().members())
                .orElse(List.of());
    }
}
