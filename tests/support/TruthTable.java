package support;

import static cluster.Verdict.AMBIGUOUS;
import static cluster.Verdict.AT_RISK;
import static cluster.Verdict.DEGRADED;
import static cluster.Verdict.HEALTHY;
import static cluster.Verdict.LOST;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

import practice.World;
import practice.Worlds;

/**
 * One defect of a kops cluster at a time: what verify-quorum-volumes must say about it, and what fix-tags must do about it.
 * The decisions are held against every row. Rows of each kind also go through the practice cloud, and through moto, an EC2 that
 * this project did not write.
 */
public final class TruthTable {
    public static final String C = Worlds.CLUSTER;
    public static final String MASTER = "k8s.io/role/master";
    static final String CONTROL_PLANE = "k8s.io/role/control-plane";
    private static final String OWNED = "kubernetes.io/cluster/" + C;
    private static final String ETCD_MAIN = "k8s.io/etcd/main";
    private static final Instant SNAPSHOTTED = Instant.parse("2026-10-01T02:00:00Z");
    private static final Instant RESTORED = SNAPSHOTTED.plusSeconds(3600);
    private static final Instant MADE_BLANK = SNAPSHOTTED.plusSeconds(7200);
    /** The rows have fixed dates. At this time, their replaced volumes are still new. */
    public static final Instant NOW = MADE_BLANK.plusSeconds(86_400);

    private final List<TruthTableRow> rows = new ArrayList<>();
    private final World three = Worlds.named("three-masters");

    public static List<TruthTableRow> rows() {
        TruthTable table = new TruthTable();
        table.soundAccounts();
        table.wrongTags();
        table.wrongEtcdTags();
        table.missingVolumes();
        table.wrongPlaces();
        table.duplicates();
        table.duplicatesOfOneReader();
        table.wrongSnapshots();
        table.restored();
        table.refilled();
        table.madeAnew();
        table.goneOn();
        table.refilledFromS3();
        table.hoarded();
        table.troubled();
        table.atRisk();
        table.removedMembers();
        table.knownByTheirSnapshots();
        return table.rows;
    }

    public static Stream<TruthTableRow> stream() {
        return rows().stream();
    }

    /**
     * Those of the rows that are the first to show a verdict, a reason, an option or an end of fix-tags. Every row is held
     * against the decisions alone. These show that a command tells the decisions what EC2 says, and then says what they decide.
     */
    public static Stream<TruthTableRow> ofEachKind(Stream<TruthTableRow> rows) {
        Set<String> shown = new HashSet<>();
        return rows.filter(row -> shown.addAll(row.kinds()));
    }

    public static TruthTableRow row(String name) {
        return stream().filter(r -> r.name().equals(name)).findFirst().orElseThrow(
                () -> new IllegalArgumentException("the truth table has no row named " + name));
    }

    public static String vol(String etcd, String member) {
        return Worlds.volumeId(C, etcd, member);
    }

    private TruthTableRow row(String name, World world) {
        TruthTableRow row = new TruthTableRow(name, world);
        rows.add(row);
        return row;
    }

    /** Three masters, of which main c is changed. */
    private World mainC(UnaryOperator<World.Volume> edit) {
        return three.withVolume(vol("main", "c"), edit);
    }

    /** Only main c is affected, so main still has its quorum. */
    private TruthTableRow mainCDegraded(String name, UnaryOperator<World.Volume> edit) {
        return row(name, mainC(edit)).main(DEGRADED).events(HEALTHY).exits(21);
    }

    private TruthTableRow healthy(String name, World world) {
        return row(name, world).main(HEALTHY).events(HEALTHY).exits(0);
    }

    private void soundAccounts() {
        healthy("three masters hold their volumes", three).saysNothing().unchangedByFixTags();
        healthy("a single master holds its volumes", Worlds.named("single-master")).saysNothing().unchangedByFixTags();
        healthy("five masters stand two to a zone", Worlds.named("five-masters")).saysNothing().unchangedByFixTags();
        healthy("cilium and leases have etcd clusters too", Worlds.named("cilium-and-leases"))
                .saysNothing().unchangedByFixTags();
        healthy("kops 1.8 wrote four tags", Worlds.named("kops-1.8")).saysNothing().unchangedByFixTags();
        row("kops 1.8 wrote four tags, kops 1.26 reads them", Worlds.named("kops-1.8")).args("--kops-version", "1.26")
                .main(AT_RISK).events(AT_RISK).exits(21)
                .says(
                        Stream.of("a", "b", "c").map(m -> m + " out: TAG_MISSING:" + CONTROL_PLANE + ", TAG_MISSING:" + OWNED)
                                .toArray(String[]::new)).fixedBy(6);
        healthy("kops 1.9 wrote five tags", kops19()).saysNothing().unchangedByFixTags();
        row("kops 1.26 reads the five tags of kops 1.9", kops19()).args("--kops-version", "1.26")
                .main(AT_RISK).events(AT_RISK).exits(21)
                .says("a out: TAG_MISSING:" + CONTROL_PLANE, "b out: TAG_MISSING:" + CONTROL_PLANE,
                        "c out: TAG_MISSING:" + CONTROL_PLANE).fixedBy(6);
        healthy("other volumes and another cluster stand beside the cluster", Worlds.named("with-noise"))
                .askedAboutOneCluster().saysNothing().unchangedByFixTags();
        healthy("no node holds any volume", Worlds.named("nodes-gone")).saysNothing().unchangedByFixTags();
        healthy("three members stand in one zone", Worlds.kops(C, "eu-central-1", Worlds.TagSet.KOPS_1_26,
                List.of("main", "events"), zones(Map.of("etcd-1", "a", "etcd-2", "a", "etcd-3", "a"))))
                .saysNothing().unchangedByFixTags();
        row("kops 1.4 wrote only main", mainOnly(Map.of("eu-central-1a", "a"))).main(HEALTHY).noEvents().exits(0)
                .saysNothing().unchangedByFixTags();
    }

