package restore;

import cluster.Ledger;

import report.Problem;

import sets.Labels;

import tags.ProblemCode;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Reports which of the user's tags new volumes get, and which cleanup marks they do not. */
public final class InheritedTags {
    private InheritedTags() {}

    public static List<Problem> of(List<Restore> restores) {
        Map<String, Map<String, String>> sources = new HashMap<>();
        Set<String> inherited = new TreeSet<>();
        Set<String> leftOut = new TreeSet<>();
        for (RestorePlan plan : restores.stream().flatMap(r -> r.plans().stream()).toList()) {
            sources.putAll(sources(plan));
            leftOut.addAll(onlyOfOtherTool(plan));
            for (Restore.NewVolume volume : plan.newVolumes().values()) {
                inherited.addAll(Labels.shown(Labels.of(volume.tags())));
            }
        }
        List<Problem> findings = new ArrayList<>(Labels.marksLeftOut(sources));
        if (!leftOut.isEmpty()) {
            findings.add(
                    Problem.warning(
                            ProblemCode.LABELS_LEFT_OUT,
                            "",
                            "The new volumes do not inherit these tags of another tool's snapshots: "
                                    + String.join(", ", leftOut),
                            "If that tool selects volumes by one of them, add it to the new volumes. If a policy requires one, start a control-plane node first. The volumes then inherit its tags."));
        }
        if (!inherited.isEmpty()) {
            ProblemCode code = ProblemCode.LABELS_INHERITED;
            String summary = "The new volumes inherit these tags: " + String.join(", ", inherited);
            String cluster = restores.get(0).plans().get(0).request().cluster();
            findings.add(Problem.note(code, cluster, summary, code.remedy()));
        }
        return findings;
    }

    /** All volumes of the cluster are included, because a marked survivor is at risk too. */
    private static Map<String, Map<String, String>> sources(RestorePlan plan) {
        Ledger ledger = plan.ledger();
        Map<String, Map<String, String>> tags = new HashMap<>();
        ledger.clusters()
                .volumes(ledger.cluster())
                .forEach(volume -> tags.put(volume.id(), volume.tags()));
        for (RestoreRequest.MemberSource source : plan.created().keySet()) {
            VolumeLabels.snapshotOf(ledger, plan.request().etcd(), source)
                    .ifPresent(snapshot -> tags.put(snapshot.id(), snapshot.tags()));
        }
        return tags;
    }

    private static List<String> onlyOfOtherTool(RestorePlan plan) {
        String etcd = plan.request().etcd();
        Map<String, String> labels = new TreeMap<>();
        for (RestoreRequest.MemberSource source : plan.created().keySet()) {
            source.snapshot()
                    .filter(snapshot -> !VolumeLabels.isOurs(snapshot))
                    .ifPresent(snapshot -> labels.putAll(Labels.of(snapshot.tags())));
            labels.keySet().removeAll(VolumeLabels.of(plan.ledger(), etcd, source).all().keySet());
        }
        labels.keySet().removeIf(key -> key.startsWith("dlm:")); // It marks its own snapshots.
        return Labels.shown(labels);
    }
}
