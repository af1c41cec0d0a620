package checks;

import static org.junit.jupiter.api.Assertions.assertTrue;

import practice.Cloud;
import practice.StateStore;
import practice.Worlds;

import support.Harness;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** One of the two checks, with or without a state store and a cluster's name. */
record Check(String command, boolean hasStore, boolean hasCluster) {
    private static final String VOLUMES = "verify-quorum-volumes";
    private static final String SNAPSHOTS = "verify-snapshots";

    /** Both commands as a schedule runs them for a region. */
    static final List<Check> SCHEDULED =
            List.of(new Check(VOLUMES, true, false), new Check(SNAPSHOTS, true, false));

    static final List<Check> OF_VOLUMES = formsOf(VOLUMES);
    static final List<Check> OF_SNAPSHOTS = formsOf(SNAPSHOTS);
    static final List<Check> ALL =
            Stream.concat(OF_VOLUMES.stream(), OF_SNAPSHOTS.stream()).toList();

    private static List<Check> formsOf(String command) {
        return List.of(
                new Check(command, true, true),
                new Check(command, true, false),
                new Check(command, false, true),
                new Check(command, false, false));
    }

    Harness.Ran run(Account account) {
        try (Cloud cloud = account.start()) {
            return run(account, cloud);
        }
    }

    Harness.Ran run(Account account, Cloud cloud) {
        List<String> words = new ArrayList<>(List.of(toString()));
        words.add("--region " + account.world().region());
        if (command.equals(VOLUMES)) {
            words.addAll(account.options());
        }
        Harness.Ran ran = Harness.in(cloud).paste(String.join(" ", words));
        // A usage error or a crash would satisfy both properties.
        assertTrue(ran.code() == 0 || ran.code() >= 20, () -> account.name() + "\n" + ran.shown());
        return ran;
    }

    @Override
    public String toString() {
        return command
                + (hasCluster ? " --cluster " + Worlds.CLUSTER : "")
                + (hasStore ? " --state-store " + StateStore.URL : "");
    }
}
