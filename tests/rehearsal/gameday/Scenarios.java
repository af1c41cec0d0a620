package gameday;

import static gameday.RealSteps.awaitBackup;
import static gameday.RealSteps.giveAllToOneNode;
import static gameday.RealSteps.giveBackWhatIsNotMounted;
import static gameday.RealSteps.leaveRestoreCommand;
import static gameday.RealSteps.loseAll;
import static gameday.RealSteps.loseAllButOne;
import static gameday.RealSteps.loseMarker;
import static gameday.RealSteps.replaceNodes;
import static gameday.RealSteps.seeDataThrownAway;
import static gameday.RealSteps.snapshotTooEarly;
import static gameday.RealSteps.startSurvivor;
import static gameday.RealSteps.startWithBlankThird;
import static gameday.RealSteps.startWithoutKeys;
import static gameday.Steps.command;
import static gameday.Steps.deleteDuplicate;
import static gameday.Steps.loseOneMember;
import static gameday.Steps.loseQuorum;
import static gameday.Steps.loseTags;
import static gameday.Steps.makeDuplicate;
import static gameday.Steps.planAndApply;
import static gameday.Steps.predict;
import static gameday.Steps.startNode;
import static gameday.Steps.startOlderFirst;
import static gameday.Steps.startRestoredNodes;
import static gameday.Steps.startSet;
import static gameday.Steps.takeSkewedSet;
import static gameday.Steps.waitForVolumes;
import static gameday.Steps.writeForSeconds;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/** All scenarios of the game day. */
public final class Scenarios {
    public static final String QUORUM_LOST = "quorum-lost";

    /** The set of snapshots that the scenarios take and restore. */
    static final String SET = "before-the-loss";

    /** Names that scenarios had before, and that are still accepted. */
    private static final Map<String, String> FORMER = Map.of("worst-night", QUORUM_LOST, "old-twin", "duplicate-volume");

    private static final Step TAKE_SET = command(0, "snapshot-all --set " + SET);
    private static final Step VERIFY_HEALTHY = command(0, "verify-quorum-volumes");
    private static final Step VERIFY_LOST = command(20, "verify-quorum-volumes");
    private static final Step RESTORE_QUORUM = planAndApply("restore-volume --set " + SET);
    private static final Step RESTORE_REST = command(0, "restore-volume --set " + SET + " --stage rest --yes");

    private Scenarios() {
    }

