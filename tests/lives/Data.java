package lives;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * What the volume of one etcd member holds. Whoever writes makes a new one.
 *
 * @param token names the etcd cluster; a cluster that is formed anew has a new one
 * @param name of the member, by the state file of etcd-manager
 * @param id of the member, which etcd never uses again once the member was removed
 * @param members the ids of all members by their names, as far as this member knows
 * @param commit how many entries the member knows to be committed, which it never gives up
 */
record Data(
        String token,
        String name,
        int id,
        Map<String, Integer> members,
        List<Write> log,
        int commit) {
    static final Comparator<Data> NEWEST_FIRST =
            Comparator.comparingInt(Data::term).thenComparing(d -> d.log().size()).reversed();

    /** The etcd cluster, such as main. */
    String etcd() {
        return token.replaceAll("-\\d+$", "");
    }

    int term() {
        return log.isEmpty() ? 0 : log.get(log.size() - 1).term();
    }

    /**
     * Whether raft gives this log its vote for the other one (etcd-io/raft cdfbeed, log.go
     * isUpToDate).
     */
    boolean votesFor(Data other) {
        return other.term() > term() || other.term() == term() && other.log.size() >= log.size();
    }

    boolean isInCluster() {
        return members.containsValue(id);
    }

    int quorum() {
        return members.size() / 2 + 1;
    }

    /** How many entries both logs begin with. */
    private int common(Data other) {
        int n = 0;
        int most = Math.min(log.size(), other.log.size());
        while (n < most && log.get(n).equals(other.log.get(n))) {
            n++;
        }
        return n;
    }

    /** A follower gives up no entry that it knows to be committed. */
    boolean canFollow(Data leader) {
        return common(leader) >= commit;
    }

    Data with(List<Write> newLog, int newCommit) {
        return new Data(token, name, id, members, newLog, newCommit);
    }

    Data of(String member, int newId) {
        return new Data(token, member, newId, members, log, commit);
    }

    /** With a member that is new, or has a new id. */
    Data plus(String member, int newId) {
        Map<String, Integer> all = new TreeMap<>(members);
        all.put(member, newId);
        return new Data(token, name, id, all, log, commit);
    }

    Data without(String member) {
        Map<String, Integer> all = new TreeMap<>(members);
        all.remove(member);
        return new Data(token, name, id, all, log, commit);
    }
}
