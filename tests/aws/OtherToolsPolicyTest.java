package aws;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import practice.Cloud;
import practice.World;
import practice.Worlds;

import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.ec2.model.Ec2Exception;
import software.amazon.awssdk.services.ec2.model.ResourceType;
import software.amazon.awssdk.services.ec2.model.Tag;
import software.amazon.awssdk.services.ec2.model.TagSpecification;

import support.Harness;
import support.RestoreFixture;

import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** The policy of restore-volume, in an account that has only another tool's snapshots. */
class OtherToolsPolicyTest {
    private static final World THREE = Worlds.named("three-masters");
    private static final String RESTORE = "restore-volume --cluster " + Worlds.CLUSTER;

    @ParameterizedTest
    @CsvSource({"none, true", "none, false", "Name, true", "KubernetesCluster, true"})
    void it_allows_the_set_that_the_plan_proposes(String lacking, boolean isNamed) {
        try (Cloud cloud = start(tags -> tags.remove(lacking))) {
            Harness harness = Harness.in(cloud);
            String apply = harness.paste(RESTORE).next().getFirst();
            cloud.policy(
                    harness.paste((isNamed ? apply : RESTORE + " --yes") + " --iam-policy").out());
            harness.paste(apply).mustEnd("done", 0);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "control-plane-a.masters.k8s.mycompany.tld, k8s.mycompany.tld, k8s.io/role/master",
        "a.etcd-main.staging.k8s.mycompany.tld, staging.k8s.mycompany.tld, k8s.io/etcd/main"
    })
    void it_allows_no_snapshot_of_other_data(String name, String cluster, String key) {
        Map<String, String> other = Map.of("Name", name, "KubernetesCluster", cluster, key, "a/a");
        World.Volume any = THREE.volumes().getFirst();
        World.Snapshot snapshot =
                World.Snapshot.of(Worlds.id("snap", name), any, Instant.now()).tags(other);
        try (Cloud cloud = Cloud.start(THREE.plus(snapshot), RestoreFixture.quick());
                Ec2Client ec2 =
                        Ec2Client.builder()
                                .httpClientBuilder(UrlConnectionHttpClient.builder())
                                .region(Region.EU_CENTRAL_1)
                                .credentialsProvider(
                                        () -> AwsBasicCredentials.create("operator", "secret"))
                                .endpointOverride(cloud.endpoint())
                                .build()) {
            cloud.policy(Harness.in(cloud).paste(RESTORE + " --yes --iam-policy").out());
            Tag ofCluster = Tag.builder().key("etcd-ops/cluster").value(Worlds.CLUSTER).build();
            TagSpecification ours =
                    TagSpecification.builder()
                            .resourceType(ResourceType.VOLUME)
                            .tags(ofCluster)
                            .build();
            Ec2Exception denied =
                    assertThrows(
                            Ec2Exception.class,
                            () ->
                                    ec2.createVolume(it ->
                                            it.availabilityZone(any.zone())
                                                    .snapshotId(snapshot.id())
                                                    .tagSpecifications(ours)));
            assertTrue(denied.getMessage().contains(snapshot.id()), denied.getMessage());
        }
    }

    private static Cloud start(Consumer<Map<String, String>> edit) {
        World world = RestoreFixture.nodesGone(THREE);
        for (World.Snapshot each : Worlds.set("dlm", THREE, Instant.now().minusSeconds(600))) {
            Map<String, String> tags = new HashMap<>(THREE.volume(each.volumeId()).tags());
            edit.accept(tags);
            world = world.plus(each.tags(tags));
        }
        for (String member : List.of("a", "b", "c")) {
            world = world.without(Worlds.volumeId(Worlds.CLUSTER, "main", member));
        }
        return Cloud.start(world, RestoreFixture.quick());
    }
}
