package checks;

import practice.Cloud;
import practice.StateStore;
import practice.Worlds;

import support.Harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * One run of the check, with the options of a schedule.
 *
 * @param metrics the lines that it has written; empty if none
 */
record ScheduledCheck(Account account, Harness.Ran ran, List<String> metrics) {
    static ScheduledCheck in(Account account, boolean hasStore, Path folder) {
        Path file = folder.resolve("metrics.prom");
        String store = hasStore ? " --max-backup-age 2h --state-store " + StateStore.URL : "";
        String line =
                "verify-snapshots --cluster %s --max-age 3h --metrics %s%s"
                        .formatted(Worlds.CLUSTER, file, store);
        try (Cloud cloud = account.start()) {
            Files.writeString(file, "");
            Harness.Ran ran = Harness.in(cloud).paste(line);
            return new ScheduledCheck(account, ran, Files.readAllLines(file));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The samples of one gauge, whose name is given without etcd_ops_. */
    List<String> samples(String name) {
        return metrics.stream().filter(line -> line.startsWith("etcd_ops_" + name + "{")).toList();
    }
}
