package recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import image.KeyCopy;

import nodes.ControlPlane;
import nodes.Disk;
import nodes.EtcdData;
import nodes.Member;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import practice.Settings;
import practice.World;
import practice.Worlds;

import recovery.Combination.Condition;

import scripts.recovery.nodes.NodeCommands;

import support.RestoreFixture;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * The earlier actions that need volumes or etcd-manager, on any combination of faults. {@link
 * EarlierActionsTest} has those that need a real etcd. MODEL_ACTIONS=FIRST-LAST selects the seeds.
 */
class EarlierActionsInModelTest extends ModelFixture {
    private enum Action {
        OLD_TRASHCAN,
        CANCELLED_RESTORE,
        STOP_ETCD,
        NOSPACE,
        /** A member's volume is in the Recycle Bin, and kops has created a blank one. */
        BLANK_BESIDE_DELETED,
        FILES_MOVED_ASIDE,
        /** Of a stale member, under a later name than the newest backup. */
        EXPORT
    }

    private static final Instant CREATED = ModelOutage.BEGUN.minus(Duration.ofDays(700));
    private static final List<String> BASE =
            List.of(
                    EtcdData.kubeSystem("own", CREATED),
                    KeyCopy.KUBE_PUBLIC,
                    "/registry/services/specs/default/kubernetes");
    private static final Map<String, Integer> OUTCOMES = new TreeMap<>();

    private static final Set<Action> EMPTYING =
            Set.of(Action.BLANK_BESIDE_DELETED, Action.FILES_MOVED_ASIDE);
    private static final Settings WITH_BIN =
            RestoreFixture.quick()
                    .snapshotTakes(Duration.ofMinutes(5))
                    .recycleBin(Duration.ofDays(7));

    static IntStream seeds() {
        return Seeds.of("MODEL_ACTIONS", "1-12");
    }

    @Tag("slow")
    @ParameterizedTest
    @MethodSource("seeds")
    void no_seed_ends_in_a_false_success_or_without_a_way_on(int seed) throws Exception {
        Random random = new Random(new SplittableRandom(seed).nextLong());
        Set<Action> actions = EnumSet.noneOf(Action.class);
        for (int left = 2; left > 0; left--) {
            actions.add(Action.values()[random.nextInt(Action.values().length)]);
        }
        Combination faults = Combination.sample(random.nextInt(5) == 0 ? 1 : 3, 1, seed).get(0);
        if (!Collections.disjoint(actions, EMPTYING)) {
            faults = withBlankMember(faults);
        }
        outage = new ModelOutage(faults, home, world -> world, BASE, WITH_BIN);
        outage.mayStopApi = true;
        for (Action action : actions) {
            apply(action, faults);
        }
        System.err.println("seed " + seed + ": " + faults + " after " + actions);

        Operator.Result result = new Operator(faults, outage).afterActions().recoverAndJudge();

        if (outage.readyApiServers() > 0) {
            assertEquals(Set.of(), outage.main().alarms, "a write succeeds");
            assertTrue(outage.main().leader().isPresent(), "a write succeeds");
        }
        OUTCOMES.merge(result.toString(), 1, Integer::sum);
    }

    private void apply(Action action, Combination faults) {
        switch (action) {
            case OLD_TRASHCAN -> ownMembers().forEach(this::addOldTrashcan);
            case CANCELLED_RESTORE -> cancelRestore(faults);
            case STOP_ETCD -> {
                outage.mayStartInVain = true;
                List<String> nodes =
                        outage.nodes.members("events").stream().map(Member::node).toList();
                outage.nodes.run(Map.of(), NodeCommands.call(nodes, "stop_etcd"), line -> {});
            }
            case BLANK_BESIDE_DELETED -> {
                World.Volume old = Worlds.named(faults.world()).volume(RecoverFixture.main("a"));
                outage.account.cloud().recycle(old.detached(), ModelOutage.timeOf(10));
                outage.volumes.recycled.add(old.id());
            }
            case EXPORT -> {
                if (faults.savableKeys() > 0) {
                    export(outage.data("main", "", 1), ModelOutage.timeOf(11), 950_000);
                }
            }
            case FILES_MOVED_ASIDE -> {
                EtcdData all = outage.data("main", "a", Combination.ALL);
                outage.volumes.disk(Worlds.id("vol", "blank a")).moved =
                        Optional.of(new Disk.Trash(all, ModelOutage.timeOf(Combination.ALL)));
            }
            default -> outage.main().alarms.add("NOSPACE");
        }
    }

    private static Combination withBlankMember(Combination faults) {
        List<Condition> members = new ArrayList<>(faults.members());
        members.set(0, Condition.BLANK);
        return new Combination(members, faults.set(), faults.backup(), faults.damage(), "");
    }

    private List<Member> ownMembers() {
        return outage.nodes.members("main").stream()
                .filter(member -> member.disk().token().equals("main"))
                .toList();
    }

    private void addOldTrashcan(Member member) {
        List<String> keys =
                List.of(EtcdData.kubeSystem("old", CREATED.minus(Duration.ofDays(30))), "/k/old");
        EtcdData old = outage.data("old", member.name(), 0).with(keys);
        member.disk().trashcan.add(new Disk.Trash(old, CREATED.minusSeconds(60)));
    }

    /** etcd-manager restores only once a quorum of its peers is up. */
    private void cancelRestore(Combination faults) {
        boolean areAllUp =
                faults.count(Condition.NO_NODE, Condition.LATE_NODE, Condition.FOREIGN) == 0;
        if (!areAllUp || ownMembers().size() < faults.quorum() || faults.savableKeys() == 0) {
            return;
        }
        List<String> part = new ArrayList<>(List.of(BASE.get(1), BASE.get(0)));
        List<String> names = ownMembers().stream().map(Member::name).toList();
        ControlPlane plane = outage.nodes.plane();
        plane.replaceMain("part", part, ModelOutage.timeOf(10), names);
        outage.nodes.isReset = data -> data.token().equals("part");
    }

    @AfterAll
    static void printOutcomes() {
        OUTCOMES.forEach((outcome, count) -> System.err.println(outcome + ": " + count));
    }
}
