package lives;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * One etcd cluster: which members serve, what they have acknowledged, and what etcd-manager does to
 * its members. Elections follow etcd-io/raft cdfbeed; where several members could win, the one with
 * the least data does. etcd-manager is that of kubernetes-sigs/etcd-manager ad35ed66.
 */
final class Etcd {
    private static final int MOST_STEPS = 20;

    final String name;

    /** Volumes of the members that serve, the leader first. */
    private final List<String> serving = new ArrayList<>();

    /** What clients were told to be written, and nobody has given up. */
    final Set<Write> acknowledged = new LinkedHashSet<>();

    /** Acknowledged writes that those who serve do not have. */
    final Set<Write> missing = new LinkedHashSet<>();

    /** What the leader knows of each member's log. It forgets none of it while it leads. */
    private final Map<Integer, Integer> matched = new HashMap<>();

    /** The newest backup in S3; null before there is one. */
    private List<Write> backup;

    /** Names the cluster that served last. */
    String token = "";

    private int term;

    Etcd(String name) {
        this.name = name;
    }

    Etcd copy() {
        Etcd copy = new Etcd(name);
        copy.serving.addAll(serving);
        copy.acknowledged.addAll(acknowledged);
        copy.missing.addAll(missing);
        copy.matched.putAll(matched);
        copy.backup = backup;
        copy.token = token;
        copy.term = term;
        return copy;
    }

    boolean serves() {
        return !serving.isEmpty();
    }

    /** The names of the members that serve. */
    Set<String> serving(Account account) {
        Set<String> names = new TreeSet<>();
        serving.forEach(id -> names.add(account.volumes.get(id).data.name()));
        return names;
    }

    /** A leader that ends forgets what it knew of the others, also if it starts again at once. */
    void ended(String volume) {
        if (serves() && serving.get(0).equals(volume)) {
            serving.clear();
            matched.clear();
        }
        serving.remove(volume);
    }

    /** Time goes by until nothing changes any more. */
    void settle(Account account) {
        lead(account);
        int steps = 0;
        while (serves() && manage(account)) {
            lead(account);
            if (steps++ > MOST_STEPS) {
                throw new IllegalStateException("the members of " + name + " never settle");
            }
        }
        if (serves()) {
            backup = leader(account).log();
        }
    }

    private Data leader(Account account) {
        return account.volumes.get(serving.get(0)).data;
    }

    /** What clients can read. */
    List<Write> log(Account account) {
        return leader(account).log();
    }

    /** The volumes on which an etcd process runs. A mounted volume that was taken away is dead. */
    private Map<String, Volume> running(Account account) {
        Map<String, Volume> running = new TreeMap<>();
        Set<String> names = new TreeSet<>();
        List<Volume> mounted = mounted(account);
        mounted.sort(Comparator.comparing(volume -> !isAtItsName(account, volume)));
        for (Volume volume : mounted) {
            Data data = volume.data;
            String called = mount(account, volume).member();
            // etcd-manager finds itself by the name of the tag (pkg/etcd/etcdserver.go
            // findSelfNode).
            boolean isItself =
                    data != null && data.etcd().equals(name) && data.members().containsKey(called);
            // A name leads to one address, so that of two copies one is never heard.
            if (isItself && names.add(data.token() + called)) {
                running.put(volume.id, volume);
            }
        }
        return running;
    }

    /** Whether its peers find the member where they look for it. */
    private boolean isAtItsName(Account account, Volume volume) {
        return volume.data != null && volume.data.name().equals(mount(account, volume).member());
    }

    /**
     * A member with the tag of another one answers nobody who calls it ("ID mismatch"), but calls
     * its peers. So two of them never talk (seen with etcd 3.5).
     */
    private boolean areConnected(Account account, Volume one, Volume other) {
        return one == other || isAtItsName(account, one) || isAtItsName(account, other);
    }

    private List<Volume> mounted(Account account) {
        List<Volume> mounted = new ArrayList<>();
        for (Node node : account.running()) {
            Node.Mount mount = node.mounts.get(name);
            Volume volume = mount == null ? null : account.volumes.get(mount.volume());
            if (volume != null && volume.node.equals(node.id) && !volume.state.equals("error")) {
                mounted.add(volume);
            }
        }
        return mounted;
    }

