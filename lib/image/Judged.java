package image;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

import image.Member.Peer;
import cluster.Content;
import history.Position;
import cluster.QuorumJudgement;
import report.Problem;
import tags.ProblemCode;
import tags.Reason;
import sets.SetProof;

/**
 * What the snapshots of one etcd cluster can do together.
 *
 * @param voters   how many members of the cluster vote
 * @param learners the snapshots of members that have no vote
 * @param isMixed  whether the snapshots do not belong together
 * @param copies   snapshots of older copies of volumes, which the judgement does without
 */
public record Judged(String etcd, List<Inspected> snapshots, int voters, List<Inspected> learners, boolean isMixed,
                     StartOrder order, List<Inspected> copies) {

    /** One judgement for each etcd cluster. What shows no etcd cluster belongs to the only one that is there. */
    public static List<Judged> of(List<Inspected> all) {
        List<String> known = all.stream().flatMap(i -> i.etcd().stream()).distinct().toList();
        String other = known.size() == 1 ? known.get(0) : "unknown";
        Map<String, List<Inspected>> byEtcd = new TreeMap<>(QuorumJudgement.byEtcd(etcd -> etcd));
        all.forEach(i -> byEtcd.computeIfAbsent(i.etcd().orElse(other), etcd -> new ArrayList<>()).add(i));
        return byEtcd.entrySet().stream().map(e -> of(e.getKey(), e.getValue())).toList();
    }

    public static Judged of(String etcd, List<Inspected> snapshots) {
        List<Peer> peers = peers(snapshots);
        List<String> voters = peers.stream().filter(peer -> !peer.isLearner()).map(Peer::id).toList();
        int count = Math.max(1, voters.isEmpty() ? snapshots.size() : voters.size());
        String mixed = mixed(snapshots);
        StartOrder order = !mixed.isEmpty() ? StartOrder.notRestorable(count / 2 + 1, mixed)
                : StartOrder.of(snapshots.stream().filter(i -> i.data().canVote())
                .filter(i -> voters.isEmpty() || voters.contains(i.data().id()))
                .map(i -> log(i, i.label())).toList(), count);
        List<String> learning = peers.stream().filter(Peer::isLearner).map(Peer::id).toList();
        List<Inspected> learners = snapshots.stream().filter(i -> learning.contains(i.data().id())).toList();
        return new Judged(etcd, snapshots, count, learners, !mixed.isEmpty(), unproven(snapshots, order), List.of());
    }

    /**
     * The snapshots that were taken together. Where a volume had been copied or made anew, there are two of one member, and the
     * volume that went on has all that the other one has.
     */
    public static Judged ofSet(String etcd, List<Inspected> set) {
        Map<String, Inspected> newest = new HashMap<>();
        for (Inspected i : set) {
            String member = i.data().canStart() && !i.isMistaken() ? i.data().cluster() + i.member().orElse(i.data().id())
                    : i.resource();
            newest.merge(member, i, Judged::newer);
        }
        List<Inspected> copies = new ArrayList<>(set);
        copies.removeAll(newest.values());
        List<Inspected> others = new ArrayList<>(set);
        others.removeAll(copies);
        Judged of = of(etcd, others);
        return new Judged(etcd, others, of.voters, of.learners, of.isMixed, of.order, copies);
    }

    private static Inspected newer(Inspected one, Inspected other) {
        List<StartOrder.Log> logs = List.of(log(one, "one"), log(other, "other"));
        return StartOrder.newestFirst(logs).get(0).equals("one") ? one : other;
    }

    /** The newest database knows best who is a member. */
    private static List<Peer> peers(List<Inspected> snapshots) {
        return snapshots.stream().map(Inspected::data).filter(data -> !data.peers().isEmpty())
                .max(Comparator.comparingLong(Member::revision).thenComparingLong(Member::commit))
                .map(Member::peers).orElse(List.of());
    }

    /** Whether the cluster has made a member anew since, under the same name. It lets this one in no more. */
    private static boolean isReplaced(Member data, List<Peer> peers) {
        return peers.stream().anyMatch(peer -> peer.name().equals(data.name()))
                && peers.stream().noneMatch(peer -> peer.id().equals(data.id()));
    }

    /** What this means for a restore of the set. Snapshots that do not belong together are of no use, whichever is wrong. */
    public SetProof proof() {
        List<Inspected> able = isMixed ? List.of() : snapshots.stream().filter(i -> i.data().canStart()).toList();
        Map<String, Problem> against = new HashMap<>();
        copies.forEach(i -> against.put(i.resource(), Problem.warning(Reason.Code.DUPLICATE_MEMBER, i.resource(),
                "the snapshot is from an older copy of the volume of " + i.label())));
        snapshots.stream().filter(i -> isMixed || i.data().health() == Member.Health.DAMAGED).forEach(i -> against.put(
                i.resource(), isMixed ? Problem.error(ProblemCode.MEMBERS_MIXED, i.resource(), order.because())
                        : InspectionReport.problems(i).get(0)));
        return new SetProof(true, StartOrder.newestFirst(able.stream().map(i -> log(i, i.resource())).toList()), against,
                able.stream().map(i -> i.data().cluster()).findFirst().orElse(""), contents());
    }

    /**
     * What the volumes hold from which the snapshots were taken, by snapshot. Nothing is said of a snapshot that could not be
     * read. A volume with data of another etcd cluster than most is unfit, and so is one of a member that was made anew since.
     */
    public Map<String, Content> contents() {
        Map<String, Long> clusters = snapshots.stream().filter(i -> i.data().canStart() && !i.isMistaken())
                .collect(Collectors.groupingBy(i -> i.data().cluster(), LinkedHashMap::new, Collectors.counting()));
        String most = clusters.entrySet().stream().max(Map.Entry.comparingByValue()).map(Map.Entry::getKey).orElse("");
        List<Peer> peers = peers(snapshots.stream().filter(i -> i.data().cluster().equals(most)).toList());
        Map<String, Content> contents = new HashMap<>();
        for (Inspected i : snapshots) {
            Member data = i.data();
            if (data.health() == Member.Health.UNREADABLE) {
                continue;
            }
            Content.Kind kind = kindOf(i, most, peers);
            // Elections go by the WAL, even if the database is ahead of it.
            Position position = Optional.of(i.position()).filter(at -> at.end().equals(data.end()))
                    .orElse(Position.ofWal(data.lastTerm(), data.lastIndex()));
            contents.put(i.resource(), new Content(kind, data.cluster(), i.membership(), i.members(), position,
                    data.id(), data.peers().stream().map(Peer::id).toList(), Duration.ZERO));
        }
        return contents;
    }

    /** @param cluster the id that most correctly tagged data has; empty if there is no such data */
    private static Content.Kind kindOf(Inspected i, String cluster, List<Peer> peers) {
        Member data = i.data();
        if (data.isBlank()) {
            return Content.Kind.BLANK;
        }
        boolean isOfCluster = data.cluster().equals(cluster) && !isReplaced(data, peers);
        boolean isIntact = data.canStart();
        if (isIntact && !i.isMistaken() && isOfCluster) {
            return Content.Kind.SOUND;
        }
        if (data.isRuined()) {
            return Content.Kind.RUINED;
        }
        if (!isIntact || !i.isMistaken()) {
            return Content.Kind.UNFIT;
        }
        boolean isComparable = !cluster.isEmpty() && !i.isOfOtherEtcd();
        return isOfCluster || !isComparable ? Content.Kind.MISTAGGED : Content.Kind.UNFIT;
    }

    private static StartOrder.Log log(Inspected i, String name) {
        return new StartOrder.Log(name, i.data().lastTerm(), i.data().lastIndex(), i.data().commit());
    }

    /** A member of which nothing is known could vote for a log that lacks a commit, so no order is safe that begins with it. */
    private static StartOrder unproven(List<Inspected> snapshots, StartOrder order) {
        String unread = snapshots.stream().filter(i -> i.data().health() == Member.Health.UNREADABLE).map(Inspected::label)
                .collect(Collectors.joining(", "));
        return unread.isEmpty() || order.verdict() != StartOrder.Verdict.ANY_ORDER ? order
                : new StartOrder(StartOrder.Verdict.ORDERED, order.quorum(), order.first(), order.atRisk(), order.shared(),
                        "the data could not be read for " + unread);
    }

    /** Why the snapshots do not belong together; empty where they do. */
    private static String mixed(List<Inspected> snapshots) {
        Map<String, Inspected> byId = new HashMap<>();
        String cluster = "";
        for (Inspected i : snapshots) {
            if (i.isMistaken()) {
                return i.resource() + " is tagged as " + i.etcd().orElse("") + " " + i.label() + ", but contains the data of "
                        + i.data().name();
            }
            if (i.data().id().isEmpty()) {
                continue;
            }
            if (!cluster.isEmpty() && !cluster.equals(i.data().cluster())) {
                return "the snapshots belong to different etcd clusters: " + cluster + " and " + i.data().cluster();
            }
            cluster = i.data().cluster();
            Inspected same = byId.put(i.data().id(), i);
            if (same != null) {
                return same.resource() + " and " + i.resource() + " belong to the same member, " + i.label();
            }
        }
        return "";
    }

    /** Whether no answer is possible: the snapshots that could not be read might make the quorum that is missing. */
    public boolean isOpen() {
        long unread = snapshots.stream().filter(i -> i.data().health() == Member.Health.UNREADABLE).count();
        return !isMixed && unread > 0 && able() < order.quorum() && able() + unread >= order.quorum();
    }

    /** How many voters can start with their data. */
    public long able() {
        return snapshots.stream().filter(i -> i.data().canStart() && !learners.contains(i)).count();
    }
}