    public static List<Scenario> all() {
        return List.of(
                Scenario.of(QUORUM_LOST, "all nodes and the volumes of two of three members are lost; etcd is restored from "
                        + "a snapshot set",
                        writeForSeconds(2), TAKE_SET, startSet(), writeForSeconds(2), loseQuorum(), VERIFY_LOST,
                        RESTORE_QUORUM, startRestoredNodes(), RESTORE_REST, startRestoredNodes(), VERIFY_HEALTHY),
                Scenario.of("tags-wrong", "a tag that newer kops versions require is missing, so new nodes cannot find their volumes",
                        writeForSeconds(1), loseTags(), VERIFY_LOST, planAndApply("fix-tags"), waitForVolumes(), VERIFY_HEALTHY),
                Scenario.of("one-member", "one volume is lost but quorum holds, so a snapshot restore is refused; the member "
                        + "rejoins with an empty volume",
                        writeForSeconds(1), TAKE_SET, loseOneMember(), command(21, "verify-quorum-volumes"),
                        command(20, "restore-volume --set " + SET),
                        planAndApply("restore-volume --etcd main --member a --empty"), startNode("a"), VERIFY_HEALTHY),
                Scenario.of("skewed-set", "the snapshots were taken seconds apart; the right start order preserves every write "
                        + "in the newest one",
                        writeForSeconds(1), takeSkewedSet(), predict(), writeForSeconds(1), loseQuorum(), VERIFY_LOST,
                        command(20, "restore-volume --set " + SET + " --stage all"),
                        RESTORE_QUORUM, startRestoredNodes(), RESTORE_REST, startRestoredNodes(), VERIFY_HEALTHY),
                Scenario.of("duplicate-volume", "two volumes are tagged for one member and a node may mount either; the commands "
                        + "refuse to guess",
                        writeForSeconds(1), TAKE_SET, makeDuplicate(), VERIFY_LOST, command(20, "fix-tags"), deleteDuplicate(),
                        VERIFY_HEALTHY),
                Scenario.of("throttled", "quorum-lost while EC2 throttles 30% of calls; failed commands are re-run",
                        writeForSeconds(1), TAKE_SET, writeForSeconds(1), loseQuorum(), VERIFY_LOST,
                        RESTORE_QUORUM, startRestoredNodes(), RESTORE_REST, startRestoredNodes(), VERIFY_HEALTHY)
                        .withFaults("chance=30% seed=7 * THROTTLED"),
                Scenario.of("wrong-order", "the members with older snapshots start first, so acknowledged writes are lost; the "
                        + "commands refuse this order",
                        writeForSeconds(1), takeSkewedSet(), predict(), writeForSeconds(1), loseQuorum(),
                        command(20, "restore-volume --set " + SET + " --stage all --yes"),
                        command(20, "restore-volume --set " + SET + " --stage rest --yes"), startOlderFirst()).losingData(),
                Scenario.of("survivor", "one volume survives with the newest data, one is restored, one is empty; "
                        + "no writes are lost",
                        writeForSeconds(1), TAKE_SET, writeForSeconds(2), loseAllButOne(), startSurvivor(), VERIFY_HEALTHY)
                        .onRealNodes(),
                Scenario.of("recover", "the main volumes of two members are lost; recover restores etcd with no data loss",
                        writeForSeconds(1), TAKE_SET, writeForSeconds(2), loseAllButOne(), replaceNodes(),
                        planAndApply("recover"), VERIFY_HEALTHY).onRealNodes(),
                Scenario.of("blank-third", "the third member has an empty volume while quorum is restored; etcd-manager adds it "
                        + "automatically",
                        writeForSeconds(1), TAKE_SET, writeForSeconds(1), loseQuorum(), VERIFY_LOST, RESTORE_QUORUM,
                        startWithBlankThird(), VERIFY_HEALTHY).onRealNodes(),
                Scenario.of("marker-missing", "the etcd-cluster-created file is missing, so etcd-manager discards the "
                        + "restored data after etcd has come up",
                        writeForSeconds(1), TAKE_SET, writeForSeconds(1), loseQuorum(), loseMarker(), RESTORE_QUORUM,
                        startRestoredNodes(), seeDataThrownAway()).onRealNodes().losingData(),
                Scenario.of("restore-waiting", "an old restore command is pending in the backup store and overwrites the restored data",
                        awaitBackup(), writeForSeconds(2), TAKE_SET, loseQuorum(), leaveRestoreCommand(), RESTORE_QUORUM,
                        startRestoredNodes(), seeDataThrownAway()).onRealNodes().losingData(),
                Scenario.of("too-early", "snapshots are taken seconds after the members get new TLS keys; etcd starts once the "
                        + "zero-length key files are deleted",
                        writeForSeconds(1), snapshotTooEarly(), loseAll(), startWithoutKeys(), VERIFY_HEALTHY).onRealNodes(),
                Scenario.of("three-on-one", "one node has all three members' volumes but runs only one; two are moved to other "
                        + "nodes with no data loss",
                        writeForSeconds(1), TAKE_SET, giveAllToOneNode(), VERIFY_LOST, command(20, "restore-volume --set " + SET),
                        giveBackWhatIsNotMounted(), VERIFY_HEALTHY).onRealNodes().inOneZone());
    }

    /** By its name, or by a name that it had before. */
    public static Optional<Scenario> named(String name) {
        String current = FORMER.getOrDefault(name, name);
        return all().stream().filter(s -> s.name().equals(current)).findFirst();
    }
}
