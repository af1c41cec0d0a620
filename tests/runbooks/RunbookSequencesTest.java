package runbooks;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

import runbooks.RunbookPage.Block;

import support.EtcdManagers;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Follows runbooks twice, and from one into the next. Only the pages prepare each other's state.
 */
@Execution(ExecutionMode.CONCURRENT)
@Tag("nodes")
class RunbookSequencesTest {
    private static final String SHOP = "/registry/namespaces/shop";
    private static final String EVENT = "/registry/events/shop/started";
    private static final String TOO_LATE = "/registry/namespaces/too-late";

    @TempDir private Path folder;
    private final List<Block> blocks = new ArrayList<>();

    private static List<Block> section(String page, String heading) {
        return RunbookPage.read("runbooks/" + page + ".md").section(heading);
    }

    private void type(String command, String... expected) {
        blocks.add(Block.of(command).showing(expected));
    }

    /** Steps 2 to 6 with other variables, whose output differs from the page's. */
    private void restoreByHand(String variables, boolean hasOneNode) {
        type(variables);
        ManualRestore.REVIEW.upTo(ManualRestore.START_QUORUM).forEach(step -> type(step.text()));
        if (!hasOneNode) {
            type(ManualRestore.REST.block().text());
        }
        type(ManualRestore.START_ALL.block().text());
    }

    /** Every step on a serving cluster, after a first try that names its volumes as failed. */
    private void discardMainAndEventsByHand() {
        Block save = ManualRestore.SAVE.block();
        Block review = ManualRestore.REVIEW.block();
        Block stop = ManualRestore.STOP.block();
        type("ETCDS='main events' DISCARD=");
        blocks.add(save.showing("kept as ...", "kept as ..."));
        type("ls \"$EVIDENCE\" | grep -c -e '-main.db$' -e '-events.db$'", "6");

        type("FAILED='--failed vol-0a3a52964d67d35d3 --failed vol-08b858d7fb31c3f5f' ETCDS=main");
        String refusal =
                "The main volume of i-04dc94de0c82c30ea, vol-0a3a52964d67d35d3, has not failed. ...";
        blocks.add(review.showing(refusal).exiting(1));
        blocks.add(stop.showing(refusal).exiting(1));

        type("ETCDS='main events' DISCARD=--discard-survivors FAILED=");
        blocks.add(
                review.showing(
                        "Restore of main ...",
                        "Recovery point  2026-12-27 09:40 UTC, 1 min ago ...",
                        "Data loss  All writes since then. Discards the data of a, b, c.",
                        "etcd revision  Goes back. ..."));
        type("api_servers_ready $(nodes)", "3/3 API servers are ready");
        type("on_any_node etcdctl get " + SHOP, "broken");

        blocks.add(stop);
        ManualRestore.PLAN.upTo(ManualRestore.APPLY).forEach(step -> type(step.text()));
        type(
                ManualRestore.START_QUORUM.block().text(),
                "main: revision ...",
                "WARNING: the revision is lower than before the stop. ...",
                "events: revision ...");
        type("(ETCD=events; on_any_node etcdctl get " + EVENT + ")", "second");
        ManualRestore.REST.upTo(ManualRestore.START_ALL).forEach(step -> type(step.text()));
    }

    private void follow(String name, String incident) throws Exception {
        follow(name, "three-masters", "etcd", incident);
    }

    private void follow(String name, String world, String runs, String incident) throws Exception {
        RunbookTest.follow(
                new RunbookPage.Part(name, 0, world, runs, "", incident, blocks),
                Site.SAMPLE,
                folder);
    }

    @Test
    void maintenance_sets_survive_the_schedule_and_the_rollback_uses_the_latest() throws Exception {
        type("etcdctl --command-timeout 180s put " + SHOP + " first");
        blocks.addAll(section("before-maintenance", "Procedure"));
        // Four, so that one is pruned even if the hour changes meanwhile.
        type("for n in 1 2 3 4; do ./jbang snapshot-all --quiet; done");
        type(
                """
                ./jbang $(./jbang scheduled --cronjob image | jq -r \\
                  '.. | .args? // empty | select(.[0] == "prune-snapshots")[]') -o table
                """,
                "deleted ...",
                "keep maintenance-20261227-094000 2026-12-27 09:40 until 2027-01-26");
        type("etcdctl put " + SHOP + " second");
        type("(ETCD=events; on_any_node etcdctl put " + EVENT + " second)");
        blocks.addAll(section("before-maintenance", "Procedure"));
        type("./jbang list-snapshots -o table | grep -c maintenance-", "2");
        type("etcdctl put " + SHOP + " broken && etcdctl put " + TOO_LATE + " lost; unset SET");
        blocks.addAll(section("before-maintenance", "Rollback"));
        discardMainAndEventsByHand();
        type("unset SAVED; on_any_node etcdctl get " + SHOP, "second");
        blocks.addAll(section("after-a-restore", "Prerequisites"));
        blocks.addAll(section("after-a-restore", "Follow-up"));
        follow("maintenance-twice", "three-masters", "etcd-manager", "");
    }

