package node;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;

/**
 * What the peers of etcd-manager do together for one etcd cluster (pkg/controller). The peers form the cluster once, and add an
 * empty member again while there is a quorum. Here one thread stands for the leader of the peers.
 */
final class Controller {

    /** How long a member is down before an empty volume may replace it; really a minute (removeUnhealthyDeadline). */
    private static final Duration UNHEALTHY = Duration.ofSeconds(5);

    private final String etcd;
    private final int memberCount;
    private final Supplier<List<EtcdManager>> peers;
    private final NodeProgram.Shared shared;
    private final NodeLog log;
    private final Thread thread;
    private volatile boolean removesLostMembers = true;
    private boolean isFormed;
    private Optional<Instant> downSince = Optional.empty();

    Controller(String etcd, int memberCount, Supplier<List<EtcdManager>> peers, NodeProgram.Shared shared, NodeLog log) {
        this.etcd = etcd;
        this.memberCount = memberCount;
        this.peers = peers;
        this.shared = shared;
        this.log = log;
        this.thread = new Thread(this::run, "controller " + etcd);
        thread.setDaemon(true);
        thread.start();
    }

    void keepLostMembers() {
        removesLostMembers = false;
    }

    void stop() {
        thread.interrupt();
        try {
            thread.join();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private void run() {
        try {
            while (true) {
                Thread.sleep(NodeProgram.PAUSE.toMillis());
                try {
                    step();
                } catch (IOException failed) {
                    log.line(etcd + ": " + failed.getMessage());
                }
            }
        } catch (InterruptedException stopped) {
            log.line(etcd + ": the controller is stopped");
        }
    }

    private void step() throws IOException {
        List<EtcdManager> present = peers.get().stream().filter(peer -> peer.held().isPresent()).toList();
        if (isFormed) {
            Optional<EtcdClient> quorum = answering(present);
            if (quorum.isPresent()) {
                readmit(present, quorum.get());
            }
        } else if (present.size() == memberCount) {
            form(present);
            isFormed = true;
        }
    }

    private void form(List<EtcdManager> present) throws IOException {
        List<EtcdState.Member> members = new ArrayList<>();
        for (EtcdManager peer : present) {
            members.add(peer.self());
        }
        EtcdState state = new EtcdState(true, UUID.randomUUID().toString(), members, shared.etcd().version());
        for (EtcdManager peer : present) {
            peer.join(state);
        }
        log.line(etcd + ": a new cluster of " + memberCount + " was formed");
    }

    /**
     * A member whose volume is empty is removed and added again, as etcd-manager v3.0.20260531 and later do
     * (pkg/controller/replacement.go): only while one peer is empty, and only if all members are registered.
     */
    private void readmit(List<EtcdManager> present, EtcdClient quorum) throws IOException {
        List<EtcdManager> empty = new ArrayList<>();
        Optional<EtcdState> known = Optional.empty();
        for (EtcdManager peer : present) {
            Optional<EtcdState> state = peer.state();
            known = known.or(() -> state);
            if (state.isEmpty()) {
                empty.add(peer);
            }
        }
        if (empty.size() != 1) {
            downSince = Optional.empty();
            return;
        }
        EtcdManager peer = empty.get(0);
        EtcdState.Member self = peer.self();
        List<EtcdClient.Member> registered = quorum.members();
        Optional<EtcdClient.Member> stale = registered.stream().filter(m -> m.name().equals(self.name())).findFirst();
        if (removesLostMembers && stale.isPresent() && registered.size() == memberCount) {
            downSince = downSince.or(() -> Optional.of(Instant.now()));
            if (Instant.now().isAfter(downSince.get().plus(UNHEALTHY))) {
                quorum.removeMember(stale.get().id());
                log.line(etcd + ": removed " + self.name() + ", whose volume is empty");
            }
        } else if (stale.isEmpty()) {
            if (registered.stream().noneMatch(m -> m.peerUrl().equals(self.peerUrl()))) {
                // etcd refuses with "unhealthy cluster" for the first seconds; the next step asks again.
                quorum.addMember(self.peerUrl());
            }
            peer.join(known.orElseThrow().joinedBy(self));
            log.line(etcd + ": " + self.name() + " was added again, with an empty volume");
        }
    }

    /** A member that answers a linearizable read, which proves a quorum with a leader. */
    private Optional<EtcdClient> answering(List<EtcdManager> present) {
        for (EtcdManager peer : present) {
            if (peer.isRunning()) {
                try {
                    EtcdClient client = new EtcdClient(peer.self().clientUrl(), Duration.ofSeconds(10));
                    client.get("health");
                    return Optional.of(client);
                } catch (IOException silent) {
                    // the next member is asked
                }
            }
        }
        return Optional.empty();
    }
}
