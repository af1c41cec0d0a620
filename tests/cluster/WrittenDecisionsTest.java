package cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.provider.Arguments;
import practice.World;
import practice.Worlds;
import report.Problem;
import sets.SetProof;
import sets.SnapshotSet;
import restore.RestoreDecisionsTest;
import scripts.RestoreGuardsTest;
import scripts.VerifySnapshotsTest;
import support.Checkout;
import support.DecisionsAsText;
import support.RestoreFixture;
import support.TruthTable;
import tags.ProblemCode;

/**
 * Every word that the decisions say stands in {@code tests/decisions/}, so that nobody changes what an operator reads without
 * seeing it. {@code DECISIONS=write ./jbang test WrittenDecisions} writes the pages anew. Then read the difference.
 */
class WrittenDecisionsTest {
    private static final String MAIN = "k8s.io/etcd/main";
    private static final Instant NOW = Instant.parse("2026-10-03T05:12:00Z");
    private static final World OTHERS = others();

    @Test
    void of_every_account_of_the_truth_table() throws IOException {
        mustBeWritten("accounts.txt", accounts());
    }

    @Test
    void of_every_restore() throws IOException {
        mustBeWritten("restores.txt", restores());
    }

    @Test
    @Tag("ci")
    void of_every_restore_that_was_interrupted() throws IOException {
        mustBeWritten("interrupted.txt", interrupted());
    }

    private static Stream<Row> accounts() {
        World three = Worlds.named("three-masters");
        String b = TruthTable.vol("main", "b");
        String c = TruthTable.vol("main", "c");
        return Stream.concat(DecisionsTest.rows().map(row -> new Row(row.name(),
                        () -> row.decisions(DecisionsTest.facts(besideOthers(row.world()))))),
                Stream.concat(tangled(three), Stream.of(
                        account("two volumes of one etcd cluster have each other's tag", besideOthers(three
                                .withVolume(b, v -> v.tag(MAIN, "c/a,b,c")).withVolume(c, v -> v.tag(MAIN, "b/a,b,c"))),
                                Map.of()),
                        account("a volume would have 51 tags", besideOthers(labelled(three, 45)), Map.of()),
                        account("a volume would have 50 tags", besideOthers(labelled(three, 44)), Map.of()),
                        account("its snapshot was taken of another cluster", besideOthers(three.withVolume(c, v -> v.untag(MAIN)
                                .fromSnapshot("snap-1")).plus(World.Snapshot.of("snap-1", three.volume(c), NOW)
                                        .tag("etcd-ops/cluster", "another.tld"))), Map.of()),
                        account("a volume has two etcd tags and no Name", besideOthers(three.withVolume(c, v -> v.untag("Name")
                                .tag("k8s.io/etcd/events", "c/a,b,c"))), Map.of()),
                        account("the members are known by the snapshots that their volumes came from",
                                besideOthers(withoutEtcdTags()), Map.of()),
                        account("two volumes are lost that were recorded", besideOthers(RestoreFixture.withSet(three).without(b)
                                .without(c)), Map.of()),
                        account("cilium is known by a name, and leases by tags that are parked", besideOthers(three
                                .withVolume(b, v -> v.untag(MAIN).tag("Name", "b.etcd-cilium." + Worlds.CLUSTER))
                                .withVolume(c, v -> v.untag(MAIN).tag("etcd-ops/parked/k8s.io/etcd/leases", "c/a,b,c"))),
                                Map.of()),
                        account("a Name is of another cluster, and nothing else names the member", besideOthers(three
                                .withVolume(c, v -> v.untag(MAIN).tag("Name", "c.etcd-main.another.tld"))), Map.of()),
                        account("a record names no member", besideOthers(three.withVolume(c, v -> v.untag(MAIN).untag("Name")
                                .fromSnapshot("snap-1")).plus(World.Snapshot.of("snap-1", three.volume(c), NOW).tags(Map.of())
                                        .tag("etcd-ops/etcd", "main").tag("etcd-ops/member", ""))), Map.of()),
                        account("no two lists of members agree, and a stranger's volume has a Name", besideOthers(three
                                .withVolume(b, v -> v.tag(MAIN, "b/a,b")).withVolume(c, v -> v.tag(MAIN, "c/b,c"))
                                .withVolume(TruthTable.vol("events", "a"), v -> v.tag("Name", "z.etcd-main.another.tld"))),
                                Map.of()),
                        account("an even number of members", besideOthers(Worlds.kops(Worlds.CLUSTER, Worlds.REGION,
                                Worlds.TagSet.KOPS_1_26, List.of("main"), new LinkedHashMap<>(Map.of("a", Worlds.REGION + "a",
                                        "b", Worlds.REGION + "b")))), Map.of()),
                        account("the data is sound", besideOthers(three), contents(Content.Kind.SOUND)),
                        account("the data is blank", besideOthers(three), contents(Content.Kind.BLANK)),
                        account("the data fits no member", besideOthers(three), contents(Content.Kind.UNFIT)))));
    }

