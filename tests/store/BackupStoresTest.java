package store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.StreamSupport;

import cluster.MemberSpec;
import account.VolumeSettings;
import software.amazon.awssdk.services.s3.model.S3Object;
import store.BackupStore.Marker;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import practice.Cloud;
import practice.Fault;
import practice.StateStore;
import practice.World;
import practice.Worlds;
import referee.RefereeEndpoint;
import support.Harness;
import support.Moto;

/** What verify-quorum-volumes reads in etcd-manager's backup stores. */
class BackupStoresTest {
    private static final World THREE = Worlds.named("three-masters");
    private static final String MAIN = StateStore.backups(Worlds.CLUSTER, "main");
    private static final String COMMAND =
            "{\"timestamp\": \"1\", \"restoreBackup\": {\"backup\": \"2026-02-03T09:00:00Z-000001\"}}";

    private static World.StoredObject object(String url, String text) {
        String[] parts = url.substring("s3://".length()).split("/", 2);
        return new World.StoredObject(parts[0], parts[1], text, Instant.EPOCH);
    }

    private static MemberSpec member(String name, String group) {
        return new MemberSpec(name, group, VolumeSettings.UNKNOWN);
    }

    private static Harness.Ran verify(World world, String... args) {
        try (Cloud cloud = Cloud.start(world)) {
            return new Harness(cloud.endpoint()).verify(args);
        }
    }

    /** The problems that come from the stores, each with the etcd cluster that it is about. */
    private static List<String> ofStores(Harness.Ran ran) {
        return StreamSupport.stream(ran.json().get("problems").spliterator(), false)
                .map(p -> p.get("severity").asString() + " " + p.get("code").asString() + " " + p.get("resource").asString())
                .filter(p -> p.matches(".* (MARKER_(EMPTY|MISSING)|COMMAND_WAITING|BACKUPS|NEWEST_WAY_BACK|STORE_UNREAD) .*"))
                .toList();
    }

    @Test
    void a_healthy_cluster_has_a_note_for_each_store_and_a_warning_where_backups_have_stopped() {
        String now = MAIN + "/" + Instant.now().truncatedTo(ChronoUnit.SECONDS) + "-000002/";
        World fresh = THREE.plus(object(now + "_etcd_backup.meta", "{}")).plus(object(now + "etcd.backup.gz", StateStore.BACKUP));
        assertEquals(List.of("note BACKUPS main", "warning BACKUPS events"),
                ofStores(verify(fresh, "--state-store", StateStore.URL).mustEnd("healthy", 0)));
        Harness.Ran ran = verify(THREE, "--state-store", StateStore.URL).mustEnd("healthy", 0);
        assertTrue(ran.out().contains(MAIN + " has 1 backup, the latest is 2026-02-03T09:00:00Z-000001, "), ran.out());
        assertTrue(ran.out().contains("the spec requires 3 members on etcd 3.5.31"), ran.out());
    }

    @Test
    void a_missing_marker_and_a_waiting_command_put_the_data_at_risk() {
        World world = THREE.withoutObjects(MAIN + "/control/etcd-cluster-created")
                .plus(object(StateStore.backups(Worlds.CLUSTER, "events") + "/control/2026-02-04T00:00:00Z-000000/_command.json",
                        COMMAND));
        Harness.Ran ran = verify(world, "--state-store", StateStore.URL).mustEnd("at_risk", 21);
        assertTrue(ofStores(ran).containsAll(List.of("error MARKER_MISSING main", "error COMMAND_WAITING events")),
                ran.out());
        assertTrue(ran.out().contains("\"ETCD=events sh runbooks/commands.sh cancel_restore 2026-02-03T09:00:00Z-000001\""), ran.out());
    }

    /** etcd-manager then does nothing at all, and no data is thrown away. So a restore is warned, and not refused. */
    @Test
    void an_empty_marker_blocks_etcd_manager_and_costs_no_data() {
        String marker = "control/etcd-cluster-created";
        Harness.Ran ran = verify(THREE.plus(object(MAIN + "/" + marker, "")), "--state-store", StateStore.URL);
        assertEquals(List.of("error MARKER_EMPTY main", "warning BACKUPS main", "warning BACKUPS events"), ofStores(ran));
        try (Cloud cloud = Cloud.start(Worlds.named("quorum-lost").plus(object(MAIN + "/" + marker, "")))) {
            Harness.Ran planned = new Harness(cloud.endpoint()).restoreVolume("--cluster", Worlds.CLUSTER, "--set", "night-1",
                    "--state-store", StateStore.URL).mustEnd("planned", 0);
            assertTrue(ofStores(planned).contains("warning MARKER_EMPTY main"), planned.out());
        }
    }

