package checks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import practice.StateStore;
import practice.Worlds;

import support.Harness;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/** Takes a cluster through the events that must never fail a scheduled job. */
final class OrdinaryLife {
    /** Who takes the snapshots. */
    enum Tool {
        OURS,
        DLM
    }

    private static final Duration HOUR = Duration.ofHours(1);

    private final OrdinaryCluster cluster = new OrdinaryCluster();
    private final Tool tool;
    private final String options;
    private final Consumer<Account> check;

    /**
     * @param check gets the account at each time at which a check may run
     */
    OrdinaryLife(Tool tool, boolean hasStore, Consumer<Account> check) {
        this.tool = tool;
        this.options =
                " --cluster "
                        + Worlds.CLUSTER
                        + (hasStore ? " --state-store " + StateStore.URL : "");
        this.check = check;
    }

    void liveFirstDays() {
        cluster.addMembers("a", "b", "c");
        checkAfter(minutes(1), "no node has booted");
        cluster.members().forEach(cluster::launch);
        checkAfter(minutes(1), "the cluster is two minutes old");
        checkAfter(minutes(40), "the first hour");
        everyDay("a new cluster");
    }

    void live() {
        liveFirstDays();

        goOn(Duration.ofDays(10), "ten days later");
        everyDay("an older cluster");

        cluster.addMembers("d", "e");
        checkAfter(minutes(1), "two members are added");
        List.of("d", "e").forEach(cluster::launch);
        checkAfter(minutes(10), "their nodes run");
        everyDay("five members");

        cluster.addEtcd("leases");
        checkAfter(minutes(1), "an etcd cluster is added");
        goOn(HOUR, "it waits for the rolling update");
        goOn(Duration.ofDays(2), "it has waited for two days");
        everyDay("three etcd clusters");
        goOn(Duration.ofDays(3), "three days later");

        recreateAndConfirm();
        everyDay("a recreated cluster");
        goOn(Duration.ofDays(8), "a week after the recreation");
        goOn(Duration.ofDays(25), "the confirmation has expired");
        everyDay("a month after the recreation");
    }

    private void everyDay(String when) {
        rollingUpdate(when + ": rolling update");
        goOn(HOUR, when);

        cluster.members().forEach(cluster::terminate);
        night(when + ": at zero");
        cluster.members().forEach(cluster::launch);
        morning(when + ": scaled up");

        cluster.members().forEach(member -> cluster.setState(member, "stopping"));
        checkAfter(minutes(1), when + ": stopping");
        cluster.members().forEach(member -> cluster.setState(member, "stopped"));
        night(when + ": stopped");
        cluster.startInstances();
        morning(when + ": started");
    }

    private void rollingUpdate(String when) {
        for (String member : cluster.members().subList(0, 3)) {
            cluster.setState(member, "shutting-down");
            checkAfter(minutes(1), when + ", " + member + " shuts down");
            cluster.terminate(member);
            goOn(minutes(2), when + ", " + member + " is gone");
            cluster.launch(member);
            checkAfter(minutes(5), when + ", " + member + " is back");
        }
    }

    private void night(String when) {
        goOn(HOUR, when);
        goOn(Duration.ofHours(60), when + " for a weekend");
    }

    private void morning(String when) {
        checkAfter(minutes(2), when + " two minutes ago");
        goOn(HOUR, when);
    }

    /** The operator pastes the command that the failed check prints. */
    private void recreateAndConfirm() {
        cluster.recreate();
        cluster.members().forEach(cluster::launch);
        cluster.pass(minutes(20));
        Harness.Ran failed = cluster.run("verify-snapshots" + options);
        assertTrue(failed.errors().contains("CLUSTER_RESET"), failed::shown);
        String hint =
                failed.texts("problems", "hint")
                        .get(failed.texts("problems", "code").indexOf("CLUSTER_RESET"));
        mustPass(hint.substring(hint.indexOf("snapshot-all --cluster")), "the confirmation");
        checkAfter(minutes(1), "the recreation is confirmed");
    }

    /** Lets time pass, and then runs the scheduled jobs. */
    private void goOn(Duration time, String when) {
        cluster.pass(time);
        if (tool == Tool.OURS) {
            mustPass("snapshot-all" + options, when);
        } else {
            cluster.takeDlmSnapshots();
        }
        checkAfter(Duration.ofSeconds(30), when);
    }

    private void checkAfter(Duration time, String when) {
        cluster.pass(time);
        check.accept(cluster.account(when));
        if (tool == Tool.OURS) {
            mustPass("prune-snapshots --keep-hourly 3 --keep-daily 2 --yes" + options, when);
        }
    }

    private void mustPass(String line, String when) {
        Harness.Ran ran = cluster.run(line);
        assertEquals(0, ran.code(), () -> when + ": " + line + "\n" + ran.errors() + ran.err());
    }

    private static Duration minutes(int count) {
        return Duration.ofMinutes(count);
    }
}
