package steps;

import restore.Proposal;
import restore.RecoveryPoints;

import sets.RecoveryPoint;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** A step that runs one of our commands. */
public sealed interface CommandStep extends Step {
    /** The command line, which begins with the command's name in the catalog. */
    List<String> words();

    /** Snapshots every etcd volume. */
    record Save(String cluster, String does, boolean isKept) implements CommandStep {
        /** Scheduled retention would otherwise delete the set within a day. */
        public Save(String cluster, String does) {
            this(cluster, does, true);
        }

        @Override
        public List<String> words() {
            return isKept
                    ? List.of("snapshot-all", "--cluster", cluster, "--keep-for", "30d")
                    : List.of("snapshot-all", "--cluster", cluster);
        }

        @Override
        public int seconds() {
            return 60;
        }
    }

    /**
     * Checks the cluster again.
     *
     * @param inspects whether it reads the volumes' snapshots
     */
    record Verify(String cluster, boolean inspects, String does, int seconds)
            implements CommandStep {
        @Override
        public List<String> words() {
            return inspects
                    ? List.of("verify-quorum-volumes", "--cluster", cluster, "--inspect")
                    : List.of("verify-quorum-volumes", "--cluster", cluster);
        }
    }

    /** Waits until the cluster is healthy, for at most this time. */
    record Wait(String cluster, Duration limit, String does) implements CommandStep {
        @Override
        public List<String> words() {
            String minutes = limit.toMinutes() + "m";
            return List.of("verify-quorum-volumes", "--cluster", cluster, "--wait", minutes);
        }

        @Override
        public int seconds() {
            return (int) limit.toSeconds();
        }
    }

    /** Reads snapshots that belong to no snapshot set. */
    record Inspect(String cluster, List<String> snapshots) implements CommandStep {
        @Override
        public List<String> words() {
            List<String> words = new ArrayList<>(List.of("inspect-snapshot"));
            words.addAll(snapshots);
            words.addAll(List.of("--cluster", cluster));
            return words;
        }

        @Override
        public String does() {
            return "inspect the snapshots";
        }

        @Override
        public int seconds() {
            return 60;
        }
    }

    /**
     * Creates or retags volumes.
     *
     * @param inspects whether the plan depends on the contents of snapshots
     */
    record Change(Proposal proposal, boolean inspects, String does, int seconds)
            implements CommandStep {
        @Override
        public List<String> words() {
            List<String> words = new ArrayList<>(proposal.words());
            if (inspects) {
                words.add("--inspect");
            }
            return words;
        }

        /** A waiting node attaches a new volume as soon as it has its discovery tags. */
        @Override
        public boolean starts(String etcd) {
            return proposal.plan().changes().stream()
                    .anyMatch(change -> change.isMaking() && change.etcd().equals(etcd));
        }

        @Override
        public List<RecoveryPoint> recoveryPoints() {
            return RecoveryPoints.of(proposal).stream()
                    .filter(point -> point.source().isPresent())
                    .toList();
        }
    }
}
