package incidents;

import static org.junit.jupiter.api.Assertions.assertEquals;

import cluster.DecisionsTest;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import practice.World;
import practice.Worlds;

import report.Problem;

import restore.RestoreDecisionsTest;

import scripts.RestoreGuardsTest;

import support.RestoreFixture;
import support.TruthTable;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** What one way into a restore refuses, every way refuses. */
class OneWayInTest {
    private static final String C = Worlds.CLUSTER;
    private static final Instant NIGHT = Instant.now().minusSeconds(3600);
    private static final String SNAPSHOT = Worlds.id("snap", "of another tool");

    /** A snapshot that no tag tells of. */
    private static World.Snapshot untold(World.Volume volume) {
        return World.Snapshot.of(SNAPSHOT, volume, NIGHT).tags(Map.of());
    }

    static Stream<Arguments> refused() {
        World oneLost = RestoreGuardsTest.SNAPSHOTTED.without(TruthTable.vol("main", "c"));
        World one = RestoreFixture.nodesGone(Worlds.named("single-master"));
        String main = TruthTable.vol("main", "a");
        World.Volume events = one.volume(TruthTable.vol("events", "a"));
        String ofMain = "--etcd main --member a --snapshot " + SNAPSHOT;
        return Stream.of(
                Arguments.of(
                        "the rest of a set beside a quorum that no restore brought",
                        oneLost,
                        "--set s1 --etcd main --stage rest",
                        "BEHIND_QUORUM"),
                Arguments.of(
                        "a snapshot past the sound volume of the only master",
                        one.plus(untold(one.volume(main))),
                        ofMain,
                        "NOTHING_LOST"),
                Arguments.of(
                        "a snapshot of the volume of another etcd cluster",
                        one.plus(untold(events)).without(main),
                        ofMain,
                        "RECORD_MISMATCH"),
                Arguments.of(
                        "a snapshot of a volume that is gone, and was another's",
                        one.plus(untold(events))
                                .plus(Worlds.set("s1", one, NIGHT))
                                .without(events.id())
                                .without(main),
                        ofMain,
                        "RECORD_MISMATCH"));
    }

    /**
     * kops 1.26 gave volumes a new tag. The volume that is left lacks it, and the snapshots show
     * it.
     */
    @Test
    void a_survivor_gets_the_tag_that_its_nodes_look_for() {
        String tag = "k8s.io/role/control-plane";
        World lost = RestoreGuardsTest.LOST.withVolumes(v -> v.untag(tag));
        try (RestoreFixture account = RestoreFixture.start(lost)) {
            account.restoreKeeping("--etcd", "main").mustEnd("done", 0);
            assertEquals("1", account.only("main/a").tags().get(tag));
        }
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("refused")
    void is_refused(String what, World world, String words, String code) {
        RestoreDecisionsTest.Decision decision =
                RestoreDecisionsTest.decision(
                        DecisionsTest.facts(world),
                        List.copyOf(DecisionsTest.facts(world).snapshots().values()),
                        C,
                        RestoreDecisionsTest.Asked.of(words.split(" ")));
        assertEquals(
                List.of(code), decision.refusals().stream().map(Problem::code).distinct().toList());
    }
}
