package scripts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import aws.AwsFailure;
import aws.Connection;
import ec2.Ec2Queries;
import ec2.Ec2Writer;
import change.Lookout;
import scripts.retention.SnapshotPruner;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import cluster.PlannedChange;
import practice.Cloud;
import practice.Fault;
import practice.World;
import practice.Worlds;
import process.Stop;
import scripts.retention.Policy;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.ec2.Ec2Client;
import support.Adversary;
import support.Harness;
import support.RestoreFixture;
import support.RestoreProxy;
import support.TruthTable;

/** Which sets prune-snapshots deletes, and that no half of a set ever looks like a set, whatever happens between two calls. */
class PruneSnapshotsTest {
    private static final String C = Worlds.CLUSTER;
    private static final World THREE = Worlds.named("three-masters");
    /** The newest hour that is over, so that sets of whole hours lie in as many hours. */
    private static final Instant HOUR = Instant.now().truncatedTo(ChronoUnit.HOURS).minusSeconds(1800);

    /** The world with a set for each of these ages in hours, named h0, h5 and so on. */
    private static World sets(World world, int... hours) {
        World with = world;
        for (int h : hours) {
            with = with.plus(Worlds.set("h" + h, THREE, HOUR.minus(Duration.ofHours(h))));
        }
        return with;
    }

    private static World edit(World world, String set, UnaryOperator<World.Snapshot> edit) {
        World edited = world;
        for (World.Snapshot s : world.snapshots()) {
            if (set.equals(s.tags().get("etcd-ops/set"))) {
                edited = edited.withoutSnapshot(s.id()).plus(edit.apply(s));
            }
        }
        return edited;
    }

    private static Set<String> left(Cloud cloud) {
        return cloud.snapshots().stream().map(s -> s.tags().getOrDefault("etcd-ops/set", "none"))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static Harness.Ran prune(URI endpoint, String... words) {
        return new Harness(endpoint).prune(RestoreFixture.with(new String[] {"--cluster", C}, words));
    }

    // ---- the decision

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {
        // last, hourly, daily, weekly, monthly, within | kept, newest first
        "2 0 0 0 0 PT0S  | 2027-01-04T10:30 2027-01-04T10:10",
        "0 2 0 0 0 PT0S  | 2027-01-04T10:30 2027-01-04T09:59",
        "0 0 2 0 0 PT0S  | 2027-01-04T10:30 2027-01-03T23:59",
        "0 0 0 3 0 PT0S  | 2027-01-04T10:30 2027-01-03T23:59 2026-12-20T12:00", // ISO: 3 January is of week 53 of 2026
        "0 0 0 0 3 PT0S  | 2027-01-04T10:30 2026-12-31T12:00 2026-10-01T00:00",
        "0 0 0 0 0 PT11H | 2027-01-04T10:30 2027-01-04T10:10 2027-01-04T09:59 2027-01-03T23:59",
        "1 0 0 0 2 PT0S  | 2027-01-04T10:30 2026-12-31T12:00"})
    void a_policy_keeps_the_newest_of_each_period_that_has_one(String policy, String kept) {
        Map<String, Instant> sets = new LinkedHashMap<>();
        for (String at : List.of("2027-01-04T10:30", "2027-01-04T10:10", "2027-01-04T09:59", "2027-01-03T23:59",
                "2026-12-31T12:00", "2026-12-20T12:00", "2026-10-01T00:00")) {
            sets.put(at, Instant.parse(at + ":00Z"));
        }
        int[] n = Stream.of(policy.split(" ")).limit(5).mapToInt(Integer::parseInt).toArray();
        Set<String> got = new TreeSet<>(new Policy(n[0], n[1], n[2], n[3], n[4], Duration.parse(policy.split(" ")[5]), Set.of())
                .kept(sets).keySet());
        assertEquals(new TreeSet<>(List.of(kept.split(" "))), got);
    }

