package scripts.export;

import cluster.Problem;
import cluster.ProblemCode;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import image.Copy;
import image.Flaw;
import image.Inspected;

import report.Report;

import scripts.proof.KubernetesObject;
import scripts.proof.KubernetesObject.Lost;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Which copy of an etcd cluster holds the most, and what a restore from each other would lose. */
public final class Ranking {
    private final List<FoundCopy> copies;
    private final Map<FoundCopy, Differences> names = new HashMap<>();

    public Ranking(List<Inspected> inspected) {
        copies = FoundCopy.of(inspected);
    }

    /** All copies, the newest of each cluster in front. */
    List<FoundCopy> copies() {
        return copies;
    }

    /** Compares the keys of each copy with those of the newest copy of the same cluster. */
    public void readNames(Copier copier) throws IOException {
        FoundCopy newest = null;
        Map<String, Long> keys = Map.of();
        for (FoundCopy copy : copies) {
            boolean isFirst = newest == null || !newest.isOfSameCluster(copy);
            if (isFirst && copies.stream().filter(copy::isOfSameCluster).count() == 1) {
                continue; // there is nothing to compare it with
            }
            if (!copy.copy().hasDatabase()) {
                names.put(copy, new Differences(List.of(), "its database cannot be read"));
                continue;
            }
            Map<String, Long> own = new TreeMap<>();
            String uncompared = "";
            try {
                uncompared = copier.copy(copy, data -> data.keys(own));
            } catch (Flaw damaged) {
                names.put(copy, new Differences(List.of(), damaged.getMessage()));
                continue;
            }
            if (isFirst) {
                newest = copy;
                keys = own;
            }
            names.put(copy, new Differences(KubernetesObject.lost(keys, own), uncompared));
        }
    }

    public void fill(ObjectNode json) {
        ArrayNode list = json.putArray("copies");
        for (FoundCopy found : copies) {
            Copy copy = found.copy();
            ObjectNode node = list.addObject();
            node.put("snapshot", found.isBackup() ? null : found.in().resource())
                    .put("backup", found.isBackup() ? found.in().resource() : null)
                    .put("etcd", found.etcd().equals("unknown") ? null : found.etcd())
                    .put("member", found.in().member().orElse(null))
                    .put("folder", found.isBackup() ? null : copy.folder())
                    .put("trashed_at", copy.movedAt().map(Report::second).orElse(null))
                    .put("written_at", copy.writtenAt().map(Report::second).orElse(null))
                    .put("last_index", copy.data().lastIndex())
                    .put("revision", copy.hasDatabase() ? copy.revision() : null)
                    .put("entries_behind", found.behind(copies));
            if (names.containsKey(found)) {
                names.get(found).fill(node);
            }
        }
    }

    /** For people. One copy alone needs no ranking. */
    public List<String> lines() {
        List<String> lines = new ArrayList<>();
        if (copies.size() < 2) {
            return lines;
        }
        lines.add("Copies, newest first");
        FoundCopy before = copies.get(0);
        for (FoundCopy found : copies) {
            lines.add("  " + found.etcd() + "  " + found.name() + "  " + written(found));
            if (!found.isLive()) {
                lines.add("      in " + found.folder());
            }
            if (found.etcd().equals(before.etcd()) && !found.isOfSameCluster(before)) {
                lines.add("      from a different cluster than the copy above");
            }
            long behind = found.behind(copies);
            if (behind > 0) {
                String entries = behind == 1 ? " entry" : " entries";
                lines.add("      " + behind + entries + " behind the newest WAL");
            }
            lines.addAll(names.containsKey(found) ? names.get(found).lines() : List.of());
            before = found;
        }
        return lines;
    }

    private static String written(FoundCopy found) {
        String until = found.copy().writtenAt().map(Report::second).orElse("?");
        return "revision " + found.copy().revision() + ", " + until;
    }

