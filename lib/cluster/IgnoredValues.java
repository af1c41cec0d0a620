package cluster;

import account.Snapshot;
import account.Volume;

import report.Problem;

import tags.Characters;
import tags.ProblemCode;
import tags.ValueForms;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Warns of the values that are ignored because they lack their {@link ValueForms form}. */
public final class IgnoredValues {
    private IgnoredValues() {}

    /** One warning for each ignored tag, however many volumes or snapshots have it. */
    public static List<Problem> inTags(Clusters index, String cluster) {
        Map<String, List<String>> resources = new TreeMap<>();
        for (Volume volume : index.volumes(cluster)) {
            collect(volume.id(), ignored(volume.tags(), List.of()), resources);
        }
        for (Snapshot snapshot : index.records(cluster)) {
            collect(snapshot.id(), ignored(snapshot.tags(), ValueForms.checkedKeys()), resources);
        }
        List<Problem> problems = new ArrayList<>();
        resources.forEach((tag, ids) -> {
            ids.sort(Comparator.naturalOrder());
            String more = ids.size() == 1 ? "" : " and " + (ids.size() - 1) + " more";
            problems.add(warning(ids.get(0), tag + " of " + ids.get(0) + more));
        });
        return problems;
    }

    private static List<String> ignored(Map<String, String> tags, List<String> checkedKeys) {
        List<String> descriptions = new ArrayList<>();
        ValueForms.ignoredKeys(tags).forEach(key -> descriptions.add("The tag key " + shown(key)));
        for (String key : checkedKeys) {
            if (ValueForms.isIgnored(tags, key)) {
                descriptions.add("The tag " + key + "=" + shown(tags.get(key)));
            }
        }
        return descriptions;
    }

    private static void collect(String id, List<String> tags, Map<String, List<String>> resources) {
        tags.forEach(tag -> resources.computeIfAbsent(tag, any -> new ArrayList<>()).add(id));
    }

    /** A warning about a value in a file of the state store. */
    public static Problem inFile(String file, String value) {
        return warning(file, "The value " + shown(value) + " in " + file);
    }

    private static Problem warning(String resource, String what) {
        String summary = what + " is ignored, because kops, etcd and etcd-ops do not write it.";
        return Problem.warning(ProblemCode.VALUE_IGNORED, resource, summary);
    }

    private static String shown(String value) {
        return CommandWords.quoted(Characters.visible(value));
    }
}
