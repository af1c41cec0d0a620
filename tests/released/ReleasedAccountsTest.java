package released;

import static org.junit.jupiter.api.Assertions.assertEquals;

import cluster.DecisionsTest;
import cluster.EtcdCluster;
import cluster.Ledger;
import cluster.QuorumJudgement;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

import practice.World;
import practice.Worlds;

import support.RestoreChecks;
import support.RestoreFixture;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** What released versions left behind is read and rolled back by the commands of today. */
@Tag("ci")
class ReleasedAccountsTest {
    private static final String C = Worlds.CLUSTER;

    static Stream<Path> files() {
        return ReleasedChecks.files();
    }

    @ParameterizedTest
    @MethodSource("files")
    void the_verdict_is_that_of_the_volumes_that_nodes_find(Path file) {
        ReleasedChecks.assertNothingWrong(file, ReleasedAccountsTest::misjudged);
    }

    @ParameterizedTest
    @MethodSource("files")
    void every_restore_can_be_rolled_back_or_a_reason_that_holds_is_given(Path file) {
        ReleasedChecks.assertNothingWrong(file, ReleasedAccountsTest::notRolledBack);
    }

    private static Optional<String> notRolledBack(ReleasedAccount account) {
        for (String restore :
                Ledger.of(DecisionsTest.facts(account.world()), C).restores().standing()) {
            Optional<String> wrong = ReleasedChecks.notRolledBack(account, restore);
            if (wrong.isPresent()) {
                return wrong;
            }
        }
        return Optional.empty();
    }

    /** One of a kind, as its user runs it: the same command again, or the way back. */
    @ParameterizedTest
    @CsvSource({
        "5bad147-protokube, 'restored, stopped after 3', back",
        "5bad147-etcd-manager-before-1.26, 'restored, rolled back, stopped after 3', again",
        "5bad147-etcd-manager, 'c emptied, stopped after 2', again",
        "6229b3c-protokube, 'restored to the set, stopped after 4', again",
        "6229b3c-etcd-manager, 'restored, stopped after 1', again",
        "6229b3c-etcd-manager, 'restored to the set, restored again', back",
        "ce119820-etcd-manager, 'restored to the set, stopped after 3', again",
        "8625c4a7-etcd-manager, 'restored to the set, stopped after 3', again",
    })
    void a_command_ends_over_http_as_the_decisions_say(String file, String name, String way) {
        ReleasedAccount account = ReleasedChecks.account(file, name);
        String line =
                way.equals("again")
                        ? account.command().replace(" --yes", "")
                        : "restore-volume --rollback " + account.restores().last();
        String[] words = (line + " --yes --cluster " + C).split(" ");
        try (RestoreFixture fixture = RestoreFixture.start(account.world())) {
            fixture.harness()
                    .restoreVolume(Arrays.copyOfRange(words, 1, words.length))
                    .mustEnd("done", 0);
            Map<String, String> decided =
                    ReleasedChecks.data(ReleasedChecks.run(account, line).now());
            assertEquals(decided, ReleasedChecks.data(fixture.now()));
        }
    }

    private static Optional<String> misjudged(ReleasedAccount account) {
        Map<String, Set<String>> found = RestoreChecks.found(account.world().volumes(), C);
        for (EtcdCluster etcd :
                QuorumJudgement.judge(
                        DecisionsTest.facts(account.world()), C, Optional.empty(), Set.of())) {
            int members = etcd.membersExpected().size();
            long single =
                    etcd.membersExpected().stream()
                            .filter(m ->
                                    found.getOrDefault(etcd.etcd() + "/" + m, Set.of()).size() == 1)
                            .count();
            boolean isRight =
                    switch (etcd.verdict()) {
                        case HEALTHY -> single == members;
                        case DEGRADED, AT_RISK -> single > members / 2;
                        // A volume that is about to be retired has another Name already, and a
                        // volume made empty may be empty still.
                        case LOST ->
                                account.world().volumes().stream()
                                                .filter(v -> isSound(v, etcd.etcd()))
                                                .count()
                                        <= members / 2;
                        case AMBIGUOUS ->
                                false; // no command leaves two volumes of one member behind
                    };
            if (!isRight) {
                return Optional.of(
                        etcd.etcd() + " is " + etcd.verdict() + ", and nodes find " + found);
            }
        }
        return Optional.empty();
    }

    private static boolean isSound(World.Volume volume, String etcd) {
        String member = volume.tags().getOrDefault("k8s.io/etcd/" + etcd, "").replaceAll("/.*", "");
        return !member.isEmpty() && volume.tags().get("Name").startsWith(member + ".etcd-" + etcd);
    }
}