    private Node.Mount mount(Account account, Volume volume) {
        return account.nodes.get(volume.node).mounts.get(name);
    }

    private void lead(Account account) {
        Map<String, Volume> running = running(account);
        boolean isLed = !serving.isEmpty() && running.containsKey(serving.get(0));
        serving.retainAll(running.keySet());
        if (!isLed || serving.size() < leader(account).quorum()) {
            serving.clear();
            matched.clear();
            elect(account, running.values());
        }
        if (serves()) {
            follow(account, running.values());
        }
    }

    private void elect(Account account, Collection<Volume> running) {
        Map<String, List<Volume>> byToken = new TreeMap<>();
        running.forEach(
                v -> byToken.computeIfAbsent(v.data.token(), t -> new ArrayList<>()).add(v));
        for (List<Volume> members : byToken.values()) {
            members.removeIf(volume -> !volume.data.isInCluster());
            List<Volume> able = new ArrayList<>(members);
            able.removeIf(volume -> votes(account, members, volume) < volume.data.quorum());
            able.sort(Comparator.comparingInt(volume -> volume.data.log().size()));
            for (Volume candidate : able) {
                if (begin(account, candidate, members)) {
                    return;
                }
            }
        }
    }

    private int votes(Account account, List<Volume> members, Volume candidate) {
        return voters(account, members, candidate, data -> data.votesFor(candidate.data));
    }

    /** Raft counts member ids, so two copies of one member have one vote. */
    private int voters(Account account, List<Volume> members, Volume of, Predicate<Data> agrees) {
        return (int)
                members.stream()
                        .filter(volume -> areConnected(account, of, volume))
                        .map(volume -> volume.data)
                        .filter(agrees)
                        .map(Data::id)
                        .filter(of.data.members()::containsValue)
                        .distinct()
                        .count();
    }

    /** A leader can only commit its first entry with a quorum of members that follow it. */
    private boolean begin(Account account, Volume leader, List<Volume> members) {
        int followers = voters(account, members, leader, data -> data.canFollow(leader.data));
        // Members that went back in time know nothing of later terms.
        int known = members.stream().mapToInt(volume -> volume.data.term()).max().orElse(0);
        if (followers < leader.data.quorum()) {
            return false;
        }
        term = known + 1;
        token = leader.data.token();
        serving.add(leader.id);
        List<Write> log = new ArrayList<>(leader.data.log());
        log.add(new Write(term, account.number()));
        leader.data = leader.data.with(List.copyOf(log), log.size());
        missing.addAll(acknowledged);
        missing.removeAll(log);
        acknowledged.retainAll(log);
        return true;
    }

    /** Members that can follow the leader get its log. The others hang or panic. */
    private void follow(Account account, Collection<Volume> running) {
        Volume leading = account.volumes.get(serving.get(0));
        Data leader = leading.data;
        for (Volume volume : running) {
            Data data = volume.data;
            boolean isMember =
                    areConnected(account, leading, volume)
                            && data.token().equals(leader.token())
                            && data.id() == leader.members().getOrDefault(data.name(), -1);
            // "tocommit is out of range": the leader knows that the member had more.
            boolean isBehind = data.log().size() < matched.getOrDefault(data.id(), 0);
            if (isMember && !isBehind && data.canFollow(leader)) {
                volume.data = leader.of(data.name(), data.id());
                matched.put(data.id(), leader.log().size());
                if (!serving.contains(volume.id)) {
                    serving.add(volume.id);
                }
            }
        }
    }

    /**
     * One step of etcd-manager's leader, as pkg/controller/controller.go and replacement.go take
     * it.
     *
     * @return whether it changed the members
     */
    private boolean manage(Account account) {
        Data leader = leader(account);
        int wanted = account.groups.size();
        List<Volume> idle = mounted(account);
        idle.removeIf(volume -> volume.data != null);
        if (leader.members().size() < wanted) {
            idle.removeIf(v -> leader.members().containsKey(mount(account, v).member()));
            return !idle.isEmpty() && join(account, idle.get(0));
        }
        if (leader.members().size() > wanted) {
            return remove(account);
        }
        // An empty disk takes the place of its member, if it is the only one.
        Set<String> serving = serving(account);
        idle.removeIf(v -> !leader.members().containsKey(mount(account, v).member()));
        idle.removeIf(v -> serving.contains(mount(account, v).member()));
        return wanted >= 3 && idle.size() == 1 && join(account, idle.get(0));
    }

