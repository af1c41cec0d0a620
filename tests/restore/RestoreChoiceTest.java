package restore;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import cluster.Content;
import cluster.Facts;
import account.Volume;
import account.VolumeSpec;
import cluster.EtcdCluster;
import cluster.QuorumJudgement;
import cluster.Verdict;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import cluster.PlannedChange;
import cluster.PlannedChange.Action;
import practice.Worlds;
import report.Problem;
import tags.ProblemCode;
import restore.RestoreRequest.Stage;
import sets.SetProof;
import sets.SnapshotSet;
import sets.SnapshotSets;
import cluster.DecisionsTest;

/** Which members are restored, by what is known of their logs. */
class RestoreChoiceTest {
    private static final Facts SOME = DecisionsTest.facts(Worlds.named("quorum-lost"));
    /** No volume of main is left. */
    private static final Facts LOST = SOME.withVolumes(SOME.volumes().stream()
            .filter(v -> !v.tags().containsKey("k8s.io/etcd/main")).toList());
    private static final List<SnapshotSet> SETS = SnapshotSets.of(Worlds.CLUSTER, List.copyOf(SOME.snapshots().values()));
    private static final String SET = "night-1";

    private static Restore restore(Facts facts, Stage stage, Function<SnapshotSet, SetProof> proofs) {
        return new Proposals(facts, Worlds.CLUSTER, SETS, new Proposals.Options(Optional.empty(), VolumeSpec.Wish.NONE,
                Set.of(), proofs)).ofSet(SET, Set.of("main"), stage).restore().orElseThrow();
    }

    private static List<String> made(Restore restore) {
        return restore.plan().changes().stream().filter(c -> c.action() == Action.CREATE_VOLUME).map(PlannedChange::member)
                .toList();
    }

    private static String snapshot(SnapshotSet set, String member) {
        return set.parts().stream().filter(p -> p.member().equals(member)).findFirst().orElseThrow().snapshot().id();
    }

    /** A proof that names the members with the newest logs, in their order, and those that cannot start. */
    private static Function<SnapshotSet, SetProof> proof(List<String> newestFirst, List<String> against) {
        return set -> new SetProof(true, newestFirst.stream().map(m -> snapshot(set, m)).toList(), against.stream()
                .collect(Collectors.toMap(m -> snapshot(set, m), m -> Problem.error(ProblemCode.MEMBER_DAMAGED, m, ""))), "1");
    }

    @Test
    void the_newest_logs_come_first_and_no_member_that_cannot_start() {
        assertEquals(List.of("c", "b"), made(restore(LOST, Stage.QUORUM, proof(List.of("c", "b", "a"), List.of()))));
        assertEquals(List.of("b", "a"), made(restore(LOST, Stage.QUORUM, proof(List.of("b", "a"), List.of("c")))));
        assertEquals(List.of("a"), made(restore(LOST, Stage.REST, proof(List.of("c", "b", "a"), List.of()))));
    }

    /** Else one member would be restored twice, and another one never. */
    @Test
    void a_later_run_that_knows_nothing_of_the_logs_brings_the_other_members() {
        Restore first = restore(LOST, Stage.QUORUM, proof(List.of("a", "b", "c"), List.of()));
        SnapshotSet set = SETS.stream().filter(s -> s.set().equals(SET) && s.etcd().equals("main")).findFirst().orElseThrow();
        Stream<Volume> live = first.plan().changes().stream().filter(c -> c.reason().equals("RESTORED")).map(c -> new Volume(
                "vol-new" + c.member(), "available", Worlds.REGION + c.member(), Instant.now(), 20, "gp3", 3000, 125, false, "",
                snapshot(set, c.member()), List.of(), c.after()));
        Facts restored = LOST.withVolumes(Stream.concat(live, LOST.volumes().stream()).toList());
        Restore rest = restore(restored, Stage.REST, unread -> SetProof.UNREAD);
        assertEquals(List.of("c"), made(rest));
        Volume inert = new Volume("vol-rest", "available", Worlds.REGION + "c", Instant.now().plusSeconds(60), 20, "gp3",
                3000, 125, false, "", snapshot(set, "c"), List.of(), rest.newVolumes().values().iterator().next().tags());
        Facts begun = restored.withVolumes(Stream.concat(Stream.of(inert), restored.volumes().stream()).toList());
        assertEquals(List.of("c"), made(restore(begun, Stage.REST, unread -> SetProof.UNREAD)), "its own volume changes nothing");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {
        "SOUND SOUND SOUND | healthy 3",
        "SOUND BLANK SOUND | healthy 3",  // a living quorum fills it
        "SOUND BLANK BLANK | lost 1",
        "BLANK BLANK BLANK | lost 0",
        "SOUND SOUND UNFIT | healthy 3"}) // a snapshot may show a running member in the midst of a change
    void volumes_count_by_what_they_hold(String kinds, String verdict) {
        Facts healthy = DecisionsTest.facts(Worlds.named("three-masters"));
        Map<String, Content> contents = new HashMap<>();
        String[] each = kinds.split(" ");
        for (int n = 0; n < each.length; n++) {
            contents.put(Worlds.volumeId(Worlds.CLUSTER, "main", "abc".substring(n, n + 1)),
                    new Content(Content.Kind.valueOf(each[n]), "1"));
        }
        EtcdCluster main = QuorumJudgement.judge(healthy.withContents(contents), Worlds.CLUSTER, Optional.empty(), Set.of("main"))
                .get(0);
        assertEquals(verdict, main.verdict().word() + " " + main.counted());
        assertEquals(main.verdict() == Verdict.LOST, main.lacksData());
        assertEquals(kinds.equals("SOUND SOUND SOUND") ? 3 : 6, main.cannotProve().size());
    }
}
