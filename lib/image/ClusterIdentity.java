package image;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * What tells one Kubernetes cluster from another in the data of main. A restore keeps the namespace
 * kube-system, or brings an older one. After a reset, it is missing or new.
 *
 * @param isKnown false if the database was not read
 * @param isBlank whether nothing was ever written
 */
public record ClusterIdentity(Optional<KubeSystem> namespace, boolean isKnown, boolean isBlank) {
    /** The other etcd clusters hold nothing that matters for long. */
    public static final String ETCD = "main";

    /** Data that has been in use for this long is the cluster's own, whatever it replaced. */
    public static final Duration KEPT_AFTER = Duration.ofDays(7);

    public static final ClusterIdentity UNKNOWN =
            new ClusterIdentity(Optional.empty(), false, false);
    public static final ClusterIdentity BLANK = new ClusterIdentity(Optional.empty(), true, true);

    public static ClusterIdentity of(Optional<KubeSystem> namespace, long revision) {
        return new ClusterIdentity(namespace, true, revision == 1);
    }

    /** Whether the cluster existed at this time, so that it is not the result of a later reset. */
    public boolean predates(Instant time) {
        return namespace.filter(each -> each.isOlderThan(time)).isPresent();
    }

    /** Whether API servers have used this data for long since it replaced other data. */
    public boolean isKept(Instant replacedAt, Instant usedUntil) {
        Instant latest = usedUntil.minus(KEPT_AFTER);
        return replacedAt.isBefore(latest)
                && namespace
                        .filter(each -> each.createdAt().orElse(replacedAt).isBefore(latest))
                        .isPresent();
    }

    /** Whether this is the same cluster as earlier data, which it does not predate. */
    public boolean continues(ClusterIdentity before) {
        if (isBlank || !isKnown) {
            return false;
        }
        // Data without the namespace is not that of a Kubernetes cluster, so nothing replaced one.
        return before.isKnown && before.namespace.isEmpty() || before.id().equals(id());
    }

    private Optional<String> id() {
        return namespace.map(KubeSystem::id);
    }
}