    /**
     * As remove_lost_member: etcd-manager adds a member with an empty volume once it is removed.
     */
    void removeLostMember(Account account) {
        List<Volume> empty = mounted(account);
        empty.removeIf(volume -> volume.data != null);
        if (serves() && empty.size() == 1) {
            String member = mount(account, empty.getFirst()).member();
            if (leader(account).members().containsKey(member)
                    && !serving(account).contains(member)) {
                change(account, leader(account).without(member));
            }
        }
    }

    private boolean join(Account account, Volume volume) {
        String member = mount(account, volume).member();
        int id = account.number();
        change(account, leader(account).plus(member, id));
        volume.data = leader(account).of(member, id);
        serving.add(volume.id);
        return true;
    }

    /** Takes away one member that kops does not know any more. */
    private boolean remove(Account account) {
        Set<String> names = new TreeSet<>(leader(account).members().keySet());
        names.removeAll(account.groups.keySet());
        if (names.isEmpty()) {
            return false;
        }
        String victim = names.iterator().next();
        Data left = leader(account).without(victim);
        change(account, left); // The victim learns of it too, and ends.
        serving.removeIf(id -> !account.volumes.get(id).data.isInCluster());
        return true;
    }

    /** Those who serve learn who the members are. */
    private void change(Account account, Data members) {
        for (String id : serving) {
            Volume volume = account.volumes.get(id);
            Data own = volume.data;
            volume.data = members.of(own.name(), own.id());
        }
    }

    /** Clients write. A member may lag, as long as a quorum has every write. */
    void write(Account account, int writes, int lagging) {
        Set<String> able = running(account).keySet();
        if (!serves() || !able.containsAll(serving)) {
            return; // until the next leader
        }
        Data leader = leader(account);
        if (serving.size() < leader.quorum()) {
            return; // kops has just added members
        }
        List<Write> log = new ArrayList<>(leader.log());
        for (int n = 0; n < writes; n++) {
            log.add(new Write(term, account.number()));
        }
        acknowledged.addAll(log.subList(leader.log().size(), log.size()));
        int behind = Math.min(lagging, serving.size() - leader.quorum());
        for (String id : serving.subList(0, serving.size() - behind)) {
            Volume volume = account.volumes.get(id);
            volume.data = volume.data.with(List.copyOf(log), log.size());
            matched.put(volume.data.id(), log.size());
        }
    }

    /** A new etcd cluster on all mounted volumes, as createNewCluster of newcluster.go makes it. */
    private boolean form(Account account, List<Write> log) {
        List<Volume> peers = mounted(account);
        if (peers.size() < account.groups.size() / 2 + 1) {
            return false;
        }
        Map<String, Integer> members = new TreeMap<>();
        for (Volume volume : peers) {
            members.put(mount(account, volume).member(), account.number());
        }
        String token = name + "-" + account.number();
        for (Volume volume : peers) {
            String member = mount(account, volume).member();
            volume.data = new Data(token, member, members.get(member), members, log, log.size());
        }
        serving.clear();
        settle(account);
        return true;
    }

    /** Somebody goes back in time on purpose. */
    void giveUp() {
        acknowledged.clear();
        missing.clear();
    }

    /** The first start of a new cluster. */
    void form(Account account) {
        form(account, List.of(new Write(0, 0)));
    }

    /**
     * Somebody has etcd-manager restore its newest backup, and so gives up what was written since.
     */
    boolean restoreBackup(Account account) {
        if (backup == null) {
            return false;
        }
        Set<Write> kept = new LinkedHashSet<>(acknowledged);
        kept.retainAll(backup);
        acknowledged.clear();
        acknowledged.addAll(kept);
        missing.clear();
        return form(account, backup);
    }
}
