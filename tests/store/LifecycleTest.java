package store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import practice.Cloud;
import practice.Refusal;
import practice.StateStore;
import practice.World;
import practice.Worlds;

import referee.RefereeEndpoint;

import support.Harness;

import tools.jackson.databind.JsonNode;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.StreamSupport;

/** Rules of a bucket that delete control/ make etcd-manager throw a living cluster away. */
class LifecycleTest {
    private static final String MARKER =
            Worlds.CLUSTER + "/backups/etcd/main/control/etcd-cluster-created";

    private static final String CONTENTS = "{\"timestamp\":1600000000123456789}";
    private static final String AFTER_13_DAYS =
            "<Filter><Prefix></Prefix></Filter><Status>Enabled</Status>"
                    + "<Expiration><Days>13</Days></Expiration>";

    /** The marker was written in a year in which no test runs, so that every date is to come. */
    private static final World WORLD =
            Worlds.named("three-masters")
                    .withoutObjects("s3://my-kops-state/" + MARKER)
                    .plus(
                            new World.StoredObject(
                                    "my-kops-state",
                                    MARKER,
                                    CONTENTS,
                                    Instant.parse("2090-01-01T10:30:00Z")));

    private static Harness.Ran verify(Cloud cloud, String rule) throws Exception {
        RefereeEndpoint.local(cloud.endpoint())
                .s3(
                        "PUT /my-kops-state?lifecycle",
                        "eu-central-1",
                        Map.of(),
                        "<LifecycleConfiguration><Rule><ID>tidy</ID>"
                                + rule
                                + "</Rule></LifecycleConfiguration>");
        return verify(cloud);
    }

    private static Harness.Ran verify(Cloud cloud) {
        return new Harness(cloud.endpoint())
                .verify("--etcd", "main", "--state-store", StateStore.URL);
    }

    private static List<JsonNode> warnings(Harness.Ran ran) {
        return StreamSupport.stream(ran.json().get("problems").spliterator(), false)
                .filter(problem -> problem.get("code").asString().equals("MARKER_EXPIRES"))
                .toList();
    }

