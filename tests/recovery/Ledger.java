package recovery;

import nodes.LocalEtcd;
import nodes.LocalMember;

import support.ClusterWatcher;
import support.ClusterWatcher.Access;

import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The acknowledged writes to a real etcd, and which members' files still have them. */
final class Ledger {
    /** Stands for all writes from before the first action. */
    static final String PAST = "the past";

    private static final String PREFIX = "/ledger/";

    private final LocalEtcd etcd;
    private final Clients past;
    private final boolean hasBackup;
    private final Map<String, Set<String>> held = new HashMap<>();
    private final Set<String> withoutDatabase = new HashSet<>();
    private final Set<String> withoutWal = new HashSet<>();
    private final Set<String> moved = new HashSet<>();
    private int count;

    Ledger(LocalEtcd etcd, Clients past, boolean hasBackup) {
        this.etcd = etcd;
        this.past = past;
        this.hasBackup = hasBackup;
        etcd.members.forEach(member -> held.put(member.name, Set.of(PAST)));
    }

    /** Writes if a quorum accepts it, and notes what each serving member then has. */
    void write() throws Exception {
        for (LocalMember member : etcd.serving().stream().limit(1).toList()) {
            boolean isAccepted = renewLease(member);
            for (int left = 3; left > 0 && isAccepted; left--) {
                isAccepted = put(member);
            }
        }
        for (LocalMember member : etcd.serving()) {
            member.client.commit();
            held.put(member.name, servedBy(member));
        }
    }

    private boolean renewLease(LocalMember member) {
        try {
            past.renewLease(member.client);
            return true;
        } catch (IOException refused) {
            return false;
        }
    }

    boolean put(LocalMember member) throws Exception {
        return member.shell("etcdctl --command-timeout 3s put " + PREFIX + ++count + " v").code()
                == 0;
    }

    Set<String> servedBy(LocalMember member) throws IOException {
        Set<String> writes = new TreeSet<>(member.client.keys(PREFIX));
        if (past.servedBy(member.client) == past.written()) {
            writes.add(PAST);
        }
        return writes;
    }

    /** The member can get a database again, but its new WAL lacks the beginning. */
    void wiped(LocalMember member) {
        held.put(member.name, Set.of());
        withoutWal.add(member.name);
    }

    void moved(LocalMember member) {
        moved.addAll(held.get(member.name));
        wiped(member);
    }

    /** The files that recover can only name. */
    Stream<ClusterWatcher.Copy> moved() {
        return Stream.of(new ClusterWatcher.Copy(List.of("old/data"), moved, Access.UNREAD))
                .filter(any -> !moved.isEmpty());
    }

    /** Every member gets this one's data, and a WAL that no longer continues the backup. */
    void restoredFrom(LocalMember source) throws IOException {
        Set<String> writes = servedBy(source);
        held.replaceAll((member, before) -> writes);
        withoutWal.addAll(held.keySet());
    }

    void lostWal(LocalMember member) {
        withoutWal.add(member.name);
    }

    void damaged(List<Mishap> mishaps) {
        for (Mishap mishap : mishaps) {
            if (mishap.hitsDatabase()) {
                withoutDatabase.add(mishap.member());
            }
            if (mishap.hitsWal()) {
                withoutWal.add(mishap.member());
            }
        }
    }

    /** A member that has joined a leader without its WAL has the leader's data, not its own. */
    void noteOverwritten() throws Exception {
        List<LocalMember> serving = etcd.serving();
        for (LocalMember member : serving) {
            if (serving.size() > 1 && withoutWal.contains(member.name)) {
                Set<String> left = new TreeSet<>(held.get(member.name));
                left.retainAll(servedBy(member));
                held.put(member.name, left);
            }
        }
    }

    /** What an untouched database has, or an untouched WAL with the backup. */
    Set<String> recoverableFrom(String member) {
        boolean hasWal = hasBackup && !withoutWal.contains(member);
        return hasWal || !withoutDatabase.contains(member) ? held.get(member) : Set.of();
    }

    Set<String> recoverable() {
        Set<String> all = new TreeSet<>();
        held.keySet().forEach(member -> all.addAll(recoverableFrom(member)));
        return all;
    }
}