    /** Accounts in which two things went wrong at once. */
    private static Stream<Row> tangled(World three) {
        String b = TruthTable.vol("main", "b");
        String c = TruthTable.vol("main", "c");
        String eventsC = TruthTable.vol("events", "c");
        World.Volume spare = three.volume(c).id("vol-00000000000000001").detached().untag(MAIN);
        World taken = RestoreFixture.withSet(three);
        World.Instance first = three.instance(Worlds.instanceId(Worlds.CLUSTER, "c"));
        World.Instance second = new World.Instance("i-00000000000000001", first.zone(), first.state(), first.rootDevice(),
                first.tags(), first.launchedAt());
        Map<String, Content> all = new LinkedHashMap<>(contents(Content.Kind.SOUND));
        all.put(TruthTable.vol("main", "a"), new Content(Content.Kind.SOUND, "1"));
        return Stream.of(
                account("two volumes have each other's tag, and their snapshots say whose they are", besideOthers(taken
                        .withVolume(b, v -> v.tag(MAIN, "c/a,b,c").fromSnapshot(snapshotOf(taken, b)))
                        .withVolume(c, v -> v.tag(MAIN, "b/a,b,c").fromSnapshot(snapshotOf(taken, c)))), Map.of()),
                account("main has a spare volume of c, and events has lost c", besideOthers(three.plus(spare).without(eventsC)),
                        Map.of()),
                account("main has a spare volume of c, and has lost b", besideOthers(three.plus(spare).without(b)), Map.of()),
                account("nothing proves whose a spare volume of main is, and events has one beside a lost member", besideOthers(
                        taken.plus(spare.fromSnapshot(snapshotOf(taken, b))).withVolume(eventsC,
                                v -> v.untag("k8s.io/etcd/events").detached())), Map.of()),
                account("two nodes hold a volume of c", besideOthers(three.plus(second).plus(spare.attachedTo(second.id(),
                        "/dev/xvdu"))), Map.of()),
                account("a volume was retired, and another is not live yet", besideOthers(three
                        .withVolume(c, v -> v.untag(MAIN).tag("etcd-ops/parked/" + MAIN, "c/a,b,c")
                                .tag("etcd-ops/retired-by", "s1.1"))
                        .withVolume(b, v -> v.tag("etcd-ops/state", "inert"))), Map.of()),
                account("b has lost its tag and its snapshot is of c, which has no volume", besideOthers(taken.without(c)
                        .withVolume(b, v -> v.untag(MAIN).fromSnapshot(snapshotOf(taken, b)))), Map.of()),
                account("leases is known by a tag alone", besideOthers(three.withVolume(c, v -> v.untag(MAIN).untag("Name")
                        .tag("k8s.io/etcd/leases", "c/a,b,c"))), Map.of()),
                account("an etcd cluster that kops does not know", besideOthers(Worlds.kops(Worlds.CLUSTER, Worlds.REGION,
                        Worlds.TagSet.KOPS_1_26, List.of("main", "custom"),
                        new LinkedHashMap<>(Map.of("a", Worlds.REGION + "a")))), Map.of()),
                account("a member that is in no list has its own Name", besideOthers(three.withVolume(c, v -> v
                        .tag(MAIN, "z/a,b,c").tag("Name", "z.etcd-main." + Worlds.CLUSTER))), Map.of()),
                account("no two lists agree, and a stranger's volume names the cluster", besideOthers(three
                        .withVolume(b, v -> v.tag(MAIN, "b/a,b")).withVolume(c, v -> v.tag(MAIN, "c/b,c"))
                        .plus(spare.tags(Map.of("KubernetesCluster", "stranger.tld", MAIN, "x/x,y",
                                "kubernetes.io/cluster/stranger.tld", "owned", "Name", "x.etcd-main." + Worlds.CLUSTER)))),
                        Map.of()),
                account("a node lacks a tag on its volume, and all data is sound", besideOthers(three.withVolume(c,
                        v -> v.untag("KubernetesCluster"))), all),
                account("a Name is of another cluster, and the etcd tag is right", besideOthers(three.withVolume(c, v -> v
                        .tag("Name", "b.etcd-main.another.tld"))), Map.of()),
                account("a Name is of another member, and the etcd tag is right", besideOthers(three.withVolume(c, v -> v
                        .tag("Name", "b.etcd-main." + Worlds.CLUSTER))), Map.of()),
                account("a record has an etcd tag without a member", besideOthers(three.withVolume(c, v -> v.untag(MAIN)
                        .fromSnapshot("snap-1")).plus(World.Snapshot.of("snap-1", three.volume(c), NOW).tags(Map.of())
                                .tag(MAIN, "/a,b,c"))), Map.of()),
                account("a record has an empty cluster", besideOthers(three.withVolume(c, v -> v.fromSnapshot("snap-1"))
                        .plus(World.Snapshot.of("snap-1", three.volume(c), NOW).tag("etcd-ops/cluster", ""))), Map.of()),
                account("an etcd tag names no member, and only a record says whose the volume is", besideOthers(taken
                        .withVolume(c, v -> v.untag("Name").tag(MAIN, "q/a,b,c").fromSnapshot(snapshotOf(taken, c)))), Map.of()),
                account("a volume lacks its etcd tag, and another one names no member", besideOthers(three.withVolume(c, v -> v
                        .untag(MAIN)).plus(spare.tag(MAIN, "z/a,b,c").tag("Name", "z"))), Map.of()),
                account("two lists differ, and a stranger's volume agrees with one", besideOthers(three.without(c)
                        .withVolume(b, v -> v.tag(MAIN, "b/a,b")).plus(spare.tags(Map.of("KubernetesCluster", "stranger.tld",
                                MAIN, "x/a,b,c", "kubernetes.io/cluster/stranger.tld", "owned", "Name", "x.etcd-main."
                                        + Worlds.CLUSTER)))), Map.of()),
                account("restored volumes are where their snapshots were", besideOthers(restoredByHand(taken)), Map.of()),
                account("main has no list, and a snapshot's record disagrees with events", besideOthers(withoutLists(taken)),
                        Map.of()),
                account("one node holds the volumes of two members, and the third is lost", besideOthers(hoarded()), Map.of()),
                account("c is not in its zone", besideOthers(moved(List.of("main"), "abc", "main", "c", "a")), Map.of()),
                account("a of main and a of events are in two zones", besideOthers(moved(List.of("main", "events"), "ab",
                        "events", "a", "b")), Map.of()),
                account("a of main and a of events are in two zones, and no other member has the name of its zone", besideOthers(
                        moved(List.of("main", "events"), "axy", "events", "a", "b")), Map.of()),
                new Row("one volume was made anew, and a quorum served since", () -> DecisionsAsText.ofAccount(DecisionsTest
                        .facts(besideOthers(taken.withVolume(c, v -> v.createdAt(Instant.now().plusSeconds(600)).untag("Name"))))
                        .withServed(Map.of("main", Instant.now().plusSeconds(99_999_999))), Optional.empty())));
    }

