package practice;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * Finds the resources that a filter lets through without a look at all others. A filter has an index from its first use on.
 * Only what changes by a call is indexed: tags, and the facts that a resource keeps for ever.
 */
final class FilterIndex<T> {

    private final Function<T, Map<String, String>> tags;
    private final Map<String, Function<T, String>> kept = new HashMap<>();
    /** By the name of the filter and the value. */
    private final Map<String, Map<String, TreeSet<String>>> ids = new HashMap<>();

    FilterIndex(Function<T, Map<String, String>> tags) {
        this.tags = tags;
    }

    void keep(String filter, Function<T, String> fact) {
        kept.put(filter, fact);
    }

    /** The fewest ids among which all are that the filters of the call let through; empty when no filter is indexed. */
    Optional<Collection<String>> ids(Call call, TreeMap<String, T> all) {
        TreeSet<String> fewest = null;
        for (Call filter : call.structures("Filter")) {
            String name = filter.text("Name").orElse("");
            List<String> values = filter.list("Value");
            boolean isIndexed = kept.containsKey(name) || name.equals("tag-key") || name.startsWith("tag:");
            if (isIndexed && !Paging.isAppliedToPage(call, name) && values.stream().allMatch(Filters::isLiteral)) {
                Map<String, TreeSet<String>> byValue = ids.computeIfAbsent(name, n -> indexed(n, all));
                TreeSet<String> found = new TreeSet<>();
                values.forEach(value -> found.addAll(byValue.getOrDefault(value, new TreeSet<>())));
                fewest = fewest == null || found.size() < fewest.size() ? found : fewest;
            }
        }
        return Optional.ofNullable(fewest);
    }

    private Map<String, TreeSet<String>> indexed(String filter, TreeMap<String, T> all) {
        Map<String, TreeSet<String>> byValue = new HashMap<>();
        all.forEach((id, resource) -> values(filter, resource)
                .forEach(value -> byValue.computeIfAbsent(value, v -> new TreeSet<>()).add(id)));
        return byValue;
    }

    private Collection<String> values(String filter, T resource) {
        if (kept.containsKey(filter)) {
            return List.of(kept.get(filter).apply(resource));
        }
        Map<String, String> all = tags.apply(resource);
        return filter.equals("tag-key") ? all.keySet()
                : Optional.ofNullable(all.get(filter.substring("tag:".length()))).map(List::of).orElse(List.of());
    }

    void added(String id, T resource) {
        ids.forEach((filter, byValue) -> values(filter, resource)
                .forEach(value -> byValue.computeIfAbsent(value, v -> new TreeSet<>()).add(id)));
    }

    void removed(String id, T resource) {
        ids.forEach((filter, byValue) -> values(filter, resource).forEach(value -> byValue.get(value).remove(id)));
    }
}
