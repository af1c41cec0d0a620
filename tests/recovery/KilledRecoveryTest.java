package recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;

import static support.RestoreFixture.C;

import nodes.Hook;
import nodes.SimulatedNodes;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import practice.Cloud;
import practice.StateStore;
import practice.World;
import practice.Worlds;

import support.Harness;
import support.RestoreFixture;
import support.RestoreProxy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Kills every kind of recovery after a sample of its changes, on the nodes or in EC2; see {@link
 * Kills}. A colleague with an empty home directory then confirms whatever recover proposes. The
 * simulated nodes check throughout that only one cluster serves.
 */
@Tag("slow")
class KilledRecoveryTest extends RebuildFixture {
    private static final String NODE_C = Worlds.instanceId(C, "c");

    enum Outage {
        LOST_MEMBER(13),
        LOST_QUORUM(14),
        LOST_QUORUM_WITHOUT_SNAPSHOTS(18),
        ONLY_A_SNAPSHOT_SET(26),
        ONLY_A_SNAPSHOT_SET_AND_NO_NODE(8),
        ONLY_ONE_SNAPSHOT(20),
        ONLY_AN_S3_BACKUP(22),
        ONE_DAMAGED(7),
        TWO_DAMAGED(12),
        ALL_DAMAGED(16),
        OVER_QUOTA(5),
        HUNG_NODE(3);

        /** The change after which the sample kills its recovery. */
        private final int sampled;

        Outage(int sampled) {
            this.sampled = sampled;
        }
    }

    /** What happens to the nodes between the two runs. */
    enum Meanwhile {
        NOTHING,
        /** All pods start again, and only the etcd volumes still have the record. */
        NODES_ARE_REPLACED
    }

    /** Without a running node, only the operator can name the state store. */
    @Override
    Harness harness() {
        Map<String, String> env =
                Map.of(
                        "KOPS_CLUSTER_NAME",
                        C,
                        "KOPS_STATE_STORE",
                        StateStore.URL,
                        "HOME",
                        home.toString());
        return super.harness().with(env);
    }

    private void cause(Outage outage) {
        World.Snapshot[] set = Worlds.set("night-1", THREE, Instant.now().minusSeconds(600));
        switch (outage) {
            case LOST_MEMBER -> start(THREE.without(main("c")));
            case LOST_QUORUM -> start(LOST);
            case LOST_QUORUM_WITHOUT_SNAPSHOTS -> start(SURVIVOR);
            case ONLY_A_SNAPSHOT_SET -> start(NO_VOLUME.plus(set));
            case ONLY_A_SNAPSHOT_SET_AND_NO_NODE ->
                    start(NO_VOLUME.plus(set).withInstances(node -> node.state("stopped")));
            case ONLY_ONE_SNAPSHOT -> startWithOnlyOneSnapshot();
            case ONLY_AN_S3_BACKUP -> start(NO_VOLUME);
            case HUNG_NODE -> start(HEALTHY, RestoreFixture.quick().impaired(NODE_C));
            default -> start(THREE);
        }
        switch (outage) {
            case ONE_DAMAGED -> damage("c");
            case TWO_DAMAGED -> damage("b", "c");
            case ALL_DAMAGED -> damage("a", "b", "c");
            case OVER_QUOTA -> exceedQuota();
            case HUNG_NODE -> nodes.host(NODE_C).isUnreachable = true;
            default -> {}
        }
    }

    private void assertRecovered(Outage outage) {
        switch (outage) {
            case ONLY_A_SNAPSHOT_SET,
                    ONLY_A_SNAPSHOT_SET_AND_NO_NODE,
                    ONLY_ONE_SNAPSHOT,
                    ONLY_AN_S3_BACKUP,
                    ALL_DAMAGED -> {
                assertRestored();
                assertKeys("main", BACKED_UP, nodes.quorum("main").writes());
            }
            default -> assertNoKeyLost("main");
        }
        assertNoKeyLost("events");
    }

    @ParameterizedTest
    @EnumSource
    void an_outage_is_recovered(Outage outage) throws Exception {
        recoverAfterKills(outage, Meanwhile.NOTHING);
    }

    @ParameterizedTest
    @EnumSource(names = "ONLY_A_SNAPSHOT_SET")
    void an_outage_is_recovered_on_other_nodes(Outage outage) throws Exception {
        recoverAfterKills(outage, Meanwhile.NODES_ARE_REPLACED);
    }

    private void recoverAfterKills(Outage outage, Meanwhile meanwhile) throws Exception {
        String[] options =
                outage == Outage.HUNG_NODE ? new String[] {"--stop-node", NODE_C} : new String[0];
        afterKills(
                List.of(outage.sampled),
                () -> cause(outage),
                options,
                () -> {
                    let(meanwhile);
                    // The node still hangs if the first run was killed before it stopped it.
                    confirmWhatIsProposed(
                            !nodes.host(NODE_C).isUnreachable || isStopped()
                                    ? new String[0]
                                    : options);
                    assertRecovered(outage);
                });
    }

