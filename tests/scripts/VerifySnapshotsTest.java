package scripts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import practice.Cloud;
import practice.Fault;
import practice.Settings;
import practice.World;
import practice.Worlds;
import support.Harness;
import support.Processes;

/** Whether verify-snapshots tells a cluster that could be brought back from one that could not. */
public class VerifySnapshotsTest {
    private static final World THREE = Worlds.named("three-masters");
    private static final World FIVE = Worlds.named("five-masters");
    public static final Instant NOW = Instant.now();
    private static final String KEY = Worlds.kmsKey(Worlds.REGION);

    /** A world with sets, and what the command must answer. */
    public static final class Row {
        private final String name;
        final List<String> args = new ArrayList<>();
        public World world;
        private Settings settings = Settings.defaults().snapshotTakes(Duration.ofHours(1));
        private String ends;
        private List<String> says = List.of();

        public Row(String name, World world) {
            this.name = name;
            this.world = world;
        }

        /** A set of all clusters that stand now, so long ago. */
        public Row set(String set, String age) {
            return set(set, age, s -> true, s -> s);
        }

        public Row set(String set, String age, Predicate<World.Snapshot> which, UnaryOperator<World.Snapshot> edit) {
            return of(world, set, age, which, edit);
        }

        Row of(World clusters, String set, String age, Predicate<World.Snapshot> which, UnaryOperator<World.Snapshot> edit) {
            Instant at = NOW.minus(Duration.parse("PT" + age));
            World taken = World.empty("", "", "").plus(Worlds.set(set, clusters, at));
            world = world.plus(taken.snapshots().stream().map(s -> which.test(s) ? edit.apply(s) : s)
                    .filter(s -> !s.state().equals("missing")).toArray(World.Snapshot[]::new));
            return this;
        }

        Row with(String... words) {
            args.addAll(List.of(words));
            return this;
        }

        Row settings(UnaryOperator<Settings> edit) {
            settings = edit.apply(settings);
            return this;
        }

        Row later(UnaryOperator<World> edit) {
            world = edit.apply(world);
            return this;
        }

        /** @param problems code and severity of all problems, main first */
        Row ends(String outcomeAndCode, String... problems) {
            ends = outcomeAndCode;
            says = List.of(problems);
            return this;
        }

        @Override
        public String toString() {
            return name;
        }
    }

    private static Predicate<World.Snapshot> of(String etcd, String member) {
        return s -> s.volumeId().equals(Worlds.volumeId(Worlds.CLUSTER, etcd, member));
    }

    private static Predicate<World.Snapshot> of(String etcd) {
        return s -> s.tags().get("etcd-ops/etcd").equals(etcd);
    }

    private static World.Snapshot missing(World.Snapshot s) {
        return s.state("missing", "");
    }

    private static World withoutSecond(World fleet) {
        World left = fleet;
        for (World.Volume volume : fleet.volumes()) {
            left = volume.tags().containsValue("k001.mycompany.tld") ? left.without(volume.id()) : left;
        }
        return left;
    }

    private static Row row(String name, World world) {
        return new Row(name, world);
    }