    /** @param deleted the sets that are gone afterwards, or an error's code when the command must refuse */
    private record Row(String name, World world, String policy, String deleted) {
        @Override
        public String toString() {
            return name;
        }
    }

    static Stream<Row> rows() {
        String main = TruthTable.vol("main", "a");
        World five = sets(THREE, 0, 1, 2, 30, 60);
        World old = sets(THREE, 0, 1, 60);
        UnaryOperator<World.Snapshot> marked = s -> s.tag("etcd-ops/state", "pruning");
        UnaryOperator<World.Snapshot> mainFailed = s -> s.volumeId().equals(main) ? s.state("error", "1%") : s;
        return Stream.of(
                new Row("two sets stay whatever the policy says", sets(THREE, 0, 60), "--keep-last=1", ""),
                new Row("the newest stay", five, "--keep-last=3", "h30 h60"),
                new Row("hours without a set do not count", five, "--keep-hourly=4", "h60"),
                new Row("the time to keep", five, "--keep-within=30h", "h60"),
                new Row("a set is named", five, "--keep-last=1 --keep-set=h60", "h2 h30"),
                new Row("a set is named that is not there", five, "--keep-last=1 --keep-set=h61", "NO_SNAPSHOT"),
                new Row("as many sets as are allowed", five, "--keep-last=1 --max-delete=3", "h2 h30 h60"),
                new Row("more sets than are allowed", five, "--keep-last=1 --max-delete=2", "MORE_THAN_MAX_DELETE"),
                new Row("backups have stopped", sets(THREE, 90, 91, 92, 93), "--keep-last=1", "STALE_SET"),
                new Row("there is no set", THREE, "--keep-last=1", "NO_SET"),
                new Row("quorum is lost", old.without(main).without(TruthTable.vol("main", "b")), "--keep-last=1",
                        "QUORUM_IN_DOUBT"),
                new Row("the newest sets are broken", edit(edit(sets(THREE, 0, 1, 2, 3, 60), "h0", mainFailed), "h1", mainFailed),
                        "--keep-last=1", "h60"),
                new Row("an old set is broken", edit(sets(THREE, 0, 1, 60), "h60", mainFailed), "--keep-last=1", "h60"),
                new Row("a volume came from it", old.withVolume(main, v -> v.fromSnapshot(old.snapshots().stream()
                        .filter(s -> s.tags().containsValue("h60") && s.volumeId().equals(main)).findFirst().orElseThrow().id())),
                        "--keep-last=1", ""),
                new Row("it is archived", edit(old, "h60", s -> s.storageTier("archive")), "--keep-last=1", ""),
                new Row("a snapshot of it is of DLM", edit(old, "h60", s -> s.volumeId().equals(main)
                        ? s.tag("aws:dlm:lifecycle-policy-id", "policy-1") : s), "--keep-last=1", ""),
                new Row("a snapshot of it has no record of its run", edit(old, "h60", s -> s.tag("etcd-ops/run", "x")),
                        "--keep-last=1", ""),
                new Row("a snapshot without a record", old.plus(World.Snapshot.of(Worlds.id("snap", "x"), THREE.volume(main),
                        HOUR.minus(Duration.ofDays(99)))), "--keep-last=1", "h60"),
                new Row("an earlier run marked it", edit(sets(THREE, 0, 1, 2), "h2", marked), "--keep-last=9", "h2"),
                new Row("an earlier run marked the newest", edit(sets(THREE, 0, 1, 2), "h0", marked), "--keep-last=9", "h0"),
                new Row("fewer than two others are left", edit(sets(THREE, 0, 60), "h60", marked), "--keep-last=1", ""),
                new Row("a marked set does not count", edit(sets(THREE, 0, 90), "h0", marked), "--keep-last=9", "STALE_SET"));
    }

