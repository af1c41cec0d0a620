package restoretest;

import data.KubernetesObject;

import etcd.MemberClient;

import history.Write;

import image.WriteTime;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * What a started member serves.
 *
 * @param objects of Kubernetes, by kind
 * @param renewedAt when the newest lease was renewed; empty if there is none
 * @param alarms those that are active, such as NOSPACE
 */
public record ServedKeys(
        long count, Map<String, Long> objects, Optional<Instant> renewedAt, List<String> alarms) {
    /** Reads every key at this revision. */
    static ServedKeys read(MemberClient client, long revision, SortedSet<String> starts)
            throws IOException {
        AtomicLong count = new AtomicLong();
        Map<String, Long> objects = new TreeMap<>();
        NavigableMap<Long, String> leases = new TreeMap<>();
        client.keys(
                revision,
                starts,
                (key, written) -> {
                    count.incrementAndGet();
                    KubernetesObject.of(key)
                            .ifPresent(object -> objects.merge(object.kind(), 1L, Long::sum));
                    if (Write.Kind.of(key) == Write.Kind.LEASE) {
                        leases.put(written, key);
                    }
                });
        Optional<Instant> renewed =
                leases.isEmpty()
                        ? Optional.empty()
                        : WriteTime.of(client.value(leases.lastEntry().getValue()));
        return new ServedKeys(count.get(), objects, renewed, List.copyOf(client.alarms()));
    }
}