    public static Stream<Row> rows() {
        String fresh = "fresh 0";
        String stale = "stale 20";
        String ok = "NEWEST_SET note";
        String noUpdate = "NO_KOPS_UPDATE warning";
        return Stream.of(
                row("a set of ten minutes ago", THREE).set("s1", "10M").ends(fresh, ok, ok),
                row("a pending set after one that is completed", THREE).set("s1", "1H")
                        .set("s2", "10M", s -> true, s -> s.state("pending", "0%")).ends(fresh, ok, ok),
                row("only a pending set", THREE).set("s1", "10M", s -> true, s -> s.state("pending", "0%"))
                        .ends(stale, "NO_SET error", "NO_SET error"),
                row("the newest set is too old", THREE).set("s1", "27H").ends(stale, "STALE_SET error", "STALE_SET error"),
                row("the same with more patience", THREE).set("s1", "27H").with("--max-age", "28h").ends(fresh, ok, ok),
                row("events was forgotten since yesterday", THREE).set("s1", "27H")
                        .set("s2", "1H", of("events"), VerifySnapshotsTest::missing).ends(stale, ok, "STALE_SET error"),
                row("the newest set lacks a member of events", THREE).set("s1", "2H")
                        .set("s2", "1H", of("events", "c"), VerifySnapshotsTest::missing).ends(fresh, ok, "NEWEST_SET warning"),
                row("EC2 gave up on a snapshot", THREE).set("s1", "1H", of("main", "a"), s -> s.state("error", "10%"))
                        .ends(stale, "NO_SET error", "SNAPSHOT_FAILED error", ok),
                row("EC2 gave up on a snapshot, which was taken again", THREE)
                        .set("s1", "1H", of("main", "a"), s -> s.id(Worlds.id("snap", "again")).state("error", "10%"))
                        .set("s1", "50M", of("main", "a").negate(), VerifySnapshotsTest::missing).with("--max-skew", "1h")
                        .ends(fresh, ok, ok),
                row("every set is archived", THREE).set("s1", "1H", s -> true, s -> s.storageTier("archive"))
                        .ends(stale, "SNAPSHOT_ARCHIVED error", "SNAPSHOT_ARCHIVED error"),
                row("the cluster has five members since", FIVE).of(THREE, "s1", "1H", s -> true, s -> s)
                        .ends(stale, "MEMBERS_CHANGED error", "MEMBERS_CHANGED error"),
                row("no set at all", THREE).ends(stale, "NO_SET error", "NO_SET error"),
                row("a region without any cluster", World.empty("empty", "", Worlds.REGION)).ends(stale, "CLUSTER_UNSEEN error"),
                row("sets of a cluster that is gone", Worlds.fleet(2)).set("s1", "1H")
                        .later(world -> withoutSecond(world).withInstances(node -> node.tags().containsValue("k001.mycompany.tld")
                                ? node.state("terminated") : node))
                        .ends(stale, "CLUSTER_UNSEEN error", ok, ok, ok, ok, noUpdate),
                row("the same, and the cluster is named", Worlds.fleet(2)).set("s1", "1H").with("--cluster", "k001.mycompany.tld")
                        .later(VerifySnapshotsTest::withoutSecond).ends(stale, "CLUSTER_UNSEEN error", ok, ok, noUpdate),
                row("one of two clusters is stale", Worlds.fleet(2)).of(Worlds.fleet(1), "s1", "1H", s -> true, s -> s)
                        .ends(stale, "NO_SET error", "NO_SET error", ok, ok),
                row("quorum is lost, and a set is there", Worlds.named("two-volumes-gone"))
                        .of(THREE, "s1", "2H", s -> true, s -> s).ends("lost 20", "NO_VOLUME error", "NO_VOLUME error", ok, ok, noUpdate),
                row("the members are too far apart", THREE).set("s1", "1H").with("--max-skew", "100ms")
                        .ends("degraded 21", ok, "SKEWED_SET error", ok, "SKEWED_SET error"),
                row("the key cannot be used", THREE).set("s1", "1H").settings(s -> s.keyState(KEY, "PendingDeletion"))
                        // Six volumes, two snapshot sets and the key itself.
                        .ends(stale, Stream.concat(Collections.nCopies(9, "KEY_UNUSABLE error").stream(), Stream.of(noUpdate)).toArray(String[]::new)),
                row("only another tool's snapshots", THREE.plus(Stream.of(Worlds.set("s1", THREE, NOW))
                        .map(s -> s.tags(Map.of("aws:dlm:managed", "true"))).toArray(World.Snapshot[]::new)))
                        .ends(stale, "SNAPSHOTS_UNTAGGED error", ok, "SNAPSHOTS_UNTAGGED error", ok),
                row("copies, whose time is not that of their data", THREE)
                        .set("s1", "1H", s -> true, s -> s.volumeId("vol-ffffffff")).ends(stale, "NO_SET error", "NO_SET error"),
                row("the clock is two hours behind", THREE).set("s1", "-2H").ends("unknown 22", "CLOCK_BEHIND error"));
    }

    private static Harness.Ran verify(Cloud cloud, List<String> args) {
        return Harness.in(cloud).verifySnapshots(args.toArray(String[]::new));
    }

    private static List<String> problems(Harness.Ran ran) {
        List<String> problems = new ArrayList<>();
        ran.json().get("problems").forEach(p -> problems.add(p.get("code").asString() + " " + p.get("severity").asString()));
        return problems;
    }

    @ParameterizedTest
    @MethodSource("rows")
    void a_set_counts_when_it_could_bring_todays_members_back(Row row) throws Exception {
        try (Cloud cloud = Cloud.start(row.world, row.settings)) {
            Harness.Ran ran = verify(cloud, row.args);
            assertEquals(row.ends, ran.outcome() + " " + ran.code(), ran.shown());
            assertEquals(row.says, problems(ran), ran.shown());
            assertTrue(cloud.journal().stream().allMatch(r -> r.action().matches("(Describe|Get).*")));
        }
    }

