package aws;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import iam.Policy;
import iam.Question;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import practice.Worlds;

import scripts.recovery.nodes.NodeCommands;

import support.Harness;

import tags.EtcdTag;

import tools.jackson.databind.ObjectMapper;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** What a printed policy does not allow, whatever names it is given. */
class PolicyLimitsTest {
    private static final String C = Worlds.CLUSTER;
    private static final String SNAPSHOT = "arn:aws:ec2:eu-central-1::snapshot/snap-1";
    private static final String KEY = "arn:aws:kms:eu-central-1:123456789012:key/1";

    private final Harness tool = new Harness(null);

    private static Policy policy(Harness.Ran ran) {
        assertEquals(0, ran.code(), ran.shown());
        return Policy.of(ran.out());
    }

    private static Question onSnapshot(String action, String cluster) {
        return new Question(
                action,
                SNAPSHOT,
                Map.of(
                        "aws:ResourceTag/etcd-ops/cluster", List.of(cluster),
                        "aws:ResourceTag/etcd-ops/set", List.of("s1"),
                        "aws:ResourceTag/etcd-ops/state", List.of("pruning")));
    }

    private static Question onObject(String action, String path) {
        return new Question(action, "arn:aws:s3:::" + path, Map.of());
    }

    private static Question onClusterTag(String cluster) {
        return new Question(
                "ec2:DeleteTags",
                "arn:aws:ec2:eu-central-1:123456789012:volume/vol-1",
                Map.of("aws:TagKeys", List.of("kubernetes.io/cluster/" + cluster)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"*", "*.mycompany.tld", "k?s.mycompany.tld", "${aws:username}", "${*}"})
    void a_cluster_name_matches_only_itself(String name) {
        Harness named = tool.with(Map.of("KOPS_CLUSTER_NAME", name, "KOPS_STATE_STORE", "s3://b"));
        Policy prune = policy(named.prune("--keep-last", "1", "--yes", "--iam-policy"));
        Policy fix = policy(named.fixTags("--yes", "--iam-policy"));
        for (String cluster : List.of(name, C)) {
            boolean isNamed = cluster.equals(name);
            assertEquals(isNamed, prune.allows(onSnapshot("ec2:DeleteSnapshot", cluster)));
            assertEquals(isNamed, fix.allows(onClusterTag(cluster)));
            assertEquals(isNamed, fix.allows(onObject("s3:GetObject", "b/" + cluster + "/config")));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"s3://*", "s3://stat?", "s3://${aws:username}"})
    void a_bucket_matches_only_itself(String url) {
        Harness.Ran read =
                tool.with(Map.of("KOPS_STATE_STORE", url)).verify("--cluster", C, "--iam-policy");
        for (Policy policy : List.of(policy(read), policy(export(tool, url)))) {
            assertFalse(policy.allows(onObject("s3:ListBucket", "state")));
            assertTrue(policy.allows(onObject("s3:ListBucket", url.substring("s3://".length()))));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "gs://other"})
    void an_export_names_its_own_bucket_if_the_state_store_is_not_in_s3(String store) {
        Policy policy = policy(export(tool.with(Map.of("KOPS_STATE_STORE", store)), "s3://state"));
        assertTrue(policy.allows(onObject("s3:ListBucket", "state")));
    }

    private static Harness.Ran export(Harness tool, String url) {
        return tool.inspect("--cluster", C, "--set", "s1", "--export", url, "--iam-policy");
    }

    @Test
    void a_role_matches_only_itself() {
        Map<String, List<String>> given =
                Map.of(Permissions.ROLE, List.of("arn:aws:iam::123456789012:role/*/ops"));
        String policy =
                Permissions.policy(new Permissions.Task("fix-tags", "*", C, given)).toString();
        assertTrue(policy.contains("arn:aws:iam::123456789012:role/${*}/ops"), policy);
    }

    @ParameterizedTest
    @ValueSource(strings = {"--inspect", "--start"})
    void verify_snapshots_reads_only_the_snapshot_sets_of_its_cluster(String option) {
        Policy one = policy(tool.verifySnapshots("--cluster", C, option, "--iam-policy"));
        Policy all = policy(tool.verifySnapshots(option, "--iam-policy"));
        for (String action : List.of("ebs:ListSnapshotBlocks", "ebs:GetSnapshotBlock")) {
            assertTrue(one.allows(onSnapshot(action, C)));
            assertFalse(one.allows(onSnapshot(action, "other.tld")));
            assertTrue(all.allows(onSnapshot(action, "other.tld")));
            assertFalse(all.allows(new Question(action, SNAPSHOT, Map.of())));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"--inspect", "--start"})
    void verify_snapshots_reads_other_tools_snapshots_of_etcd_volumes_only(String option) {
        Policy one = policy(tool.verifySnapshots("--cluster", C, option, "--iam-policy"));
        Policy all = policy(tool.verifySnapshots(option, "--iam-policy"));
        for (String etcd : EtcdTag.KNOWN_ETCDS) {
            assertTrue(one.allows(readWithTag(C, EtcdTag.key(etcd))), etcd);
            assertFalse(one.allows(readWithTag("other.tld", EtcdTag.key(etcd))), etcd);
            assertTrue(all.allows(readWithTag("other.tld", EtcdTag.key(etcd))), etcd);
        }
        Question ofRootVolume = readWithTag(C, "k8s.io/role/control-plane");
        assertFalse(one.allows(ofRootVolume) || all.allows(ofRootVolume));
    }

    private static Question readWithTag(String cluster, String key) {
        return new Question(
                "ebs:GetSnapshotBlock",
                SNAPSHOT,
                Map.ofEntries(
                        Map.entry("aws:ResourceTag/KubernetesCluster", List.of(cluster)),
                        Map.entry("aws:ResourceTag/k8s.io/role/master", List.of("1")),
                        Map.entry("aws:ResourceTag/" + key, List.of("1"))));
    }

    @Test
    void a_recovery_reads_the_snapshots_of_other_tools() {
        Permissions.Task recover = new Permissions.Task("recover", Worlds.REGION, C, Map.of());
        Policy policy =
                Policy.of(new ObjectMapper().valueToTree(Permissions.policy(recover)).toString());
        assertTrue(policy.allows(new Question("ebs:GetSnapshotBlock", SNAPSHOT, Map.of())));
    }

    /** Every option that adds a permission is given, and a role to assume. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "recover", "restore-volume", "fix-tags", "snapshot-all", "verify-quorum-volumes",
                "verify-snapshots", "list-snapshots", "inspect-snapshot", "prune-snapshots",
                        "copy-snapshots"
            })
    void a_policy_fits_a_managed_policy_with_names_of_63_characters(String command) {
        String name = "n".repeat(63);
        Map<String, List<String>> given = new HashMap<>();
        Stream.of("--yes", "--inspect", "--start", "--stop-node", "--retire")
                .forEach(option -> given.put(option, List.of()));
        given.put("--state-store", List.of("s3://" + name));
        given.put("--export", List.of("s3://" + name));
        if (command.matches("snapshot-all|copy-snapshots")) {
            given.put("--lock", List.of("365"));
        }
        given.put(
                "--to-region",
                command.equals("copy-snapshots") ? List.of("ap-southeast-2") : List.of());
        given.put(Permissions.ROLE, List.of("arn:aws-us-gov:iam::123456789012:role/" + name));
        for (String region : List.of("ap-southeast-1", "us-gov-west-1", "us-isof-south-1")) {
            Permissions.Task task = new Permissions.Task(command, region, name, given);
            int size = new ObjectMapper().valueToTree(Permissions.policy(task)).toString().length();
            assertTrue(size <= 6_144, size + " characters in " + region);
        }
    }

    @Test
    void only_the_option_allows_a_recovery_to_stop_a_node() {
        Question stop =
                new Question(
                        "ec2:StopInstances",
                        "arn:aws:ec2:eu-central-1:123456789012:instance/i-1",
                        Map.of("aws:ResourceTag/KubernetesCluster", List.of(C)));
        String[] line = {"--cluster", C, "--iam-policy"};
        String[] prepared = {"--cluster", C, "--iam-policy", "--stop-node", "i-00000000"};
        NodeCommands unused = (variables, words, output, messages) -> fail("called " + words);
        assertFalse(policy(tool.recover(unused, line)).allows(stop));
        assertTrue(policy(tool.recover(unused, prepared)).allows(stop));
    }

    @Test
    void a_reader_of_snapshots_decrypts_only_through_ec2() {
        Policy policy = policy(tool.verify("--cluster", C, "--inspect", "--iam-policy"));
        assertTrue(policy.allows(decryptVia("ec2")));
        assertFalse(policy.allows(decryptVia("secretsmanager")));
        assertFalse(policy.allows(new Question("kms:Decrypt", KEY, Map.of())));
    }

    private static Question decryptVia(String service) {
        String via = service + ".eu-central-1.amazonaws.com";
        return new Question("kms:Decrypt", KEY, Map.of("kms:ViaService", List.of(via)));
    }
}
