package scripts.copies;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

import account.Snapshot;
import cluster.Plan;
import cluster.PlannedChange;
import report.Problem;
import tags.LiveTags;
import tags.ProblemCode;
import sets.Labels;
import sets.SnapshotSet;
import tags.OwnTags;
import account.SnapshotRecord;

/**
 * The copies that bring one set into another region, and what speaks against them. A copy keeps the record of its source. So the
 * set is found, judged and restored there as it is here.
 *
 * @param tags the tags of each copy, by the id of its source
 */
public record CopyPlan(Plan plan, Map<String, Map<String, String>> tags, List<Problem> refusals, List<Problem> warnings) {
    /**
     * @param sets  one per etcd cluster
     * @param from  the region of the sets
     * @param to    the other region
     * @param zones of the other region
     * @param there what the other region has of the set
     * @param labels the cluster's current labels, which replace recorded ones
     */
    public static CopyPlan of(List<SnapshotSet> sets, String from, String to, List<String> zones, List<Snapshot> there,
                              Map<String, String> labels) {
        List<Problem> warnings = new ArrayList<>();
        Map<String, String> zoneThere = zones(sets, zones);
        List<PlannedChange> changes = new ArrayList<>();
        Map<String, Map<String, String>> tags = new LinkedHashMap<>();
        Map<String, Map<String, String>> sourceTags = new TreeMap<>();
        for (SnapshotSet set : sets) {
            for (SnapshotSet.Part part : set.parts()) {
                Snapshot source = part.snapshot();
                sourceTags.put(source.id(), source.tags());
                String zone = zoneThere.getOrDefault(part.zone(), "");
                tags.put(source.id(), tags(source, from, zone, labels));
                Labels.overLimit(source.id(), Labels.trim(tags.get(source.id()), Labels.MOST_TAGS)).ifPresent(warnings::add);
                changes.add(new PlannedChange(PlannedChange.Action.COPY_SNAPSHOT, source.id(), copyOf(source.id(), from, there)
                        .map(Snapshot::id).orElse(""), set.etcd(), part.member(), "", Map.of("region", from),
                        Map.of("region", to, "zone", zone)));
            }
        }
        warnings.addAll(Labels.marksLeftOut(sourceTags));
        return new CopyPlan(new Plan(changes), tags, refusals(sets, from, to, there), warnings);
    }

    /** @param isAccepted whether these parts are copied as far as possible, instead of refusing the set */
    public CopyPlan withUnrestorable(List<SnapshotSet> parts, boolean isAccepted) {
        List<Problem> found = new ArrayList<>();
        for (SnapshotSet part : parts) {
            String what = part.etcd() + " is " + part.verdict().word() + " in this snapshot set";
            found.add(isAccepted
                    ? Problem.warning(ProblemCode.NO_RESTORABLE_SET, part.set(), what + ", and no recent set is better. "
                            + "Its completed snapshots are copied", "run verify-snapshots to find the cause")
                    : Problem.error(ProblemCode.NO_RESTORABLE_SET, part.set(), what + "; only restorable sets are copied",
                            "choose another snapshot set, or wait for this one to complete"));
        }
        found.addAll(isAccepted ? warnings : refusals);
        return isAccepted ? new CopyPlan(plan, tags, refusals, found) : new CopyPlan(plan, tags, found, warnings);
    }

    /** The copy that stands: not failed, then the earliest. */
    public static Optional<Snapshot> copyOf(String source, String from, List<Snapshot> there) {
        String of = from + "/" + source;
        List<Snapshot> copies = new ArrayList<>(there);
        copies.removeIf(s -> s.isFailed() || !of.equals(s.tags().get(OwnTags.COPY_OF)));
        return copies.stream().min(Comparator.comparing(Snapshot::id));
    }

    /** Members keep the letter of their zone where the other region has it. Others share the zones in their order. */
    private static Map<String, String> zones(List<SnapshotSet> sets, List<String> there) {
        Map<String, String> zones = new TreeMap<>();
        for (SnapshotSet set : sets) {
            for (SnapshotSet.Part part : set.parts()) {
                if (!part.zone().isEmpty()) {
                    zones.put(part.zone(), ofSameLetter(part.zone(), there));
                }
            }
        }
        List<String> free = new ArrayList<>(there);
        free.removeAll(zones.values());
        free.addAll(there);
        for (Map.Entry<String, String> zone : zones.entrySet()) {
            if (zone.getValue().isEmpty() && !free.isEmpty()) {
                zone.setValue(free.remove(0));
            }
        }
        return zones;
    }

    /** Empty where the other region has no such zone. */
    private static String ofSameLetter(String zone, List<String> there) {
        String letter = zone.substring(zone.length() - 1);
        return there.stream().filter(other -> other.endsWith(letter)).findFirst().orElse("");
    }

    /** The key of the source is of no use there. The time of the data is written down, since EC2 shows the time of the copy. */
    private static Map<String, String> tags(Snapshot source, String from, String zone, Map<String, String> labels) {
        Map<String, String> recorded = new TreeMap<>(source.tags());
        recorded.keySet().removeIf(key -> key.startsWith("aws:") || key.equals(OwnTags.KMS_KEY));
        recorded.putAll(Map.of(OwnTags.COPY_OF, from + "/" + source.id(), OwnTags.SOURCE_START_AT, source.startAt().toString(),
                OwnTags.SOURCE_VOLUME, source.source(), OwnTags.ZONE, zone));
        recorded.remove(LiveTags.KUBERNETES_CLUSTER); // A tag policy may refuse the empty value that hides our snapshots from the cluster.
        if (SnapshotRecord.hidesItsAge(source)) {
            recorded.remove(OwnTags.SOURCE_START_AT);
        }
        Map<String, String> tags = new LinkedHashMap<>(recorded);
        tags.keySet().removeIf(Labels::isLabel);
        tags.putAll(labels);
        Labels.addMissing(tags, Labels.of(recorded));
        return tags;
    }

    private static List<Problem> refusals(List<SnapshotSet> sets, String from, String to, List<Snapshot> there) {
        Predicate<Snapshot> isOfSameSet = s -> SnapshotRecord.isCopyByOthers(s)
                && sets.stream().anyMatch(set -> set.partOf(s.source()).isPresent());
        List<Problem> refusals = new ArrayList<>();
        there.stream().filter(s -> !s.tags().getOrDefault(OwnTags.COPY_OF, "").startsWith(from + "/"))
                .filter(isOfSameSet.negate()).findFirst()
                .ifPresent(other -> refusals.add(Problem.error(ProblemCode.OTHER_SET, other.id(), to
                        + " has a snapshot set with this name that is not a copy of the one in " + from, ProblemCode.OTHER_SET.remedy())));
        return refusals;
    }
}