    private static World restoredByHand(World taken) {
        World restored = RestoreFixture.nodesGone(taken);
        for (World.Volume v : restored.volumes()) {
            restored = restored.withVolume(v.id(), volume -> volume.fromSnapshot(snapshotOf(taken, v.id())));
        }
        return restored;
    }

    private static World withoutLists(World taken) {
        World edited = taken;
        for (String member : List.of("a", "b", "c")) {
            edited = edited.withVolume(TruthTable.vol("main", member), v -> v.untag(MAIN))
                    .withVolume(TruthTable.vol("events", member), v -> v.tag("k8s.io/etcd/events", member + "/a,b,c,d"));
        }
        return edited;
    }

    private static World hoarded() {
        World three = Worlds.named("three-masters");
        World.Volume a = three.volume(TruthTable.vol("main", "a"));
        return three.without(TruthTable.vol("main", "c")).withVolume(TruthTable.vol("main", "b"), v -> v.zone(a.zone())
                .attachedTo(a.attachedTo(), "/dev/xvdx"));
    }

    /** Members with these letters in the zones a, b and c, whose nodes are gone. One volume is in another zone. */
    private static World moved(List<String> etcds, String members, String etcd, String member, String zone) {
        LinkedHashMap<String, String> zones = new LinkedHashMap<>();
        for (int n = 0; n < members.length(); n++) {
            zones.put(members.substring(n, n + 1), Worlds.REGION + "abc".charAt(n));
        }
        return RestoreFixture.nodesGone(Worlds.kops(Worlds.CLUSTER, Worlds.REGION, Worlds.TagSet.KOPS_1_26, etcds, zones))
                .withVolume(TruthTable.vol(etcd, member), v -> v.zone(Worlds.REGION + zone));
    }

    private static String snapshotOf(World taken, String volume) {
        return taken.snapshots().stream().filter(s -> s.volumeId().equals(volume)).findFirst().orElseThrow().id();
    }

    /** The volume of c lacks three live tags. */
    private static World labelled(World three, int labels) {
        return three.withVolume(TruthTable.vol("main", "c"), v -> v.tags(IntStream.range(0, labels).boxed().collect(
                Collectors.toMap(n -> "label-" + n, n -> "x"))).tag("KubernetesCluster", Worlds.CLUSTER).tag(MAIN, "c/a,b,c")
                .tag("Name", "c.etcd-main." + Worlds.CLUSTER).tag("aws:made-by", "x"));
    }