    /** Ten buckets, of which four erase a cluster. */
    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    everything after 13 days | 15 January 2090 | Enabled | <Filter><Prefix></Prefix></Filter> | <Expiration><Days>13</Days></Expiration>
                    backups after 89 days | 1 April 2090 | Enabled | <Filter><Prefix>k8s.mycompany.tld/backups/</Prefix></Filter> | <Expiration><Days>89</Days></Expiration>
                    everything on a day, in the old form | 14 January 2090 | Enabled | <Prefix></Prefix> | <Expiration><Date>2090-01-14T00:00:00.000Z</Date></Expiration>
                    small objects of the cluster | 3 January 2090 | Enabled | <Filter><And><Prefix>k8s.</Prefix><ObjectSizeLessThan>1000</ObjectSizeLessThan></And></Filter> | <Expiration><Days>1</Days></Expiration>
                    a rule that is off | '' | Disabled | <Filter><Prefix></Prefix></Filter> | <Expiration><Days>13</Days></Expiration>
                    another cluster | '' | Enabled | <Filter><Prefix>other.mycompany.tld/</Prefix></Filter> | <Expiration><Days>13</Days></Expiration>
                    older versions only | '' | Enabled | <Filter><Prefix></Prefix></Filter> | <NoncurrentVersionExpiration><NoncurrentDays>30</NoncurrentDays></NoncurrentVersionExpiration>
                    objects with a tag | '' | Enabled | <Filter><Tag><Key>temporary</Key><Value>yes</Value></Tag></Filter> | <Expiration><Days>13</Days></Expiration>
                    large objects | '' | Enabled | <Filter><ObjectSizeGreaterThan>1000</ObjectSizeGreaterThan></Filter> | <Expiration><Days>13</Days></Expiration>
                    delete markers without versions | '' | Enabled | <Filter><Prefix></Prefix></Filter> | <Expiration><ExpiredObjectDeleteMarker>true</ExpiredObjectDeleteMarker></Expiration>
                    """)
    void a_rule_that_erases_the_cluster_is_named_with_its_day(
            String name, String day, String status, String filter, String action) throws Exception {
        try (Cloud cloud = Cloud.start(WORLD)) {
            List<JsonNode> warnings =
                    warnings(verify(cloud, filter + "<Status>" + status + "</Status>" + action));
            assertEquals(day.isEmpty() ? 0 : 1, warnings.size(), warnings.toString());
            for (JsonNode warning : warnings) {
                String said = warning.get("summary").asString();
                assertTrue(said.startsWith("On " + day + ", lifecycle rule tidy"), said);
            }
        }
    }

    @Test
    void a_rule_for_tagged_objects_counts_where_the_marker_has_the_tag() throws Exception {
        try (Cloud cloud = Cloud.start(WORLD)) {
            RefereeEndpoint.local(cloud.endpoint())
                    .s3(
                            "PUT /my-kops-state/" + MARKER + "?tagging",
                            "eu-central-1",
                            Map.of(),
                            "<Tagging><TagSet><Tag><Key>temporary</Key><Value>yes</Value></Tag>"
                                    + "</TagSet></Tagging>");
            String rule =
                    "<Filter><Tag><Key>temporary</Key><Value>yes</Value></Tag></Filter>"
                            + "<Status>Enabled</Status><Expiration><Days>13</Days></Expiration>";
            assertEquals(1, warnings(verify(cloud, rule)).size());
        }
    }

    /** Only the owner of a bucket may read its rules. */
    @Test
    void the_expiry_is_found_in_a_versioned_bucket_of_another_account() throws Exception {
        try (Cloud cloud = Cloud.start(WORLD)) {
            cloud.refuse(new Refusal.DeniedAction("s3:GetLifecycleConfiguration"));
            RefereeEndpoint.local(cloud.endpoint())
                    .s3(
                            "PUT /my-kops-state?versioning",
                            "eu-central-1",
                            Map.of(),
                            "<VersioningConfiguration><Status>Enabled</Status>"
                                    + "</VersioningConfiguration>");

            assertEquals(1, warnings(verify(cloud, AFTER_13_DAYS).mustEnd("healthy", 0)).size());
        }
    }

    @Test
    void the_command_that_postpones_the_expiry_keeps_the_time_of_the_creation() throws Exception {
        try (Cloud cloud = Cloud.start(WORLD)) {
            String hint = warnings(verify(cloud, AFTER_13_DAYS)).get(0).get("hint").asString();
            assertTrue(hint.contains("echo '" + CONTENTS + "' | aws s3 cp"), hint);
        }
    }

    @ParameterizedTest
    @CsvSource({"GLACIER, true", "DEEP_ARCHIVE, true", "GLACIER_IR, false", "STANDARD_IA, false"})
    void an_older_backup_that_etcd_manager_cannot_read_is_named(String storage, boolean isNamed)
            throws Exception {
        String backup = MARKER.replaceFirst("control/.*", "2020-01-01T00:00:00Z-000001/");
        try (Cloud cloud = Cloud.start(WORLD)) {
            for (String file : List.of(BackupFiles.DATA, BackupFiles.META)) {
                RefereeEndpoint.local(cloud.endpoint())
                        .s3(
                                "PUT /my-kops-state/" + backup + file,
                                "eu-central-1",
                                Map.of("x-amz-storage-class", storage),
                                "old");
            }
            Harness.Ran ran = verify(cloud).mustEnd("healthy", 0);
            assertEquals(isNamed, ran.warnings().contains("BACKUPS_ARCHIVED"), ran.shown());
        }
    }

    @Test
    void an_unread_marker_fails_the_check_and_hides_nothing_else() {
        String spec = "s3://my-kops-state/" + MARKER.replace("created", "spec");
        try (Cloud cloud = Cloud.start(WORLD.withoutObjects(spec))) {
            String policy =
                    Harness.in(cloud).verify("--state-store", StateStore.URL, "--iam-policy").out();
            cloud.policy(policy.replace("control/*", "control/etcd-cluster-spec"));

            Harness.Ran ran = verify(cloud).mustEnd("unknown", 22);

            assertEquals(Set.of("STORE_UNREAD", "BACKUPS"), Set.copyOf(ran.errors()));
        }
    }
}