    private void wrongTags() {
        mainCDegraded("T1 tag KubernetesCluster is missing", v -> v.untag("KubernetesCluster"))
                .says("c out: TAG_MISSING:KubernetesCluster").fixedBy(1);
        mainCDegraded("T1 tag KubernetesCluster is wrong", v -> v.tag("KubernetesCluster", "x.tld"))
                .says("c out: TAG_WRONG_VALUE:KubernetesCluster").fixedBy(1);
        row("T1 tag KubernetesCluster is wrong where only the Name speaks against", Worlds.named("kops-1.8")
                .withVolume(vol("main", "c"), v -> v.tag("KubernetesCluster", "x.tld")))
                .main(DEGRADED).events(HEALTHY).exits(21).says("c out: TAG_WRONG_VALUE:KubernetesCluster").fixedBy(1);
        mainCDegraded("T2 tag Name is missing", v -> v.untag("Name"))
                .says("c out: TAG_MISSING:Name").fixedBy(1);
        mainCDegraded("T2 tag Name is wrong", v -> v.tag("Name", "old-" + v.tags().get("Name")))
                .says("c out: TAG_WRONG_VALUE:Name").fixedBy(1);
        mainCDegraded("T3 tag role/master is missing", v -> v.untag(MASTER))
                .says("c out: TAG_MISSING:" + MASTER).fixedBy(1);
        mainCDegraded("T3b tag role/master is not 1", v -> v.tag(MASTER, "true"))
                .says("c out: TAG_WRONG_VALUE:" + MASTER).fixedBy(1);
        mainCDegraded("T4 tag role/control-plane is missing", v -> v.untag(CONTROL_PLANE))
                .says("c out: TAG_MISSING:" + CONTROL_PLANE).fixedBy(1);
        mainCDegraded("T4 tag role/control-plane is not 1", v -> v.tag(CONTROL_PLANE, ""))
                .says("c out: TAG_WRONG_VALUE:" + CONTROL_PLANE).fixedBy(1);
        mainCDegraded("T5 the cluster tag is missing", v -> v.untag(OWNED))
                .says("c out: TAG_MISSING:" + OWNED).fixedBy(1);
        mainCDegraded("T5 the cluster tag says shared", v -> v.tag(OWNED, "shared"))
                .says("c out: TAG_WRONG_VALUE:" + OWNED).fixedBy(1);
        mainCDegraded("T18 the tags name another cluster too", v -> v.tag("kubernetes.io/cluster/other.tld", "owned"))
                .says("c out: FOREIGN_CLUSTER").fixRefused("FOREIGN_CLUSTER");
        healthy("T29 a tag of somebody else stands there too", mainC(v -> v.tag("team", "infra")))
                .saysNothing().unchangedByFixTags();
    }

    private void wrongEtcdTags() {
        mainCDegraded("T6 the etcd tag is missing", v -> v.untag(ETCD_MAIN))
                .says("c out: NO_VOLUME", "beside: TAG_MISSING:" + ETCD_MAIN).fixedBy(1);
        mainCDegraded("T6 the etcd tag's key is mistyped", v -> v.untag(ETCD_MAIN).tag("k8s.io/etcd/mian", "c/a,b,c"))
                .says("c out: NO_VOLUME", "beside: TAG_MISSING:" + ETCD_MAIN).fixedBy(2);
        mainCDegraded("T6 the etcd tag's key has a capital letter",
                v -> v.untag(ETCD_MAIN).tag("k8s.io/Etcd/main", "c/a,b,c"))
                .says("c out: NO_VOLUME", "beside: TAG_MISSING:" + ETCD_MAIN).fixedBy(1);
        mainCDegraded("T7 the etcd tag is empty", v -> v.tag(ETCD_MAIN, ""))
                .says("c out: NO_VOLUME", "beside: ETCD_TAG_MALFORMED:" + ETCD_MAIN).fixedBy(1);
        mainCDegraded("T8 the etcd tag has no slash", v -> v.tag(ETCD_MAIN, "c"))
                .says("c out: ETCD_TAG_MALFORMED:" + ETCD_MAIN).fixedBy(1);
        mainCDegraded("the etcd tag has two slashes", v -> v.tag(ETCD_MAIN, "c/a/b"))
                .says("c out: ETCD_TAG_MALFORMED:" + ETCD_MAIN).fixedBy(1);
        mainCDegraded("the etcd tag has a space", v -> v.tag(ETCD_MAIN, "c/a, b, c"))
                .says("c out: ETCD_TAG_MALFORMED:" + ETCD_MAIN).fixedBy(1);
        mainCDegraded("T9 the etcd tag names a member that its list lacks", v -> v.tag(ETCD_MAIN, "z/a,b,c"))
                .says("c out: NO_VOLUME", "beside: MEMBER_NOT_IN_LIST:" + ETCD_MAIN).fixedBy(1);
        mainCDegraded("T12 the etcd tag names the zone, not the member",
                v -> v.tag(ETCD_MAIN, "eu-central-1c/eu-central-1c"))
                .says("c out: NO_VOLUME", "beside: MEMBER_NOT_IN_LIST:" + ETCD_MAIN).fixedBy(1);
        healthy("T11 the etcd tag has an old list and the right member", mainC(v -> v.tag(ETCD_MAIN, "c/c")))
                .says("c: MEMBER_LIST_DISAGREES:" + ETCD_MAIN).fixedBy(1);
        row("T11 protokube reads an old list",
                Worlds.named("kops-1.8").withVolume(vol("main", "c"), v -> v.tag(ETCD_MAIN, "c/c")))
                .main(DEGRADED).events(HEALTHY).exits(21).says("c out: MEMBER_LIST_DISAGREES:" + ETCD_MAIN).fixedBy(1);
        row("three volumes have three lists, none has the majority",
                mainC(v -> v.tag(ETCD_MAIN, "c/b,c")).withVolume(vol("main", "b"), v -> v.tag(ETCD_MAIN, "b/b")))
                .main(AMBIGUOUS).events(HEALTHY).exits(20)
                .says("a: MEMBER_LIST_DISAGREES:" + ETCD_MAIN, "b: MEMBER_LIST_DISAGREES:" + ETCD_MAIN,
                        "c: MEMBER_LIST_DISAGREES:" + ETCD_MAIN).fixRefused("MEMBER_LIST_DISAGREES");
        row("two volumes have two lists, neither has the majority",
                three.without(vol("main", "c")).withVolume(vol("main", "b"), v -> v.tag(ETCD_MAIN, "b/b")))
                .main(AMBIGUOUS).events(HEALTHY).exits(20)
                .says("a: MEMBER_LIST_DISAGREES:" + ETCD_MAIN, "b: MEMBER_LIST_DISAGREES:" + ETCD_MAIN, "c out: NO_VOLUME")
                .fixRefused("MEMBER_LIST_DISAGREES");
        row("T20 one volume has both etcd tags", mainC(v -> v.tag("k8s.io/etcd/events", "c/a,b,c")))
                .main(DEGRADED).events(AMBIGUOUS).exits(20).says("c out: TWO_ETCD_TAGS").fixedBy(1);
    }

