package node;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;

import disk.BlockDisks;
import disk.Tool;
import practice.World;

/**
 * A control-plane node as a machine: namespaces of its own for network, mounts, processes and host name. Its first process
 * reads from a pipe of ours, so the node also ends when we are killed. With its last process, the kernel ends its mounts, its
 * network and its loop devices.
 */
final class KopsNode {

    /** All waits here end on a condition. The limit is for a machine on which that condition never comes. */
    static final Duration LIMIT = Duration.ofMinutes(5);

    private final World.Instance instance;
    private final Path folder;
    private final BlockDisks disks;
    private final Map<String, Device> devices = new HashMap<>();
    /** Volumes that are being detached. */
    private final Set<String> leaving = new HashSet<>();
    private Optional<Process> machine = Optional.empty();
    private Optional<ProcessHandle> first = Optional.empty();
    private volatile String address = "";
    private volatile boolean isOff;

    /** A volume with its tags when it was attached, and the number of its loop device. */
    private record Device(World.Volume volume, int loop) {
    }

    KopsNode(World.Instance instance, Path folder, BlockDisks disks) {
        this.instance = instance;
        this.folder = folder;
        this.disks = disks;
    }

    World.Instance instance() {
        return instance;
    }

    String address() {
        return address;
    }

    boolean isOff() {
        return isOff;
    }

    /** Returns when the node is up, or off already. */
    void boot(Path all, long network, String at) throws IOException {
        address = at;
        synchronized (this) {
            if (isOff) {
                return;
            }
            String link = "v" + instance.id().substring(instance.id().length() - 12);
            ProcessBuilder builder = new ProcessBuilder("unshare", "--net", "--mount", "--pid", "--uts", "--ipc", "--fork", "--kill-child",
                    "sh", "-c", NodeScripts.BOOT, "boot", all.toString(), folder.toString(), Long.toString(network), address,
                    "ip-" + address.replace('.', '-'), link);
            builder.environment().clear();
            builder.environment().putAll(Map.of("PATH", "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin",
                    "HOME", "/root"));
            File log = folder.resolve("boot.log").toFile();
            builder.redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.appendTo(log));
            machine = Optional.of(builder.start());
        }
        Process started = machine.orElseThrow();
        PracticeCluster.until(LIMIT, () -> !started.isAlive() || started.children().findFirst()
                .filter(init -> Files.exists(Path.of("/proc/" + init.pid() + "/root/run/up"))).isPresent());
        synchronized (this) {
            first = started.children().findFirst();
            if (!isOff && first.isEmpty()) {
                throw new IOException("starting " + instance.id() + ": " + Files.readString(folder.resolve("boot.log")).strip());
            }
            if (!isOff) {
                Files.writeString(folder.resolve("on"), first.orElseThrow().pid() + "\n");
            }
        }
    }

    private boolean isUp() {
        return !isOff && Files.exists(folder.resolve("on"));
    }

    /**
     * Gives the node a device for each of the volumes that are attached to its instance.
     *
     * @param look asks the practice cloud for these volumes, which asks {@link #holds} for each that is being detached
     */
    void attach(Supplier<List<World.Volume>> look) throws IOException {
        synchronized (this) {
            leaving.clear();
        }
        attach(look.get());
    }

    private synchronized void attach(List<World.Volume> attached) throws IOException {
        for (World.Volume volume : attached) {
            if (isUp() && !devices.containsKey(volume.id()) && !leaving.contains(volume.id())) {
                long pid = first.orElseThrow().pid();
                int loop = disks.lend(volume.id(), first.orElseThrow(), mount(volume.id()),
                        number -> inside(pid, NodeScripts.ATTACH, volume.id(), Integer.toString(number)));
                devices.put(volume.id(), new Device(volume, loop));
            }
        }
    }

    private static void inside(long pid, String script, String... words) throws IOException {
        List<Object> command = new ArrayList<>(List.of("--target", pid, "--mount", "--pid", "sh", "-c", script, "sh"));
        command.addAll(List.of(words));
        Tool.NSENTER.run(command.toArray());
    }

    /** Runs a shell script on the node, unless it is off. */
    synchronized void run(String script, String... words) throws IOException {
        if (isUp()) {
            inside(first.orElseThrow().pid(), script, words);
        }
    }

    synchronized boolean hasMounted(String volume) {
        return devices.containsKey(volume) && isMounted(volume);
    }

    /** Where a volume is mounted on the node, as seen from here. */
    synchronized Path mount(String volume) {
        return Path.of("/proc/" + first.map(ProcessHandle::pid).orElse(0L) + "/root/mnt/master-" + volume);
    }

    /** Takes the device of a volume away, unless the volume is mounted. Returns whether the node still holds the volume. */
    synchronized boolean holds(String volume) {
        leaving.add(volume);
        if (!devices.containsKey(volume)) {
            return false;
        }
        if (isMounted(volume)) {
            return true;
        }
        try {
            inside(first.orElseThrow().pid(), NodeScripts.DETACH, volume);
            giveBack(volume);
            return false;
        } catch (IOException busy) {
            return true;
        }
    }

    private void giveBack(String volume) throws IOException {
        disks.takeBack(volume);
        devices.remove(volume);
    }

    /** By the node, or by a container on it, which has mounts of its own. Finding containers lists all processes of the machine. */
    private boolean isMounted(String volume) {
        String device = " 7:" + devices.get(volume).loop + " ";
        Predicate<ProcessHandle> hasMount = process -> mounts(process).contains(device);
        return first.filter(init -> hasMount.test(init) || init.descendants().anyMatch(hasMount)).isPresent();
    }

    private static String mounts(ProcessHandle process) {
        try {
            return Files.readString(Path.of("/proc/" + process.pid() + "/mountinfo"));
        } catch (IOException ended) {
            return "";
        }
    }

    /** The volumes that are mounted, with the tags of the moment in which they were attached. */
    synchronized List<World.Volume> mounted() {
        return devices.values().stream().map(Device::volume).filter(volume -> isMounted(volume.id())).toList();
    }

    /** The power fails: SIGKILL for all processes of the node at once. When this returns, none of its volumes is mounted. */
    synchronized void powerOff() throws IOException {
        try {
            run(NodeScripts.THAW);
        } catch (IOException ended) {
            // A node whose first process has ended has nothing left to thaw.
        }
        isOff = true;
        Files.deleteIfExists(folder.resolve("on"));
        if (machine.isEmpty()) {
            return;
        }
        Process process = machine.get();
        // The kernel ends a first process only after all others of its namespace, and unshare ends after the first process.
        if (!PracticeCluster.until(LIMIT, () -> {
            process.children().forEach(ProcessHandle::destroyForcibly);
            return !process.isAlive();
        })) {
            throw new IOException(instance.id() + " did not shut down");
        }
        for (String volume : List.copyOf(devices.keySet())) {
            giveBack(volume);
        }
    }
}
