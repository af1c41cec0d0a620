package support;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

import practice.Cloud;

/** A line of bash in which {@code verify}, {@code snapshot} and {@code cloud} are commands of ours, each a process. */
public final class ShellLine {
    private ShellLine() {
    }

    public static Processes.Ended run(Path folder, Cloud cloud, String line) throws IOException, InterruptedException {
        return run(folder, cloud.endpoint().toString(), line);
    }

    public static Processes.Ended run(Path folder, String endpoint, String line) throws IOException, InterruptedException {
        Map<String, String> env = Map.of("AWS_ENDPOINT_URL", endpoint, "LC_ALL", "C", "ETCD_OPS_LAUNCHER", "./jbang");
        String java = "'" + String.join("' '", SharedClasses.java()) + "' ";
        return Processes.run(folder, env, "bash", "-c", "verify() { " + java + "scripts.VerifyQuorumVolumes \"$@\"; }\n"
                + "snapshot() { " + java + "scripts.SnapshotAll \"$@\"; }\ncloud() { " + java + "scripts.PracticeCloud \"$@\"; }\n"
                + "completion() { " + java + "scripts.Completion \"$@\"; }\n" + line);
    }
}