    private static World withoutEtcdTags() {
        World one = Worlds.kops(Worlds.CLUSTER, Worlds.REGION, Worlds.TagSet.KOPS_1_26, List.of("main"), new LinkedHashMap<>(
                Map.of("a", Worlds.REGION + "a", "b", Worlds.REGION + "b", "c", Worlds.REGION + "c")));
        World.Snapshot[] set = Worlds.set("s1", one, NOW);
        World restored = one.plus(set);
        for (World.Snapshot s : set) {
            restored = restored.withVolume(s.volumeId(), v -> v.untag(MAIN).fromSnapshot(s.id()));
        }
        return restored;
    }

    private static Row account(String name, World world, Map<String, Content> contents) {
        return new Row(name,
                () -> DecisionsAsText.ofAccount(DecisionsTest.facts(world).withContents(contents), Optional.empty()));
    }

    /** What the volumes of b and c hold. */
    private static Map<String, Content> contents(Content.Kind kind) {
        return Map.of(TruthTable.vol("main", "b"), new Content(kind, "1"), TruthTable.vol("main", "c"), new Content(kind, "1"));
    }

    private static Stream<Row> restores() {
        return Stream.concat(
                RestoreDecisionsTest.refusals().map(row -> restore(row + ": ", besideOthers(row.world), row.cluster, row.args)),
                Stream.concat(RestoreDecisionsTest.restores().map(Arguments::get).map(row -> restore("",
                        besideOthers((World) row[0]), RestoreFixture.C, ((String) row[1]).split(" "))), rareRestores()));
    }

