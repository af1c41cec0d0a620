package recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * The keys on simulated volumes, and a client that writes whenever it can. Members that serve
 * together get the data of the one that has most.
 */
final class SimulatedData {
    static final Set<String> BACKED_UP = Set.of("/early");

    /** By volume and token. */
    private final Map<String, Map<String, Set<String>>> keys = new HashMap<>();

    private final Map<String, Set<String>> started = new HashMap<>();

    /** By etcd cluster, the tokens that have had a quorum, in order. */
    private final Map<String, List<String>> served = new HashMap<>();

    /** By etcd cluster and token. */
    private final Map<List<String>, Set<String>> acknowledged = new HashMap<>();

    private int writes;

    Map<String, Set<String>> of(String volume) {
        return keys.computeIfAbsent(volume, id -> new HashMap<>());
    }

    void put(String volume, String token, Set<String> data) {
        of(volume).put(token, new TreeSet<>(data));
    }

    Set<String> started(String volume) {
        return started.computeIfAbsent(volume, id -> new TreeSet<>());
    }

    /** Fails if an etcd cluster serves again after another one has replaced it. */
    void serve(String etcd, String token, List<String> volumes, boolean hasClient) {
        List<String> order = served.computeIfAbsent(etcd, name -> new ArrayList<>());
        if (!order.contains(token)) {
            order.add(token);
        }
        assertEquals(order.get(order.size() - 1), token, "the clusters that served: " + order);
        Set<String> newest =
                new TreeSet<>(
                        volumes.stream()
                                .map(volume -> of(volume).getOrDefault(token, Set.of()))
                                .max(Comparator.comparing(Set::size))
                                .orElseThrow());
        if (hasClient) {
            String key = "/write-" + ++writes;
            newest.add(key);
            acknowledged(etcd, token).add(key);
        }
        volumes.forEach(volume -> put(volume, token, newest));
    }

    Set<String> acknowledged(String etcd, String token) {
        return acknowledged.computeIfAbsent(List.of(etcd, token), key -> new TreeSet<>());
    }

    /** Whatever cluster accepted them. */
    Set<String> acknowledged(String etcd) {
        Set<String> all = new TreeSet<>();
        served.getOrDefault(etcd, List.of()).forEach(t -> all.addAll(acknowledged(etcd, t)));
        return all;
    }

    List<String> served(String etcd) {
        return served.getOrDefault(etcd, List.of());
    }
}
