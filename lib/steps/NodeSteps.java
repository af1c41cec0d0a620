package steps;

import cluster.Content;
import cluster.EtcdCluster;
import cluster.EtcdCluster.Member;
import cluster.EtcdTag;
import cluster.Instance;
import cluster.Reason;
import cluster.Volume;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** The steps that tell nodes what to do. Each method says whether it has taken one. */
record NodeSteps(Way way) {
    /**
     * Nodes may hold blank volumes or old copies, while those with the members' data are free or
     * have no tags. All are stopped together: once one is, it looks as if it ran on the other
     * volume. But no etcd cluster that may serve is stopped on more nodes than its own.
     */
    boolean freeUseless() {
        Set<String> etcds = new TreeSet<>();
        Set<String> nodes = new TreeSet<>();
        boolean mayAnyServe = false;
        for (EtcdCluster etcd : way.judged()) {
            Set<String> its = holdersOfUseless(etcd);
            boolean mayServe = way.account().mayServe(etcd);
            boolean areAllDown = !mayServe && !mayAnyServe;
            boolean fits = nodes.isEmpty() || nodes.equals(its) || areAllDown;
            if (!its.isEmpty() && fits) {
                etcds.add(etcd.etcd());
                nodes.addAll(its);
                mayAnyServe |= mayServe;
            }
        }
        if (nodes.isEmpty()) {
            return false;
        }
        String does = "frees volumes that are blank or outdated";
        way.stop(etcds, List.copyOf(nodes), does);
        return true;
    }

    private Set<String> holdersOfUseless(EtcdCluster etcd) {
        Set<String> nodes = new TreeSet<>();
        for (EtcdCluster.Claim claim : etcd.claims()) {
            // stop_etcd knows the volumes by their etcd tag.
            boolean isHeld =
                    way.ledger().isHeldByNode(claim.volume()) && EtcdTag.isOn(claim.volume());
            if (isHeld && (isLeftBehind(etcd, claim) || isUseless(etcd, claim))) {
                nodes.add(claim.volume().attachedTo().orElseThrow());
            }
        }
        return nodes;
    }

    /** Whether the quorum does without the volume, which never joins it. */
    private boolean isLeftBehind(EtcdCluster etcd, EtcdCluster.Claim claim) {
        boolean hasWayBack = etcd.hasSeveral(claim) || claim.has(Reason.Code.BEHIND_QUORUM);
        boolean isInItsPlace = runsElsewhere(etcd, claim) && !mayUnfitServe(etcd);
        return hasWayBack
                && etcd.cannotJoin(claim, way.facts())
                && (isInItsPlace || etcd.isBesideQuorum(claim, way.facts()));
    }

    /**
     * Of two clusters, the one with fewer volumes is called unfit. It may be the one that serves.
     */
    private boolean mayUnfitServe(EtcdCluster etcd) {
        int held = 0;
        for (EtcdCluster.Claim claim : etcd.claims()) {
            if (claim.has(Reason.Code.DATA_UNFIT) && way.ledger().isHeldByNode(claim.volume())) {
                held++;
            }
        }
        return held >= etcd.quorum();
    }

    private boolean isUseless(EtcdCluster etcd, EtcdCluster.Claim claim) {
        Volume volume = claim.volume();
        boolean isBlank = way.facts().isKnown(volume, Content.Kind.BLANK);
        boolean isBehind = way.spares().isBehind(volume);
        if (!isBlank && !isBehind || !way.spares().isSpare(etcd, claim)) {
            return false;
        }
        // A quorum that may serve is only sure to do without what was just read.
        boolean servesNobody =
                (way.spares().isInTheWay(etcd, claim) || isBlank && runsElsewhere(etcd, claim))
                        && way.account().isRead()
                        && !way.isAssumed(volume.id())
                        && !way.account().mayRunAnother(etcd, volume);
        return servesNobody || !way.account().mayServe(etcd);
    }

