package recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import nodes.LocalEtcd;
import nodes.LocalMember;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import practice.Worlds;

import support.Await;
import support.Harness;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Any file or folder of any members is damaged, under a real etcd. SEEDS=FIRST-LAST runs other
 * outages than the sample.
 */
@Execution(ExecutionMode.CONCURRENT)
class DamagedFilesTest extends LocalEtcdFixture {
    private static final Map<String, Integer> OUTCOMES = new ConcurrentSkipListMap<>();

    static IntStream sample() {
        return IntStream.of(1);
    }

    static IntStream more() {
        return Seeds.of("SEEDS", "2-6,79,126");
    }

    @Tag("ci")
    @ParameterizedTest
    @MethodSource("sample")
    void a_sample_ends_in_the_newest_data_a_question_or_what_is_missing(int seed) throws Exception {
        check(DamageSeed.of(seed));
    }

    @Tag("slow")
    @ParameterizedTest
    @MethodSource("more")
    void every_seed_ends_in_the_newest_data_a_question_or_what_is_missing(int seed)
            throws Exception {
        check(DamageSeed.of(seed));
    }

    @Tag("slow")
    @Test
    void a_member_that_is_killed_for_memory_is_not_replaced() throws Exception {
        start(new DamageSeed(0, List.of("a", "b", "c"), List.of("main"), true, true, List.of()));
        LocalEtcd main = etcds.keySet().iterator().next();
        main.members.get(2).lacksMemory = true;
        main.settle();
        Harness.Ran ran = session.follow().mustEnd("degraded", 21);
        assertEquals(List.of("OUT_OF_MEMORY"), ran.texts("causes", "code"));
        assertEquals(0, session.confirmations);
        assertEquals(
                Set.of("data", "pki", "state"),
                Set.of(main.members.get(2).volume.toFile().list()),
                "the trial leaves nothing");
    }

    private void check(DamageSeed seed) throws Exception {
        start(seed);
        for (LocalEtcd etcd : etcds.keySet()) {
            damage(etcd, seed);
        }
        try {
            Harness.Ran last = session.follow();
            String outcome =
                    last.errors().contains("MEMBERS_DISAGREE")
                            ? "asks which member is right, then " + judge(seed, answer(seed, last))
                            : judge(seed, last);
            OUTCOMES.merge(outcome, 1, Integer::sum);
            System.err.println(seed + ": " + outcome + ", confirmations: " + session.confirmations);
            if (session.confirmations > 1) {
                System.err.println(session);
            }
        } catch (AssertionError wrong) {
            throw new AssertionError(
                    seed
                            + ", etcd "
                            + programOf(seed).version()
                            + ": "
                            + wrong.getMessage()
                            + "\n"
                            + session,
                    wrong);
        }
    }

    /** The operator knows whose database was not hit. */
    private Harness.Ran answer(DamageSeed seed, Harness.Ran question) throws Exception {
        for (String etcd : seed.etcds()) {
            for (String member : seed.members()) {
                String volume = Worlds.volumeId(Worlds.CLUSTER, etcd, member);
                if (question.next().toString().contains("--to " + volume)
                        && seed.of(etcd, member).stream().noneMatch(Mishap::hitsDatabase)) {
                    return session.follow("--to", volume);
                }
            }
        }
        throw new AssertionError("it offers no member with an intact database");
    }

    private String judge(DamageSeed seed, Harness.Ran last) throws Exception {
        assertFalse(session.hasNamed("CAUSE_UNKNOWN"), "the cause is named");
        assertTrue(simulated.waits.longest() <= 120, "no wait is in vain");

        if (last.warnings().contains("NO_READABLE_COPY")) {
            assertFalse(
                    seed.hasBackup() || seed.etcds().stream().allMatch(seed::keepsAllWrites),
                    "a copy exists");
            return "says that no copy is left";
        }
        Session.assertNoError(last);
        assertEquals(
                Set.of(false),
                simulated.hosts().stream()
                        .map(host -> host.isApiStopped)
                        .collect(Collectors.toSet()),
                "stopped API servers");
        boolean hasAllWrites = true;
        for (LocalEtcd etcd : etcds.keySet()) {
            Past past = etcds.get(etcd);
            int least =
                    seed.keepsAllWrites(etcd.name)
                            ? past.clients().written()
                            : seed.hasBackup() ? past.backedUp() : 0;
            for (LocalMember member : etcd.members) {
                Await.until("member " + member.name, member::serves);
                int served = past.clients().servedBy(member.client);
                assertTrue(
                        served >= least,
                        "%s serves state %d, and %d exists".formatted(member.name, served, least));
                hasAllWrites &= served == past.clients().written();
            }
        }
        if (session.confirmations == 0) {
            return "etcd serves by itself";
        }
        return hasAllWrites
                ? "recovered with every write"
                : "recovered with the newest data that is left";
    }

    @AfterAll
    static void printOutcomes() {
        OUTCOMES.forEach((outcome, count) -> System.err.println(outcome + ": " + count));
    }
}
