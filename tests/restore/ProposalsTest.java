package restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import cluster.DecisionsTest;
import cluster.EtcdCluster;
import cluster.Facts;
import cluster.QuorumJudgement;
import cluster.Verdict;

import org.junit.jupiter.api.Test;

import practice.World;
import practice.Worlds;

import restore.RestoreRequest.Stage;

import scripts.RestoreGuardsTest;

import sets.SnapshotSets;

import support.TruthTable;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Simulates sequences of commands on the facts, without AWS. */
class ProposalsTest {
    private static final String C = Worlds.CLUSTER;
    private static final Instant LATER = Instant.parse("2027-01-01T00:00:00Z");

    private static Proposals of(Facts facts) {
        return new Proposals(facts, C, SnapshotSets.of(C, List.copyOf(facts.snapshots().values())));
    }

    private static EtcdCluster main(Facts facts) {
        return QuorumJudgement.judge(facts, C, Optional.empty(), Set.of("main")).get(0);
    }

    @Test
    void a_restore_and_its_rollback_can_be_simulated() {
        Facts lost = DecisionsTest.facts(RestoreGuardsTest.LOST);
        assertEquals(Verdict.LOST, main(lost).verdict());
        Proposal quorum = of(lost).ofSet("s1", Set.of("main"), Stage.QUORUM);
        assertTrue(quorum.wouldChange(), quorum.refusals().toString());
        assertEquals(
                "restore-volume --cluster " + C + " --etcd main --set s1",
                String.join(" ", quorum.words()));

        Facts restored = quorum.after(LATER);
        assertEquals(Verdict.DEGRADED, main(restored).verdict());
        assertFalse(of(restored).ofSet("s1", Set.of("main"), Stage.QUORUM).wouldChange());
        Proposal back = of(restored).ofRollback("s1.1", Set.of());
        assertEquals(Verdict.LOST, main(back.after(LATER)).verdict());
    }

    @Test
    void an_empty_volume_can_be_simulated() {
        World oneLost = RestoreGuardsTest.SNAPSHOTTED.without(TruthTable.vol("main", "c"));
        Proposal empty = of(DecisionsTest.facts(oneLost)).ofNothing("main", "c");
        assertTrue(empty.wouldChange(), empty.refusals().toString());
        assertEquals(Optional.empty(), missing(empty.after(LATER)));
    }

    private static Optional<String> missing(Facts facts) {
        return main(facts).members().stream()
                .filter(member -> member.claims().isEmpty())
                .map(EtcdCluster.Member::name)
                .findFirst();
    }

    @Test
    void a_tag_repair_can_be_simulated() {
        Facts wrong = DecisionsTest.facts(Worlds.named("tags-wrong"));
        Proposal fixes = of(wrong).ofTags(Set.of(), Optional.empty());
        assertTrue(fixes.wouldChange(), fixes.refusals().toString());
        assertEquals(Verdict.HEALTHY, main(fixes.after(LATER)).verdict());
    }
}
