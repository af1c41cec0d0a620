package recovery;

import static org.junit.jupiter.api.Assertions.assertTrue;

import static support.RestoreFixture.C;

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

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Kills every kind of recovery after every change, on the nodes or in EC2. A colleague with an
 * empty home directory then confirms whatever recover proposes. {@link SimulatedData} checks
 * throughout that only one cluster serves.
 */
@Tag("slow")
class KilledRecoveryTest extends RebuildFixture {
    private static final String NODE_C = Worlds.instanceId(C, "c");

    enum Outage {
        LOST_MEMBER,
        LOST_QUORUM,
        LOST_QUORUM_WITHOUT_SNAPSHOTS,
        ONLY_A_SNAPSHOT_SET,
        ONLY_A_SNAPSHOT_SET_AND_NO_NODE,
        ONLY_ONE_SNAPSHOT,
        ONLY_AN_S3_BACKUP,
        ONE_DAMAGED,
        TWO_DAMAGED,
        ALL_DAMAGED,
        OVER_QUOTA,
        HUNG_NODE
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
            case HUNG_NODE -> disks.unreachable.add(NODE_C);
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
                assertKeys("main", SimulatedData.BACKED_UP, disks.data.acknowledged("main"));
            }
            default -> assertNoKeyLost("main");
        }
        assertNoKeyLost("events");
    }

    @ParameterizedTest
    @EnumSource
    void an_outage_is_recovered(Outage outage) throws IOException {
        recoverAfterEveryChange(outage, Meanwhile.NOTHING);
    }

    @ParameterizedTest
    @EnumSource(names = "ONLY_A_SNAPSHOT_SET")
    void an_outage_is_recovered_on_other_nodes(Outage outage) throws IOException {
        recoverAfterEveryChange(outage, Meanwhile.NODES_ARE_REPLACED);
    }

    private void recoverAfterEveryChange(Outage outage, Meanwhile meanwhile) throws IOException {
        String[] options =
                outage == Outage.HUNG_NODE ? new String[] {"--stop-node", NODE_C} : new String[0];
        afterEveryChange(
                outage + ", " + meanwhile,
                () -> cause(outage),
                options,
                () -> {
                    let(meanwhile);
                    // The node still hangs if the first run was killed before it stopped it.
                    confirmWhatIsProposed(
                            disks.unreachable.isEmpty() || isStopped() ? new String[0] : options);
                    assertRecovered(outage);
                });
    }

    private boolean isStopped() {
        return !account.now().instance(NODE_C).state().equals("running");
    }

    @ParameterizedTest
    @EnumSource
    void a_go_back_is_finished_once_a_member_is_switched(Meanwhile meanwhile) throws IOException {
        afterEveryChange(
                "go-back, " + meanwhile,
                () -> start(HEALTHY),
                new String[] {"--to", BACKUP},
                () -> {
                    boolean isCommitted = !tokensOfMain().equals(Set.of(NodesWithDisks.OLD));
                    let(meanwhile);
                    Harness.Ran ran = confirmWhatIsProposed();
                    NodesWithDisks.ETCDS.forEach(
                            isCommitted ? this::assertWentBack : this::assertNoKeyLost);
                    assertLeadsBack(ran);
                });
    }

    @ParameterizedTest
    @EnumSource
    void a_go_back_is_aborted_until_its_data_has_served(Meanwhile meanwhile) throws IOException {
        afterEveryChange(
                "abort, " + meanwhile,
                () -> start(HEALTHY),
                new String[] {"--to", BACKUP},
                () -> {
                    let(meanwhile);
                    boolean hasServed =
                            !disks.data.served("main").stream()
                                    .allMatch(NodesWithDisks.OLD::equals);
                    Harness.Ran plan = recover("--abort");
                    if (hasServed) {
                        plan.mustEnd("refused", 20);
                        assertLeadsBack(confirmWhatIsProposed());
                        NodesWithDisks.ETCDS.forEach(this::assertWentBack);
                        return;
                    }
                    if (!plan.errors().contains("NOTHING_TO_ABORT")) {
                        recover("--abort", "--yes", "--plan", plan.planId()).mustEnd("done", 0);
                    }
                    assertAborted();
                });
    }

    @Test
    void an_abort_is_finished() throws IOException {
        afterEveryChange(
                "killed abort",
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
            disks.stored.loseRootVolumes();
            disks.rebootAll();
        }
    }

    private void afterEveryChange(
            String name, Runnable outage, String[] options, Runnable colleague) throws IOException {
        Path firstHome = home;
        int change = 0;
        for (boolean wasKilled = true; wasKilled; ) {
            if (change++ > 0) {
                account.close();
            }
            home = Files.createTempDirectory(firstHome, "operator");
            outage.run();
            wasKilled = runUntil(change, confirming(options));
            if (wasKilled) {
                continueElsewhere();
                String calls = calls();
                try {
                    colleague.run();
                } catch (AssertionError failed) {
                    throw new AssertionError(
                            "Killed after change " + change + ": " + calls, failed);
                }
            }
        }
        System.err.println(name + ": killed at " + (change - 1) + " points");
        assertTrue(change > 3, "it was killed");
    }

    /** Returns false if the run ended before it had made so many changes. */
    private boolean runUntil(int lastChange, String... command) throws IOException {
        AtomicInteger changes = new AtomicInteger();
        AtomicReference<RestoreProxy> aws = new AtomicReference<>();
        Runnable count =
                () -> {
                    if (changes.incrementAndGet() == lastChange) {
                        disks.isDead = true;
                        aws.get().stopAt(1, RestoreProxy.Stop.BEFORE, () -> {});
                    }
                };
        disks.afterChange = count;
        try (RestoreProxy proxy =
                new RestoreProxy(
                        account.cloud().endpoint(),
                        action -> {
                            if (hasChangedEc2(action)) {
                                count.run();
                            }
                        })) {
            aws.set(proxy);
            Harness.Ran ran = harness().through(proxy.endpoint()).recover(disks, command);
            assertTrue(disks.isDead || ran.code() == 0, ran.shown());
        } catch (Killed expected) {
            assertTrue(disks.isDead);
        }
        disks.isDead = false;
        disks.afterChange = () -> {};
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
