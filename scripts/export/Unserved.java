package scripts.export;

import cluster.Plural;

import data.KubernetesObject;

import image.Flaw;
import image.Inspected;

import report.Problem;
import report.Report;

import scripts.export.Differences.Lost;

import store.BackupStore;

import tags.ProblemCode;

import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The objects that the newest copies hold and another recovery point does not. If that one was
 * taken after a restore, these are the objects that the restore lost.
 */
public final class Unserved {
    /**
     * @param left the newest copy of its cluster
     * @param served the copy of the same etcd cluster in the other set
     */
    private record Compared(
            FoundCopy left, FoundCopy served, Differences differences, boolean isNamed) {}

    private final String set;
    private final List<Compared> compared = new ArrayList<>();

    /** The data that could not be compared, each with the reason. */
    private final List<String> gaps = new ArrayList<>();

    /**
     * @param set the name of the other snapshot set or backup
     */
    public Unserved(String set) {
        this.set = set;
    }

    /**
     * @param named the snapshots or backups that may hold lost objects
     * @param stored the newest backups, which may hold further ones
     * @param others those of the other recovery point
     */
    public void compare(
            List<Inspected> named, List<Inspected> stored, List<Inspected> others, Copier copier)
            throws IOException {
        for (Inspected source : named) {
            if (source.copies().isEmpty() && !source.data().isBlank()) {
                gaps.add(source.resource() + " could not be read");
            }
        }
        List<FoundCopy> served = FoundCopy.of(others).stream().filter(FoundCopy::isLive).toList();
        // An object that was created after the other recovery point is not lost.
        Instant until =
                served.stream()
                        .map(FoundCopy::writtenAt)
                        .max(Instant::compareTo)
                        .orElse(Instant.MAX);
        List<Inspected> all = new ArrayList<>(named);
        FoundCopy.of(stored).stream()
                .filter(backup -> !backup.writtenAt().isAfter(until))
                .forEach(backup -> all.add(backup.in()));
        Set<FoundCopy> left = new LinkedHashSet<>(newestOfEachCluster(all));
        left.addAll(newestOfEachCluster(named));
        for (FoundCopy copy : left) {
            boolean isNamed =
                    named.stream()
                            .anyMatch(source -> source.resource().equals(copy.in().resource()));
            compare(copy, isNamed, served, copier);
        }
    }

    private static List<FoundCopy> newestOfEachCluster(List<Inspected> sources) {
        List<FoundCopy> newest = new ArrayList<>();
        for (FoundCopy copy : FoundCopy.of(sources)) {
            if (newest.stream().noneMatch(copy::isOfSameCluster)) {
                newest.add(copy);
            }
        }
        return newest;
    }

    private void compare(FoundCopy copy, boolean isNamed, List<FoundCopy> served, Copier copier)
            throws IOException {
        Optional<FoundCopy> now =
                served.stream().filter(other -> other.etcd().equals(copy.etcd())).findFirst();
        if (now.isEmpty()) {
            gaps.add(description() + " has no readable data for " + copy.etcd());
        } else if (!now.get().place().equals(copy.place())) {
            compared.add(
                    new Compared(copy, now.get(), differences(copy, now.get(), copier), isNamed));
        }
    }

    private static Differences differences(FoundCopy left, FoundCopy served, Copier copier)
            throws IOException {
        try {
            CopiedData.Keys keys = copier.copy(left, CopiedData::keys);
            return Differences.notIn(copier.copy(served, CopiedData::keys), keys);
        } catch (Flaw damaged) {
            return Differences.unknown(damaged.getMessage());
        }
    }

    private String description() {
        return (BackupStore.time(set).isPresent() ? "backup " : "snapshot set ") + set;
    }

    public void fill(ObjectNode json) {
        ArrayNode list = json.putArray("not_in");
        for (Compared one : compared) {
            ObjectNode node =
                    list.addObject()
                            .put("set", set)
                            .put("etcd", one.left.etcd())
                            .put("from", one.left.in().resource())
                            .put("folder", one.left.isBackup() ? null : one.left.folder())
                            .put("written_at", Report.second(one.left.writtenAt()))
                            .put("beside", one.served.in().resource());
            one.differences.fill(node);
            one.differences.fillChanged(node);
        }
    }

    /** A warning if the other recovery point is the older one, so that no deletion can show. */
    public Optional<Problem> reversedOrder() {
        String summary =
                "The "
                        + description()
                        + " is older than the inspected data, so deleted objects do not show.";
        return compared.stream()
                .filter(Compared::isNamed)
                .filter(one -> one.served.copy().writtenAt().isPresent())
                .filter(one -> one.left.writtenAt().isAfter(one.served.writtenAt()))
                .findFirst()
                .map(any -> Problem.warning(ProblemCode.ORDER_REVERSED, set, summary));
    }

    /** The result in one line. It rules out a loss only if all data was compared. */
    public String summary() {
        Set<KubernetesObject> lost = new HashSet<>();
        Set<KubernetesObject> changed = new HashSet<>();
        boolean isComplete = gaps.isEmpty() && !compared.isEmpty();
        for (Compared one : compared) {
            one.differences.lost().forEach(loss -> lost.add(loss.object()));
            one.differences.changed().forEach(loss -> changed.add(loss.object()));
            isComplete &= one.differences.uncompared().isEmpty();
        }
        if (reversedOrder().isPresent()) {
            return "The names may be swapped: this shows "
                    + Plural.of(lost.size(), "later object")
                    + ", and no deleted ones";
        }
        changed.removeAll(lost);
        String changes = Plural.of(changed.size(), "object") + " changed";
        if (lost.isEmpty()) {
            if (!isComplete) {
                return "Unknown whether objects were lost: not all data could be compared";
            }
            if (!changed.isEmpty()) {
                return "No objects are missing, but " + changes;
            }
            return compared.stream().anyMatch(one -> one.differences.mayHideDeletions())
                    ? "No objects are missing, but deleted ones may be back"
                    : "No objects were lost";
        }
        String count = lost.size() == 1 ? "1 object was lost" : lost.size() + " objects were lost";
        count += changed.isEmpty() ? "" : ", and " + changes;
        return isComplete ? count : "At least " + count + ": not all data could be compared";
    }

    /** The details below the summary. */
    public List<String> lines(boolean isVerbose) {
        List<String> lines = new ArrayList<>();
        List<Compared> named = compared.stream().filter(Compared::isNamed).toList();
        Set<Lost> known = new HashSet<>();
        named.forEach(one -> known.addAll(one.differences.listed()));
        for (Compared one : compared) {
            Differences more = one.differences.without(known);
            if (!one.isNamed && !more.lines().isEmpty()) {
                lines.add("The latest S3 backup lies between the two, and adds these:");
                lines.addAll(lines(one.left, more, isVerbose));
            }
        }
        named.forEach(one -> lines.addAll(lines(one.left, one.differences, isVerbose)));
        gaps.stream().distinct().forEach(gap -> lines.add("Not compared: " + gap));
        if (lines.isEmpty()) {
            lines.add("There is no other data to compare with " + description() + ".");
        }
        return lines;
    }

    private List<String> lines(FoundCopy left, Differences differences, boolean isVerbose) {
        String place = left.isInS3() ? left.name() : left.place();
        List<String> lines =
                new ArrayList<>(
                        List.of(
                                "The "
                                        + description()
                                        + ", compared with "
                                        + left.etcd()
                                        + " in "
                                        + place));
        lines.addAll(
                differences.lines().isEmpty()
                        ? List.of("      has every object")
                        : differences.lines(isVerbose));
        lines.addAll(differences.counts());
        return lines;
    }
}