    private static Stream<Row> rareRestores() {
        World taken = RestoreFixture.withSet(Worlds.named("three-masters"));
        World nothing = RestoreFixture.nodesGone(taken);
        for (World.Volume v : nothing.volumes()) {
            nothing = nothing.without(v.id());
        }
        World anew = taken.withVolume(TruthTable.vol("main", "b"), v -> v.createdAt(NOW.plusSeconds(99_999_999)))
                .withVolume(TruthTable.vol("main", "c"), v -> v.createdAt(NOW.plusSeconds(99_999_999)));
        anew = RestoreFixture.nodesGone(anew.plus(Worlds.set("s2", anew, NOW.plusSeconds(100_000_000))));
        World lost = RestoreGuardsTest.LOST;
        World both = lost.without(TruthTable.vol("events", "a")).without(TruthTable.vol("events", "b"));
        World versions = both.withSnapshots(s -> s.tag("etcd-ops/etcd-version", "3.5.9"));
        World slow = Worlds.named("kops-1.8").withVolumes(v -> v.type("standard", 0, 0));
        slow = RestoreFixture.nodesGone(RestoreFixture.withSet(slow)).without(TruthTable.vol("main", "a"))
                .without(TruthTable.vol("main", "b"));
        String a = TruthTable.vol("main", "a");
        World.Volume left = lost.volume(a);
        World replaced = lost.without(a).plus(left.id("vol-00000000000000001").createdAt(NOW.plusSeconds(99_999_999)));
        World five = RestoreFixture.nodesGone(RestoreFixture.withSet(Worlds.named("five-masters")));
        for (String member : List.of("a-1", "b-1", "c-1")) {
            five = five.without(TruthTable.vol("main", member));
        }
        return Stream.concat(afterEarlierRestores(lost), Stream.of(
                restore("the snapshots do not say what the volumes were: ", besideOthers(unrecorded(lost)), RestoreFixture.C,
                        "--set", "s1"),
                restore("neither the snapshots nor the volumes name a key: ", besideOthers(unrecorded(lost).withVolumes(v -> v
                        .encryptedWith(""))), RestoreFixture.C, "--set", "s1"),
                restore("the volumes are not what the snapshots say: ", besideOthers(lost.withVolumes(v -> v.type("io1", 500, 0)
                        .encryptedWith("arn:aws:kms:eu-central-1:123456789012:key/other"))), RestoreFixture.C, "--set", "s1"),
                longNamed(90), longNamed(91),
                restore("events was rolled back: ", besideOthers(RestoreDecisionsTest.rolledBackInPart(lost
                        .without(TruthTable.vol("events", "a")).without(TruthTable.vol("events", "b")))), RestoreFixture.C,
                        "--set", "s1", "--etcd", "main"),
                restore("of five one is left, and the set has one more: ", besideOthers(withOneOfMain(five.without(
                        TruthTable.vol("main", "a-2")), "s1", "b-1")), RestoreFixture.C, "--set", "s1", "--etcd", "main"),
                restore("no set is named, and the set lacks an etcd cluster that is lost: ", besideOthers(withoutEvents(lost)),
                        RestoreFixture.C),
                restore("no set is named, and running nodes hold what only lacks tags: ", besideOthers(taken
                        .withVolume(TruthTable.vol("main", "b"), v -> v.untag(MAIN))
                        .withVolume(TruthTable.vol("main", "c"), v -> v.untag(MAIN))), RestoreFixture.C),
                restore("the region shows no volume: ", besideOthers(nothing), RestoreFixture.C, "--etcd", "main",
                        "--member", "a", "--snapshot", nothing.snapshots().get(0).id()),
                restore("nothing shows which kops it was: ", besideOthers(nothing.withSnapshots(s -> s
                        .untag("k8s.io/role/control-plane").untag("kubernetes.io/cluster/" + Worlds.CLUSTER)
                        .untag("KubernetesCluster"))), RestoreFixture.C, "--set", "s1"),
                restore("the set has two snapshots of b of one moment: ", besideOthers(lost.plus(lost.snapshots().stream()
                        .filter(s -> s.volumeId().equals(TruthTable.vol("main", "b"))).findFirst().orElseThrow()
                        .id("snap-00000000000000001"))), RestoreFixture.C, "--set", "s1"),
                restore("the set has snapshots of two volumes of b: ", besideOthers(lost.plus(lost.snapshots().stream()
                        .filter(s -> s.volumeId().equals(TruthTable.vol("main", "b"))).findFirst().orElseThrow()
                        .id("snap-00000000000000001").volumeId("vol-00000000000000001"))), RestoreFixture.C, "--set", "s1"),
                restore("the set does not say which members there were: ", besideOthers(lost.withSnapshots(s -> s
                        .untag("etcd-ops/members"))), RestoreFixture.C, "--set", "s1"),
                restore("nothing but the snapshots' etcd tags tells the members: ", besideOthers(nothing.withSnapshots(s -> s
                        .untag("etcd-ops/members"))), RestoreFixture.C, "--set", "s1"),
                restore("every node is stopped: ", besideOthers(taken.withInstances(i -> i.state("stopped"))), RestoreFixture.C,
                        "--set", "s1"),
                restore("the version of etcd is none: ", besideOthers(lost.withSnapshots(s -> s
                        .tag("etcd-ops/etcd-version", "; reboot"))), RestoreFixture.C, "--set", "s1"),
                restore("the rest of five, of which one snapshot is archived: ", besideOthers(archived(five, "c-1")),
                        RestoreFixture.C, "--set", "s1", "--stage", "rest"),
                restore("the volume that is left is the youngest of the cluster: ", besideOthers(lost.withVolume(a,
                        v -> v.createdAt(v.createdAt().plusSeconds(60)))), RestoreFixture.C, "--set", "s1"),
                restore("a volume without etcd tag has the Name of the one that is left: ", besideOthers(lost.plus(left
                        .id("vol-00000000000000001").untag(MAIN))), RestoreFixture.C, "--set", "s1"),
                restore("the volume that is left was made empty: ", besideOthers(replaced), RestoreFixture.C, "--set", "s1"),
                restore("the volume that is left was made empty: ", besideOthers(replaced), RestoreFixture.C, "--set", "s1",
                        "--discard-survivors"),
                restore("the volume that is left is not ready: ", besideOthers(lost.withVolume(a, v -> v.state("creating"))),
                        RestoreFixture.C, "--set", "s1"),
                restore("another member's volume has the Name of the new one: ", besideOthers(taken.withVolume(
                        TruthTable.vol("main", "b"), v -> v.tag("Name", "c.etcd-main." + Worlds.CLUSTER))), RestoreFixture.C,
                        "--etcd", "main", "--member", "c", "--empty"),
                new Row("the volume that is left has the data of the set's etcd cluster", () -> RestoreDecisionsTest.asText(
                        DecisionsTest.facts(lost).withContents(Map.of(a, new Content(Content.Kind.SOUND, "1"))),
                        RestoreFixture.C, NOW, "--set", "s1", "--inspect")),
                restore("two volumes came from one snapshot: ", besideOthers(RestoreDecisionsTest.twoOfOneSnapshot(lost)),
                        RestoreFixture.C, "--set", "s1", "--discard-survivors", "--etcd", "main"),
                restore("both etcd clusters are lost: ", besideOthers(versions), RestoreFixture.C, "--set", "s1"),
                restore("the volume that is left lacks its etcd tag: ", besideOthers(lost.withVolume(TruthTable.vol("main", "a"),
                        v -> v.untag(MAIN))), RestoreFixture.C, "--set", "s1", "--etcd", "main"),
                restore("the lost volumes had labels: ", besideOthers(lost.withSnapshots(s -> s.tag("team", "payments")
                        .tag("aws:made-by", "x"))), RestoreFixture.C, "--set", "s1"),
                restore("another tool took the snapshot: ", besideOthers(RestoreGuardsTest.singleMasterWith(s -> s
                        .tag("team", "payments"))), RestoreFixture.C, "--etcd", "main", "--member", "a", "--snapshot",
                        RestoreGuardsTest.CONSOLE),
                restore("another type of volumes: ", besideOthers(lost), RestoreFixture.C, "--set", "s1", "--volume-type", "io1"),
                restore("no set is named: ", besideOthers(lost), RestoreFixture.C, "--etcd", "main"),
                restore("no set is named, and the newest just suffices: ", besideOthers(withOneOfMain(lost, "s1", "b")),
                        RestoreFixture.C, "--etcd", "main"),
                restore("no set is named, and the newest does not suffice: ", besideOthers(withOneOfMain(lost
                        .plus(Worlds.set("s2", Worlds.named("three-masters"), NOW.plusSeconds(99_999_999))), "s2", "a")),
                        RestoreFixture.C, "--etcd", "main"),
                restore("the snapshots show a newer kops than the volumes: ", besideOthers(lost.withVolumes(v -> v
                        .untag("k8s.io/role/control-plane"))), RestoreFixture.C, "--set", "s1"),
                restore("the volumes show a newer kops than the snapshots: ", besideOthers(lost.withSnapshots(s -> s
                        .untag("k8s.io/role/control-plane"))), RestoreFixture.C, "--set", "s1"),
                restore("only snapshots show which kops it was: ", besideOthers(nothing.withSnapshots(s -> s
                        .untag("k8s.io/role/control-plane").untag("kubernetes.io/cluster/" + Worlds.CLUSTER))), RestoreFixture.C,
                        "--set", "s1"),
                restore("a Name just fits into the new one: ", besideOthers(lost.withVolume(TruthTable.vol("main", "a"),
                        v -> v.tag("Name", "n".repeat(248)))), RestoreFixture.C, "--set", "s1", "--discard-survivors"),
                restore("the set has nothing of it: ", besideOthers(lost), RestoreFixture.C, "--set", "s1", "--etcd", "cilium"),
                restore("old volumes have no rates: ", besideOthers(slow), RestoreFixture.C, "--set", "s1"),
                restore("the data was read: ", besideOthers(lost), RestoreFixture.C, "--set", "s1", "--inspect"),
                labelled("50 tags with those that are parked: ", lost, 37, false), labelled("51 tags: ", lost, 38, false),
                labelled("50 tags, and no Name: ", lost, 38, true), labelled("51 tags, and no Name: ", lost, 39, true),
                new Row("the data on the volume that is left is of another etcd cluster", () -> RestoreDecisionsTest.asText(
                        DecisionsTest.facts(lost).withContents(Map.of(TruthTable.vol("main", "a"),
                                new Content(Content.Kind.SOUND, "2"))), RestoreFixture.C, NOW, "--set", "s1", "--inspect")),
                restore("the region shows no volume: ", besideOthers(nothing), RestoreFixture.C, "--set", "s1"),
                restore("volumes were made anew, and then taken: ", besideOthers(anew), RestoreFixture.C, "--set", "s2",
                        "--discard-survivors", "--etcd", "main")));
    }

