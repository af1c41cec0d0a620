package nodes;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import support.ClusterWatcher;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** What the {@link ClusterWatcher} sees if main is a real etcd. The test knows its writes. */
public final class WatchedEtcd implements ClusterWatcher.Cluster {
    /** Reads the test's writes from a member. */
    public interface Keys {
        Set<String> servedBy(LocalMember member) throws IOException;
    }

    private final LocalEtcd main;
    private final SimulatedNodes simulated;
    private final Keys keys;
    private final List<ClusterWatcher.Copy> copies;

    private WatchedEtcd(
            LocalEtcd main, SimulatedNodes simulated, Keys keys, List<ClusterWatcher.Copy> copies) {
        this.main = main;
        this.simulated = simulated;
        this.keys = keys;
        this.copies = copies;
    }

    public static void watch(
            LocalEtcd main, SimulatedNodes simulated, Keys keys, List<ClusterWatcher.Copy> copies) {
        simulated.watch(new WatchedEtcd(main, simulated, keys, copies));
    }

    @Override
    public Set<ClusterWatcher.Pod> running() {
        return simulated.watched.running();
    }

    @Override
    public boolean hasQuorumOfMain() {
        return voters().findAny().isPresent();
    }

    @Override
    public boolean isApiOnData() {
        return voters().anyMatch(member -> !simulated.host(member.node).isApiStopped);
    }

    private Stream<LocalMember> voters() {
        return main.members.stream().filter(member -> member.runs() && member.mayHaveQuorum());
    }

    @Override
    public Optional<Set<String>> servedKeys() {
        return main.serving().stream()
                .findFirst()
                .map(member -> assertDoesNotThrow(() -> keys.servedBy(member)));
    }

    @Override
    public List<ClusterWatcher.Copy> copies() {
        return copies;
    }
}
