package runbooks;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import docs.RepositoryTest;

import node.Programs;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

import support.Checkout;
import support.Processes;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

/** A real sshd on loopback that is every node. The AWS CLI and sudo are stubs. */
abstract class LoopbackSshd {
    static final String USER = System.getProperty("user.name");

    /** The tunnels lead to sshd on standard input and output, as those of AWS do. */
    private static final String AWS =
            """
            echo "$*" >> "$HOME/aws-calls"
            case "$1 $2" in
                'ec2 describe-instances') echo 127.0.0.1 ;;
                'ec2 describe-volumes') ;;
                'ec2-instance-connect send-ssh-public-key') echo '{"Success": true}' ;;
                'ssm start-session' | 'ec2-instance-connect open-tunnel')
                    case $* in *i-off*) echo TargetNotConnected >&2 && exit 254 ;; esac
                    exec "$HOME/bin/sshd" ;;
                *) exit 252 ;;
            esac
            """;

    @TempDir Path home;
    ServerSocket port;
    final AtomicInteger connections = new AtomicInteger();

    @BeforeEach
    void an_sshd_listens_on_loopback() throws Exception {
        for (String program : List.of("ssh", "sshd", "ssh-keygen")) {
            assumeTrue(Programs.onPath(program).isPresent(), program + " is not on the PATH");
        }
        for (String key : List.of("host", "id_ed25519", "other")) {
            Processes.run(home, "ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", key);
        }
        Files.writeString(
                home.resolve("sshd_config"),
                """
                HostKey HOME/host
                AuthorizedKeysFile HOME/id_ed25519.pub HOME/sent-for-%u
                StrictModes no
                PasswordAuthentication no
                KbdInteractiveAuthentication no
                PermitOpen 127.0.0.1:*
                SetEnv PATH=HOME/bin:/usr/bin:/bin HOME=HOME
                """
                        .replaceAll("HOME(?!=)", home.toString()));
        program("sshd", sshd());
        program("aws", AWS);
        // The tests choose the node's identity. That of this machine must not be read.
        program(
                "sudo",
                "tee -a ~/sudo-input | sed 's|/var/lib/cloud/data|~|; s| /sys/| ~/sys/|g' | \"$@\"");
        // ssh finds ~/.ssh/config by the password database, not by HOME.
        program("ssh", "exec " + Programs.onPath("ssh").get() + " -F \"$HOME/config\" \"$@\"");
        port = new ServerSocket(0, 10, InetAddress.getByName("127.0.0.1"));
        new Thread(this::serve).start();
    }

    /** As root, sshd needs /run/sshd and an account of its own. It gets both in a namespace. */
    private String sshd() throws IOException {
        Path program = Programs.onPath("sshd").orElseThrow().toRealPath();
        String sshd = "exec %s -i -f %s/sshd_config -E %2$s/sshd.log".formatted(program, home);
        if (!USER.equals("root")) {
            return sshd;
        }
        assumeTrue(Programs.lacks().isEmpty(), Programs.lacks());
        Files.writeString(
                home.resolve("passwd"),
                """
                root:*:0:0::%1$s:/bin/sh
                ubuntu:*:0:0::%1$s:/bin/sh
                core:*:0:0::%1$s:/bin/sh
                sshd:*:65534:65534::/run/sshd:/bin/false
                """
                        .formatted(home));
        return ("exec unshare --mount sh -c 'mount -t tmpfs none /run && mkdir /run/sshd"
                        + " && mount --bind %s/passwd /etc/passwd && %s'")
                .formatted(home, sshd);
    }

    /** Starts an sshd for each connection, so the port is ours from the first moment on. */
    private void serve() {
        try {
            while (true) {
                Socket client = port.accept();
                connections.incrementAndGet();
                if (Files.deleteIfExists(home.resolve("refuse-once"))) {
                    client.close();
                    continue;
                }
                Process sshd = new ProcessBuilder(home.resolve("bin/sshd").toString()).start();
                copy(client.getInputStream(), sshd.getOutputStream());
                copy(sshd.getInputStream(), client.getOutputStream());
            }
        } catch (IOException closed) {
            // The test is over.
        }
    }

    private static void copy(InputStream from, OutputStream to) {
        Runnable copying =
                () -> {
                    try (to) {
                        byte[] bytes = new byte[8192];
                        for (int n = from.read(bytes); n >= 0; n = from.read(bytes)) {
                            to.write(bytes, 0, n);
                            to.flush();
                        }
                    } catch (IOException closed) {
                        // One side has hung up.
                    }
                };
        new Thread(copying).start();
    }

    @AfterEach
    void close() throws IOException {
        if (port != null) {
            port.close();
        }
    }

    void program(String name, String script) throws IOException {
        Path file = Files.createDirectories(home.resolve("bin")).resolve(name);
        Files.writeString(file, "#!/bin/sh\n" + script + "\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    /** The block under this heading, with our key, and with every host on loopback. */
    void configure(String heading, String key) throws IOException {
        String page = RepositoryTest.read(Checkout.root().resolve("runbooks/node-access.md"));
        String block = page.split("\n## " + heading + "\n")[1].split("```(ssh-config)?\n")[1];
        String config =
                """
                User %s
                Port %d
                UserKnownHostsFile %s/known_hosts
                IdentitiesOnly yes
                BatchMode yes
                Host bastion.*
                    HostName 127.0.0.1
                Host 127.0.0.1
                    IdentityFile ~/.ssh/id_ed25519
                    StrictHostKeyChecking accept-new
                """
                        .formatted(USER, port.getLocalPort(), home);
        Files.writeString(
                home.resolve("config"),
                (config + block).replace("~/.ssh/id_ed25519", home.resolve(key).toString()));
    }

    Processes.Ended shell(String line) throws IOException, InterruptedException {
        Map<String, String> environment =
                Map.of(
                        "HOME",
                        home.toString(),
                        "PATH",
                        home.resolve("bin") + File.pathSeparator + System.getenv("PATH"),
                        "SSH_AUTH_SOCK",
                        "",
                        "XDG_STATE_HOME",
                        "",
                        "ADDRESS",
                        "",
                        "EVIDENCE",
                        home.toString());
        return Processes.run(
                Checkout.root(),
                environment,
                "sh",
                "-c",
                ". runbooks/commands.sh; trap close_ssh_session EXIT\n" + line);
    }

    String read(String file) throws IOException {
        return Files.exists(home.resolve(file)) ? Files.readString(home.resolve(file)) : "";
    }
}
