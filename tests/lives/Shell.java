package lives;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** What the functions of {@code runbooks/commands.sh} do to nodes. */
final class Shell {
    static final String START = "sh runbooks/commands.sh ";

    static final String NO_GROUP =
            "# Read runbooks/volumes-not-mounted.md, No node in the zone of a volume";

    private final Account account;
    private final List<String> etcds;

    private Shell(Account account, List<String> etcds) {
        this.account = account;
        this.etcds = etcds;
    }

    /** The line as it is printed. */
    static String line(List<String> etcds, List<String> words) {
        boolean isMain = etcds.isEmpty() || etcds.equals(List.of("main"));
        String variable = isMain ? "" : "ETCD='" + String.join(" ", etcds) + "' ";
        return variable + START + String.join(" ", words);
    }

    static boolean is(String line) {
        return line.contains(START);
    }

    /**
     * @return why it refuses, or the runbook that it names; empty if it succeeds
     */
    static String run(Account account, String line) {
        int at = line.indexOf(START);
        String variable = line.substring(0, at).replaceAll("ETCD=|'", "").strip();
        List<String> words = List.of(line.substring(at + START.length()).split(" "));
        Shell shell =
                new Shell(account, List.of((variable.isEmpty() ? "main" : variable).split(" ")));
        return shell.run(words.get(0), words.subList(1, words.size()));
    }

    private String run(String function, List<String> arguments) {
        switch (function) {
            case "stop_etcd" -> {
                for (Node node : named(arguments)) {
                    etcds.forEach(etcd -> account.stopEtcd(node, etcd));
                }
            }
            case "start_etcd" -> named(arguments).forEach(this::startEtcd);
            case "start_all" -> {
                run("start_etcd", arguments);
                account.pass(Duration.ofMinutes(1));
                etcds.forEach(etcd -> account.etcds.get(etcd).removeLostMember(account));
            }
            case "start_quorum" -> {
                for (String etcd : etcds) {
                    String refusal = checkQuorum(etcd, arguments);
                    if (!refusal.isEmpty()) {
                        return refusal;
                    }
                }
                run("start_etcd", arguments);
            }
            case "restart_etcd" ->
                    named(arguments)
                            .forEach(node -> etcds.forEach(etcd -> account.endEtcd(node, etcd)));
            case "join_in_turn" -> {
                run("stop_etcd", arguments);
                for (Node node : named(arguments)) {
                    startEtcd(node);
                    account.pass(Duration.ofMinutes(2));
                }
            }
            case "detach_unused" -> named(arguments).forEach(this::detachUnused);
            case "start_nodes" -> {
                for (String zone : arguments) {
                    if (!startNodes(zone)) {
                        return NO_GROUP;
                    }
                }
            }
            default -> throw new Wrong("next: there is no function " + function);
        }
        return "";
    }

    /** As check_quorum. Empty if it passes. */
    private String checkQuorum(String etcd, List<String> named) {
        String key = "k8s.io/etcd/" + etcd;
        Set<String> nodes = new HashSet<>(named);
        List<Integer> sizes = new ArrayList<>();
        for (Volume volume : account.volumes.values()) {
            if (!volume.tags.containsKey(key)) {
                continue;
            }
            if (account.nodes.containsKey(volume.node)) {
                nodes.add(volume.node);
            }
            if (Account.CLUSTER.equals(volume.tags.get("KubernetesCluster"))) {
                sizes.add(volume.tags.get(key).split(",").length);
            }
        }
        if (sizes.isEmpty()) {
            return "";
        }
        int quorum = Collections.min(sizes) / 2 + 1;
        List<Volume> owned =
                account.volumes.values().stream()
                        .filter(it -> it.tags.containsKey(key) && !it.state.equals("error"))
                        .filter(it ->
                                "owned"
                                        .equals(
                                                it.tags.get(
                                                        "kubernetes.io/cluster/"
                                                                + Account.CLUSTER)))
                        .toList();
        boolean isRace =
                Math.min(named.size(), owned.size()) > Collections.max(sizes) / 2 + 1
                        && owned.stream()
                                .anyMatch(it -> it.node.isEmpty() && !it.snapshot.isEmpty());
        if (isRace && !account.etcds.get(etcd).serves()) {
            return "# Read runbooks/restore-troubleshooting.md, Members must start in order";
        }
        return nodes.size() < quorum ? "too few nodes" : "";
    }

    /** Where no etcd runs any more, the etcd-manager is ended, and looks for a volume anew. */
    private void startEtcd(Node node) {
        node.off.removeAll(etcds);
        for (String etcd : etcds) {
            Node.Mount mount = node.mounts.get(etcd);
            Volume volume = mount == null ? null : account.volumes.get(mount.volume());
            boolean isLost =
                    volume == null
                            || volume.data == null
                            || !volume.data.isInCluster()
                            || !volume.node.equals(node.id)
                            || volume.state.equals("error");
            if (mount != null && isLost) {
                account.endEtcd(node, etcd);
            }
        }
    }

    /** What the node holds of these etcd clusters, and has not mounted. */
    private void detachUnused(Node node) {
        for (String etcd : etcds) {
            Node.Mount mount = node.mounts.get(etcd);
            for (Volume volume : account.heldBy(node)) {
                boolean isUsed = mount != null && mount.volume().equals(volume.id);
                if (!isUsed && volume.tags.containsKey("k8s.io/etcd/" + etcd)) {
                    volume.detach();
                }
            }
        }
    }

    private List<Node> named(List<String> ids) {
        List<Node> nodes = new ArrayList<>(account.running());
        nodes.removeIf(node -> !ids.contains(node.id));
        return nodes;
    }

    /**
     * Stopped nodes run again. Where there are none, the groups of the zone launch theirs.
     *
     * @return whether there was any of either
     */
    private boolean startNodes(String zone) {
        boolean wasStopped = false;
        for (Node node : account.nodes.values()) {
            Group group = account.groups.get(node.group);
            boolean isLost = group != null && group.isZoneLost;
            if (node.zone.equals(zone) && node.state.equals("stopped") && !isLost) {
                node.state = "running";
                wasStopped = true;
            }
        }
        boolean isGroupThere = false;
        for (Group group : account.groups.values()) {
            if (!wasStopped && group.zone.equals(zone)) {
                group.isSuspended = false;
                group.wanted = 1;
                isGroupThere = true;
            }
        }
        return wasStopped || isGroupThere;
    }
}
