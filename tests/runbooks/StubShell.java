package runbooks;

import support.Checkout;
import support.Processes;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A shell that has loaded {@code runbooks/commands.sh}, with stubs from this folder first on its
 * PATH.
 */
record StubShell(Path folder) {

    Processes.Ended run(String shell, String line) throws IOException, InterruptedException {
        List<String> words = new ArrayList<>(List.of(shell.split(" ")));
        words.add(". runbooks/commands.sh; trap close_ssh_session EXIT\n" + line);
        Map<String, String> environment =
                Map.of(
                        "PATH", folder + File.pathSeparator + System.getenv("PATH"),
                        "KOPS_CLUSTER_NAME", "k8s.mycompany.tld",
                        "CALLS", folder.resolve("calls").toString(),
                        "EVIDENCE", folder.resolve("evidence").toString(),
                        "INCIDENTS", folder.toString());
        return Processes.run(Checkout.root(), environment, words.toArray(String[]::new));
    }

    void program(String name, String script) throws IOException {
        Path file = Files.writeString(folder.resolve(name), "#!/bin/sh\n" + script + "\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    /**
     * An ssh without a ProxyCommand, to nodes that pass the access check. The script gets the host
     * as {@code $1}, and the command for the node as {@code $typed}.
     */
    void ssh(String script) throws IOException {
        program(
                "ssh",
                """
                [ "$1" != -G ] || exit 0
                typed=$(tail -n 1)
                case $typed in *'echo logged-in') echo logged-in && exit ;; esac
                """
                        + script);
    }

    /** What the stubs have appended to {@code $CALLS}. */
    String calls() throws IOException {
        Path calls = folder.resolve("calls");
        return Files.exists(calls) ? Files.readString(calls) : "";
    }
}