    private static World unrecorded(World lost) {
        return lost.withVolumes(v -> v.type("io1", 500, 0).encryptedWith("arn:aws:kms:eu-central-1:123456789012:key/other"))
                .withSnapshots(s -> s.untag("etcd-ops/volume-type").untag("etcd-ops/iops").untag("etcd-ops/throughput")
                        .untag("etcd-ops/kms-key"));
    }

    /** The cluster's name is a part of a tag's key, and parked keys are longer. */
    private static Row longNamed(int length) {
        String cluster = "n".repeat(length - 4) + ".tld";
        World long3 = Worlds.kops(cluster, Worlds.REGION, Worlds.TagSet.KOPS_1_26, List.of("main"), new LinkedHashMap<>(
                Map.of("a", Worlds.REGION + "a", "b", Worlds.REGION + "b", "c", Worlds.REGION + "c")));
        return restore("the name of the cluster has " + length + " letters: ", RestoreFixture.nodesGone(RestoreFixture
                .withSet(long3)), cluster, "--set", "s1", "--etcd", "main", "--discard-survivors");
    }

    private static World withoutEvents(World lost) {
        World left = lost.without(TruthTable.vol("events", "a")).without(TruthTable.vol("events", "b"));
        for (World.Snapshot s : lost.snapshots()) {
            left = s.tags().get("etcd-ops/etcd").equals("events") ? left.withoutSnapshot(s.id()) : left;
        }
        return left;
    }

