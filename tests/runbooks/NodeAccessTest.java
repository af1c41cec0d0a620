package runbooks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import docs.RepositoryTest;

import node.Programs;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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

/**
 * The blocks of {@code runbooks/node-access.md} with the real ssh and sshd. The sshd on loopback is
 * every node and the bastion. The AWS CLI and sudo are stubs.
 */
@Tag("slow")
class NodeAccessTest {
    private static final String USER = System.getProperty("user.name");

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

    @TempDir private Path home;
    private ServerSocket port;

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
                AuthorizedKeysFile HOME/id_ed25519.pub
                StrictModes no
                PasswordAuthentication no
                KbdInteractiveAuthentication no
                PermitOpen 127.0.0.1:*
                SetEnv PATH=HOME/bin:/usr/bin:/bin HOME=HOME
                """
                        .replaceAll("HOME(?!=)", home.toString()));
        program("sshd", sshd());
        program("aws", AWS);
        program("sudo", "tee -a \"$HOME/sudo-input\" | \"$@\"");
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
                "root:*:0:0::" + home + ":/bin/sh\nsshd:*:65534:65534::/run/sshd:/bin/false\n");
        return ("exec unshare --mount sh -c 'mount -t tmpfs none /run && mkdir /run/sshd"
                        + " && mount --bind %s/passwd /etc/passwd && %s'")
                .formatted(home, sshd);
    }

    /** Starts an sshd for each connection, so the port is ours from the first moment on. */
    private void serve() {
        try {
            while (true) {
                Socket client = port.accept();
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

    private void program(String name, String script) throws IOException {
        Path file = Files.createDirectories(home.resolve("bin")).resolve(name);
        Files.writeString(file, "#!/bin/sh\n" + script + "\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    /** The block under this heading, with our key, and with every host on loopback. */
    private void configure(String heading, String key) throws IOException {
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

    private Processes.Ended shell(String line) throws IOException, InterruptedException {
        Map<String, String> environment =
                Map.of(
                        "HOME",
                        home.toString(),
                        "PATH",
                        home.resolve("bin") + File.pathSeparator + System.getenv("PATH"),
                        "SSH_AUTH_SOCK",
                        "",
                        "ADDRESS",
                        "",
                        "EVIDENCE",
                        home.toString());
        return Processes.run(
                Checkout.root(), environment, "sh", "-c", ". runbooks/commands.sh\n" + line);
    }

    private String read(String file) throws IOException {
        return Files.exists(home.resolve(file)) ? Files.readString(home.resolve(file)) : "";
    }

    @ParameterizedTest
    @CsvSource({
        "Session Manager, ssm start-session --target i-2 --document-name AWS-StartSSHSession",
        "EC2 Instance Connect, ec2-instance-connect open-tunnel --instance-id i-2",
        "A bastion, ec2 describe-instances --output text --instance-ids i-2"
    })
    void a_node_is_reached_by_its_instance_id(String heading, String call) throws Exception {
        configure(heading, "id_ed25519");
        Processes.Ended ended =
                shell("check_access i-1 i-2 && on_node i-2 'echo $INSTANCE; exit 7'");
        assertEquals(
                "i-1: ssh and sudo work\ni-2: ssh and sudo work\ni-2\n", ended.out(), ended.err());
        assertEquals(7, ended.code());
        assertTrue(read("aws-calls").contains(call), read("aws-calls"));
        assertFalse(ended.err().contains("private address"), ended.err());
        assertTrue(read("known_hosts").contains("i-2"), read("known_hosts"));
    }

    /** The block may be meant for other instances, while the nodes are reached through a VPN. */
    @Test
    void the_private_address_still_works_next_to_a_proxy_that_does_not() throws Exception {
        configure("Session Manager", "id_ed25519");
        Processes.Ended ended = shell("check_access i-off");
        assertEquals("i-off: ssh and sudo work\n", ended.out(), ended.err());
        assertTrue(ended.err().contains("Trying the private address"), ended.err());
    }

    @Test
    void no_node_is_stopped_if_the_last_one_cannot_be_reached() throws Exception {
        configure("Session Manager", "id_ed25519");
        assertStopsNothing("ADDRESS=InstanceId; stop_etcd i-1 i-2 i-off", "i-off: cannot log in");
        assertTrue(read("sudo-input").contains("INSTANCE=i-2"), "the others were checked");
    }

    @Test
    void a_wrong_key_is_reported_as_a_failed_login() throws Exception {
        configure("Session Manager", "other");
        assertStopsNothing("stop_etcd i-1", "Permission denied (publickey)");
    }

    @Test
    void a_sudo_that_wants_a_password_is_told_apart_from_a_failed_login() throws Exception {
        configure("Session Manager", "id_ed25519");
        program("sudo", "echo 'sudo: a password is required' >&2; exit 1");
        assertStopsNothing("stop_etcd i-1", "i-1: logged in, but sudo sh failed");
    }

    /** The node is this machine, so stop_here must not be sent even if the check is broken. */
    private void assertStopsNothing(String line, String reason) throws Exception {
        Processes.Ended ended = shell("on_node() { echo \"SENT $*\"; }\n" + line);
        assertEquals("", ended.out());
        assertEquals(1, ended.code());
        assertTrue(ended.err().contains(reason), ended.err());
        assertTrue(ended.err().contains("Nothing was changed"), ended.err());
        assertFalse(ended.err().toLowerCase().contains("terminate"), ended.err());
    }
}
