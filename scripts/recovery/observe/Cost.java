package scripts.recovery.observe;

import data.KeyChanges.Change;
import data.KeyChanges.Type;
import data.KeyChanges.Writer;
import data.KubernetesObject;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

/**
 * How many objects a plan gives up with one copy. It has no name of an object, and no value.
 *
 * @param copy empty if the plan goes back, and no member has the present data
 * @param kinds those that hold data first, and then the most frequent ones
 * @param undecided further objects that differ, of which the data does not show who wrote them
 * @param uncomparedWrites the write requests that are only in the WAL of either copy
 * @param isWalComplete whether the WAL of this copy was read to its end
 * @param failure why nothing was counted; otherwise empty
 */
public record Cost(
        String copy,
        List<Kind> kinds,
        long undecided,
        long uncomparedWrites,
        boolean isWalComplete,
        String failure) {
    /** The objects of one kind. Whoever can write to etcd can choose its name. */
    public record Kind(String name, long created, long changed, long deleted) {
        public long total() {
            return created + changed + deleted;
        }

        private Kind plus(Kind more) {
            return new Kind(
                    name, created + more.created, changed + more.changed, deleted + more.deleted);
        }
    }

    static Cost unknown(String copy, String why) {
        return new Cost(copy, List.of(), 0, 0, false, why);
    }

    static Cost ofAll(
            String copy, List<Change> changes, long uncomparedWrites, boolean isWalComplete) {
        return new Cost(copy, byKind(changes), 0, uncomparedWrites, isWalComplete, "");
    }

    static Cost ofOwnWrites(
            String copy, List<Change> changes, long uncomparedWrites, boolean isWalComplete) {
        return new Cost(
                copy,
                byKind(changes.stream().filter(Change::isOnlyInOther).toList()),
                changes.stream().filter(change -> change.writer() == Writer.UNKNOWN).count(),
                uncomparedWrites,
                isWalComplete,
                "");
    }

    private static List<Kind> byKind(List<Change> changes) {
        Map<String, Kind> kinds = new TreeMap<>();
        for (Change change : changes) {
            String name = change.object().map(KubernetesObject::kind).orElse("other keys");
            Type type = change.type();
            Kind one =
                    new Kind(
                            name,
                            type == Type.CREATED ? 1 : 0,
                            type == Type.CHANGED ? 1 : 0,
                            type == Type.DELETED ? 1 : 0);
            kinds.merge(name, one, Kind::plus);
        }
        return kinds.values().stream()
                .sorted(
                        Comparator.comparing((Kind kind) -> !KubernetesObject.holdsData(kind.name))
                                .thenComparing(kind -> -kind.total()))
                .toList();
    }

    public boolean isKnown() {
        return failure.isEmpty();
    }

    public long sum(ToLongFunction<Kind> count) {
        return kinds.stream().mapToLong(count).sum();
    }
}