    private void missingVolumes() {
        row("one volume of main is gone", Worlds.named("one-volume-gone")).main(DEGRADED).events(HEALTHY).exits(21)
                .says("c out: NO_VOLUME").unchangedByFixTags();
        row("two volumes of main are gone", Worlds.named("two-volumes-gone")).main(LOST).events(HEALTHY).exits(20)
                .says("b out: NO_VOLUME", "c out: NO_VOLUME").unchangedByFixTags();
        row("all volumes of main are gone", Worlds.named("two-volumes-gone").without(vol("main", "a")))
                .main(LOST).events(HEALTHY).exits(20).says("a out: NO_VOLUME", "b out: NO_VOLUME", "c out: NO_VOLUME")
                .unchangedByFixTags();
        World noEvents = three.plus(Worlds.set("s1", three, SNAPSHOTTED));
        for (String member : List.of("a", "b", "c")) {
            noEvents = noEvents.without(vol("events", member));
        }
        row("all volumes of events are gone, and a set was taken of them", noEvents).main(HEALTHY).events(LOST).exits(20)
                .saysNothing().unchangedByFixTags();
        row("all volumes of events are gone, and a set was taken since", noEvents.plus(Worlds.set("s2", noEvents, SNAPSHOTTED.plusSeconds(900))))
                .main(HEALTHY).events(LOST).exits(20).saysNothing().unchangedByFixTags();
        mainCDegraded("a volume is retired and no other is in its place", TruthTable::retired)
                .says("c out: NO_VOLUME", "beside: RETIRED").unchangedByFixTags();
    }

    private void wrongPlaces() {
        mainCDegraded("T13 a detached volume is in the wrong zone", v -> v.detached().zone("eu-central-1a"))
                .says("c out: WRONG_ZONE").unchangedByFixTags();
        row("T13 a detached volume is in the wrong zone, which only the members' names can tell", allDetached(
                mainOnly(Map.of("a", "a", "b", "b", "c", "c"))).withVolume(vol("main", "c"), v -> v.zone("eu-central-1a")))
                .main(DEGRADED).noEvents().exits(21).says("c out: WRONG_ZONE").unchangedByFixTags();
        World most = Worlds.named("cilium-and-leases");
        for (String etcd : List.of("main", "cilium", "leases")) {
            most = most.withVolume(vol(etcd, "c"), v -> v.detached().zone("eu-central-1a"));
        }
        row("most volumes of a member are in another zone than the node that holds one", most)
                .main(DEGRADED).events(HEALTHY).exits(21).says("c out: WRONG_ZONE").unchangedByFixTags();
        mainCDegraded("T22 a volume is still being created", v -> v.detached().state("creating")).onlyInPracticeCloud()
                .says("c out: NOT_READY").unchangedByFixTags();
        mainCDegraded("T22 a volume is in error", v -> v.detached().state("error")).onlyInPracticeCloud()
                .says("c out: NOT_READY, VOLUME_UNUSABLE").unchangedByFixTags();
        row("T23 a volume is attached to a rescue instance", withRescueInstance().withVolume(vol("main", "c"),
                v -> v.attachedTo(Worlds.id("i", "rescue")))).main(DEGRADED).events(HEALTHY).exits(21)
                .says("c out: FOREIGN_ATTACHMENT").unchangedByFixTags();
        row("two volumes are attached to a stopped node", three.withInstance(Worlds.instanceId(C, "c"), i -> i.state("stopped")))
                .main(HEALTHY).events(HEALTHY).exits(0).says().unchangedByFixTags();
    }

    private void duplicates() {
        World.Volume copyOfMainA = three.volume(vol("main", "a")).id(Worlds.id("vol", "duplicate"));
        row("T14 an old duplicate is attached elsewhere",
                withRescueInstance().plus(copyOfMainA.attachedTo(Worlds.id("i", "rescue"))))
                .main(AMBIGUOUS).events(HEALTHY).exits(20)
                .says("a out: DUPLICATE_MEMBER, DUPLICATE_NAME, WRONG_ZONE, FOREIGN_ATTACHMENT").fixRefused("DUPLICATE_MEMBER");
        row("T15 an old duplicate is detached", Worlds.named("duplicate-volume"))
                .main(AMBIGUOUS).events(HEALTHY).exits(20).says("a out: DUPLICATE_MEMBER, DUPLICATE_NAME")
                .fixRefused("DUPLICATE_MEMBER");
        row("a duplicate is in another zone", three.plus(copyOfMainA.detached().zone("eu-central-1b")))
                .main(AMBIGUOUS).events(HEALTHY).exits(20).says("a out: DUPLICATE_MEMBER, DUPLICATE_NAME, WRONG_ZONE")
                .fixRefused("DUPLICATE_MEMBER");
        healthy("the duplicate is being deleted", three.plus(copyOfMainA.detached().state("deleting"))).onlyInPracticeCloud()
                .saysNothing().unchangedByFixTags();
        row("one volume of main is being deleted", mainC(v -> v.detached().state("deleting"))).onlyInPracticeCloud()
                .main(DEGRADED).events(HEALTHY).exits(21).says("c out: NO_VOLUME").unchangedByFixTags();
        healthy("no reader finds the duplicate",
                three.plus(copyOfMainA.detached().tag("Name", "copy of a").untag(CONTROL_PLANE)))
                .says("beside: TAG_MISSING:k8s.io/role/control-plane, TAG_WRONG_VALUE:Name").unchangedByFixTags();
        World.Volume sameName = copyOfMainA.detached().untag(ETCD_MAIN);
        healthy("another volume has the Name of a volume that a node holds, and no etcd tag", three.plus(sameName))
                .says("a: DUPLICATE_NAME", "beside: TAG_MISSING:k8s.io/etcd/main, DUPLICATE_NAME").fixRefused("DUPLICATE_NAME");
        row("another volume has the Name of a volume that no node holds, and no etcd tag", allDetached(three).plus(sameName))
                .main(DEGRADED).events(HEALTHY).exits(21)
                .says("a out: DUPLICATE_NAME", "beside: TAG_MISSING:k8s.io/etcd/main, DUPLICATE_NAME")
                .fixRefused("DUPLICATE_MEMBER");
        row("T19 a volume of events is tagged as main", three.withVolume(vol("events", "c"),
                v -> v.untag("k8s.io/etcd/events").tag(ETCD_MAIN, "c/a,b,c")))
                .main(AMBIGUOUS).events(DEGRADED).exits(20).says("c out: DUPLICATE_MEMBER, TAG_WRONG_VALUE:Name")
                .fixRefused("EVIDENCE_DISAGREES");
    }

