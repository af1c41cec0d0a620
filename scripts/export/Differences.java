package scripts.export;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import data.KubernetesObject;
import data.KubernetesObject.Lost;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Which objects of Kubernetes a copy lacks beside another one.
 *
 * @param uncompared what is not among them; empty where everything is
 */
record Differences(List<Lost> lost, String uncompared) {
    /** Whoever lacks more needs another copy, and no list. */
    private static final int MOST_NAMES = 1000;

    private static final int MOST_LINES = 10;

    /** These hold data, and no controller creates them again. */
    private static final Set<String> SHOWN_FIRST =
            Set.of("namespaces", "secrets", "persistentvolumeclaims");

    void fill(ObjectNode node) {
        node.put("objects_lost", lost.size());
        node.put("not_compared", uncompared.isEmpty() ? null : uncompared);
        ArrayNode list = node.putArray("lost");
        for (Lost one : lost.subList(0, Math.min(MOST_NAMES, lost.size()))) {
            list.addObject()
                    .put("loss", one.loss().name().toLowerCase(Locale.ROOT))
                    .put("kind", one.object().kind())
                    .put("namespace", one.object().namespace())
                    .put("name", one.object().name());
        }
    }

    /** For people. */
    List<String> lines() {
        return lines(MOST_LINES, " more in the report");
    }

    /** For a view in which --verbose names every object. */
    List<String> lines(boolean isVerbose) {
        return lines(isVerbose ? lost.size() : MOST_LINES, " more. Add --verbose to see all.");
    }

    private List<String> lines(int limit, String more) {
        List<String> lines = new ArrayList<>();
        lost.stream()
                .sorted(Comparator.comparing(one -> !SHOWN_FIRST.contains(one.object().kind())))
                .limit(limit)
                .forEach(one -> lines.add("      " + line(one)));
        if (lost.size() > limit) {
            lines.add("      and " + (lost.size() - limit) + more);
        }
        if (!uncompared.isEmpty()) {
            lines.add("      not compared: " + uncompared);
        }
        return lines;
    }

    /** The number of objects by namespace and kind, if there are many. */
    List<String> counts() {
        if (lost.size() <= MOST_LINES) {
            return List.of();
        }
        Map<String, Map<String, Integer>> counts = new TreeMap<>();
        for (Lost one : lost) {
            counts.computeIfAbsent(one.object().namespace(), any -> new TreeMap<>())
                    .merge(one.object().kind(), 1, Integer::sum);
        }
        List<String> lines = new ArrayList<>();
        counts.forEach(
                (namespace, kinds) -> {
                    lines.add(
                            namespace.isEmpty()
                                    ? "  Without a namespace"
                                    : "  In namespace " + namespace);
                    kinds.forEach(
                            (kind, count) ->
                                    lines.add(String.format(Locale.ROOT, "%7d %s", count, kind)));
                });
        return lines;
    }

    private static String line(Lost lost) {
        KubernetesObject object = lost.object();
        String place = object.namespace().isEmpty() ? "" : object.namespace() + "/";
        String name = object.kind() + " " + place + object.name();
        return switch (lost.loss()) {
            case MISSING -> "missing " + name;
            case OLDER -> "outdated " + name;
            case BACK -> "still has " + name + ", which was later deleted";
        };
    }
}
