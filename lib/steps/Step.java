package steps;

import restore.Proposal;
import restore.RecoveryPoints;

import sets.RecoveryPoint;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * One step on the way to a healthy cluster.
 *
 * @param words for {@link Kind#COMMAND} one of our commands with its options; for {@link
 *     Kind#ON_NODES} a function of {@code runbooks/commands.sh} with its arguments; for {@link
 *     Kind#QUESTION} the page, its heading, and what must be decided
 * @param etcds the etcd clusters that a function is for; empty for all other steps
 * @param does what it does, in a few words
 * @param seconds how long it usually takes
 * @param proposal what the command would change, if it has a plan
 */
public record Step(
        Kind kind,
        List<String> words,
        List<String> etcds,
        String does,
        int seconds,
        Optional<Proposal> proposal) {
    /** Who takes the step. */
    public enum Kind {
        COMMAND,
        ON_NODES,
        /** Nothing that can be looked up tells how to go on: a person must decide. */
        QUESTION
    }

    public Step {
        words = List.copyOf(words);
        etcds = List.copyOf(etcds);
    }

    Step(Kind kind, List<String> words, List<String> etcds, String does, int seconds) {
        this(kind, words, etcds, does, seconds, Optional.empty());
    }

    Step carryingOut(Proposal planned) {
        return new Step(kind, words, etcds, does, seconds, Optional.of(planned));
    }

    /** The results of the step, if it restores from snapshots. */
    public List<RecoveryPoint> recovery() {
        List<RecoveryPoint> points = proposal.map(RecoveryPoints::of).orElse(List.of());
        return points.stream().filter(point -> point.source().isPresent()).toList();
    }

    static Step command(List<String> words, String does, int seconds) {
        return new Step(Kind.COMMAND, words, List.of(), does, seconds);
    }

    /** A function of runbooks/commands.sh, for these nodes or zones. */
    static Step onNodes(
            String function,
            Collection<String> nodes,
            Collection<String> etcds,
            String does,
            int seconds) {
        List<String> words = new ArrayList<>(List.of(function));
        words.addAll(nodes);
        return new Step(Kind.ON_NODES, words, List.copyOf(etcds), does, seconds);
    }

    public boolean isQuestion() {
        return kind == Kind.QUESTION;
    }

    /** Whether it only saves what is there, so that the step after it is what helps. */
    public boolean isSaving() {
        return words.get(0).equals("snapshot-all");
    }

    boolean isReading() {
        return words.get(0).equals("verify-quorum-volumes") && words.contains("--inspect");
    }

    public boolean isStopping() {
        return words.get(0).equals("stop_etcd");
    }

    /** Whether it has nodes start etcd, which does no harm where they have begun by themselves. */
    boolean isStarting() {
        return kind == Kind.ON_NODES && words.get(0).contains("start");
    }

    /** Whether it is one of our commands that may read the state store. */
    public boolean readsStore() {
        return kind == Kind.COMMAND && !words.get(0).equals("fix-tags");
    }
}