    /** A second volume that one reader alone finds is a duplicate: with that reader two volumes match the member. */
    private void duplicatesOfOneReader() {
        World.Volume copyOfMainA = three.volume(vol("main", "a")).id(Worlds.id("vol", "duplicate")).detached();
        duplicate("only etcd-manager finds the duplicate", three,
                copyOfMainA.untag("KubernetesCluster").tag("Name", "copy of a").untag(MASTER),
                "TAG_MISSING:KubernetesCluster, TAG_MISSING:" + MASTER + ", TAG_WRONG_VALUE:Name");
        duplicate("only kops update finds the duplicate", three, copyOfMainA.untag(CONTROL_PLANE).untag(OWNED),
                "TAG_MISSING:" + CONTROL_PLANE + ", TAG_MISSING:" + OWNED + ", DUPLICATE_NAME");
        World.Volume copyBefore = kops19().volume(vol("main", "a")).id(Worlds.id("vol", "duplicate")).detached();
        duplicate("only protokube finds the duplicate of kops 1.9", kops19(),
                copyBefore.untag(OWNED).tag("Name", "copy of a").tag(MASTER, ""),
                "TAG_MISSING:" + OWNED + ", TAG_WRONG_VALUE:Name, TAG_WRONG_VALUE:" + MASTER);
        duplicate("only kops update finds the duplicate of kops 1.9", kops19(), copyBefore.untag(OWNED).untag(MASTER),
                "TAG_MISSING:" + MASTER + ", TAG_MISSING:" + OWNED + ", DUPLICATE_NAME");
        duplicate("only etcd-manager finds the duplicate of kops 1.9", kops19(),
                copyBefore.untag("KubernetesCluster").tag("Name", "copy of a"),
                "TAG_MISSING:KubernetesCluster, TAG_WRONG_VALUE:Name");
        World kops18 = Worlds.named("kops-1.8");
        World.Volume oldest = kops18.volume(vol("main", "a")).id(Worlds.id("vol", "duplicate")).detached();
        duplicate("only protokube finds the duplicate of kops 1.8", kops18, oldest.tag("Name", "copy of a"),
                "TAG_WRONG_VALUE:Name");
        duplicate("only kops update finds the duplicate of kops 1.8", kops18, oldest.untag(MASTER),
                "TAG_MISSING:" + MASTER + ", DUPLICATE_NAME");
    }

    private void duplicate(String name, World world, World.Volume copy, String ofTags) {
        row(name, world.plus(copy)).main(AMBIGUOUS).events(HEALTHY).exits(20).says("a out: DUPLICATE_MEMBER, " + ofTags)
                .fixRefused("DUPLICATE_MEMBER");
    }

    private void wrongSnapshots() {
        World snapshots = three;
        for (String m : List.of("a", "b", "c")) {
            snapshots = snapshots.plus(snapshotOf(m, SNAPSHOTTED.plusMillis("abc".indexOf(m))));
        }
        row("T10 a volume was made from another member's snapshot",
                snapshots.withVolume(vol("main", "c"), v -> v.fromSnapshot(snap("b"))))
                .main(DEGRADED).events(HEALTHY).exits(21).says("c out: RECORD_MISMATCH").fixRefused("RECORD_MISMATCH");
        World.Snapshot unlabelled = World.Snapshot.of(snap("x"), three.volume(vol("main", "b")), SNAPSHOTTED).tags(Map.of());
        row("T27 two members were made from one snapshot", mainC(v -> v.fromSnapshot(snap("x"))).plus(unlabelled)
                .withVolume(vol("main", "b"), v -> v.fromSnapshot(snap("x"))))
                .main(LOST).events(HEALTHY).exits(20).says("b out: RECORD_MISMATCH", "c out: RECORD_MISMATCH")
                .fixRefused("RECORD_MISMATCH");
        World.Snapshot elsewhere = World.Snapshot.of(snap("z"), three.volume(vol("main", "c")), SNAPSHOTTED)
                .tag("etcd-ops/zone", "eu-central-1a");
        healthy("a member moved to another zone than its snapshot records, and a node there holds it",
                mainC(v -> v.fromSnapshot(snap("z"))).plus(elsewhere)).saysNothing().unchangedByFixTags();
        healthy("a member moved with all its volumes, and no node holds them", Worlds.named("nodes-gone").plus(elsewhere)
                .withVolume(vol("main", "c"), v -> v.fromSnapshot(snap("z"))))
                .onlyInPracticeCloud().says("c: SKEWED_SET").unchangedByFixTags();
        World alone = allDetached(mainOnly(Map.of("x", "a", "y", "b", "z", "c")));
        row("a volume that no node holds stands in another zone than its snapshot records", alone
                .plus(World.Snapshot.of(snap("z"), alone.volume(vol("main", "z")), SNAPSHOTTED)
                        .tag("etcd-ops/zone", "eu-central-1a")).withVolume(vol("main", "z"), v -> v.fromSnapshot(snap("z"))))
                .main(DEGRADED).noEvents().exits(21).onlyInPracticeCloud()
                .says("z out: WRONG_ZONE, SKEWED_SET").unchangedByFixTags();
        World.Snapshot withKey = World.Snapshot.of(snap("k"), three.volume(vol("main", "c")), SNAPSHOTTED)
                .tag("etcd-ops/kms-key", Worlds.kmsKey("eu-central-1"));
        healthy("T28 a volume was encrypted anew with another key than its snapshot records", mainC(v -> v
                .fromSnapshot(snap("k")).encryptedWith("arn:aws:kms:eu-central-1:123456789012:key/other")).plus(withKey))
                .saysNothing().unchangedByFixTags();
    }

    /** No node runs: a node that starts with a blank volume may win against the restored data. */
    private void restored() {
        World restored = mainRestored(Worlds.named("nodes-gone"), 1);
        healthy("all members are restored, none is started, and the order to start them is said", restored)
                .onlyInPracticeCloud().says("a: SKEWED_SET").unchangedByFixTags();
        World besideSurvivors = Worlds.named("nodes-gone").plus(snapshotOf("c", SNAPSHOTTED))
                .withVolume(vol("main", "c"), v -> v.fromSnapshot(snap("c")).createdAt(RESTORED));
        healthy("one member is restored beside two that went on without it", besideSurvivors)
                .onlyInPracticeCloud().says("c: SKEWED_SET").unchangedByFixTags();
        World twoSets = restored.without(vol("main", "c"));
        for (String m : List.of("a", "b")) {
            twoSets = twoSets.withoutSnapshot(snap(m)).plus(snapshotOf(m, SNAPSHOTTED).tag("etcd-ops/set", "of-" + m));
        }
        row("two members are restored from two sets", twoSets).onlyInPracticeCloud()
                .main(DEGRADED).events(HEALTHY).exits(21).says("b: SKEWED_SET", "c out: NO_VOLUME").unchangedByFixTags();
        World oneBlank = restored.withVolume(vol("main", "a"), TruthTable::blank);
        row("T21 a blank volume stands beside two restored volumes", oneBlank).onlyInPracticeCloud()
                .main(DEGRADED).events(HEALTHY).exits(21).says("a out: BLANK_SUSPECT").unchangedByFixTags();
        row("T21 a blank volume stands beside two restored volumes, and no snapshot of its member is left",
                oneBlank.withoutSnapshot(snap("a"))).onlyInPracticeCloud()
                .main(DEGRADED).events(HEALTHY).exits(21).says("a out: BLANK_SUSPECT").unchangedByFixTags();
        row("T21 two blank volumes stand beside a restored volume", oneBlank.withVolume(vol("main", "b"), TruthTable::blank))
                .onlyInPracticeCloud().main(LOST).events(HEALTHY).exits(20).says("a out: BLANK_SUSPECT", "b out: BLANK_SUSPECT")
                .unchangedByFixTags();
    }

