package recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import nodes.Hook;
import nodes.Member;
import nodes.SimulatedNodes;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import support.Harness;

/**
 * A second fault strikes while main is restored from its survivor a and a snapshot set. The
 * operator then confirms what recover proposes, and no key may be lost.
 */
@Tag("ci")
class FaultsDuringRecoveryTest extends RecoverFixture {
    enum Fault {
        DIES,
        IS_DAMAGED,
        LOSES_ITS_NODE
    }

    @ParameterizedTest
    @CsvSource({"5, events, b, DIES", "7, main, b, IS_DAMAGED", "8, events, c, LOSES_ITS_NODE"})
    void a_member_fails_before_a_step(int step, String etcd, String name, Fault fault) {
        start(LOST);
        Harness harness = harness();
        Hook hook =
                nodes.onStep(step, harness).before(call -> cause(fault, nodes.member(etcd, name)));
        harness.recover(nodes, "--yes");
        assertTrue(hook.hasApplied());
        if (fault == Fault.DIES) {
            assertEquals(2, nodes.plane().readyApiServers(), "a quorum is enough");
            nodes.member(etcd, name).pod().isCrashing = false;
        }
        confirmWhatIsProposed();
        SimulatedNodes.ETCDS.forEach(this::assertNoKeyLost);
    }

    private void cause(Fault fault, Member member) {
        switch (fault) {
            case DIES -> member.pod().isCrashing = true;
            case IS_DAMAGED ->
                    member.disk().change(data -> data.damaged(Combination.Damage.DATABASE.parts()));
            case LOSES_ITS_NODE -> nodes.terminate(member.node());
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 7})
    void the_first_call_of_a_step_fails(int step) {
        start(LOST);
        Harness harness = harness();
        Hook hook = nodes.onStep(step, harness).fail();
        harness.recover(nodes, "--yes");
        assertTrue(hook.hasApplied());
        confirmWhatIsProposed();
        SimulatedNodes.ETCDS.forEach(this::assertNoKeyLost);
    }
}