    @Test
    void the_store_that_the_clusters_spec_names_is_read() {
        World.StoredObject spec = THREE.objects().stream().filter(o -> o.key().endsWith("cluster-completed.spec")).findFirst()
                .orElseThrow();
        World world = THREE.plus(object(spec.url(), spec.text().replace(MAIN, "s3://other-bucket/etcd")),
                object("s3://other-bucket/etcd/control/etcd-cluster-created", "{}"));
        Harness.Ran ran = verify(world, "--state-store", StateStore.URL).mustEnd("at_risk", 21);
        assertTrue(ran.out().contains("s3://other-bucket/etcd has no backups; no spec"), ran.out());
    }

    /**
     * With a configBase, kops keeps only the spec that people edit in the state store. Until 1.21 the other spec had another name.
     */
    @ParameterizedTest
    @ValueSource(strings = {"cluster-completed.spec", "cluster.spec", "none"})
    void the_backups_lie_below_the_configBase_of_the_cluster(String completed) {
        String folder = StateStore.URL + "/" + Worlds.CLUSTER;
        String base = "s3://other-bucket/clusters/one";
        String spec = "spec:\n  configBase: " + base + "\n";
        World world = THREE.withoutObjects(folder + "/").plus(object(folder + "/config", spec),
                object(base + "/" + completed, spec + "  etcdClusters:\n  - etcdMembers:\n    - name: a\n    name: main\n"),
                object(base + "/backups/etcd/main/control/etcd-cluster-created", "{}"),
                object(base + "/backups/etcd/events/control/etcd-cluster-created", "{}"));
        Harness.Ran ran = verify(world, "--state-store", StateStore.URL);
        List<String> withoutSpec = List.of("error BACKUPS main", "error BACKUPS events");
        assertEquals(List.of("note BACKUPS main", "note BACKUPS events"),
                ofStores(ran).stream().filter(problem -> !withoutSpec.contains(problem)).toList());
        assertTrue(ran.out().contains(base + "/backups/etcd/main has no backups"), ran.out());
    }

    @Test
    void a_store_that_cannot_be_read_or_is_missing_makes_the_result_unknown() {
        try (Cloud cloud = Cloud.start(THREE)) {
            cloud.fault(Fault.next("ListObjectsV2", Fault.Kind.DENIED));
            Harness.Ran denied = new Harness(cloud.endpoint()).verify("--state-store", StateStore.URL).mustEnd("unknown", 22);
            assertEquals(List.of("error STORE_UNREAD " + MAIN, "warning BACKUPS events"), ofStores(denied));
            assertTrue(denied.out().contains("AccessDenied"), denied.out());
            Harness.Ran none = new Harness(cloud.endpoint()).verify("--state-store", "s3://no-such-bucket");
            assertEquals(List.of("error STORE_UNREAD s3://no-such-bucket"), ofStores(none.mustEnd("unknown", 22)));
        }
    }

    @Test
    void the_variable_of_kops_names_the_store_too_and_without_it_nobody_asks_S3() {
        try (Cloud cloud = Cloud.start(THREE)) {
            Harness harness = new Harness(cloud.endpoint());
            assertEquals(List.of(), ofStores(harness.verify()));
            assertFalse(cloud.journal().stream().anyMatch(r -> r.parameters().containsKey("Bucket")));
            assertEquals(2, ofStores(harness.with(Map.of("KOPS_STATE_STORE", "s3://my-kops-state/")).verify()).size());
            assertEquals(List.of("error STORE_UNREAD KOPS_STATE_STORE"),
                    ofStores(harness.with(Map.of("KOPS_STATE_STORE", "gs://my-kops-state")).verify()));
        }
        assertEquals(2, verify(THREE, "--state-store", "my-kops-state").code());
    }

    @ParameterizedTest
    @CsvSource({"true, false, MARKER_MISSING, 'echo ''{\"timestamp\":1}'' | aws s3 cp - '",
            "false, true, COMMAND_WAITING, sh runbooks/commands.sh cancel_restore 2026-"})
    void a_restore_is_refused_while_the_store_would_cost_its_data(boolean unmarked, boolean waiting, String code, String help) {
        World lost = Worlds.named("quorum-lost");
        lost = unmarked ? lost.withoutObjects(MAIN + "/control/etcd-cluster-created") : lost;
        lost = waiting ? lost.plus(object(MAIN + "/control/2026-02-04T00:00:00Z-000000/_command.json", COMMAND)) : lost;
        try (Cloud cloud = Cloud.start(lost)) {
            String[] restore = {"--cluster", Worlds.CLUSTER, "--set", "night-1", "--yes", "--state-store", StateStore.URL};
            Harness.Ran ran = new Harness(cloud.endpoint()).restoreVolume(restore).mustEnd("refused", 20);
            assertEquals(List.of(code + " main"), ran.refusals());
            List<String> lines = ran.errLines();
            assertTrue(lines.get(lines.size() - 1).startsWith("Try: " + help), ran.err());
            assertEquals(List.of(), cloud.journal().stream().map(Cloud.Request::action).filter(a -> a.startsWith("Create"))
                    .toList());
        }
    }