    /** Running nodes hold the volumes: a quorum that has the data refills an empty member. */
    private void refilled() {
        World oneBlank = mainRestored(three, 0).withVolume(vol("main", "a"), TruthTable::blank);
        healthy("T21 a quorum refills a blank volume", oneBlank).onlyInPracticeCloud()
                .says("a: BLANK_SUSPECT").unchangedByFixTags();
        row("T21 two blank volumes run beside a restored volume", oneBlank.withVolume(vol("main", "b"), TruthTable::blank))
                .onlyInPracticeCloud().main(LOST).events(HEALTHY).exits(20).says("a out: BLANK_SUSPECT", "b out: BLANK_SUSPECT")
                .unchangedByFixTags();
    }

    /** `kops update` made volumes anew, empty, after their members had been snapshotted. */
    private void madeAnew() {
        World recorded = three.plus(snapshotOf("a", SNAPSHOTTED), snapshotOf("b", SNAPSHOTTED), snapshotOf("c", SNAPSHOTTED));
        lost("one old volume of main is left, kops update made the others anew", anew(recorded, "b", "c")).onlyInPracticeCloud()
                .says("b out: BLANK_SUSPECT", "c out: BLANK_SUSPECT");
        lost("kops update made all volumes of main anew", anew(recorded, "a", "b", "c"))
                .says("a out: BLANK_SUSPECT", "b out: BLANK_SUSPECT", "c out: BLANK_SUSPECT");
        lost("kops update made all volumes of main anew, and no node holds them", anew(allDetached(recorded), "a", "b", "c"))
                .onlyInPracticeCloud().says("a out: BLANK_SUSPECT", "b out: BLANK_SUSPECT", "c out: BLANK_SUSPECT");
        World single = Worlds.named("single-master");
        lost("kops update made the only volume of main anew", anew(single.plus(
                World.Snapshot.of(snap("a"), single.volume(vol("main", "a")), SNAPSHOTTED)), "a")).onlyInPracticeCloud()
                .says("a out: BLANK_SUSPECT");
        healthy("one volume of main was made anew, and a living quorum fills it", anew(recorded, "c"))
                .says("c: BLANK_SUSPECT").unchangedByFixTags();
        row("one volume of main was made anew beside a living quorum, and no node holds it yet", anew(recorded, "c")
                .withVolume(vol("main", "c"), World.Volume::detached)).onlyInPracticeCloud()
                .main(DEGRADED).events(HEALTHY).exits(21).says("c out: BLANK_SUSPECT").unchangedByFixTags();
        row("one volume of main was made anew, and no quorum lives that could fill it", anew(recorded, "c")
                .withVolume(vol("main", "a"), World.Volume::detached)).onlyInPracticeCloud()
                .main(DEGRADED).events(HEALTHY).exits(21).says("c out: BLANK_SUSPECT").unchangedByFixTags();
        lost("two volumes of main are younger than the third, and no snapshot tells why", anew(three, "b", "c"))
                .onlyInPracticeCloud().says("b out: BLANK_SUSPECT", "c out: BLANK_SUSPECT");
        lost("two volumes of main are younger than the third, and no node holds them", anew(allDetached(three), "b", "c"))
                .onlyInPracticeCloud().says("b out: BLANK_SUSPECT", "c out: BLANK_SUSPECT");
        lost("the only volume of main is younger than that of events, and no snapshot tells why", anew(single, "a"))
                .onlyInPracticeCloud().says("a out: BLANK_SUSPECT");
        lost("two volumes of main are younger than the third, and a pod has a volume from a week later", anew(three, "b", "c")
                .plus(World.Volume.gp3(Worlds.id("vol", "of a pod"), Worlds.REGION + "a", 8, MADE_BLANK.plusSeconds(8 * 86_400))))
                .onlyInPracticeCloud().says("b out: BLANK_SUSPECT", "c out: BLANK_SUSPECT");
        World other = Worlds.kops("other.tld", Worlds.REGION, Worlds.TagSet.KOPS_1_26, List.of("main"), zones(Map.of("a", "a")));
        healthy("the volumes of a new cluster were made within one run of kops update",
                mainC(v -> v.createdAt(v.createdAt().plusSeconds(600)))).onlyInPracticeCloud().saysNothing().unchangedByFixTags();
        healthy("a new cluster is younger than the snapshots of another cluster", three.withVolumes(TruthTable::blank).plus(
                World.Snapshot.of(snap("a"), other.volume(Worlds.volumeId("other.tld", "main", "a")), SNAPSHOTTED)))
                .saysNothing().unchangedByFixTags();
    }

    private TruthTableRow lost(String name, World world) {
        return row(name, world).main(LOST).events(HEALTHY).exits(20).unchangedByFixTags();
    }

    /** Main of these members is on new, empty volumes, in the place of those that were snapshotted. */
    private static World anew(World world, String... members) {
        World made = world;
        for (String m : members) {
            made = made.withVolume(vol("main", m), v -> v.fromSnapshot("").createdAt(MADE_BLANK));
        }
        return made;
    }

    /** All volumes of main are younger than a snapshot of their member, and hold data all the same. */
    private void goneOn() {
        World replaced = three.plus(snapshotOf("a", SNAPSHOTTED), snapshotOf("b", SNAPSHOTTED), snapshotOf("c", SNAPSHOTTED));
        for (String m : List.of("a", "b", "c")) {
            replaced = replaced.withVolume(vol("main", m), v -> v.createdAt(SNAPSHOTTED.plusSeconds(7200L * " abc".indexOf(m))));
        }
        World.Snapshot laterB = snapshotOf("b", SNAPSHOTTED.plusSeconds(7300));
        World.Snapshot laterC = snapshotOf("c", SNAPSHOTTED.plusSeconds(14_500));
        World.Snapshot[] between = {laterB.id(snap("b2")), laterC.id(snap("c2"))};
        healthy("all volumes of main were replaced one after another, beside a quorum each time", replaced.plus(between))
                .onlyInPracticeCloud().says("a: BLANK_SUSPECT", "b: BLANK_SUSPECT", "c: BLANK_SUSPECT").unchangedByFixTags();
        lost("only copies of older snapshots are from between the replacements", replaced.plus(
                between[0].volumeId("vol-ffffffff"), between[1].volumeId("vol-ffffffff"))).onlyInPracticeCloud()
                .says("a out: BLANK_SUSPECT", "b out: BLANK_SUSPECT", "c out: BLANK_SUSPECT");
        World used = anew(replaced, "a", "b", "c");
        for (String m : List.of("a", "b", "c")) {
            used = used.plus(snapshotOf(m, MADE_BLANK.plusSeconds(8 * 86_400)).id(snap(m + "-used")));
        }
        healthy("all volumes of main were made anew and are still snapshotted a week later", used).onlyInPracticeCloud()
                .saysNothing().unchangedByFixTags();
        World atOnce = anew(replaced, "a", "b", "c");
        for (String m : List.of("a", "b", "c")) {
            atOnce = atOnce.plus(snapshotOf(m, MADE_BLANK.plusSeconds(60)).id(snap(m + "-blank")));
        }
        lost("all volumes of main were made anew and snapshotted at once", atOnce).onlyInPracticeCloud()
                .says("a out: BLANK_SUSPECT", "b out: BLANK_SUSPECT", "c out: BLANK_SUSPECT");
    }