    private static World archived(World world, String member) {
        return world.withSnapshots(s -> s.tags().get("etcd-ops/member").equals(member) ? s.storageTier("archive") : s);
    }

    /** Main was restored. Then its quorum was lost once more. */
    private static Stream<Row> afterEarlierRestores(World lost) {
        World restored = RestoreDecisionsTest.restored(lost, "--set", "s1", "--discard-survivors", "--etcd", "main");
        World again = restored.plus(Worlds.set("s2", restored, Instant.now().plusSeconds(7200)));
        World.Volume b = again.volumes().stream().filter(v -> v.tags().getOrDefault(MAIN, "").startsWith("b/")).findFirst()
                .orElseThrow();
        World second = again.without(b.id());
        World.Snapshot[] before = Worlds.set("s3", lost, Instant.now().plusSeconds(60));
        return Stream.of(restore("a second loss: ", besideOthers(second), RestoreFixture.C, "--set", "s2"),
                restore("a second loss, and the set holds what the first restore gave up: ", besideOthers(second.plus(before)),
                        RestoreFixture.C, "--set", "s3"),
                restore("a second loss: ", besideOthers(second), RestoreFixture.C, "--set", "s1", "--etcd", "main"));
    }

    /** Of main the set has no snapshot but that of one member. */
    private static World withOneOfMain(World world, String set, String member) {
        World left = world;
        for (World.Snapshot s : world.snapshots()) {
            if (s.tags().get("etcd-ops/set").equals(set) && s.tags().get("etcd-ops/etcd").equals("main")
                    && !s.tags().get("etcd-ops/member").equals(member)) {
                left = left.withoutSnapshot(s.id());
            }
        }
        return left;
    }

    private static Stream<Row> interrupted() {
        return RestoreDecisionsTest.restores().map(Arguments::get).map(row -> {
            String[] args = ((String) row[1]).split(" ");
            return new Row((String) row[1], () -> RestoreDecisionsTest.midway((World) row[0], args).stream()
                    .flatMap(midway -> RestoreDecisionsTest.inShort(DecisionsTest.facts(besideOthers(midway)), args).stream())
                    .toList());
        });
    }

    /** The volume that is left is retired, and its live tags are parked beside so many labels. */
    private static Row labelled(String name, World lost, int labels, boolean isNameless) {
        World labelled = lost.withVolume(TruthTable.vol("main", "a"), v -> {
            World.Volume with = (isNameless ? v.untag("Name") : v).tag("aws:made-by", "x");
            for (int n = 0; n < labels; n++) {
                with = with.tag("label-" + n, "x");
            }
            return with;
        });
        return restore(name, besideOthers(labelled), RestoreFixture.C, "--set", "s1", "--discard-survivors");
    }

    /** What others have in the region may change no word. */
    private static World besideOthers(World world) {
        return world.plus(OTHERS);
    }

    /** A cluster whose restore has the same name as ours, and volumes that our cluster had. */
    private static World others() {
        World other = Worlds.kops("stranger.tld", Worlds.REGION, Worlds.TagSet.KOPS_1_26, List.of("main", "events"),
                new LinkedHashMap<>(Map.of("a", Worlds.REGION + "a", "b", Worlds.REGION + "b")));
        List<World.Volume> marked = new ArrayList<>();
        for (World.Volume v : other.volumes()) {
            World.Volume detached = v.detached().tag("etcd-ops/cluster", "stranger.tld").tag("etcd-ops/etcd", "main")
                    .tag("etcd-ops/member", "a").tag("etcd-ops/run", "s1.1");
            marked.add(detached.id(Worlds.id("vol", "made/" + v.id())).tag("etcd-ops/state", "live"));
            marked.add(detached.id(Worlds.id("vol", "retired/" + v.id())).tag("etcd-ops/retired-by", "s1.1")
                    .tag("etcd-ops/parked/" + MAIN, "a/a,b").tag("etcd-ops/parked/KubernetesCluster", "stranger.tld"));
        }
        for (World.Volume v : Worlds.named("three-masters").volumes()) {
            World.Volume gone = v.detached().state("deleting").tag("etcd-ops/run", "s1.1")
                    .tag("etcd-ops/cluster", Worlds.CLUSTER);
            marked.add(gone.id(Worlds.id("vol", "gone/" + v.id())).tag("etcd-ops/state", "live"));
            marked.add(gone.id(Worlds.id("vol", "gone-before/" + v.id())).tag("etcd-ops/retired-by", "s1.1"));
        }
        marked.add(other.volumes().get(0).detached().id(Worlds.id("vol", "later")).tag("etcd-ops/run", "s1.7")
                .tag("etcd-ops/cluster", "stranger.tld").tag("etcd-ops/state", "live"));
        return other.plus(Worlds.set("s1", other, NOW)).plus(marked.toArray(World.Volume[]::new));
    }

