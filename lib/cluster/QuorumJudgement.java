package cluster;

import account.Volume;

import tags.EtcdTag;
import tags.Generation;
import tags.Membership;
import tags.ValueForms;
import tags.VolumeName;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * Judges, per etcd cluster of one kops cluster, whether its volumes can form a quorum, and why not.
 * "Quorum of volumes" is not "healthy etcd": see {@link #CANNOT_PROVE}.
 */
public final class QuorumJudgement {

    /**
     * What the EC2 API cannot show, and where to look instead. The first three are settled where
     * the data was read.
     */
    public static final List<String> CANNOT_PROVE =
            List.of(
                    "that each volume holds its tagged member's data: `etcdctl member"
                            + " list` on the node should list each member once",
                    "that all volumes belong to one etcd cluster: `ls <mount>/data/`"
                            + " should show the same single token on every node",
                    "that the file system is intact: `lsblk -f` on the node should show"
                            + " ext4; a blank volume is formatted silently",
                    "that all members have the same data: `. runbooks/commands.sh;"
                            + " same_data $(nodes)`",
                    "that your etcd-manager still ships the etcd version in the"
                            + " volume's `state` file",
                    "that the backup store has control/etcd-cluster-created and no"
                            + " pending restore command: without that file, etcd-manager moves the"
                            + " data aside and starts an empty cluster");

    static final int SETTLED_BY_DATA = 3;

    private final String cluster;
    private final Optional<Generation> asked;
    private final Ledger ledger;
    private final MemberZones zones;
    private final SortedSet<String> etcds;
    private final Map<String, EtcdCluster> judged = new HashMap<>();

    /**
     * One look at a kops cluster, at which each etcd cluster is judged once, however often it is
     * asked for.
     *
     * @param asked the generation whose readers must be satisfied; empty: the newest that any live
     *     volume shows
     */
    public QuorumJudgement(Clusters clusters, String cluster, Optional<Generation> asked) {
        this.cluster = cluster;
        this.asked = asked;
        this.ledger = new Ledger(clusters, cluster, asked);
        this.etcds = etcds();
        this.zones = new MemberZones(ledger, etcds);
    }

    /** The same cluster at another look. */
    public QuorumJudgement at(Facts facts) {
        return facts == ledger.facts()
                ? this
                : new QuorumJudgement(new Clusters(facts), cluster, asked);
    }

    public Clusters clusters() {
        return ledger.clusters();
    }

    public Ledger ledger() {
        return ledger;
    }

    /** The kops clusters whose etcd volumes the region holds, in the order of their names. */
    public static SortedSet<String> clusters(Facts facts) {
        return new Clusters(facts).names();
    }

    /** The etcd clusters of one kops cluster that leave any trace, and main. */
    public static List<String> etcds(Clusters clusters, String cluster) {
        QuorumJudgement judgement = new QuorumJudgement(clusters, cluster, Optional.empty());
        return judgement.etcds.stream().sorted(byEtcd(etcd -> etcd)).toList();
    }

    /** Judges one kops cluster, where no other is looked at. */
    public static List<EtcdCluster> judge(
            Facts facts, String cluster, Optional<Generation> asked, Set<String> wanted) {
        return judge(new Clusters(facts), cluster, asked, wanted);
    }

    /**
     * Judges one of the region's kops clusters.
     *
     * @param asked the generation whose readers must be satisfied; empty: the newest that any live
     *     volume shows
     * @param wanted the etcd clusters to judge; empty: all that leave any trace, and main, which
     *     every cluster has
     */
    public static List<EtcdCluster> judge(
            Clusters clusters, String cluster, Optional<Generation> asked, Set<String> wanted) {
        return new QuorumJudgement(clusters, cluster, asked).judge(wanted);
    }

    /**
     * @param wanted the etcd clusters to judge; empty: all that leave any trace
     */
    public List<EtcdCluster> judge(Set<String> wanted) {
        Set<String> names = wanted.isEmpty() ? etcds : wanted;
        return names.stream().sorted(byEtcd(etcd -> etcd)).map(this::judge).toList();
    }

    private EtcdCluster judge(String etcd) {
        return judged.computeIfAbsent(etcd, any -> new EtcdJudgement(ledger, zones, etcd).judge());
    }

    /** The order of reports: main, events, cilium, leases, then others by name. */
    public static <T> Comparator<T> byEtcd(Function<T, String> etcd) {
        Comparator<T> known =
                Comparator.comparing(t -> {
                    int place = EtcdTag.KNOWN_ETCDS.indexOf(etcd.apply(t));
                    return place < 0 ? EtcdTag.KNOWN_ETCDS.size() : place;
                });
        return known.thenComparing(etcd);
    }

    /** What is left to prove of any of these etcd clusters. */
    public static List<String> cannotProve(Collection<EtcdCluster> judged) {
        List<String> left = new ArrayList<>(CANNOT_PROVE);
        left.removeIf(what -> judged.stream().noneMatch(e -> e.cannotProve().contains(what)));
        return left;
    }

    /**
     * The etcd clusters that a tag or a Name tells of, live or parked, or that the spec or recent
     * sets name. All volumes of one may be gone.
     */
    private SortedSet<String> etcds() {
        SortedSet<String> etcds = new TreeSet<>(Set.of("main"));
        etcds.addAll(ledger.facts().specified().keySet());
        etcds.addAll(clusters().recordedEtcds(cluster));
        for (Volume volume : ledger.ownVolumes()) {
            Optional<String> named = VolumeName.of(volume).map(VolumeName::etcd);
            named.filter(EtcdTag.KNOWN_ETCDS::contains).ifPresent(etcds::add);
            Membership.etcdsOf(volume).forEach(etcds::add);
        }
        etcds.removeIf(etcd -> !ValueForms.isEtcdName(etcd));
        if (ledger.suggestsAnotherEtcd(etcds)) {
            etcds.add("events"); // kops makes events beside main
        }
        return etcds;
    }
}