    @ParameterizedTest
    @MethodSource("rows")
    @Tag("ci")
    void a_row(Row row) {
        try (Cloud cloud = Cloud.start(row.world, RestoreFixture.quick())) {
            Set<String> before = left(cloud);
            Harness.Ran planned = prune(cloud.endpoint(), row.policy.split(" "));
            assertEquals(row.world.snapshots(), cloud.snapshots(), "without --yes nothing changes");
            Harness.Ran ran = prune(cloud.endpoint(), (row.policy + " --yes").split(" "));
            if (row.deleted.matches("[A-Z_]+")) {
                ran.mustEnd("refused", 20);
                assertTrue(ran.errors().contains(row.deleted), ran.shown());
                assertFalse(ran.err().contains("refused on :"), ran.err());
                assertEquals(row.world.snapshots(), cloud.snapshots());
                return;
            }
            Set<String> gone = new TreeSet<>(before);
            gone.removeAll(left(cloud));
            assertEquals(row.deleted, String.join(" ", gone), ran.shown());
            planned.mustEnd(gone.isEmpty() ? "unchanged" : "planned", 0);
            ran.mustEnd(gone.isEmpty() ? "unchanged" : "done", 0);
            Set<String> kept = ran.json().get("problems").findParents("code").stream()
                    .filter(p -> p.get("code").asString().equals("SET_KEPT")).map(p -> p.get("resource").asString())
                    .collect(Collectors.toCollection(TreeSet::new));
            Set<String> stay = new TreeSet<>(before);
            stay.removeAll(gone);
            stay.remove("none");
            assertEquals(stay, kept, "every kept set has its reason");
        }
    }

    @Test
    void a_locked_set_stays() {
        World world = sets(THREE, 0, 1, 60);
        try (Cloud cloud = Cloud.start(world, RestoreFixture.quick()); Ec2Client ec2 = client(cloud)) {
            ec2.lockSnapshot(r -> r.snapshotId(of(cloud, "h60").get(0).id()).lockMode("governance").lockDuration(1));
            Harness.Ran ran = prune(cloud.endpoint(), "--keep-last=1", "--yes").mustEnd("unchanged", 0);
            assertTrue(ran.out().contains(" is locked"), ran.shown());
            assertEquals(18, cloud.snapshots().size());
        }
    }

    @Test
    void a_set_stays_whole_while_an_image_uses_it() {
        try (Cloud cloud = Cloud.start(sets(THREE, 0, 1, 60, 90), RestoreFixture.quick()); Ec2Client ec2 = client(cloud)) {
            String used = of(cloud, "h90").get(0).id();
            String image = ec2.registerImage(r -> r.name("forensics").blockDeviceMappings(
                    device -> device.deviceName("/dev/xvda").ebs(ebs -> ebs.snapshotId(used)))).imageId();
            Harness.Ran ran = prune(cloud.endpoint(), "--keep-last=1", "--yes").mustEnd("done", 0);
            assertTrue(ran.out().contains(used + " is used by " + image), ran.shown());
            assertEquals(Set.of("h0", "h1", "h90"), left(cloud));
            assertEquals(6, of(cloud, "h90").size());
            prune(cloud.endpoint(), "--keep-last=1", "--yes").mustEnd("unchanged", 0);
        }
    }

    /** The image is of another account, or nobody allowed to look at images. */
    @Test
    void a_snapshot_that_an_image_uses_keeps_no_other_one() {
        try (Cloud cloud = Cloud.start(sets(THREE, 0, 1, 60, 90), RestoreFixture.quick())) {
            cloud.fault(Fault.next(99, "DescribeImages", Fault.Kind.DENIED));
            cloud.fault(Fault.next("DeleteSnapshot", Fault.Kind.IN_USE));
            Harness.Ran ran = prune(cloud.endpoint(), "--keep-last=1", "--yes").mustEnd("partial", 21);
            assertTrue(ran.err().contains("in use by ami-"), ran.err());
            assertEquals(12 + 1, cloud.snapshots().size(), ran.shown());
            cloud.fault(Fault.next("DeleteSnapshot", Fault.Kind.IN_USE));
            Harness.Ran again = prune(cloud.endpoint(), "--keep-last=1", "--yes").mustEnd("unchanged", 0);
            assertTrue(again.out().contains("an AMI uses the snapshot"), again.shown());
            assertTrue(again.json().get("next").isEmpty(), "the same command would be refused again");
            prune(cloud.endpoint(), "--keep-last=1", "--yes").mustEnd("done", 0);
            assertEquals(Set.of("h0", "h1"), left(cloud));
        }
    }

