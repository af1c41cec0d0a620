package steps;

import cluster.Content;
import cluster.ProblemCode;
import cluster.Reason;
import cluster.Verdict;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The steps that save and read what volumes hold. Each method says whether it has taken one. */
record ReadingSteps(Way way) {
    private static final Set<String> TOLD_BY_DATA =
            Set.of(
                    ProblemCode.EVIDENCE_DISAGREES.word(),
                    ProblemCode.MEMBERS_UNPROVEN.word(),
                    ProblemCode.SURVIVOR_UNCLEAR.word(),
                    Reason.Code.BLANK_SUSPECT.word(),
                    Reason.Code.DUPLICATE_MEMBER.word());

    /** What is left may be all there is, and a snapshot only adds. */
    boolean save() {
        boolean areHealthy =
                way.judged().stream().allMatch(etcd -> etcd.verdict() == Verdict.HEALTHY);
        Saved saved = new Saved(way.account(), way.judged());
        if (areHealthy || isSaved() || saved.isAll() && !saved.isOutdated(blank())) {
            return false;
        }
        addSave();
        return true;
    }

    /** A restore from S3 may have filled these between their snapshots and the stop of etcd. */
    private Set<String> blank() {
        Map<String, Content> read = new HashMap<>(way.facts().contents());
        read.values().removeIf(content -> content.kind() != Content.Kind.BLANK);
        return read.keySet();
    }

    /** Whether a step has saved all, and none has freed a blank volume since. */
    private boolean isSaved() {
        boolean isSaved = false;
        for (Step step : way.steps()) {
            isSaved |= step.isSaving();
            isSaved &= !step.isStopping() || blank().isEmpty();
        }
        return isSaved;
    }

    private void addSave() {
        List<String> words = List.of("snapshot-all", "--cluster", way.account().cluster());
        way.steps().add(Step.command(words, "saves what is left on every volume", 60));
    }

    /**
     * Volumes that were made anew may be empty, as {@code kops update} makes them over lost ones,
     * or hold what a restore from S3 gave them. Their data tells, and no etcd is stopped before.
     * The way goes on as if they were empty.
     */
    boolean read() {
        Map<String, Content> doubtful = new Doubts(way.account(), way.judged()).volumes();
        if (doubtful.isEmpty()) {
            return false;
        }
        if (!isSaved() && new Saved(way.account(), way.judged()).isOutdated(doubtful.keySet())) {
            addSave();
        } else if (way.account().isRead()) {
            // What a node holds may have changed since the snapshot. So etcd must be stopped first.
            way.assume(doubtful);
            return false;
        }
        way.take(reading(), way.knowing(doubtful));
        return true;
    }

    /** Nobody is asked what the data may tell. */
    boolean readBeforeAsking() {
        boolean mayDataTell =
                way.refusals().stream().anyMatch(refusal -> TOLD_BY_DATA.contains(refusal.code()));
        if (way.account().isRead() || way.steps().contains(reading()) || !mayDataTell) {
            return false;
        }
        Set<String> all = new HashSet<>();
        way.facts().volumes().forEach(volume -> all.add(volume.id()));
        if (!isSaved() && new Saved(way.account(), way.judged()).isOutdated(all)) {
            addSave();
        }
        way.steps().add(reading());
        return true;
    }

    private Step reading() {
        List<String> words =
                List.of("verify-quorum-volumes", "--cluster", way.account().cluster(), "--inspect");
        return Step.command(words, "reads what the volumes in doubt hold", 60);
    }
}
