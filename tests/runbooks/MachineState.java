package runbooks;

import static org.junit.jupiter.api.Assertions.assertEquals;

import node.RealServices;

import support.Checkout;
import support.Processes;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * What a real node could leave behind on this machine: processes, mounts, cgroups and changed
 * kernel settings. No other test may run at the same time.
 */
record MachineState(Set<String> entries) {
    private static final List<String> SETTINGS =
            List.of("vm/overcommit_memory", "kernel/panic", "kernel/panic_on_oops");

    static MachineState now() throws IOException {
        Set<String> entries = new TreeSet<>(Files.readAllLines(Path.of("/proc/self/mounts")));
        for (String setting : SETTINGS) {
            entries.add(setting + "=" + Files.readString(Path.of("/proc/sys", setting)));
        }
        // The processes of a node stay our descendants, since its first process adopts orphans.
        ProcessHandle.current()
                .descendants()
                .forEach(process -> entries.add(process.pid() + " " + process.info()));
        entries.addAll(cgroups());
        return new MachineState(entries);
    }

    /** A cgroup can be removed only when it has no process left. */
    private static List<String> cgroups() throws IOException {
        String names = RealServices.CGROUP_PREFIX + "*";
        try {
            String[] find = {"find", "/sys/fs/cgroup", "-name", names, "-o", "-name", "kubepods*"};
            return Processes.run(Checkout.root(), find).out().lines().toList();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IOException("listing cgroups", interrupted);
        }
    }

    void assertNothingAdded() throws IOException {
        Set<String> added = new TreeSet<>(now().entries());
        added.removeAll(entries);
        assertEquals(Set.of(), added);
    }
}