    @Test
    void without_a_policy_nobody_is_asked() {
        Harness.Ran ran = prune(URI.create("http://127.0.0.1:1"), "--yes");
        assertEquals(2, ran.code(), ran.shown());
        assertTrue(ran.err().contains("specify a retention policy"), ran.err());
    }

    @Test
    void locks_that_cannot_be_read_are_a_reason_to_delete_nothing() {
        try (Cloud cloud = Cloud.start(sets(THREE, 0, 1, 60), RestoreFixture.quick())) {
            cloud.fault(Fault.next(99, "DescribeLockedSnapshots", Fault.Kind.DENIED));
            prune(cloud.endpoint(), "--keep-last=1", "--yes").mustEnd("unknown", 22);
            assertEquals(18, cloud.snapshots().size());
        }
    }

    @Test
    void another_plan_than_the_one_agreed_to_is_refused() {
        try (Cloud cloud = Cloud.start(sets(THREE, 0, 1, 60, 90), RestoreFixture.quick())) {
            String plan = prune(cloud.endpoint(), "--keep-last=3").planId();
            prune(cloud.endpoint(), "--keep-last=1", "--yes", "--plan", plan).mustEnd("refused", 20);
            assertEquals(24, cloud.snapshots().size());
            prune(cloud.endpoint(), "--keep-last=3", "--yes", "--plan", plan).mustEnd("done", 0);
            assertEquals(Set.of("h0", "h1", "h60"), left(cloud));
        }
    }

    @Test
    void nothing_is_restored_from_a_marked_set() {
        World lost = sets(THREE, 0, 1).without(TruthTable.vol("main", "b")).without(TruthTable.vol("main", "c"));
        World half = edit(lost, "h0", s -> s.volumeId().equals(TruthTable.vol("main", "a"))
                ? s.tag("etcd-ops/state", "pruning") : s);
        try (Cloud cloud = Cloud.start(half, RestoreFixture.quick())) {
            String[] line = {"--cluster", C, "--etcd", "main", "--discard-survivors"};
            Harness.Ran named = new Harness(cloud.endpoint()).restoreVolume(RestoreFixture.with(line, "--set", "h0"));
            assertTrue(named.errors().contains("BEING_DELETED"), named.shown());
            Harness.Ran proposed = new Harness(cloud.endpoint()).restoreVolume(line);
            assertEquals("h1.1", proposed.json().get("restore").asString(), proposed.shown());
        }
    }

    @Test
    void the_writer_itself_deletes_no_snapshot_that_is_not_marked_as_ours() {
        World world = edit(edit(sets(THREE, 0, 1), "h0", s -> s.tag("etcd-ops/state", "live")), "h1",
                s -> s.tag("etcd-ops/state", "pruning").tag("etcd-ops/run", "of another tool"));
        try (Cloud cloud = Cloud.start(world, RestoreFixture.quick())) {
            Connection connection = Connection.open(Optional.of("eu-central-1"), Optional.empty(), Optional.of(cloud.endpoint()),
                    Map.of());
            Ec2Queries queries = new Ec2Queries(connection);
            SnapshotPruner pruner = new SnapshotPruner(List.of(), new Lookout(queries, queries.facts(), Set.of()),
                    new Ec2Writer(connection));
            for (World.Snapshot s : world.snapshots()) {
                PlannedChange delete = new PlannedChange(PlannedChange.Action.DELETE_SNAPSHOT, s.id(), s.id(), "", "", "",
                        Map.of(), Map.of());
                assertEquals("CHANGED_MEANWHILE", assertThrows(AwsFailure.class, () -> pruner.make(delete)).code());
            }
            assertEquals(12, cloud.snapshots().size());
        }
    }