    @Test
    void a_restore_is_rolled_back_and_repeated_without_losing_a_write() throws Exception {
        blocks.addAll(section("manual-restore", "Diagnosis"));
        blocks.addAll(ManualRestore.SAVE.upTo(ManualRestore.READ_LAST_KEY));
        blocks.addAll(section("undo-a-recovery", "Roll back restored volumes"));
        type("SET= && ./jbang verify-quorum-volumes | jq -r .outcome", "lost");
        blocks.addAll(ManualRestore.REVIEW.upTo(ManualRestore.START_ALL));
        type("grep -Eiq 'applying snapshot' \"$PRACTICE_LOGS\"/*-main.log");
        type("unset SAVED");
        blocks.addAll(section("after-a-restore", "Follow-up").subList(0, 3));
        type("jq '.not_in[].objects_lost' \"$EVIDENCE/after-lost.json\"", "0");
        follow("restore-twice", "tests/rehearsal/incidents/quorum-lost.sh");
    }

    /** In the incidents, the restored members need the leader's whole database. */
    @Test
    void members_that_are_one_write_behind_catch_up_from_the_log() throws Exception {
        type(". runbooks/commands.sh && . tests/rehearsal/incidents/.incident");
        type("./jbang snapshot-all --quiet && etcdctl put " + TOO_LATE + " kept && lose b c");
        restoreByHand("ETCDS=main", false);
        type(
                "on_nodes 'etcdctl get --print-value-only " + TOO_LATE + "' $(nodes) | xargs",
                "kept kept kept");
        follow("young", "");
    }

    @Test
    void events_is_restored_by_the_same_procedure() throws Exception {
        type(". runbooks/commands.sh");
        restoreByHand("export KOPS_CLUSTER_NAME=k8s.mycompany.tld ETCDS=events", false);
        follow("events", "tests/rehearsal/incidents/events-lost.sh");
    }

    @Test
    void the_rollback_of_events_leaves_main_on_its_restored_volumes() throws Exception {
        type(". runbooks/commands.sh");
        for (String etcd : List.of("main", "events")) {
            restoreByHand("SET=night-1 DISCARD=--discard-survivors ETCDS=" + etcd, false);
            type("mv \"$EVIDENCE/3-restore.json\" \"$EVIDENCE/$ETCDS.json\"");
        }
        for (String heading : List.of("Prerequisites", "Roll back restored volumes")) {
            section("undo-a-recovery", heading).forEach(block -> type(block.text()));
        }
        type("echo \"$RESTORE of $ETCDS\"", "night-1.1 of events");
        // The check fails, because it cannot read this state store.
        String start = section("undo-a-recovery", "Start etcd after a rollback").get(0).text();
        type("KOPS_STATE_STORE=s3://unreadable " + start, "true");
        type("on_any_node etcdctl get " + SHOP, "before the snapshots");
        type("./jbang verify-quorum-volumes | jq -r .outcome", "healthy");
        follow("in-turn", "tests/rehearsal/incidents/bad-data.sh");
    }

    /** As after a plain kops update cluster. The checks get no state store. */
    @Test
    void recover_fills_the_blank_volumes_of_a_deleted_cluster() throws Exception {
        for (String heading : List.of("Diagnosis", "Procedure")) {
            for (Block step : section("cluster-deleted", heading)) {
                if (step.text().contains("--yes --admin")) {
                    type(". tests/rehearsal/incidents/.incident");
                    type("for m in a b c; do blank_volume $m main; blank_volume $m events; done");
                }
                blocks.add(step);
            }
        }
        blocks.addAll(section("cluster-deleted", "Verification"));
        type("export KOPS_STATE_STORE=");
        follow(
                "blank",
                "three-masters",
                "etcd-manager",
                "tests/rehearsal/incidents/cluster-deleted.sh");
    }

    /** The blocks of restore-s3-backup.md are not run. The checks get no state store. */
    @Test
    void an_s3_backup_is_restored_onto_blank_volumes() throws Exception {
        Path ctl = EtcdManagers.program("etcd-manager-ctl-" + EtcdManagers.NEWEST);
        type(". runbooks/commands.sh && . tests/rehearsal/incidents/.incident");
        type("etcd-manager-ctl() { " + ctl + " \"$@\"; }");
        type("etcdctl put " + SHOP + " kept && ./jbang snapshot-all --quiet");
        type("KOPS_STATE_STORE=s3://my-kops-state store_backup a && lose a b c");
        type("for member in a b c; do blank_volume $member; done");
        type("wait_until 300 nodes_have_booted && restore_backup \"$name\"");
        type("on_any_node etcdctl get " + SHOP, "kept");
        follow("s3-backup", "three-masters", "etcd-manager", "");
    }

    @Test
    void the_bad_data_of_a_single_member_is_replaced_by_the_same_procedure() throws Exception {
        type(". runbooks/commands.sh");
        restoreByHand(
                "export KOPS_CLUSTER_NAME=k8s.mycompany.tld ETCDS=main SET=night-1 DISCARD=--discard-survivors",
                true);
        type("on_any_node etcdctl get " + SHOP, "before the snapshots");
        follow("single", "single-master", "etcd", "tests/rehearsal/incidents/bad-data.sh");
    }
}