    /** Volumes were made anew, and a restore from S3 filled them. EC2 shows nothing of it, and the next backup does. */
    private void refilledFromS3() {
        World recorded = three.plus(snapshotOf("a", SNAPSHOTTED), snapshotOf("b", SNAPSHOTTED), snapshotOf("c", SNAPSHOTTED));
        Instant later = MADE_BLANK.plusSeconds(900);
        healthy("all volumes of main were made anew, and a backup is younger", anew(recorded, "a", "b", "c"))
                .backedUp(later).saysNothing().unchangedByFixTags();
        healthy("two volumes of main were made anew, and a backup is younger", anew(recorded, "b", "c"))
                .backedUp(later).saysNothing().unchangedByFixTags();
        lost("all volumes of main were made anew, and no backup is younger", anew(recorded, "a", "b", "c"))
                .backedUp(MADE_BLANK.minusSeconds(900))
                .says("a out: BLANK_SUSPECT", "b out: BLANK_SUSPECT", "c out: BLANK_SUSPECT");
        lost("one of the volumes of main that were made anew is younger than the newest backup", anew(recorded, "a", "b", "c")
                .withVolume(vol("main", "c"), v -> v.createdAt(later.plusSeconds(60)))).backedUp(later)
                .says("a out: BLANK_SUSPECT", "b out: BLANK_SUSPECT", "c out: BLANK_SUSPECT");
        lost("two volumes of main were made anew beside a living quorum that backed itself up, and no node holds them",
                anew(recorded, "b", "c").withVolume(vol("main", "b"), World.Volume::detached)
                        .withVolume(vol("main", "c"), World.Volume::detached)).backedUp(later)
                        .says("b out: BLANK_SUSPECT", "c out: BLANK_SUSPECT");
    }

    /** A node that holds volumes of several members runs one of them (etcd-manager, mounter.go). */
    private void hoarded() {
        World oneZone = Worlds.kops(C, Worlds.REGION, Worlds.TagSet.KOPS_1_26, List.of("main", "events"),
                zones(Map.of("etcd-1", "a", "etcd-2", "a", "etcd-3", "a")));
        World two = oneZone.withVolume(vol("main", "etcd-2"), v -> v.attachedTo(Worlds.instanceId(C, "etcd-1"), "/dev/xvdx"));
        row("one node holds the volumes of two members", two).main(DEGRADED).events(HEALTHY).exits(21)
                .onlyInPracticeCloud().says("etcd-1 out: TWO_MEMBERS_ONE_NODE", "etcd-2: TWO_MEMBERS_ONE_NODE")
                .unchangedByFixTags();
        row("one node holds the volumes of all members", two.withVolume(vol("main", "etcd-3"),
                v -> v.attachedTo(Worlds.instanceId(C, "etcd-1"), "/dev/xvdy"))).main(LOST).events(HEALTHY).exits(20)
                .onlyInPracticeCloud()
                .says("etcd-1 out: TWO_MEMBERS_ONE_NODE", "etcd-2 out: TWO_MEMBERS_ONE_NODE", "etcd-3: TWO_MEMBERS_ONE_NODE")
                .unchangedByFixTags();
        healthy("two nodes hold each other's volumes of main", two.withVolume(vol("main", "etcd-1"),
                v -> v.attachedTo(Worlds.instanceId(C, "etcd-2"), "/dev/xvdx"))).saysNothing().unchangedByFixTags();
    }

    /** What only further calls tell: DescribeVolumeStatus and DescribeKey. */
    private void troubled() {
        row("one volume of main is impaired", three).impaired(vol("main", "c")).main(DEGRADED).events(HEALTHY).exits(21)
                .says("c out: IMPAIRED").unchangedByFixTags();
        row("two volumes of main are impaired", three).impaired(vol("main", "b")).impaired(vol("main", "c"))
                .main(LOST).events(HEALTHY).exits(20).says("b out: IMPAIRED", "c out: IMPAIRED").unchangedByFixTags();
        healthy("a volume that is no etcd volume is impaired", Worlds.named("with-noise")).askedAboutOneCluster()
                .impaired(Worlds.id("vol", "untagged/2")).saysNothing().unchangedByFixTags();
        row("the key is disabled, and running nodes hold the volumes", three).keyState("Disabled")
                .main(AT_RISK).events(AT_RISK).exits(21).says("a out: KEY_UNUSABLE", "b out: KEY_UNUSABLE", "c out: KEY_UNUSABLE")
                .unchangedByFixTags();
        row("the key will be deleted, and no node holds the volumes of main", allDetached(three)).keyState("PendingDeletion")
                .main(LOST).events(AT_RISK).exits(20).says("a out: KEY_UNUSABLE", "b out: KEY_UNUSABLE", "c out: KEY_UNUSABLE")
                .unchangedByFixTags();
        healthy("a key that no volume has is disabled", three.withVolumes(v -> v.encryptedWith(
                "arn:aws:kms:eu-central-1:123456789012:key/other"))).keyState("Disabled").saysNothing().unchangedByFixTags();
    }

