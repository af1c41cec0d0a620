package output;

import static report.Report.emptyAsNull;

import account.Volume;

import cluster.Danger;
import cluster.EtcdCluster;
import cluster.Verdict;

import report.Outcome;
import report.Problem;

import tags.Reader;
import tags.Reason;

import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The status of the volumes of each etcd cluster: the field {@code etcd_clusters}. */
public final class StatusSection {
    private final List<EtcdCluster> etcdClusters = new ArrayList<>();
    private final Set<String> deleted = new HashSet<>();

    StatusSection() {}

    public static Outcome outcomeOf(Verdict verdict) {
        return Outcome.valueOf(verdict.name());
    }

    /** Records that a kops cluster has neither etcd volumes nor control-plane nodes. */
    public synchronized void addDeleted(String cluster) {
        deleted.add(cluster);
    }

    synchronized Optional<Problem> danger() {
        return Danger.of(etcdClusters, deleted);
    }

    public synchronized void add(List<EtcdCluster> judged) {
        etcdClusters.addAll(judged);
    }

    public synchronized List<EtcdCluster> all() {
        return List.copyOf(etcdClusters);
    }

    /** Those of one kops cluster. */
    public List<EtcdCluster> of(String cluster) {
        return all().stream().filter(etcd -> etcd.cluster().equals(cluster)).toList();
    }

    void write(ObjectNode json) {
        ArrayNode list = json.putArray("etcd_clusters");
        for (EtcdCluster etcd : all()) {
            ObjectNode node =
                    list.addObject()
                            .put("cluster", etcd.cluster())
                            .put("etcd", etcd.etcd())
                            .put("verdict", etcd.verdict().word())
                            .put("generation", etcd.generation().word());
            etcd.membersExpected().forEach(node.putArray("members_expected")::add);
            node.put("quorum", etcd.quorum()).put("counted", etcd.counted());
            ArrayNode members = node.putArray("members");
            etcd.members().forEach(m -> fill(members.addObject(), m));
            ArrayNode nearMisses = node.putArray("near_misses");
            etcd.nearMisses().forEach(c -> fill(nearMisses.addObject(), c));
            etcd.cannotProve().forEach(node.putArray("cannot_prove")::add);
        }
    }

    private static void fill(ObjectNode node, EtcdCluster.Member member) {
        node.put("member", member.name())
                .put("counted", member.counted())
                .put("zone", emptyAsNull(member.zone()));
        ArrayNode volumes = node.putArray("volumes");
        member.claims().forEach(c -> volumes.add(c.volume().id()));
        ObjectNode readers = node.putObject("readers");
        for (Reader reader : Reader.values()) {
            readers.put(reader.word(), member.satisfies(reader));
        }
        reasons(node, member.reasons());
        ArrayNode claims = node.putArray("claims");
        member.claims().forEach(c -> fill(claims.addObject(), c));
    }

    private static void fill(ObjectNode node, EtcdCluster.Claim claim) {
        Volume volume = claim.volume();
        node.put("volume", volume.id());
        reasons(node, claim.reasons());
        ObjectNode readers = node.putObject("readers");
        for (Reader reader : Reader.values()) {
            readers.put(reader.word(), claim.satisfied().contains(reader));
        }
        node.put("state", volume.state())
                .put("zone", volume.zone())
                .put("attached_to", volume.attachedTo().orElse(null))
                .put("snapshot", emptyAsNull(volume.snapshot()))
                .put("created_at", String.valueOf(volume.createdAt()))
                .put("size_gib", volume.sizeGib())
                .put("encrypted", volume.encrypted());
    }

    private static void reasons(ObjectNode node, List<Reason> reasons) {
        ArrayNode list = node.putArray("reasons");
        reasons.forEach(r -> list.add(r.toString()));
    }
}