    @Test
    void without_a_state_store_the_plan_shows_what_was_not_checked() {
        try (Cloud cloud = Cloud.start(Worlds.named("quorum-lost"))) {
            Harness harness = new Harness(cloud.endpoint());
            String plan = harness.restoreVolume("--cluster", Worlds.CLUSTER, "-o", "table").out();
            assertTrue(plan.contains("etcd-cluster-created"), plan);
            assertFalse(harness.restoreVolume("--cluster", Worlds.CLUSTER, "--state-store", StateStore.URL).out().contains("BACKUP_STORE"));
        }
    }

    /** The tag of a snapshot could be anybody's, and the version stands in a command line. */
    @ParameterizedTest
    @CsvSource({"3.4.13, true", "3.4$(reboot), false"})
    void a_restore_says_that_its_data_is_of_another_version_than_the_spec(String version, boolean isSaid) {
        World lost = Worlds.named("quorum-lost");
        for (World.Snapshot snapshot : lost.snapshots()) {
            lost = lost.withoutSnapshot(snapshot.id()).plus(snapshot.tag("etcd-ops/etcd-version", version));
        }
        try (Cloud cloud = Cloud.start(lost)) {
            Harness.Ran ran = new Harness(cloud.endpoint()).restoreVolume("--cluster", Worlds.CLUSTER, "--set", "night-1",
                    "--state-store", StateStore.URL).mustEnd("planned", 0);
            assertEquals(isSaid, ran.texts("problems", "code").contains("OTHER_VERSION"), ran.out());
            assertFalse(ran.out().contains("configure-cluster"), ran.out());
        }
    }

    /** etcd 3.4 lists its members without a leader, so a lone member is backed up too. */
    @ParameterizedTest
    @CsvSource({"3.5.0, true", "3.6.12, true", "3.10.1, true", "3.4.23, false", "2.2.1, false", "'', false"})
    void a_backup_of_etcd_3_5_or_newer_shows_that_a_quorum_served(String version, boolean isShown) {
        BackupStore store = new BackupStore("main", "s3://b", Marker.WRITTEN, MarkerFile.UNDATED, 3, version, List.of(),
                List.of("2026-11-21T10:00:00Z-000001", "2026-11-21T10:15:00Z-000002"), Map.of());
        assertEquals(isShown ? Map.of("main", Instant.parse("2026-11-21T10:15:00Z")) : Map.of(),
                BackupStore.served(List.of(store)));
    }

    @Test
    void a_lost_quorum_has_its_newest_way_back_named() {
        Harness.Ran ran = verify(Worlds.named("quorum-lost"), "--state-store", StateStore.URL).mustEnd("lost", 20);
        assertTrue(ofStores(ran).contains("note NEWEST_WAY_BACK main"), ran.out());
    }