    /** Whether another node runs the same member, on a volume with its data. */
    private boolean runsElsewhere(EtcdCluster etcd, EtcdCluster.Claim claim) {
        for (Volume twin : etcd.twins(claim)) {
            boolean isElsewhere = !twin.attachedTo().equals(claim.volume().attachedTo());
            if (isElsewhere
                    && way.ledger().isHeldByNode(twin)
                    && way.facts().isKnown(twin, Content.Kind.SOUND)) {
                return true;
            }
        }
        return false;
    }

    /** A node may run the volume of a removed member, while that of its own member is free. */
    boolean freeRemoved() {
        for (EtcdCluster etcd : way.judged()) {
            for (EtcdCluster.Claim claim : etcd.nearMisses()) {
                Optional<String> node = way.facts().runningHolderOf(claim.volume());
                boolean isOfRemoved =
                        claim.hasCode(Reason.Code.MEMBER_NOT_IN_LIST)
                                && !way.facts().servesAlone(claim.volume());
                if (node.isPresent() && isOfRemoved && waitsIn(etcd, claim.volume().zone())) {
                    String does = "frees the volume of a member that the cluster no longer has";
                    way.stop(Set.of(etcd.etcd()), List.of(node.get()), does);
                    return true;
                }
            }
        }
        return false;
    }

    private static boolean waitsIn(EtcdCluster etcd, String zone) {
        for (Member member : etcd.members()) {
            boolean isFree = member.volume().filter(v -> v.attachedTo().isEmpty()).isPresent();
            if (isFree && member.zone().equals(zone)) {
                return etcd.agreed();
            }
        }
        return false;
    }

    /** A node runs one member of an etcd cluster, and the others wait for a node of their own. */
    boolean detachUnused() {
        for (EtcdCluster etcd : way.judged()) {
            for (Instance node : way.nodes().running()) {
                List<Volume> held = new ArrayList<>();
                for (Member member : etcd.members()) {
                    member.volume()
                            .filter(volume -> volume.attachedTo().equals(Optional.of(node.id())))
                            .ifPresent(held::add);
                }
                if (held.size() > 1) {
                    free(etcd, node, held.subList(1, held.size()));
                    return true;
                }
            }
        }
        return false;
    }

    private void free(EtcdCluster etcd, Instance node, List<Volume> unused) {
        List<Volume> volumes = new ArrayList<>(way.facts().volumes());
        volumes.replaceAll(volume -> unused.contains(volume) ? volume.free() : volume);
        String does = "detaches the volumes that the node holds and does not use";
        way.take(
                way.onNodes("detach_unused", List.of(node.id()), Set.of(etcd.etcd()), does, 30),
                way.facts().withVolumes(volumes));
    }

    /** etcd-manager lets an empty member in only while no other one waits. */
    boolean joinInTurn() {
        for (EtcdCluster etcd : way.judged()) {
            List<String> nodes = new ArrayList<>();
            Map<String, Content> filled = new HashMap<>();
            for (Member member : way.account().keptOut(etcd)) {
                Volume volume = member.volume().orElseThrow();
                nodes.add(volume.attachedTo().orElseThrow());
                filled.put(volume.id(), new Content(Content.Kind.SOUND, ""));
            }
            if (!nodes.isEmpty()) {
                String does = "lets the members with empty volumes join one after the other";
                way.take(
                        way.onNodes(
                                "join_in_turn",
                                nodes,
                                Set.of(etcd.etcd()),
                                does,
                                180 * nodes.size()),
                        way.knowing(filled));
                return true;
            }
        }
        return false;
    }

    boolean start() {
        Starts starts = new Starts(way);
        return take(starts.onRunningNodes()) || take(starts.ofMissingNodes());
    }

    private boolean take(Optional<Starts.Start> start) {
        Optional<Starts.Start> safe = start.filter(found -> !way.forgets(found.after()));
        safe.ifPresent(found -> way.take(found.step(), found.after()));
        return safe.isPresent();
    }

    /** Whether members wait for nodes that would start an etcd cluster which was not named. */
    boolean waitsForOthers() {
        return way.judged().size() < way.all().size() && new Starts(way).isAnyWaiting();
    }
}