    private boolean isStopped() {
        return !account.now().instance(NODE_C).state().equals("running");
    }

    @ParameterizedTest
    @EnumSource
    void a_go_back_is_finished_once_a_member_is_switched(Meanwhile meanwhile) throws Exception {
        afterKills(
                List.of(18, 27),
                () -> start(HEALTHY),
                new String[] {"--to", BACKUP},
                () -> {
                    boolean isCommitted = !tokensOfMain().equals(Set.of(OLD));
                    let(meanwhile);
                    Harness.Ran ran = confirmWhatIsProposed();
                    SimulatedNodes.ETCDS.forEach(
                            isCommitted ? this::assertWentBack : this::assertNoKeyLost);
                    assertLeadsBack(ran);
                });
    }

    @ParameterizedTest
    @EnumSource
    void a_go_back_is_aborted_until_its_data_has_served(Meanwhile meanwhile) throws Exception {
        afterKills(
                List.of(24, 33),
                () -> start(HEALTHY),
                new String[] {"--to", BACKUP},
                () -> {
                    let(meanwhile);
                    boolean hasServed =
                            !nodes.quorum("main").acknowledged.keySet().stream()
                                    .allMatch(OLD::equals);
                    Harness.Ran plan = recover("--abort");
                    if (hasServed) {
                        plan.mustEnd("refused", 20);
                        assertLeadsBack(confirmWhatIsProposed());
                        SimulatedNodes.ETCDS.forEach(this::assertWentBack);
                        return;
                    }
                    if (!plan.errors().contains("NOTHING_TO_ABORT")) {
                        recover("--abort", "--yes", "--plan", plan.planId()).mustEnd("done", 0);
                    }
                    assertAborted();
                });
    }

    @Test
    void an_abort_is_finished() throws Exception {
        afterKills(
                List.of(4, 10),
                () -> {
                    start(HEALTHY);
                    killAt("switch_member", 4, confirming("--to", BACKUP));
                    continueElsewhere();
                },
                new String[] {"--abort"},
                () -> {
                    boolean hasBegun = recover().json().at("/unfinished/aborting").asBoolean(true);
                    confirmWhatIsProposed(hasBegun ? new String[0] : new String[] {"--abort"});
                    assertAborted();
                });
    }

    private void let(Meanwhile meanwhile) {
        if (meanwhile == Meanwhile.NODES_ARE_REPLACED) {
            nodes.stored.loseRootVolumes();
            nodes.rebootAll();
        }
    }

    private void afterKills(
            List<Integer> sample, Runnable outage, String[] options, Runnable colleague)
            throws Exception {
        Path firstHome = home;
        Kills.at(
                sample,
                change -> {
                    if (account != null) {
                        account.close();
                    }
                    home = Files.createTempDirectory(firstHome, "operator");
                    outage.run();
                    if (!runUntil(change, confirming(options))) {
                        return false;
                    }
                    continueElsewhere();
                    String calls = calls();
                    try {
                        colleague.run();
                    } catch (AssertionError failed) {
                        throw new AssertionError(
                                "Killed after change " + change + ": " + calls, failed);
                    }
                    return true;
                });
    }

    /** Returns false if the run ended before it had made so many changes. */
    private boolean runUntil(int lastChange, String... command) throws Exception {
        AtomicInteger changes = new AtomicInteger();
        AtomicReference<RestoreProxy> aws = new AtomicReference<>();
        Runnable count =
                () -> {
                    if (changes.incrementAndGet() == lastChange) {
                        nodes.kill();
                        aws.get().stopAt(1, RestoreProxy.Stop.BEFORE, () -> {});
                    }
                };
        Hook counter =
                nodes.on(call -> call.changes() || call.is("write_record", "take_lock"))
                        .after(call -> count.run());
        try (RestoreProxy proxy =
                new RestoreProxy(
                        account.cloud().endpoint(),
                        action -> {
                            if (hasChangedEc2(action)) {
                                count.run();
                            }
                        })) {
            aws.set(proxy);
            nodes.unlessKilled(() -> harness().through(proxy.endpoint()).recover(nodes, command))
                    .ifPresent(ran -> assertEquals(0, ran.code(), ran.shown()));
        }
        counter.remove();
        return changes.get() >= lastChange;
    }

    /**
     * Leaves out dry runs, and the tags of snapshots, whose loss the tests of snapshot-all cover.
     */
    private boolean hasChangedEc2(String action) {
        if (!action.matches("Create.*|DeleteTags|StopInstances")) {
            return false;
        }
        List<Cloud.Request> journal = account.cloud().journal();
        Cloud.Request last = journal.get(journal.size() - 1);
        return last.outcome().equals("ok")
                && !last.parameters().getOrDefault("ResourceId.1", "").startsWith("snap-");
    }
}
