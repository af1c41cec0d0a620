package steps;

import restore.PendingSet;

import sets.RecoveryPoint;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** What the operator does next. */
public sealed interface Step {
    /** What it does or what was found, in a few words. */
    String does();

    /**
     * One of our commands. It changes nothing, or shows a plan.
     *
     * @param words they begin with the command's name in the catalog
     */
    record Command(List<String> words, String does) implements Step {}

    /** A function of {@code runbooks/commands.sh} that belongs to the command which names it. */
    record OnNodes(String function, Set<String> nodes, Set<String> etcds, String does)
            implements Step {
        public List<String> words() {
            return Stream.concat(Stream.of(function), nodes.stream().sorted()).toList();
        }
    }

    /** Waits until EC2 has completed the snapshots with the latest data. */
    record Wait(PendingSet pending) implements Step {
        @Override
        public String does() {
            return pending.advice();
        }
    }

    /**
     * A section of a runbook.
     *
     * @param does without characters that are special to a shell
     * @param points what its restore would bring back, if it has one
     */
    record Read(Section section, String does, List<RecoveryPoint> points) implements Step {}
}
