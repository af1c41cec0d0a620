package scripts.export;

import cluster.Problem;
import cluster.ProblemCode;

import report.Report;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What becomes a backup of each etcd cluster: the data on a volume with the newest log, or else the
 * backup that was named.
 *
 * @param newest by etcd cluster
 * @param unclear copies of several clusters that were made one after the other, if there is no
 *     telling which is wanted. A younger cluster may be empty, and only people know the story
 * @param newerBackups by etcd cluster, a backup of etcd-manager that holds more
 */
record ExportChoice(
        Map<String, Chosen> newest, List<FoundCopy> unclear, Map<String, FoundCopy> newerBackups) {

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
        boolean areAllBackups = ranked.stream().allMatch(FoundCopy::isBackup);
        for (FoundCopy copy : ranked) {
            if (copy.isBackup() == areAllBackups
                    && (token == null || token.equals(copy.copy().token()))) {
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
                    clusters.values().stream().filter(copy -> copy.etcd().equals(etcd)).toList();
            unclear.addAll(of.size() > 1 ? of : List.of());
            ranked.stream()
                    .filter(other -> other.isInS3() && other.isNewerThan(chosen.copy))
                    .findFirst()
                    .ifPresent(backup -> newer.put(etcd, backup));
        }
        return new ExportChoice(newest, unclear, newer);
    }

    /** Why the chosen copies cannot be exported. */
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
