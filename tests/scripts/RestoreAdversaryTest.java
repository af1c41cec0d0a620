package scripts;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;

import tools.jackson.databind.JsonNode;
import cluster.QuorumJudgement;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import practice.Cloud;
import practice.World;
import practice.Worlds;
import cluster.DecisionsTest;
import support.Adversary;
import support.FixTagsFixture;
import support.Harness;
import support.RestoreChecks;
import support.RestoreFixture;
import support.RestoreProxy;

/**
 * Between any two calls of a command somebody else changes the volumes. No member gets two volumes by our hand, a wrong state
 * is never called done, and the report lists exactly what we changed.
 *
 * <p>Each kind of change is tried at every seventh call. ETCD_OPS_ADVERSARY=all tries all calls.
 */
@Tag("ci")
class RestoreAdversaryTest {
    private static final String C = RestoreFixture.C;
    private static final int STEP = "all".equals(System.getenv("ETCD_OPS_ADVERSARY")) ? 1 : 7;
    private static World quorumRestored;
    private static World allRestored;

    /** A command, and what it must not call done. */
    private record Run(String name, World world, Function<Harness, Harness.Ran> command, Set<String> wrongWhenDone) {
    }

    @BeforeAll
    static void restoreOnce() {
        try (RestoreFixture account = RestoreFixture.start(RestoreFixture.quorumLost())) {
            account.restoreS1("--etcd", "main").mustEnd("done", 0);
            account.startNodes(account.membersMade());
            quorumRestored = account.now();
            account.restoreS1("--etcd", "main", "--stage", "rest").mustEnd("done", 0);
            account.terminateNodes();
            allRestored = account.now();
        }
    }

    private static Function<Harness, Harness.Ran> restore(String... args) {
        return harness -> harness.restoreVolume(RestoreFixture.with(new String[] {"--cluster", C, "--yes"}, args));
    }

    @Test
    void beside_a_restore_of_the_quorum() throws Exception {
        mustHold(new Run("quorum", RestoreFixture.quorumLost(), restore("--set", "s1", "--etcd", "main", "--discard-survivors"),
                Set.of("lost", "ambiguous")));
    }

    @Test
    void beside_a_restore_that_keeps_the_survivor() throws Exception {
        mustHold(new Run("survivor", RestoreFixture.quorumLost(), restore("--set", "s1", "--etcd", "main"),
                Set.of("lost", "ambiguous")));
    }

    @Test
    void beside_a_restore_of_the_rest() throws Exception {
        mustHold(new Run("rest", quorumRestored, restore("--set", "s1", "--etcd", "main", "--stage", "rest"),
                Set.of("lost", "ambiguous")));
    }

    @Test
    void beside_an_empty_volume_for_a_lost_member() throws Exception {
        World one = Worlds.named("one-volume-gone").withoutInstance(Worlds.instanceId(C, "c"));
        mustHold(new Run("empty", one, restore("--empty", "--etcd", "main", "--member", "c"), Set.of("lost", "ambiguous")));
    }

    @Test
    void beside_a_rollback() throws Exception {
        mustHold(new Run("rollback", allRestored, restore("--rollback", "s1.1"), Set.of("ambiguous")));
    }

    @Test
    void beside_a_fix_of_tags() throws Exception {
        mustHold(new Run("fix-tags", FixTagsFixture.threeCalls(), harness -> harness.fixTags("--cluster", C, "--yes"),
                Set.of("lost", "ambiguous", "degraded")));
    }

    private static void mustHold(Run run) throws Exception {
        int calls;
        try (Cloud cloud = Cloud.start(run.world, RestoreFixture.quick());
                RestoreProxy proxy = new RestoreProxy(cloud.endpoint(), call -> { })) {
            run.command.apply(Harness.in(cloud).through(proxy.endpoint())).mustEnd("done", 0);
            calls = proxy.calls().size();
        }
        List<Callable<String>> runs = new ArrayList<>();
        Map<Adversary.Act, Map<String, Integer>> table = new EnumMap<>(Adversary.Act.class);
        for (Adversary.Act act : Adversary.Act.values()) {
            Map<String, Integer> ends = new ConcurrentHashMap<>();
            table.put(act, ends);
            Set<Integer> after = new TreeSet<>();
            for (int call = 1 + act.ordinal() % STEP; call <= calls; call += STEP) {
                after.add(call);
            }
            if (act == Adversary.Act.DUPLICATE) {
                after.addAll(List.of(calls - 2, calls - 1)); // after the last change, and before the last look
            }
            after.forEach(call -> runs.add(() -> new Disturbed(run, act, call).wrong(ends)));
        }
        List<String> wrong = RestoreKillMatrixTest.failures(runs);
        System.err.println("adversary beside " + run.name + ": " + calls + " calls, " + runs.size() + " runs, " + wrong.size()
                + " wrong");
        table.forEach((act, ends) -> System.err.println("  " + act + " " + new TreeMap<>(ends)));
        assertEquals(List.of(), wrong);
    }

    /** One run in which somebody does something after one of its calls. */
    private static final class Disturbed {
        private final Run run;
        private final Adversary.Act act;
        private final int at;
        private final List<String> wrong = new ArrayList<>();
        private Map<String, Set<String>> found;
        private int calls;
        private Map<String, Set<String>> foundThen = Map.of();
        private boolean isUnseen;
        private String did = "nothing";