    @Test
    @Tag("slow")
    void moto_answers_like_the_practice_cloud() throws Exception {
        try (Moto moto = Moto.start()) {
            moto.fill(THREE);
            RefereeEndpoint s3 = RefereeEndpoint.local(moto.endpoint());
            s3.s3("PUT /my-kops-state", "us-east-1", Map.of(), "");
            for (World.StoredObject object : THREE.objects()) {
                s3.s3("PUT /my-kops-state/" + object.key().replace(":", "%3A"), "us-east-1", Map.of(), object.text());
            }
            Harness.Ran ran = new Harness(moto.endpoint()).verify("--state-store", StateStore.URL).mustEnd("healthy", 0);
            assertEquals(List.of("warning BACKUPS main", "warning BACKUPS events"), ofStores(ran));
            assertTrue(ran.out().contains("has 1 backup, the latest is 2026-02-03T09:00:00Z-000001"), ran.out());
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            b  | 10:00 | 10:30 | the volume of member b, if that member was up until quorum was lost. \
            Otherwise it is snapshot set night-1, 30 min old
            b  |       |       | the volume of member b, if that member was up until quorum was lost
               | 10:00 | 10:30 | snapshot set night-1, 30 min old
               | 10:45 | 10:30 | S3 backup 2026-11-21T10:45:00Z-000001, 15 min old
               |       | 10:30 | snapshot set night-1, 30 min old
               | 10:00 |       | S3 backup 2026-11-21T10:00:00Z-000001, 60 min old
            """)
    void the_newest_way_back(String survivor, String backup, String set, String way) {
        BackupStore store = new BackupStore("main", "s3://b", Marker.WRITTEN, MarkerFile.UNDATED, 3, "3.5.31", List.of(),
                Optional.ofNullable(backup).map(at -> List.of("2026-11-21T" + at + ":00Z-000001")).orElse(List.of()), Map.of());
        assertEquals("the most recent recovery option is " + way, BackupFindings.newestWay(store, Optional.ofNullable(survivor),
                Optional.ofNullable(set).map(s -> "night-1"),
                Optional.ofNullable(set).map(at -> Instant.parse("2026-11-21T" + at + ":00Z")),
                Instant.parse("2026-11-21T11:00:00Z")).orElseThrow().summary());
    }

    /** Both forms are etcd-manager's: protojson puts one or two spaces after a colon, and older versions none. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {"memberCount":3,"etcdVersion":"3.2.24"}             | 3 | 3.2.24
            {  "memberCount":  5,  "etcdVersion":  "3.6.12"  }   | 5 | 3.6.12
            {}                                                   | 0 | ''
            """)
    void a_spec_is_read(String json, int members, String version) {
        BackupStore store = storeWith(Map.of("control/etcd-cluster-spec", 1L), json);
        assertEquals(members + " " + version, store.members() + " " + store.version());
    }

    @Test
    void a_backup_counts_once_its_description_is_written() {
        Map<String, Long> sizes = new TreeMap<>(Map.of("2026-11-21T10:00:00Z-000001/_etcd_backup.meta", 9L,
                "2026-11-21T10:00:00Z-000001/etcd.backup.gz", 9L, "2026-11-21T10:15:00Z-000002/etcd.backup.gz", 9L));
        assertEquals(List.of("2026-11-21T10:00:00Z-000001"), storeWith(sizes, "").backups());
    }

    /** etcd-manager leaves backups with other names alone, and people keep such ones. */
    @Test
    void the_newest_backup_is_the_one_with_the_latest_time() {
        String kept = "0-kept-2026-11-21T10:15:00Z-000002";
        Map<String, Long> sizes = new TreeMap<>();
        for (String name : List.of("before-the-upgrade", "2026-11-21T10:00:00Z-000001", kept)) {
            sizes.put(name + "/_etcd_backup.meta", 9L);
        }
        BackupStore store = storeWith(sizes, "");
        assertEquals(Optional.of(kept), store.newest());
        assertEquals(Optional.of(Instant.parse("2026-11-21T10:15:00Z")), store.newestAt());
    }

    private static ClusterSpec spec(String yaml) {
        return ClusterSpec.parse(yaml.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void the_spec_of_a_cluster_names_the_backup_store_of_each_etcd_cluster() {
        assertEquals(Map.of("main", "s3://x/main", "events", "s3://x/events"), spec("""
                spec:
                  api:
                    name: no
                  etcdClusters:
                  - backups:
                      backupStore: s3://x/main
                    etcdMembers:
                    - instanceGroup: control-plane-a
                      name: a
                    name: main
                  - etcdMembers:
                    - name: a
                    name: cilium
                  - name: events
                    backups:
                      backupStore: "s3://x/events"
                  iam:
                    name: no
                """).backupStores());
        assertEquals(Map.of(), spec("spec:").backupStores());
    }

    @Test
    void the_spec_names_the_members_of_each_etcd_cluster() {
        MemberSpec encrypted = new MemberSpec("a", "", VolumeSettings.UNKNOWN, Optional.of(true), "");
        assertEquals(Map.of("main", List.of(encrypted, member("b", "master-b")), "events", List.of(member("c", ""))),
                spec("""
                spec:
                  etcdClusters:
                  - cpuRequest: 200m
                    etcdMembers:
                    - encryptedVolume: true
                      name: a
                    - name: "b"
                      instanceGroup: master-b
                    manager:
                      env:
                      - name: ETCD_LISTEN_METRICS_URLS
                        value: http://0.0.0.0:8081
                    name: main
                  - name: events
                    etcdMembers:
                    - name: c
                  iam:
                    name: x
                """).members());
        assertEquals(Map.of(), spec("spec:").members());
    }

    private static BackupStore storeWith(Map<String, Long> sizes, String controlFile) {
        Map<String, S3Object> listing = new TreeMap<>();
        sizes.forEach((name, size) -> listing.put(name, S3Object.builder().size(size).build()));
        return BackupStore.ofFiles("main", "s3://b", listing, name -> ControlFile.parse(controlFile), name -> MarkerFile.UNDATED);
    }
}
