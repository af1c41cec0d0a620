package cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import account.Instance;
import account.Snapshot;
import account.SnapshotRecord;
import account.Volume;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import practice.Worlds;
import report.Problem;
import sets.SetFindings;
import sets.SnapshotPlan;
import sets.SnapshotSet;
import sets.SnapshotTags;
import tags.ClusterTags;
import tags.EtcdTag;
import tags.Generation;
import tags.LiveTags;
import tags.Membership;
import tags.ProblemCode;
import tags.VolumeName;

/** Tables of the parts that call nothing: forms of tags and names, versions of kops, and when a set is restorable. */
class TagsAndSetsTablesTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {
        "a/a,b,c | a | a,b,c", "c/c,b,a | c | a,b,c", "a/a | a | a",
        "etcd-1/etcd-1,etcd-2,etcd-3 | etcd-1 | etcd-1,etcd-2,etcd-3",
        "eu-central-1a/eu-central-1a | eu-central-1a | eu-central-1a", "z/a,b,c | z | a,b,c"})
    void an_etcd_tag_has_a_member_and_a_sorted_list(String value, String member, String members) {
        EtcdTag tag = EtcdTag.parse("main", value).orElseThrow();
        assertEquals(member, tag.member());
        assertEquals(members, String.join(",", tag.members()));
        assertEquals(member + "/" + members, tag.value());
        assertEquals(members.contains(member), tag.isListed());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a", "/", "a/", "/a", "a/a,", "a/,a", "a/a,a", "a/a/b", " a/a", "a/a, b", "a/a\n", "//", "a//b"})
    void any_other_etcd_tag_is_malformed(String value) {
        assertEquals(Optional.empty(), EtcdTag.parse("main", value));
    }

    @ParameterizedTest
    @CsvSource({"1.4,PROTOKUBE", "1.8,PROTOKUBE", "1.9,ETCD_MANAGER_BEFORE_1_26", "v1.12.3,ETCD_MANAGER_BEFORE_1_26",
        "1.25.4,ETCD_MANAGER_BEFORE_1_26", "1.26,ETCD_MANAGER", "1.36.2,ETCD_MANAGER", "1.37.0-alpha.1,ETCD_MANAGER",
        "2.0,ETCD_MANAGER"})
    void a_version_of_kops_says_which_readers_there_are(String version, Generation generation) {
        assertEquals(generation, Generation.ofKopsVersion(version));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "1", "latest", "1.x", "1.26x", "-1.26", "1.99999"})
    void any_other_text_is_no_version_of_kops(String version) {
        assertThrows(IllegalArgumentException.class, () -> Generation.ofKopsVersion(version));
    }

    @ParameterizedTest
    @CsvSource({"a.etcd-main.k8s.mycompany.tld,a,main,k8s.mycompany.tld",
        "eu-central-1a.etcd-events.c.tld,eu-central-1a,events,c.tld"})
    void a_volumes_name_has_three_parts(String name, String member, String etcd, String cluster) {
        assertEquals(Optional.of(new VolumeName(member, etcd, cluster)), VolumeName.parse(name));
        assertEquals(name, VolumeName.parse(name).orElseThrow().toString());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a", "retired.a.etcd-main.c.tld", "a.etcd-main", "a.main.c.tld", "master-a.masters.c.tld"})
    void any_other_text_is_no_name_of_an_etcd_volume(String name) {
        assertEquals(Optional.empty(), VolumeName.parse(name));
    }

    @ParameterizedTest
    @CsvSource({"PROTOKUBE,4", "ETCD_MANAGER_BEFORE_1_26,5", "ETCD_MANAGER,6"})
    void each_generation_needs_one_tag_more(Generation generation, int tags) {
        EtcdTag etcd = EtcdTag.parse("events", "b/a,b,c").orElseThrow();
        Map<String, String> required = LiveTags.required(generation, "c.tld", etcd);
        assertEquals(tags, required.size());
        assertEquals("b.etcd-events.c.tld", required.get("Name"));
        assertEquals("b/a,b,c", required.get("k8s.io/etcd/events"));
    }

    /** Snapshots as `member:volume:state:tier:second`, members expected a, b and c. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {
        "a:1:completed:standard:0 b:2:completed:standard:1 c:3:completed:standard:2 | restorable | 2000",
        "a:1:completed:standard:0 b:2:pending:standard:1 c:3:completed:standard:2   | pending    | 2000",
        "a:1:completed:standard:0 b:2:error:standard:1 c:3:completed:standard:2     | failed     | 2000",
        "a:1:completed:standard:0 b:2:error:standard:1 b:2:completed:standard:9 c:3:completed:standard:2 | restorable | 9000",
        "a:1:completed:standard:0 b:2:completed:archive:1 c:3:completed:standard:2  | archived   | 2000",
        "a:1:completed:standard:0 b:2:completed:standard:1                          | incomplete | 1000",
        "a:1:completed:standard:0 a:9:completed:standard:1 b:2:completed:standard:1 c:3:completed:standard:2 | incomplete | 2000",
        "a:1:completed:standard:5 a:1:completed:standard:0 b:2:completed:standard:1 c:3:completed:standard:2 | restorable | 2000",
        "''                                                                         | incomplete | 0"})
    void a_set_is_restorable_when_every_member_has_exactly_one_completed_snapshot(String snapshots, String verdict, long skewMs) {
        SnapshotSet set = set(snapshots);
        assertEquals(verdict, set.verdict().word());
        assertEquals(skewMs, set.skew().toMillis());
    }

    private static SnapshotSet set(String snapshots) {
        List<SnapshotSet.Part> parts = new ArrayList<>();
        int n = 0;
        for (String part : snapshots.isEmpty() ? new String[0] : snapshots.split(" ")) {
            String[] f = part.split(":");
            parts.add(new SnapshotSet.Part(f[0], "z", new Snapshot("snap-" + n++, "vol-" + f[1], f[2], 100,
                    Instant.ofEpochSecond(Long.parseLong(f[4])), 20, false, "", f[3], "1", Map.of())));
        }
        return new SnapshotSet("s", "c.tld", "main", List.of("a", "b", "c"), parts);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            completed | 1  | true  |       | ''
            pending   | 1  | true  |       | ERROR SNAPSHOT_NOT_COMPLETED
            pending   | 1  | false |       | ''
            completed | 10 | true  |       | ''
            completed | 11 | true  |       | WARNING SKEWED_SET
            completed | 11 | true  | PT11S | ''
            completed | 11 | true  | PT10S | ERROR SKEWED_SET
            pending   | 2  | true  | PT1S  | ERROR SNAPSHOT_NOT_COMPLETED, ERROR SKEWED_SET
            """)
    void what_speaks_against_a_set_that_was_just_taken(String state, int skewS, boolean isAwaited, Duration max, String found) {
        SnapshotSet set = set("a:1:completed:standard:0 b:2:" + state + ":standard:1 c:3:completed:standard:" + skewS);
        assertEquals(found, SetFindings.of(List.of(set), isAwaited, Optional.ofNullable(max)).stream()
                .map(p -> p.severity() + " " + p.code()).collect(Collectors.joining(", ")));
    }

    // ---- to which cluster a volume belongs

    private static Volume volume(String id, String... tags) {
        Map<String, String> all = new TreeMap<>();
        Stream.of(tags).forEach(tag -> all.put(tag.split("=", 2)[0], tag.split("=", 2)[1]));
        return new Volume(id, "available", "z", Instant.EPOCH, 20, "gp3", 3000, 125, true, "key", "", List.of(), all);
    }

    private static Instance instance(String... tags) {
        return new Instance("i-1", "running", "z", "/dev/xvda", "1", volume("", tags).tags(), Instant.EPOCH);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {
        "Name=a.etcd-main.c.tld                | true ", "k8s.io/etcd/main=a/a                   | true ",
        "etcd-ops/parked/k8s.io/etcd/main=a/a  | true ", "k8s.io/etcd/=a/a                       | false",
        "KubernetesCluster=c.tld               | false", "etcd-ops/parked/Name=a.etcd-main.c.tld | false",
        "Name=pvc-1                            | false"})
    void an_etcd_volume_has_an_etcd_tag_or_the_name_of_one(String tag, boolean isEtcd) {
        assertEquals(isEtcd, Clusters.isEtcd(volume("vol-1", "KubernetesCluster=c.tld", tag)));
    }

    @ParameterizedTest
    @CsvSource({
        "k8s.io/role/master=1,KubernetesCluster=c.tld,true", "k8s.io/role/control-plane=1,KubernetesCluster=c.tld,true",
        "k8s.io/role/master=1,kubernetes.io/cluster/c.tld=owned,true", "k8s.io/role/node=1,KubernetesCluster=c.tld,false",
        "k8s.io/role/master=1,KubernetesCluster=other.tld,false", "k8s.io/role/master=1,kubernetes.io/cluster/x=owned,false"})
    void a_control_plane_node_has_a_role_and_a_cluster(String role, String cluster, boolean isNode) {
        assertEquals(isNode, ClusterTags.isNodeOf("c.tld", instance(role, cluster)));
    }

    /** The tags of the volume that is asked for, and how many other volumes name the cluster b.tld. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {
        "KubernetesCluster=a.tld kubernetes.io/cluster/a.tld=owned Name=a.etcd-main.b.tld | 9 | a.tld",
        "KubernetesCluster=a.tld Name=a.etcd-main.b.tld                                   | 1 | b.tld",
        "KubernetesCluster=a.tld Name=a.etcd-main.b.tld                                   | 0 | a.tld",
        "KubernetesCluster=b.tld Name=a.etcd-main.a.tld                                   | 0 | a.tld",
        "etcd-ops/parked/KubernetesCluster=a.tld k8s.io/etcd/main=a/a                     | 9 | a.tld"})
    void most_tags_of_a_volume_name_its_cluster_then_most_volumes_then_the_alphabet(String tags, int others, String home) {
        List<Volume> volumes = new ArrayList<>(List.of(volume("vol-1", tags.split(" "))));
        for (int n = 0; n < others; n++) {
            volumes.add(volume("vol-2" + n, "KubernetesCluster=b.tld", "k8s.io/etcd/main=a/a"));
        }
        Clusters clusters = new Clusters(new Facts(volumes, Map.of(), Map.of()));
        assertTrue(clusters.isHome(volumes.get(0), home));
        assertFalse(clusters.isHome(volumes.get(0), home.equals("a.tld") ? "b.tld" : "a.tld"));
        assertFalse(clusters.isHome(volume("vol-elsewhere"), home));
    }

    @Test
    void a_volume_that_names_no_cluster_belongs_to_that_of_its_node() {
        Volume bare = new Volume("vol-1", "in-use", "z", Instant.EPOCH, 20, "gp3", 3000, 125, true, "", "", List.of(
                new Volume.Attachment("i-1", "/dev/xvdu", "attached", Instant.EPOCH)), Map.of("k8s.io/etcd/main", "a/a"));
        Volume nobodys = volume("vol-0", "k8s.io/etcd/main=a/a");
        Clusters clusters = new Clusters(new Facts(List.of(bare, nobodys, volume("vol-2", "Name=pvc")),
                Map.of("i-1", instance("KubernetesCluster=c.tld")), Map.of()));
        assertTrue(clusters.isHome(bare, "c.tld"));
        assertEquals(Set.of("c.tld"), clusters.names());
        assertEquals(List.of(nobodys, bare), clusters.volumes("c.tld"));
        assertEquals(List.of(nobodys), clusters.volumes("other.tld"));
    }

    @Test
    void every_tag_that_names_a_cluster_is_evidence() {
        assertEquals(List.of("a", "b", "c", "d", "e"), ClusterTags.evidence(volume("vol-1", "KubernetesCluster=a",
                "etcd-ops/parked/KubernetesCluster=b", "kubernetes.io/cluster/d=owned", "kubernetes.io/cluster/c=shared",
                "kubernetes.io/cluster/=owned", "Name=m.etcd-main.e")));
    }

    @Test
    void kops_update_finds_a_volume_by_its_name_and_its_cluster_alone() {
        Volume one = volume("vol-1", "Name=a.etcd-main.c", "KubernetesCluster=c");
        Volume twin = volume("vol-2", "Name=a.etcd-main.c", "KubernetesCluster=c", "team=x");
        Volume other = volume("vol-3", "Name=a.etcd-main.c", "KubernetesCluster=d");
        Volume nameless = volume("vol-4", "KubernetesCluster=c");
        Clusters clusters = new Clusters(new Facts(List.of(one, twin, other, nameless, volume("vol-5", "KubernetesCluster=c")),
                Map.of(), Map.of()));
        assertEquals(List.of(true, true, false, false),
                Stream.of(one, twin, other, nameless).map(clusters::isNameTaken).toList());
    }

    // ---- the tags of a snapshot

    @Test
    void a_snapshot_gets_our_record_then_the_live_tags_then_the_others_as_far_as_there_is_room() {
        Map<String, String> tags = new TreeMap<>(Map.of("k8s.io/etcd/main", "a/a,b", "KubernetesCluster", "c.tld",
                "aws:createdBy", "x", "etcd-ops/state", "live", "z", "v".repeat(256)));
        for (int n = 10; n < 50; n++) {
            tags.put("label-" + n, "" + n);
        }
        Volume volume = new Volume("vol-1", "in-use", "zone", Instant.EPOCH, 20, "gp3", 3000, 0, true, "key", "", List.of(),
                tags);
        SnapshotTags made = SnapshotTags.of("s1", "c.tld", new SnapshotPlan.Source(volume, "main", "a", List.of("a", "b"), false));
        assertEquals(46, made.wanted().size()); // EC2 takes 50, and two versions, keep-until and the pruning mark come later
        assertEquals(9, made.dropped()); // of 41 labels, beside 12 tags of the record and 2 live tags
        assertEquals(Map.ofEntries(Map.entry("etcd-ops/set", "s1"), Map.entry("etcd-ops/run", "s1"),
                Map.entry("etcd-ops/cluster", "c.tld"), Map.entry("etcd-ops/etcd", "main"), Map.entry("etcd-ops/member", "a"),
                Map.entry("etcd-ops/members", "a,b"), Map.entry("etcd-ops/zone", "zone"),
                Map.entry("etcd-ops/source-volume", "vol-1"), Map.entry("etcd-ops/volume-type", "gp3"),
                Map.entry("etcd-ops/size-gib", "20"), Map.entry("etcd-ops/iops", "3000"), Map.entry("etcd-ops/kms-key", "key"),
                Map.entry("k8s.io/etcd/main", "a/a,b"), Map.entry("KubernetesCluster", "")),
                made.wanted().entrySet().stream().filter(e -> !e.getKey().startsWith("label-"))
                        .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue)));
        assertEquals(Map.of("etcd-ops/set", "s1"), new SnapshotTags(Map.of("etcd-ops/set", "s1", "a", "b"), List.of())
                .missingFrom(Map.of("etcd-ops/set", "s2", "a", "b")));
        assertEquals(Map.of("etcd-ops/set", "s1", "etcd-ops/run", "s1", "etcd-ops/cluster", "c"), SnapshotTags.common("s1", "c"));
    }

    @Test
    void what_nobody_knows_is_no_tag() {
        Volume volume = new Volume("vol-1", "available", "z", Instant.EPOCH, 1, "standard", 0, 125, false, "", "", List.of(),
                Map.of());
        Map<String, String> wanted = SnapshotTags.of("s", "c", new SnapshotPlan.Source(volume, "main", "", List.of(), false)).wanted();
        assertEquals(Set.of("etcd-ops/set", "etcd-ops/run", "etcd-ops/cluster", "etcd-ops/etcd", "etcd-ops/zone",
                "etcd-ops/source-volume", "etcd-ops/volume-type", "etcd-ops/size-gib", "etcd-ops/throughput", "etcd-ops/at-rest"),
                wanted.keySet());
        assertEquals(Map.of("etcd-ops/etcd-version", "3.5.9"), SnapshotTags.versions("3.5.9", ""));
        assertEquals(Map.of("etcd-ops/kops-version", "v".repeat(256)), SnapshotTags.versions("v".repeat(257), "v".repeat(256)));
    }

    // ---- by whom a member is known

    /** The tags of a volume, and the member of main that each rule takes it for. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {
        "k8s.io/etcd/main=a/a,b                   | a | a | a  | -  | main/a   | true ",
        "k8s.io/etcd/main=z Name=a.etcd-main.c    | z | z | a  | -  | main/z   | false",
        "Name=a.etcd-main.c                       | - | a | a  | -  | /        | false",
        "Name=a.etcd-events.c                     | - | a | -  | -  | /        | false",
        "etcd-ops/parked/k8s.io/etcd/main=a/a     | - | - | -  | a  | main/a   | true ",
        "etcd-ops/parked/Name=a.etcd-main.c       | - | - | -  | a  | main/a   | false",
        "etcd-ops/parked/Name=a.etcd-events.c     | - | - | -  | -  | events/a | false",
        "etcd-ops/etcd=x etcd-ops/member=y        | - | - | -  | -  | x/y      | false"})
    void a_volume_is_said_to_be_a_members(String tags, String claimed, String named, String among, String parked,
                                          String recorded, boolean isOfA) {
        Volume volume = volume("vol-1", tags.split(" "));
        assertEquals(claimed, Membership.claimed(volume, "main").orElse("-"));
        assertEquals(named, Membership.claimedOrNamed(volume, "main").orElse("-"));
        assertEquals(among, Membership.among(List.of("a", "b"), volume, "main").orElse("-"));
        assertEquals(parked, Membership.parked(volume, "main").orElse("-"));
        assertEquals(recorded, Membership.recorded(volume).toString());
        assertEquals(isOfA, Membership.isOfMember(volume, "a"));
    }

    private static Snapshot snapshot(Map<String, String> tags) {
        return new Snapshot("snap-1", "vol-1", "completed", 100, Instant.EPOCH, 20, true, "key", "standard", "1", tags);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"etcd-ops/set=s etcd-ops/run=s etcd-ops/cluster=c | true",
        "etcd-ops/set=s etcd-ops/run=s etcd-ops/cluster=c aws:dlm=x | false", "etcd-ops/set=s etcd-ops/run=t etcd-ops/cluster=c | false",
        "etcd-ops/set=s etcd-ops/run=s | false", "x=y | false"})
    void only_what_snapshot_all_took_is_our_own(String tags, boolean isOwn) {
        Map<String, String> all = Stream.of(tags.split(" ")).map(tag -> tag.split("="))
                .collect(Collectors.toMap(tag -> tag[0], tag -> tag[1]));
        assertEquals(isOwn, SnapshotRecord.isOwn(snapshot(all)));
        all.put("team", "infra");
        Snapshot only = SnapshotRecord.only(snapshot(all));
        assertFalse(only.tags().containsKey("team"));
        assertEquals(snapshot(all).record(), only.record());
    }

    @ParameterizedTest
    @CsvSource({"2026-01-01T00:00:00Z,2026-01-01T00:00:00Z", "2026-03-01T00:00:00Z,2026-02-01T00:00:00Z",
        "yesterday,2026-02-01T00:00:00Z", "'',2026-02-01T00:00:00Z"})
    void a_copy_is_as_old_as_its_data(String recorded, Instant startAt) {
        assertEquals(startAt, SnapshotRecord.startAt(Map.of("etcd-ops/source-start-at", recorded),
                Instant.parse("2026-02-01T00:00:00Z")));
    }

    @ParameterizedTest
    @CsvSource({"20,59,true", "5,59,false", "20,61,false"})
    void a_blank_volume_may_have_been_filled_since(int minutes, int later, boolean isStillBlank) {
        Volume volume = new Volume("vol-1", "in-use", "z", Instant.EPOCH, 20, "gp3", 0, 0, true, "", "", List.of(
                new Volume.Attachment("i-1", "/dev/xvdu", "attached", Instant.EPOCH.minusSeconds(60L * minutes))), Map.of());
        assertEquals(isStillBlank, new Content(Content.Kind.BLANK, "").of(volume, snapshot(Map.of()),
                new Facts(List.of(volume), Map.of(), Map.of()), Instant.EPOCH.plusSeconds(60L * later)).isPresent());
        assertFalse(new Volume.Attachment("i-1", "", "detached", Instant.EPOCH).holds());
    }

    @ParameterizedTest
    @CsvSource({"a,aws_ebs_volume.a-etcd-main-c-tld", "1a,aws_ebs_volume.ebs-1a-etcd-main-c-tld"})
    void terraform_knows_a_volume_by_its_name(String member, String address) {
        assertEquals(address, new VolumeName(member, "main", "c.tld").inTerraform());
    }

    @Test
    void a_change_of_tags_is_undone_in_two_steps() {
        PlannedChange change = new PlannedChange(PlannedChange.Action.TAG, "vol-1", "vol-1", "main", "a", "", Map.of("a", "1"),
                Map.of("a", "2", "b", "3"));
        assertEquals(List.of("UNTAG {b=3} {}", "TAG {a=2} {a=1}"), change.undone().stream()
                .map(c -> c.action() + " " + c.before() + " " + c.after()).toList());
    }

    @Test
    void a_set_without_snapshots_still_lists_each_etcd_cluster() {
        Facts facts = DecisionsTest.facts(Worlds.named("three-masters"));
        SnapshotPlan six = SnapshotPlan.of(new Clusters(facts), QuorumJudgement.judge(facts, Worlds.CLUSTER, Optional.empty(),
                Set.of()), List.of());
        assertEquals(List.of("main", "events"), SnapshotSet.of("s1", QuorumJudgement.judge(facts, Worlds.CLUSTER,
                Optional.empty(), Set.of()), six.standing()).stream().map(SnapshotSet::etcd).toList());
        assertEquals("gone", snapshot(Map.of()).inState("gone").state());
        assertFalse(Problem.note(ProblemCode.TERRAFORM, "").summary().isEmpty());
    }
}