    /**
     * Which objects of Kubernetes a copy lacks beside another one.
     *
     * @param uncompared what is not among them; empty where everything is
     */
    record Differences(List<Lost> lost, String uncompared) {
        /** Whoever lacks more needs another copy, and no list. */
        private static final int MOST_NAMES = 1000;

        private static final int MOST_LINES = 10;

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
            List<String> lines = new ArrayList<>();
            for (Lost one : lost.subList(0, Math.min(MOST_LINES, lost.size()))) {
                lines.add("      " + line(one));
            }
            if (lost.size() > MOST_LINES) {
                lines.add("      and " + (lost.size() - MOST_LINES) + " more in the report");
            }
            if (!uncompared.isEmpty()) {
                lines.add("      not compared: " + uncompared);
            }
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

    /**
     * What becomes a backup of each etcd cluster: the data on a volume with the newest log.
     *
     * @param newest by etcd cluster
     * @param unclear copies of several clusters that were made one after the other, if there is no
     *     telling which is wanted. A younger cluster may be empty, and only people know the story
     * @param newerBackups by etcd cluster, a backup of etcd-manager that holds more
     */
    record ExportChoice(
            Map<String, Chosen> newest,
            List<FoundCopy> unclear,
            Map<String, FoundCopy> newerBackups) {

        /**
         * @param behind how many entries of the newest log on any volume this copy lacks
         */
        record Chosen(FoundCopy copy, long behind) {}

        /**
         * @param ranked the newest of each cluster in front
         * @param token of the folder that is wanted; null for any
         */
        static ExportChoice of(List<FoundCopy> ranked, String token) {
            List<FoundCopy> volumes = new ArrayList<>();
            Map<String, FoundCopy> clusters = new LinkedHashMap<>();
            for (FoundCopy copy : ranked) {
                if (!copy.isBackup() && (token == null || token.equals(copy.copy().token()))) {
                    volumes.add(copy);
                }
            }
            Map<String, Chosen> newest = new LinkedHashMap<>();
            for (FoundCopy copy : volumes) {
                if (copy.copy().hasDatabase()) {
                    newest.putIfAbsent(copy.etcd(), new Chosen(copy, copy.behind(volumes)));
                    clusters.putIfAbsent(copy.etcd() + " " + copy.cluster(), copy);
                }
            }
            List<FoundCopy> unclear = new ArrayList<>();
            Map<String, FoundCopy> newer = new LinkedHashMap<>();
            for (Chosen chosen : newest.values()) {
                String etcd = chosen.copy.etcd();
                List<FoundCopy> of =
                        clusters.values().stream()
                                .filter(copy -> copy.etcd().equals(etcd))
                                .toList();
                unclear.addAll(of.size() > 1 ? of : List.of());
                ranked.stream()
                        .filter(other -> other.isBackup() && other.isNewerThan(chosen.copy))
                        .findFirst()
                        .ifPresent(backup -> newer.put(etcd, backup));
            }
            return new ExportChoice(newest, unclear, newer);
        }

        /** What speaks against the choice. */
        List<Problem> refusals(String token) {
            if (newest.isEmpty()) {
                String why =
                        token == null
                                ? ProblemCode.NOTHING_LEFT.sentence()
                                : "no volume has data in a directory named " + token;
                return List.of(Problem.error(ProblemCode.NOTHING_LEFT, "", why));
            }
            List<Problem> problems = new ArrayList<>();
            for (FoundCopy copy : unclear) {
                Optional<String> moved =
                        copy.copy()
                                .movedAt()
                                .map(at -> ", moved to data-trashcan at " + Report.second(at));
                String why =
                        copy.copy().folder()
                                + " belongs to one of "
                                + unclear.size()
                                + " clusters: last written "
                                + copy.copy().writtenAt().map(Report::second).orElse("?")
                                + ", revision "
                                + copy.copy().revision()
                                + moved.orElse("");
                problems.add(Problem.error(ProblemCode.COPY_UNCLEAR, copy.in().resource(), why));
            }
            return problems;
        }
    }
}