        Disturbed(Run run, Adversary.Act act, int at) {
            this.run = run;
            this.act = act;
            this.at = at;
        }

        /** Returns what is wrong, or nothing. */
        String wrong(Map<String, Integer> ends) throws Exception {
            try (Cloud cloud = Cloud.start(run.world, RestoreFixture.quick());
                    Adversary adversary = new Adversary(cloud, run.world);
                    RestoreProxy proxy = new RestoreProxy(cloud.endpoint(), call -> seen(call, cloud, adversary))) {
                found = RestoreChecks.found(cloud.volumes(), C);
                Harness.Ran ran = run.command.apply(Harness.in(cloud).through(proxy.endpoint()));
                proxy.mustHaveSeenNothingWrong();
                ends.merge(did.equals("nothing") ? "nothing to do" : ran.outcome(), 1, Integer::sum);
                endMustBeRight(ran, cloud);
                reportMustBeTrue(ran, cloud);
                String where = act + " " + did + " after call " + at + ", " + proxy.calls().get(at - 1) + ": ";
                return wrong.isEmpty() ? "" : where + wrong + "\n" + ran.err();
            }
        }

        /** A duplicate that our call made is wrong at once, unless nobody could know: then it must not stay. */
        private void seen(String call, Cloud cloud, Adversary adversary) {
            calls++;
            Map<String, Set<String>> now = RestoreChecks.found(cloud.volumes(), C);
            if (!isUnseen) {
                wrong.addAll(duplicates(now, found, call));
            }
            isUnseen &= !call.equals("DescribeVolumes");
            if (calls == at) {
                did = adversary.does(act, List.of("b", "a", "c").get(at % 3)).orElse("nothing");
                isUnseen = true;
                now = RestoreChecks.found(cloud.volumes(), C);
                foundThen = now;
            }
            found = now;
        }

        private static List<String> duplicates(Map<String, Set<String>> now, Map<String, Set<String>> before, String who) {
            return now.entrySet().stream()
                    .filter(e -> e.getValue().size() > 1 && !before.getOrDefault(e.getKey(), Set.of()).containsAll(e.getValue()))
                    .map(e -> who + " made " + e.getValue() + " claim " + e.getKey()).toList();
        }

        private void endMustBeRight(Harness.Ran ran, Cloud cloud) {
            // A volume that is deleted before EC2 has listed it is waited for. If it was the only change, none is left.
            boolean isNeverListed = act == Adversary.Act.DELETE_NEW && ran.code() == 22 && ran.errors().contains("VOLUME_FAILED");
            if (!List.of(0, 20, 21).contains(ran.code()) && !isNeverListed) {
                wrong.add("ended with " + ran.code() + " " + ran.errors());
            }
            if (ran.code() != 0 && ran.errors().isEmpty()) {
                wrong.add("does not say why it ended with " + ran.code());
            }
            if (!isUnseen) {
                wrong.addAll(duplicates(RestoreChecks.found(cloud.volumes(), C), foundThen, "the run"));
            }
            String verdict = QuorumJudgement.judge(DecisionsTest.facts(RestoreFixture.worldOf(cloud)), C, Optional.empty(),
                    Set.of("main")).get(0).verdict().word();
            if (ran.code() == 0 && !isUnseen && run.wrongWhenDone.contains(verdict)) {
                wrong.add(ran.outcome() + " although main is " + verdict);
            }
        }

        /** Each change that is reported as done has its call, and each call its change. */
        private void reportMustBeTrue(Harness.Ran ran, Cloud cloud) {
            Set<String> called = Adversary.writesOfTheCommand(cloud).stream().map(Disturbed::callOf)
                    .collect(Collectors.toCollection(TreeSet::new));
            Set<String> reported = new TreeSet<>();
            Set<String> undone = new TreeSet<>();
            for (JsonNode change : ran.json().get("changes")) {
                String status = change.get("status").asString();
                String action = change.get("action").asString();
                String line = action + " " + change.get("resource").asString();
                if (status.equals("done") || status.equals("failed") && called.contains(line)) {
                    reported.add(line);
                } else if (status.equals("undone")) {
                    undone.addAll(List.of("tag " + change.get("resource").asString(), "untag " + change.get("resource").asString()));
                }
            }
            Set<String> unsaid = new TreeSet<>(called);
            unsaid.removeAll(reported);
            unsaid.removeAll(undone);
            unsaid.removeIf(line -> ran.texts("problems", "code").contains("VOLUME_FAILED") && line.startsWith("create_volume ")
                    && ran.texts("problems", "resource").contains(line.substring("create_volume ".length())));
            reported.removeAll(called);
            if (!reported.isEmpty() || !unsaid.isEmpty()) {
                wrong.add("reported and not done: " + reported + "; done and not reported: " + unsaid);
            }
        }

        private static String callOf(Cloud.Request call) {
            return switch (call.action()) {
                case "CreateVolume" -> "create_volume " + call.reply().replaceAll("(?s)^.*<volumeId>(.*?)</volumeId>.*$", "$1");
                case "CreateTags" -> "tag " + call.parameters().get("ResourceId.1");
                default -> "untag " + call.parameters().get("ResourceId.1");
            };
        }
    }
}
