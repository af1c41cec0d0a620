package runbooks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import support.Processes;

import java.nio.file.Files;

/**
 * The blocks of {@code runbooks/node-access.md} with the real ssh and sshd. The sshd on loopback is
 * every node and the bastion. The AWS CLI and sudo are stubs.
 */
@Tag("slow")
class NodeAccessTest extends LoopbackSshd {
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

    @Test
    void only_the_login_carries_the_functions() throws Exception {
        assumeTrue(USER.equals("root"), "only root can write to /run");
        configure("A bastion", "id_ed25519");
        Processes.Ended ended = shell("check_access i-1 && on_node i-1 etcd_ports");
        assertEquals("i-1: ssh and sudo work\n4001 3994\n", ended.out(), ended.err());
        String afterLogin = read("sudo-input").split("echo logged-in", 2)[1];
        assertTrue(afterLogin.length() < 1000, afterLogin);
    }

    /** The block may be meant for other instances, while the nodes are reached through a VPN. */
    @Test
    void the_private_address_still_works_next_to_a_proxy_that_does_not() throws Exception {
        configure("Session Manager", "id_ed25519");
        Processes.Ended ended = shell("check_access i-off");
        assertEquals("i-off: ssh and sudo work\n", ended.out(), ended.err());
        assertTrue(ended.err().contains("using the private address"), ended.err());
        assertTrue(ended.err().contains("TargetNotConnected"), ended.err());
    }

    @Test
    void no_node_is_stopped_if_the_last_one_cannot_be_reached() throws Exception {
        configure("Session Manager", "id_ed25519");
        assertStopsNothing("ADDRESS=InstanceId; stop_etcd i-1 i-2 i-off", "i-off: cannot log in");
        assertTrue(read("sudo-input").contains("INSTANCE=i-2"), "the others were checked");
    }

    @Test
    void an_address_that_leads_to_another_instance_is_refused() throws Exception {
        configure("Session Manager", "id_ed25519");
        Files.writeString(home.resolve("instance-id"), "i-2\n");
        assertStopsNothing("stop_etcd i-1", "leads to another instance, i-2");
        assertEquals("", shell("on_node i-1 echo ran").out());
        assertEquals("ran\n", shell("on_node i-2 'check_identity && echo ran'").out());
    }

    @Test
    void the_pods_of_a_machine_without_an_instance_id_are_not_touched() throws Exception {
        configure("Session Manager", "id_ed25519");
        String error = shell("on_node i-1 check_manifest etcd-main").err();
        assertTrue(error.contains("does not report an instance id"), error);
    }

    @Test
    void all_commands_share_one_tunnel_per_node() throws Exception {
        configure("Session Manager", "id_ed25519");
        assertEquals(0, shell("check_access i-1 i-2 && on_nodes true i-1 i-2").code());
        assertEquals(2, read("aws-calls").lines().filter(call -> call.startsWith("ssm")).count());
        assertFalse(read("aws-calls").contains("send-ssh-public-key"));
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
        Processes.Ended ended = shell("stop_nodes() { echo \"SENT $*\"; }\n" + line);
        assertEquals("", ended.out());
        assertEquals(1, ended.code());
        assertTrue(ended.err().contains(reason), ended.err());
        assertTrue(ended.err().contains("Nothing was changed"), ended.err());
        assertFalse(ended.err().toLowerCase().contains("terminate"), ended.err());
    }
}
