package scripts.recovery.plan;

import java.util.List;

/**
 * The kinds of step, with the seconds that they usually take. The report has them in lower case.
 */
public enum Action {
    STOP_API_SERVERS(10),
    SAVE_FAILED(30),
    SAVE_VOLUMES(20),
    KEEP_COPIES(5),
    STOP_NODES(90),
    REMOUNT_FAILED(40),
    RETIRE_FAILED(40),
    DETACH_SPARE(40),
    FIX_TAGS(10),
    RESTART_RETAGGED(60),
    RELEASE_VOLUMES(20),
    AWAIT_TERMINATION(300),
    LAUNCH_NODES(180),
    PROVIDE_VOLUMES(30),
    AWAIT_SNAPSHOTS(60),
    AWAIT_FAILED_SNAPSHOTS(120),
    RENEW_KEYS(20),
    START_STOPPED(50),
    AWAIT_LEADER(30),
    ACCEPT_DATA(10),
    STAGE(30),
    STOP(20),
    STOP_ETCD(20),
    SAVE_REPLACED_DATA(10),
    SWITCH(10),
    START_SWITCHED(30),
    AWAIT_UPGRADE(120),
    RESUME_API(30),
    COMPACT(30),
    DEFRAGMENT(90),
    DISARM(10),
    ADD_MEMBERS(90),
    DISARM_CORRUPT(10),
    START_SERVING(30),
    TAKE_SET(60),
    AWAIT_API_SERVERS(30),
    STOP_SWITCHED(20),
    SWITCH_BACK(10),
    START_API_SERVERS(60),
    DISCARD_STAGED(10);

    final int seconds;

    Action(int seconds) {
        this.seconds = seconds;
    }

    public PlannedStep of(String does) {
        return new PlannedStep(this, List.of(), does);
    }

    public PlannedStep on(String etcd, String does) {
        return on(List.of(etcd), does);
    }

    /**
     * @param does with %s in place of the names of these etcd clusters
     */
    public PlannedStep on(List<String> etcds, String does) {
        return new PlannedStep(this, etcds, does.replace("%s", String.join(" and ", etcds)));
    }
}