    @Test
    void of_sets_of_every_age() throws IOException {
        VerifySnapshotsTest.Row two = new VerifySnapshotsTest.Row("", Worlds.named("three-masters")).set("s1", "3H")
                .set("s2", "10M");
        mustBeWritten("sets.txt", Stream.concat(
                VerifySnapshotsTest.rows().map(row -> sets(row.toString(), row.world, Set.of(), set -> SetProof.UNREAD)),
                Stream.of(sets("as old as may be", new VerifySnapshotsTest.Row("", Worlds.named("three-masters")).set("s1", "26H")
                                .world, Set.of(), set -> SetProof.UNREAD),
                        sets("after three that are pending", new VerifySnapshotsTest.Row("", Worlds.named("three-masters"))
                                .set("s1", "4H").set("s2", "3H", s -> true, s -> s.state("pending", "9%")).set("s3", "2H",
                                        s -> true, s -> s.state("pending", "9%")).set("s4", "1H", s -> true,
                                                s -> s.state("pending", "9%")).world, Set.of(), set -> SetProof.UNREAD),
                        sets("two days old, after one that is being deleted", new VerifySnapshotsTest.Row("",
                                Worlds.named("three-masters")).set("s1", "48H").set("s2", "2H", s -> true,
                                        s -> s.tag("etcd-ops/state", "pruning")).world, Set.of(), set -> SetProof.UNREAD),
                        sets("a failed one after one that is archived", new VerifySnapshotsTest.Row("",
                                Worlds.named("three-masters")).set("s1", "30H", s -> true, s -> s.storageTier("archive"))
                                .set("s2", "2H", s -> true, s -> s.state("error", "0%")).world, Set.of(),
                                set -> SetProof.UNREAD),
                        sets("s1 was begun before s2 and ended after it", new VerifySnapshotsTest.Row("",
                                Worlds.named("three-masters")).set("s1", "3H", s -> true, s -> s.tags().get("etcd-ops/etcd")
                                        .equals("main") ? s : s.state("missing", "")).set("s2", "2H").set("s1", "1H", s -> true,
                                        s -> s.tags().get("etcd-ops/etcd").equals("main") ? s.state("missing", "") : s)
                                .world, Set.of(), set -> SetProof.UNREAD),
                        sets("no key can be used", two.world, Set.of(Worlds.kmsKey(Worlds.REGION)), set -> SetProof.UNREAD),
                        sets("no member can start from s2", two.world, Set.of(), set -> proof(set, 0, 3)),
                        sets("one member can start from s2", two.world, Set.of(), set -> proof(set, 1, 2)),
                        sets("two members can start from s2", two.world, Set.of(), set -> proof(set, 2, 1)),
                        sets("one snapshot of s2 was read", two.world, Set.of(), set -> proof(set, 1, 0)))));
    }

    /** The members of s2 that can start, and those that cannot. */
    private static SetProof proof(SnapshotSet set, int can, int cannot) {
        List<String> ids = set.parts().stream().map(p -> p.snapshot().id()).toList();
        return !set.set().equals("s2") ? SetProof.UNREAD : new SetProof(true, ids.subList(0, can), ids.subList(can, can + cannot)
                .stream().collect(Collectors.toMap(id -> id, id -> Problem.error(ProblemCode.MEMBER_DAMAGED, id, ""))), "1");
    }

    private static Row sets(String name, World world, Set<String> unusable, Function<SnapshotSet, SetProof> proofs) {
        return new Row(name, () -> DecisionsAsText.ofSets(
                DecisionsTest.facts(world), unusable, proofs, Duration.ofHours(26), VerifySnapshotsTest.NOW));
    }

    /** What a page says under one headline. */
    private record Row(String name, Supplier<List<String>> decisions) {
    }

    private static Row restore(String name, World world, String cluster, String... args) {
        return new Row(name + String.join(" ", args),
                () -> RestoreDecisionsTest.asText(DecisionsTest.facts(world), cluster, NOW, args));
    }

    private static void mustBeWritten(String page, Stream<Row> rows) throws IOException {
        Path file = Checkout.root().resolve("tests/decisions").resolve(page);
        boolean isWriting = "write".equals(System.getenv("DECISIONS"));
        List<String> written = isWriting ? new ArrayList<>() : Files.readAllLines(file);
        Iterator<String> next = List.copyOf(written).iterator();
        rows.forEach(row -> Stream.concat(Stream.of("== " + row.name), row.decisions.get().stream()).forEach(line -> {
            if (isWriting) {
                written.add(line);
            } else {
                assertEquals(next.hasNext() ? next.next() : "", line, page + ", " + row.name);
            }
        }));
        assertFalse(next.hasNext(), page + " says more");
        if (isWriting) {
            Files.write(file, written);
        }
    }
}
