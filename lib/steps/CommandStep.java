package steps;

import restore.Proposal;
import restore.RecoveryPoints;

import sets.RecoveryPoint;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** A step that runs one of our commands. */
public sealed interface CommandStep extends Step {
    /** The commands that can be a step. */
    enum Command {
        SNAPSHOT_ALL,
        VERIFY_QUORUM_VOLUMES,
        INSPECT_SNAPSHOT,
        FIX_TAGS,
        RESTORE_VOLUME;

        /** The name in the catalog. */
        public String alias() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    Command command();

    List<String> arguments();

    /** The command line. */
    default List<String> words() {
        List<String> words = new ArrayList<>(List.of(command().alias()));
        words.addAll(arguments());
        return words;
    }

    /** Snapshots every etcd volume. */
    record Save(String cluster, String does, boolean isKept) implements CommandStep {
        /** Scheduled retention would otherwise delete the set within a day. */
        public Save(String cluster, String does) {
            this(cluster, does, true);
        }

        @Override
        public Command command() {
            return Command.SNAPSHOT_ALL;
        }

        @Override
        public List<String> arguments() {
            return isKept
                    ? List.of("--cluster", cluster, "--keep-for", "30d")
                    : List.of("--cluster", cluster);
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
        public Command command() {
            return Command.VERIFY_QUORUM_VOLUMES;
        }

        @Override
        public List<String> arguments() {
            return inspects
                    ? List.of("--cluster", cluster, "--inspect")
                    : List.of("--cluster", cluster);
        }
    }

    /** Waits until the cluster is healthy, for at most this time. */
    record Wait(String cluster, Duration limit, String does) implements CommandStep {
        @Override
        public Command command() {
            return Command.VERIFY_QUORUM_VOLUMES;
        }

        @Override
        public List<String> arguments() {
            return List.of("--cluster", cluster, "--wait", limit.toMinutes() + "m");
        }

        @Override
        public int seconds() {
            return (int) limit.toSeconds();
        }
    }

    /** Reads snapshots that belong to no snapshot set. */
    record Inspect(String cluster, List<String> snapshots) implements CommandStep {
        @Override
        public Command command() {
            return Command.INSPECT_SNAPSHOT;
        }

        @Override
        public List<String> arguments() {
            List<String> arguments = new ArrayList<>(snapshots);
            arguments.addAll(List.of("--cluster", cluster));
            return arguments;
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
        public Command command() {
            return switch (proposal.kind()) {
                case FIX_TAGS, RETIRE -> Command.FIX_TAGS;
                case RESTORE, CREATE_EMPTY, ROLLBACK -> Command.RESTORE_VOLUME;
            };
        }

        @Override
        public List<String> arguments() {
            List<String> arguments =
                    new ArrayList<>(proposal.words().subList(1, proposal.words().size()));
            if (inspects) {
                arguments.add("--inspect");
            }
            return arguments;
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