    /** Running nodes hold a quorum whose tags are wrong: etcd serves until the next restart. */
    private void atRisk() {
        World wrong = Worlds.named("tags-wrong");
        row("two volumes each have a wrong tag, and running nodes hold them", wrong).main(AT_RISK).events(HEALTHY).exits(21)
                .says("b out: TAG_MISSING:" + CONTROL_PLANE, "c out: TAG_MISSING:KubernetesCluster").fixedBy(2);
        row("two volumes each have a wrong tag, and no node holds them", allDetached(wrong)).main(LOST).events(HEALTHY)
                .exits(20).says("b out: TAG_MISSING:" + CONTROL_PLANE, "c out: TAG_MISSING:KubernetesCluster").fixedBy(2);
        row("no volume has the tag of the role that nodes look for and have themselves", three.withVolumes(v -> v.untag(CONTROL_PLANE)))
                .main(AT_RISK).events(AT_RISK).exits(21).says("a out: TAG_MISSING:" + CONTROL_PLANE,
                        "b out: TAG_MISSING:" + CONTROL_PLANE, "c out: TAG_MISSING:" + CONTROL_PLANE).fixedBy(6);
        row("no volume of main has a Name, which no node reads, and no node holds them", allDetached(three).withVolumes(
                v -> v.tags().containsKey(ETCD_MAIN) ? v.untag("Name") : v)).main(AT_RISK).events(HEALTHY).exits(21)
                .says("a out: TAG_MISSING:Name", "b out: TAG_MISSING:Name", "c out: TAG_MISSING:Name").fixedBy(3);
        row("two volumes have no etcd tag, and running nodes hold them", mainC(v -> v.untag(ETCD_MAIN))
                .withVolume(vol("main", "b"), v -> v.untag(ETCD_MAIN))).main(AT_RISK).events(HEALTHY).exits(21)
                .says("b out: NO_VOLUME", "c out: NO_VOLUME", "beside: TAG_MISSING:" + ETCD_MAIN,
                        "beside: TAG_MISSING:" + ETCD_MAIN).fixedBy(2);
        World nameless = three.withVolumes(v -> v.untag(ETCD_MAIN).untag("k8s.io/etcd/events"));
        row("no volume has an etcd tag any more, and no set was taken", nameless).main(AT_RISK).events(AT_RISK).exits(21)
                .says("a out: NO_VOLUME", "b out: NO_VOLUME", "c out: NO_VOLUME",
                        "beside: TAG_MISSING:" + ETCD_MAIN, "beside: TAG_MISSING:" + ETCD_MAIN,
                        "beside: TAG_MISSING:" + ETCD_MAIN)
                .fixRefused("MEMBERS_UNPROVEN");
        row("no volume has an etcd tag any more, and a set recorded the members", nameless.plus(Worlds.set("s1", three,
                SNAPSHOTTED))).main(AT_RISK).events(AT_RISK).exits(21)
                .says("a out: NO_VOLUME", "b out: NO_VOLUME", "c out: NO_VOLUME",
                        "beside: TAG_MISSING:" + ETCD_MAIN, "beside: TAG_MISSING:" + ETCD_MAIN,
                        "beside: TAG_MISSING:" + ETCD_MAIN)
                .fixedBy(6);
        row("two volumes each have a wrong tag, and one of them is impaired", wrong).impaired(vol("main", "b"))
                .impaired(vol("main", "a")).main(LOST).events(HEALTHY).exits(20)
                .says("a out: IMPAIRED", "b out: TAG_MISSING:k8s.io/role/control-plane, IMPAIRED",
                        "c out: TAG_MISSING:KubernetesCluster").fixedBy(2);
        row("two volumes each have a wrong tag, and both were made anew", anew(wrong.plus(snapshotOf("b", SNAPSHOTTED),
                snapshotOf("c", SNAPSHOTTED)), "b", "c")).onlyInPracticeCloud()
                .main(LOST).events(HEALTHY).exits(20)
                .says("b out: TAG_MISSING:k8s.io/role/control-plane, BLANK_SUSPECT",
                        "c out: TAG_MISSING:KubernetesCluster, BLANK_SUSPECT").fixRefused("BLANK_SUSPECT");
    }

    /** kops wrote the new list to the volumes of its spec alone, and left the volumes of the other members. */
    private void removedMembers() {
        String[] left = {"beside: LEFT_OVER", "beside: LEFT_OVER"};
        World one = becomesOne(three);
        healthy("three masters became one", one).says(left).unchangedByFixTags();
        World lost = one.without(vol("main", "b"));
        row("three masters became one, and its volume of main is lost", lost).main(LOST).events(HEALTHY).exits(20)
                .says("b out: NO_VOLUME", left[0], left[1]).unchangedByFixTags();
        World gone = RestoreFixture.nodesGone(one);
        row("three masters became one, and no node is left", gone).main(AMBIGUOUS).events(HEALTHY).exits(20).saysNothing()
                .fixRefused("MEMBERS_UNPROVEN");
        World mainAlone = gone.without(vol("events", "b"));
        row("three masters became one, and no node and no volume of events is left", mainAlone).main(AMBIGUOUS).noEvents()
                .exits(20).saysNothing().fixRefused("MEMBERS_UNPROVEN");
        World allGone = gone.without(vol("main", "b")).without(vol("events", "b"));
        row("three masters became one, and nothing of it is left", allGone).main(AMBIGUOUS).noEvents().exits(20)
                .says("b out: NO_VOLUME").fixRefused("MEMBERS_UNPROVEN");
        World.Snapshot[] recorded = Worlds.set("s1", one.without(vol("main", "a")).without(vol("main", "c")), SNAPSHOTTED);
        row("three masters became one, no node is left, and a set was taken since", mainAlone.plus(recorded)).main(AMBIGUOUS)
                .events(LOST).exits(20).onlyInPracticeCloud().saysNothing().fixRefused("MEMBERS_UNPROVEN");
        row("three masters became one, nothing of it is left, and a snapshot was taken since", allGone.plus(recorded))
                .main(AMBIGUOUS).events(LOST).exits(20).says("b out: NO_VOLUME").fixRefused("MEMBERS_UNPROVEN");
        World replaced = Worlds.kops(C, Worlds.REGION, Worlds.TagSet.KOPS_1_26, List.of("main", "events"),
                zones(Map.of("a", "a", "b", "b", "d", "c"))).plus(three.volume(vol("main", "c")).detached());
        healthy("the member d has replaced c", replaced).says("beside: LEFT_OVER").unchangedByFixTags();
        row("two members have replaced others, whose volumes nodes may take instead", replaced.plus(three.volume(vol("main", "c"))
                .id(Worlds.id("vol", "e")).zone("eu-central-1b").detached().tag("Name", "e.etcd-main." + C)
                .tag(ETCD_MAIN, "e/a,c,e"))).main(AT_RISK).events(HEALTHY).exits(21)
                .says("beside: LEFT_OVER", "beside: LEFT_OVER").unchangedByFixTags();
        World oneLeft = RestoreFixture.nodesGone(replaced).without(vol("main", "a")).without(vol("main", "b"));
        row("the member d has replaced c, and only their volumes are left of main", oneLeft).main(AMBIGUOUS).events(HEALTHY)
                .exits(20).says("a out: NO_VOLUME", "b out: NO_VOLUME").fixRefused("MEMBERS_UNPROVEN");
        World.Volume mainB = three.volume(vol("main", "b"));
        World.Snapshot before = World.Snapshot.of(snap("before"), mainB.tag(ETCD_MAIN, "b/b"), SNAPSHOTTED);
        World grown = three.plus(before).withVolume(vol("main", "a"), v -> v.detached().createdAt(RESTORED))
                .withVolume(vol("main", "c"), v -> v.detached().createdAt(RESTORED));
        healthy("one master became three, and two nodes are not there yet", grown).onlyInPracticeCloud()
                .says("a: BLANK_SUSPECT", "c: BLANK_SUSPECT").unchangedByFixTags();
        row("one master became three, two never joined, and the first one is lost", grown.without(vol("main", "b")))
                .onlyInPracticeCloud().main(LOST).events(HEALTHY).exits(20)
                .says("a out: BLANK_SUSPECT", "b out: NO_VOLUME", "c out: BLANK_SUSPECT").unchangedByFixTags();
        healthy("a node is being replaced", three.withInstance(Worlds.instanceId(C, "c"), i -> i.state("terminated"))
                .withVolume(vol("main", "c"), World.Volume::detached).withVolume(vol("events", "c"), World.Volume::detached))
                .saysNothing().unchangedByFixTags();
    }

