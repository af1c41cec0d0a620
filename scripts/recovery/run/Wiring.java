package scripts.recovery.run;

import ec2.Ec2Queries;
import ec2.Ec2Writer;

import process.Stop;

import scripts.recovery.nodes.NodeCommands;
import scripts.recovery.nodes.NodeQueries;
import scripts.recovery.observe.Databases;
import scripts.recovery.observe.EvidenceFolders;
import scripts.recovery.observe.Observer;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * What a run needs from the command.
 *
 * @param subject the account, the region and the cluster
 * @param lockName the subject, and whatever else tells two such clusters apart on this machine
 * @param commandLine turns a command and its options into a line that can be pasted
 * @param initRate in MiB/s, for the volumes that are restored from snapshots
 */
public record Wiring(
        String subject,
        String lockName,
        Observer observer,
        NodeCommands shell,
        NodeQueries queries,
        Databases databases,
        Ec2Queries ec2,
        Ec2Writer writer,
        VolumeActions.Commands commands,
        Function<List<String>, String> commandLine,
        Optional<Integer> initRate,
        EvidenceFolders folders,
        Consumer<String> stderr,
        boolean isVerbose,
        Stop stop) {

    /** Who runs it, as one shell word. */
    String operator() {
        return (System.getProperty("user.name") + "@" + host()).replaceAll("[^\\w.@-]", "_");
    }

    /** Asking the resolver for it can take many seconds. */
    private static String host() {
        try {
            Process uname = new ProcessBuilder("uname", "-n").start();
            return new String(uname.getInputStream().readAllBytes(), StandardCharsets.UTF_8)
                    .strip();
        } catch (IOException none) {
            return "unknown";
        }
    }
}
