package scripts.export;

import report.Problem;
import report.Report;

import tags.ProblemCode;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What becomes a backup of each etcd cluster: the newest data on a volume, or else the backup that
 * was named.
 *
 * @param newest by etcd cluster
 * @param unclear copies of several clusters that were made one after the other, if there is no
 *     telling which is wanted. A younger cluster may be empty, and only people know the story
 */
record ExportChoice(Map<String, Chosen> newest, List<FoundCopy> unclear) {

    /**
     * @param omissions what other copies may have in addition
     * @param backups those of the same cluster in S3
     * @param rivals the other copies that no better one includes or was written after
     */
    record Chosen(
            FoundCopy copy,
            List<Omission> omissions,
            List<FoundCopy> backups,
            List<FoundCopy> rivals) {
        /**
         * The backup to restore instead of the export.
         *
         * @param revision of the export. Only a replay of the WAL shows it
         */
        Optional<FoundCopy> newerBackup(long revision) {
            return backups.stream()
                    .filter(backup ->
                            backup.isPreferredTo(copy)
                                    || copy.includes(backup) && backup.copy().revision() > revision)
                    .findFirst();
        }
    }

    /**
     * @param token of the folder that is wanted; null for any
     */
    static ExportChoice of(CopyList list, String token) {
        List<FoundCopy> ranked = list.copies();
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
                newest.computeIfAbsent(copy.etcd(), etcd -> chosen(copy, volumes, list));
                clusters.putIfAbsent(copy.etcd() + " " + copy.cluster(), copy);
            }
        }
        List<FoundCopy> unclear = new ArrayList<>();
        for (Chosen chosen : newest.values()) {
            String etcd = chosen.copy.etcd();
            List<FoundCopy> of =
                    clusters.values().stream().filter(copy -> copy.etcd().equals(etcd)).toList();
            unclear.addAll(of.size() > 1 ? of : List.of());
        }
        return new ExportChoice(newest, unclear);
    }

    private static Chosen chosen(FoundCopy copy, List<FoundCopy> volumes, CopyList list) {
        List<FoundCopy> backups =
                list.copies().stream()
                        .filter(other -> other.isInS3() && other.isOfSameCluster(copy))
                        .toList();
        List<FoundCopy> others = new ArrayList<>(volumes);
        others.addAll(backups);
        List<FoundCopy> usable =
                volumes.stream()
                        .filter(other -> other.isOfSameCluster(copy) && other.copy().hasDatabase())
                        .toList();
        List<FoundCopy> rivals =
                usable.stream()
                        .skip(1)
                        .filter(other ->
                                usable.subList(0, usable.indexOf(other)).stream()
                                        .noneMatch(it ->
                                                it.includes(other) || it.isPreferredTo(other)))
                        .toList();
        return new Chosen(copy, Omission.besides(copy, others, list.unread()), backups, rivals);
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
        for (Chosen chosen : newest.values()) {
            if (!chosen.rivals.isEmpty()) {
                problems.add(undecided(chosen.copy));
                chosen.rivals.forEach(rival -> problems.add(undecided(rival)));
            }
        }
        return problems;
    }

    private static Problem undecided(FoundCopy copy) {
        return Problem.error(
                ProblemCode.COPY_UNCLEAR,
                copy.in().resource(),
                "%s (%s) may have writes that another copy lacks, and the data does not show which was written last"
                        .formatted(copy.folder(), copy.standing()),
                "name only the snapshots with the data that you want");
    }
}