    // ---- between two calls

    private static Ec2Client client(Cloud cloud) {
        return Ec2Client.builder().httpClientBuilder(UrlConnectionHttpClient.builder()).region(Region.EU_CENTRAL_1)
                .credentialsProvider(StaticCredentialsProvider.create(AwsBasicCredentials.create(Adversary.KEY, "secret")))
                .endpointOverride(cloud.endpoint()).build();
    }

    private static List<World.Snapshot> of(Cloud cloud, String set) {
        return cloud.snapshots().stream().filter(s -> set.equals(s.tags().get("etcd-ops/set"))).toList();
    }

    /** Main alone, so that a set has three snapshots. The set h90 is deleted first, then h60. */
    private static World small() {
        World world = THREE;
        for (String member : List.of("a", "b", "c")) {
            world = world.without(TruthTable.vol("events", member));
        }
        World sets = world;
        for (int h : new int[] {0, 1, 60, 90}) {
            sets = sets.plus(Worlds.set("h" + h, world, HOUR.minus(Duration.ofHours(h))));
        }
        return sets;
    }

    /** What is left of a set is whole, or wholly marked. */
    private static void mustBeWholeOrMarked(Cloud cloud) {
        for (String set : left(cloud)) {
            List<World.Snapshot> of = of(cloud, set);
            assertTrue(of.size() == 3 || of.stream().allMatch(s -> "pruning".equals(s.tags().get("etcd-ops/state"))),
                    "half of " + set + " is left unmarked");
        }
    }

    private static final String[] LINE = {"--keep-last=1", "--yes"};

    private static int calls() throws Exception {
        try (Cloud cloud = Cloud.start(small(), RestoreFixture.quick());
                RestoreProxy proxy = new RestoreProxy(cloud.endpoint(), call -> mustBeWholeOrMarked(cloud))) {
            prune(proxy.endpoint(), LINE).mustEnd("done", 0);
            proxy.mustHaveSeenNothingWrong();
            assertEquals(Set.of("h0", "h1"), left(cloud));
            return proxy.calls().size();
        }
    }

    @Test
    @Tag("ci")
    void killed_at_any_call_it_leaves_no_half_set_that_looks_whole_and_the_same_command_ends_it() throws Exception {
        List<Callable<String>> runs = new ArrayList<>();
        int calls = calls();
        for (int call = 1; call <= calls; call++) {
            for (RestoreProxy.Stop stop : RestoreProxy.Stop.values()) {
                int n = call;
                runs.add(() -> killed(n, stop));
            }
        }
        assertEquals(List.of(), RestoreKillMatrixTest.failures(runs));
        System.err.println("kill matrix prune: N = " + calls + ", all " + runs.size() + " runs end alike");
    }

    private static String killed(int call, RestoreProxy.Stop stop) throws Exception {
        try (Cloud cloud = Cloud.start(small(), RestoreFixture.quick());
                RestoreProxy proxy = new RestoreProxy(cloud.endpoint(), c -> mustBeWholeOrMarked(cloud))) {
            AtomicReference<Harness.Ran> ran = new AtomicReference<>();
            Thread process = new Thread(() -> ran.set(prune(proxy.endpoint(), LINE)));
            proxy.stopAt(call, stop, process::interrupt);
            process.start();
            process.join(60_000);
            proxy.mustHaveSeenNothingWrong();
            mustBeWholeOrMarked(cloud);
            Harness.Ran again = prune(cloud.endpoint(), LINE);
            return again.code() == 0 && left(cloud).equals(Set.of("h0", "h1")) ? "" : stop + " " + call + ": " + again.shown();
        } catch (AssertionError wrong) {
            return stop + " " + call + ": " + wrong.getMessage();
        }
    }