    @Test
    void names_the_set_that_counts_and_why_newer_ones_do_not() throws Exception {
        Row row = row("", THREE).set("s1", "3H").set("s2", "1H", of("main", "c"), VerifySnapshotsTest::missing);
        try (Cloud cloud = Cloud.start(row.world, row.settings)) {
            Harness.Ran ran = verify(cloud, List.of("--etcd", "main"));
            assertEquals(List.of("main of k8s.mycompany.tld: the latest restorable snapshot set, s1, is 3 hours old; s2 is incomplete"),
                    ran.texts("problems", "summary"));
            assertEquals(List.of("s1"), ran.texts("freshness", "set"));
            assertEquals(List.of("s1", "s2"), ran.texts("sets", "set"));
        }
    }

    @Test
    void a_stale_cluster_is_followed_by_the_line_that_takes_a_set() throws Exception {
        try (Cloud cloud = Cloud.start(THREE)) {
            String next = verify(cloud, List.of()).next().get(0);
            assertTrue(next.startsWith("./jbang snapshot-all --cluster k8s.mycompany.tld --region"), next);
        }
    }

    @Test
    void where_volumes_are_missing_too_the_volumes_come_first() throws Exception {
        try (Cloud cloud = Cloud.start(Worlds.named("quorum-lost"))) {
            List<String> next = verify(cloud, List.of()).next();
            assertEquals(List.of("verify-quorum-volumes"), next.stream().map(n -> n.split(" ")[1]).toList());
        }
    }

    @Test
    void the_metrics_are_read_by_prometheus_own_parser(@TempDir Path folder) throws Exception {
        Path file = folder.resolve("etcd-ops.prom");
        Row row = row("", THREE.withVolumes(v -> v.tag("team", "x"))).set("s1", "1H").set("s2", "30M", of("events"),
                VerifySnapshotsTest::missing);
        try (Cloud cloud = Cloud.start(row.world, row.settings)) {
            verify(cloud, List.of("--metrics", file.toString())).mustEnd("fresh", 0);
            String text = Files.readString(file);
            assertTrue(text.contains("etcd_ops_sets{region=\"eu-central-1\",cluster=\"k8s.mycompany.tld\",etcd=\"main\","
                    + "verdict=\"restorable\"} 2\n"), text);
            assertTrue(text.endsWith("\n# EOF\n"), text);

            cloud.fault(Fault.next("DescribeVolumes", Fault.Kind.DENIED));
            verify(cloud, List.of("--metrics", file.toString())).mustEnd("unknown", 22);
            assertEquals(text, Files.readString(file), "who cannot look says nothing new");
        }
        Processes.Ended parsed = Processes.python(folder, "prometheus_client", """
                from prometheus_client.openmetrics.parser import text_string_to_metric_families as parse
                for family in parse(open("etcd-ops.prom").read()):
                    for sample in family.samples:
                        print(family.type, sample.name, sample.labels.get("etcd"), sample.value > 1e9)
                """);
        assertEquals(0, parsed.code(), parsed.err());
        assertTrue(parsed.out().startsWith("gauge etcd_ops_newest_restorable_set_start_timestamp_seconds main True\n"),
                parsed.out());
        assertEquals(2 + 2 + 2 + 2 * 5 + 3, parsed.out().lines().count(), parsed.out());
    }

    /** A part of the list would make a fresh set look incomplete, or an old set look like the newest. */
    @Test
    void a_page_that_cannot_be_read_is_no_verdict() throws Exception {
        Row row = row("", THREE).set("s1", "1H").set("s2", "2H");
        try (Cloud cloud = Cloud.start(row.world, row.settings.pageCap(5))) {
            verify(cloud, List.of()).mustEnd("fresh", 0);
            cloud.fault(Fault.nth(2, "DescribeSnapshots", Fault.Kind.DENIED));
            verify(cloud, List.of()).mustEnd("unknown", 22);
        }
    }

    @Test
    void metrics_that_cannot_be_written_are_wrong_usage() throws Exception {
        try (Cloud cloud = Cloud.start(THREE)) {
            assertEquals(2, verify(cloud, List.of("--metrics", "/nowhere/at/all")).code());
            assertEquals(List.of(), cloud.journal());
        }
    }
}
