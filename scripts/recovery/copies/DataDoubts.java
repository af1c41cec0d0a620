package scripts.recovery.copies;

import cluster.CommandWords;
import cluster.Plural;

import image.KeyCopy;

import report.Problem;

import scripts.recovery.state.DataCopy;
import scripts.recovery.state.Halt;
import scripts.recovery.state.Observation;
import scripts.recovery.state.Survivors;
import scripts.recovery.state.Trashed;

import store.MarkerFile;

import tags.ProblemCode;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Serving is not healthy: the data must also be the cluster's own, and the members must agree on
 * it. No run succeeds while one of these doubts is open.
 */
public record DataDoubts(RebuildSources sources, Observation now) {
    /** A higher revision was bumped, and does not count writes. */
    private static final long MOST_WRITES = 1_000_000_000_000L;

    /**
     * What a doubt calls for, in place of the usual steps. Empty if there is none, or if the
     * volumes need steps first.
     *
     * @param canRebuild whether the members and their volumes are known
     * @param hasTarget whether --to has chosen data for another etcd cluster, which must not wait
     */
    Optional<Choice> choice(String etcd, boolean canRebuild, boolean hasTarget) throws Halt {
        Optional<Reset> reset = reset(etcd);
        Optional<Doubt> open = disagreement(etcd);
        if (reset.isPresent() && canRebuild) {
            Optional<FormerCluster> own = reset.get().trashcans().own();
            if (own.isPresent()) {
                return Optional.of(own.get().choice());
            }
            open = Optional.of(describe(reset.get()));
        }
        Choice asItIs = Choice.unchanged(etcd);
        return open.map(doubt -> hasTarget ? asItIs : asItIs.refused(doubt.toHalt()));
    }

    /** If no member, snapshot or backup of the present etcd cluster can be read. */
    Optional<Choice> lastResort(String etcd) throws Halt {
        Optional<FormerCluster> own =
                etcd.equals(Reset.ETCD)
                        ? Trashcans.of(sources, now).withSuccessors(Optional.empty()).own()
                        : Optional.empty();
        if (own.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(own.get().choice()).filter(choice -> choice.rebuild().isPresent());
    }

    public List<Doubt> all() {
        List<Doubt> doubts = new ArrayList<>();
        for (String etcd : now.etcdNames()) {
            try {
                Optional<Reset> reset = reset(etcd);
                if (reset.isPresent()) {
                    doubts.add(describe(reset.get()));
                }
            } catch (Halt unread) {
                String sentence = "It is unknown whether etcd-manager has reset " + etcd;
                doubts.add(new Doubt(unread.code(), etcd, sentence, unread.getMessage()));
            }
            disagreement(etcd).ifPresent(doubts::add);
        }
        return doubts;
    }

    private Optional<Reset> reset(String etcd) throws Halt {
        return etcd.equals(Reset.ETCD) ? Reset.find(sources, now) : Optional.empty();
    }

    private Optional<Doubt> disagreement(String etcd) {
        String sentence =
                "The members of "
                        + etcd
                        + " have different data, and no majority of independent copies agrees";
        return now.dispute(etcd)
                .map(evidence -> new Doubt(ProblemCode.MEMBERS_DISAGREE, etcd, sentence, evidence));
    }

    private Doubt describe(Reset reset) throws Halt {
        Optional<Trashed> trashed = reset.trashcans().own().map(FormerCluster::trashed);
        List<Problem> notes = new ArrayList<>();
        for (FormerCluster later : reset.trashcans().later()) {
            later.ranking().best().ifPresent(copy -> notes.add(alsoReset(later.trashed(), copy)));
        }
        now.store(Reset.ETCD)
                .flatMap(store -> MarkerFile.danger(store, now.time(), Problem.Severity.WARNING))
                .ifPresent(notes::add);
        List<String> evidence = new ArrayList<>();
        if (!reset.olderCopies().isEmpty()) {
            evidence.add(
                    "The serving cluster is younger than "
                            + String.join(" and ", reset.olderCopies())
                            + ".");
        }
        Optional<Instant> continued =
                reset.trashcans().own().flatMap(FormerCluster::continuedUntil);
        reset.partial()
                .ifPresent(copy ->
                        evidence.add(
                                "It copied no key after "
                                        + copy.lastKey()
                                        + ", except perhaps those that Kubernetes creates by itself."));
        if (continued.isPresent()) {
            evidence.add("No trashcan has the cluster's last data. " + laterWrites(reset));
        } else if (trashed.isPresent()) {
            evidence.add(
                    "It moved the cluster's own data to data-trashcan at %s. %s"
                            .formatted(trashed.get().timeOfMove(now.time()), laterWrites(reset)));
        } else {
            evidence.add("No trashcan has the earlier data. Choose a recovery point with --to.");
        }
        return new Doubt(
                ProblemCode.CLUSTER_RESET,
                Reset.ETCD,
                reset.partial().isPresent()
                        ? "etcd-manager has restored only a part of a backup to main"
                        : trashed.isPresent()
                                ? "etcd-manager has replaced main with an empty cluster"
                                : "main was emptied, or the cluster was recreated",
                String.join(" ", evidence),
                continued.or(() -> trashed.map(Trashed::movedAt)),
                reset.olderCopies(),
                notes);
    }

    private String laterWrites(Reset reset) {
        if (now.revision(Reset.ETCD).isEmpty() && !Survivors.all(Reset.ETCD, now).isEmpty()) {
            return "A restore discards whatever the new cluster has accepted since.";
        }
        long began = reset.partial().map(KeyCopy::lastRevision).orElse(1L);
        long writes = now.revision(Reset.ETCD).orElse(began) - began;
        if (writes == 0) {
            return "Nothing was written since.";
        }
        String what = writes < MOST_WRITES ? Plural.of(writes, "write") : "writes";
        return "The new cluster has accepted " + what + " since, which a restore discards.";
    }

    private Problem alsoReset(Trashed data, DataCopy copy) {
        return Problem.warning(
                ProblemCode.CLUSTER_RESET,
                copy.name(),
                "A later cluster was replaced too, at "
                        + data.timeOfMove(now.time())
                        + ". The plan does not keep its writes.",
                "To restore it instead, add --to " + CommandWords.quoted(copy.name()));
    }
}