    /** What other programs do to the account while the command works, if there is anything to do it to. */
    private enum Act {
        NEWEST_DELETED((cloud, ec2) -> of(cloud, "h0").forEach(s -> ec2.deleteSnapshot(r -> r.snapshotId(s.id())))),
        VOLUME_MADE((cloud, ec2) -> ec2.createVolume(r -> r.snapshotId(lastOfOld(cloud).id()).availabilityZone("eu-central-1a")
                .tagSpecifications(t -> t.resourceType("volume").tags(g -> g.key("evidence-of-etcd").value("x"))))),
        MARK_REMOVED((cloud, ec2) -> ec2.deleteTags(r -> r.resources(lastOfOld(cloud).id())
                .tags(t -> t.key("etcd-ops/state")))),
        LOCKED((cloud, ec2) -> ec2.lockSnapshot(r -> r.snapshotId(lastOfOld(cloud).id()).lockMode("governance")
                .lockDuration(1))),
        QUORUM_DELETED((cloud, ec2) -> Stream.of("b", "c").map(m -> TruthTable.vol("main", m)).forEach(v -> {
            ec2.detachVolume(r -> r.volumeId(v).force(true));
            ec2.deleteVolume(r -> r.volumeId(v));
        }));

        private final BiConsumer<Cloud, Ec2Client> does;

        Act(BiConsumer<Cloud, Ec2Client> does) {
            this.does = does;
        }

        /** The command deletes it last. */
        private static World.Snapshot lastOfOld(Cloud cloud) {
            return of(cloud, "h60").stream().min(Comparator.comparing(World.Snapshot::startAt)).orElseThrow();
        }

        boolean isPossible(Cloud cloud) {
            List<World.Snapshot> old = of(cloud, "h60");
            return !old.isEmpty() && (this != MARK_REMOVED || lastOfOld(cloud).tags().containsKey("etcd-ops/state"));
        }
    }

    /** A set that is begun is finished. What happens before the second one is looked at must save it. */
    @ParameterizedTest
    @EnumSource(Act.class)
    @Tag("slow")
    void what_others_do_meanwhile_stops_the_deletion(Act act) throws Exception {
        List<Callable<String>> runs = new ArrayList<>();
        int calls = calls();
        for (int call = 8; call <= calls; call += 3) {
            int at = call;
            runs.add(() -> disturbed(act, at));
        }
        assertEquals(List.of(), RestoreKillMatrixTest.failures(runs));
    }

    private static String disturbed(Act act, int at) throws Exception {
        AtomicInteger seen = new AtomicInteger();
        AtomicInteger deletes = new AtomicInteger();
        AtomicBoolean isDone = new AtomicBoolean();
        AtomicBoolean isInTime = new AtomicBoolean();
        try (Cloud cloud = Cloud.start(small(), RestoreFixture.quick()); Ec2Client ec2 = client(cloud);
                RestoreProxy proxy = new RestoreProxy(cloud.endpoint(), call -> {
                    if (seen.incrementAndGet() >= at && !isDone.get() && act.isPossible(cloud)) {
                        act.does.accept(cloud, ec2);
                        isDone.set(true);
                        isInTime.set(deletes.get() < 3);
                    }
                    if (call.equals("DeleteSnapshot")) {
                        deletes.incrementAndGet();
                    }
                })) {
            Harness.Ran ran = prune(proxy.endpoint(), LINE);
            proxy.mustHaveSeenNothingWrong();
            boolean isWhole = of(cloud, "h1").size() == 3 && (act == Act.NEWEST_DELETED || of(cloud, "h0").size() == 3);
            boolean isSaved = !isInTime.get() || of(cloud, "h60").size() == 3;
            return isWhole && isSaved && List.of(0, 20, 21, 22).contains(ran.code()) ? ""
                    : act + " at " + at + ": " + deletes + " deleted after it\n" + ran.shown();
        } catch (AssertionError wrong) {
            return act + " at " + at + ": " + wrong.getMessage();
        }
    }
}