    /** A set was taken while the tags were right. */
    private void knownByTheirSnapshots() {
        World recorded = three.plus(Worlds.set("s1", three, SNAPSHOTTED));
        World swapped = recorded.withVolume(vol("main", "b"), v -> v.tag(ETCD_MAIN, "c/a,b,c"))
                .withVolume(vol("main", "c"), v -> v.tag(ETCD_MAIN, "b/a,b,c"));
        row("two volumes have each other's etcd tag, and a set was taken before", swapped)
                .main(AT_RISK).events(HEALTHY).exits(21)
                .says("b out: TAG_WRONG_VALUE:" + ETCD_MAIN, "c out: TAG_WRONG_VALUE:" + ETCD_MAIN).fixedBy(4);
        row("two volumes have each other's etcd tag and no Name, and a set was taken before", swapped
                .withVolume(vol("main", "b"), v -> v.untag("Name")).withVolume(vol("main", "c"), v -> v.untag("Name")))
                .main(AT_RISK).events(HEALTHY).exits(21)
                .says("b out: TAG_MISSING:Name, TAG_WRONG_VALUE:" + ETCD_MAIN, "c out: TAG_MISSING:Name, TAG_WRONG_VALUE:" + ETCD_MAIN)
                .fixedBy(4).onlyInPracticeCloud();
        World forgotten = allDetached(recorded).withVolume(vol("main", "b"), v -> v.tags(Map.of()))
                .withVolume(vol("main", "c"), v -> v.tags(Map.of("team", "infra")));
        row("two volumes have lost every tag, no node holds them, and a set was taken before", forgotten)
                .main(LOST).events(HEALTHY).exits(20)
                .says("b out: NO_VOLUME", "c out: NO_VOLUME", "beside: TAG_MISSING:" + ETCD_MAIN, "beside: TAG_MISSING:" + ETCD_MAIN).fixedBy(2);
        row("two volumes have lost every tag, nodes hold them, and a set was taken before",
                recorded.withVolume(vol("main", "b"), v -> v.tags(Map.of())).withVolume(vol("main", "c"), v -> v.tags(Map.of())))
                .main(AT_RISK).events(HEALTHY).exits(21)
                .says("b out: NO_VOLUME", "c out: NO_VOLUME", "beside: TAG_MISSING:" + ETCD_MAIN, "beside: TAG_MISSING:" + ETCD_MAIN).fixedBy(2);
    }

    /** Of events nothing but the volume of b is left. */
    public static World becomesOne(World three) {
        return three.without(vol("events", "a")).without(vol("events", "c"))
                .withVolume(vol("events", "b"), v -> v.tag("k8s.io/etcd/events", "b/b"))
                .withVolume(vol("main", "b"), v -> v.tag(ETCD_MAIN, "b/b"))
                .withVolume(vol("main", "a"), World.Volume::detached).withVolume(vol("main", "c"), World.Volume::detached)
                .withInstance(Worlds.instanceId(C, "a"), i -> i.state("terminated"))
                .withInstance(Worlds.instanceId(C, "c"), i -> i.state("terminated"));
    }

    /** The volumes of main were made from snapshots, each taken so many milliseconds after the one before. */
    private World mainRestored(World world, int apart) {
        World restored = world;
        for (String m : List.of("a", "b", "c")) {
            restored = restored.plus(snapshotOf(m, SNAPSHOTTED.plusMillis((long) apart * "abc".indexOf(m))))
                    .withVolume(vol("main", m), v -> v.fromSnapshot(snap(m)).createdAt(RESTORED));
        }
        return restored;
    }

    private World.Snapshot snapshotOf(String member, Instant at) {
        return World.Snapshot.of(snap(member), three.volume(vol("main", member)), at);
    }

    private static String snap(String of) {
        return Worlds.id("snap", of);
    }

    private static World.Volume blank(World.Volume v) {
        return v.fromSnapshot("").createdAt(MADE_BLANK);
    }

    private static World.Volume retired(World.Volume v) {
        World.Volume retired = v.detached().tag("Name", "retired." + v.tags().get("Name"));
        for (String key : List.of(ETCD_MAIN, "KubernetesCluster", MASTER, CONTROL_PLANE, OWNED)) {
            retired = retired.untag(key).tag("etcd-ops/parked/" + key, v.tags().get(key));
        }
        return retired;
    }

    private World withRescueInstance() {
        return three.plus(new World.Instance(Worlds.id("i", "rescue"), "eu-central-1c", "running", "/dev/xvda",
                Map.of("Name", "rescue"), Instant.parse("2026-11-01T00:00:00Z")));
    }

    private static World allDetached(World world) {
        World detached = world;
        for (World.Volume v : world.volumes()) {
            detached = v.tags().containsKey(ETCD_MAIN) ? detached.withVolume(v.id(), World.Volume::detached) : detached;
        }
        return detached;
    }

    private static World kops19() {
        return Worlds.kops(C, "eu-central-1", Worlds.TagSet.KOPS_1_9, List.of("main", "events"),
                zones(Map.of("a", "a", "b", "b", "c", "c")));
    }

    private static World mainOnly(Map<String, String> zoneOfMember) {
        return Worlds.kops(C, "eu-central-1", Worlds.TagSet.KOPS_1_8, List.of("main"), zones(zoneOfMember));
    }

    /** Members by name, each with the letter of its zone. */
    private static LinkedHashMap<String, String> zones(Map<String, String> zoneOfMember) {
        LinkedHashMap<String, String> zones = new LinkedHashMap<>();
        zoneOfMember.keySet().stream().sorted().forEach(m -> zones.put(m, "eu-central-1" + zoneOfMember.get(m)));
        return zones;
    }
}
