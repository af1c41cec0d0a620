package nodes;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import scripts.recovery.nodes.NodeCommands.Exit;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The functions of {@code runbooks/commands.sh} that recover calls. It fails the test for any
 * other.
 */
record Functions(
        Machines machines,
        ControlPlane plane,
        Waits waits,
        RecordsAndLocks stored,
        Description description) {
    Exit run(Call call) {
        if (call.is("start_all")) {
            return startAll(call);
        }
        return forEachEtcd(
                call,
                etcd ->
                        VolumeFunctions.NAMES.contains(call.function())
                                ? onVolume(call, etcd)
                                : run(call, etcd));
    }

    private static Exit forEachEtcd(Call call, Function<String, Exit> function) {
        for (String etcd : call.etcds()) {
            Exit exit = function.apply(etcd);
            if (exit != Exit.SUCCESS) {
                return exit;
            }
        }
        return Exit.SUCCESS;
    }

    private Exit run(Call call, String etcd) {
        Quorum quorum = plane.quorum(etcd);
        return switch (call.function()) {
            case "describe_node" -> onNodes(call, node -> description.print(node, call));
            case "write_record" -> tryOnNodes(call, node -> writeRecord(call, node));
            case "volume_users" -> onNodes(call, node -> printUsers(call, node));

            case "disarm_corrupt" -> done(quorum.alarms::clear);
            case "set_trashcan_aside" ->
                    onNodes(
                            call,
                            node ->
                                    machines.membersOn(node)
                                            .forEach(member -> member.disk().accept()));
            case "take_lock" -> takeLock(call);
            case "stop_api_servers" ->
                    onManifests(call, node -> done(() -> machines.host(node).isApiStopped = true));
            case "start_api_servers" -> startApiServers(call);
            case "pause_etcd" -> pause(call, etcd);
            case "stop_manager" -> stopManagers(call, etcd);
            case "stop_etcd" ->
                    then(pause(call, etcd), () -> onNodes(call, node -> detach(etcd, node)));
            case "start_etcd" -> start(call, etcd);
            case "start_quorum" -> then(start(call, etcd), () -> waits.forLeader(call, etcd));
            case "restart_etcd" ->
                    then(
                            onPods(call, etcd, node -> machines.host(node).pod(etcd).restart()),
                            () -> waits.forSameData(call, etcd));
            case "request_nodes" -> done(() -> machines.launch(call.argument(0)));
            case "release_volumes" -> release(call);
            case "release_failed" -> releaseFailed(call, etcd);
            case "force_detach" ->
                    machines.forceDetach(call.argument(0))
                            ? Exit.SUCCESS
                            : call.fail("EC2 does not detach " + call.argument(0));
            case "wait_for_leader" -> waits.forLeader(call, etcd);
            case "wait_for_members" -> waits.forMembers(call, etcd);
            case "same_data" -> waits.forSameData(call, etcd);
            case "have_mounted" -> waits.forMounts(call, etcd);
            case "api_servers_ready" -> waits.forApiServers(call);
            case "data_hashes" -> hashes(call, quorum);
            case "remove_member" -> remove(call, etcd);
            case "disarm_here" ->
                    quorum.alarms.contains("CORRUPT")
                            ? call.fail("no alarm was disarmed")
                            : done(quorum.alarms::clear);
            // recover syncs once all members are up, and then waits for this backup.
            case "sync" -> done(plane::backUp);
            case "restore_support" -> call.succeed("bump");
            case "launch_status" ->
                    call.succeed("Auto Scaling reports: There is not enough capacity.");
            case "log_here" -> call.succeed("rafthttp: dial tcp: no route to host");
            case "check_tools",
                    "can_detach",
                    "nodes_have_booted",
                    "save_logs",
                    "save_members",
                    "keep_backup",
                    "keep_replay_programs",
                    "set_files_aside",
                    "detach_unused",
                    "registered_nodes",
                    "compact_here",
                    "defragment" ->
                    Exit.SUCCESS;
            default -> throw new AssertionError(call.function() + " is not simulated");
        };
    }

    private static Exit done(Runnable effect) {
        effect.run();
        return Exit.SUCCESS;
    }

    private Exit then(Exit first, Supplier<Exit> next) {
        plane.settle();
        return first == Exit.SUCCESS ? next.get() : first;
    }

    /** A node that fails keeps no other node from its turn. */
    private Exit onNodes(Call call, Consumer<String> effect) {
        return tryOnNodes(call, node -> done(() -> effect.accept(node)));
    }

    private Exit tryOnNodes(Call call, Function<String, Exit> function) {
        List<Exit> exits =
                machines.named(call).stream()
                        .map(node -> logIn(call, node).orElseGet(() -> function.apply(node)))
                        .toList();
        return exits.stream()
                .max(Comparator.naturalOrder())
                .orElseGet(() -> call.fail("No nodes specified"));
    }

    /** Empty if the node runs the command. */
    private Optional<Exit> logIn(Call call, String node) {
        if (machines.host(node).isUnreachable) {
            return Optional.of(
                    call.fail("ssh: connect to host 172.20.0.5 port 22: Connection timed out"));
        }
        return stored.refuses(call, node)
                ? Optional.of(call.fail(node + ": another recovery has taken over"))
                : Optional.empty();
    }

    private Exit onPods(Call call, String etcd, Consumer<String> effect) {
        return tryOnNodes(call, node -> onPod(call, etcd, node, effect));
    }

    private Exit onPod(Call call, String etcd, String node, Consumer<String> effect) {
        return machines.host(node).pod(etcd).lacksManifest
                ? call.fail("no etcd-" + etcd + " manifest")
                : done(() -> effect.accept(node));
    }

    private Exit onVolume(Call call, String etcd) {
        return tryOnNodes(
                call,
                node ->
                        machines.member(etcd, node)
                                .filter(member -> member.failure().isEmpty())
                                .map(member ->
                                        assertDoesNotThrow(
                                                new VolumeFunctions(
                                                                call,
                                                                member,
                                                                plane.quorum(etcd),
                                                                waits,
                                                                plane.violations)
                                                        ::run))
                                .orElseGet(() -> call.fail("the volume is not mounted")));
    }

    private Exit takeLock(Call call) {
        long seconds = Long.parseLong(call.argument(0));
        String holder = String.join(" ", call.arguments().subList(1, 5));
        return tryOnNodes(
                call,
                node ->
                        stored.takeLock(node, seconds, holder)
                                ? Exit.SUCCESS
                                : call.fail("another recovery is in progress"));
    }

    private Exit release(Call call) {
        return call.nodes().stream().anyMatch(machines.controlPlane()::contains)
                ? call.fail("No volume was detached, because a node is not stopped")
                : done(() -> call.nodes().forEach(machines::release));
    }

    private Exit writeRecord(Call call, String node) {
        List<Member> usable =
                machines.membersOn(node).stream()
                        .filter(member -> member.probe().equals("works"))
                        .toList();
        usable.forEach(member -> stored.records.put(member.volume(), call.argument(0)));
        if (machines.host(node).isRootReadOnly) {
            return usable.isEmpty()
                    ? call.fail("cannot store the record of the recovery")
                    : Exit.SUCCESS;
        }
        return done(() -> stored.records.put(node, call.argument(0)));
    }

    private Exit onManifests(Call call, Function<String, Exit> function) {
        return tryOnNodes(
                call,
                node ->
                        machines.host(node).isRootReadOnly
                                ? call.fail("mv: Read-only file system")
                                : function.apply(node));
    }

    private void detach(String etcd, String node) {
        machines.member(etcd, node)
                .ifPresent(member -> {
                    plane.restartOthers(etcd, node);
                    machines.detach(member);
                });
    }

    private void printUsers(Call call, String node) {
        if (machines.host(node).busy.contains(call.argument(0))) {
            call.succeed("process=4242 (bash)");
            call.succeed("pod=agent-x7k");
        }
    }

    private Exit stopManagers(Call call, String etcd) {
        return endPods(call, etcd, node -> machines.host(node).pod(etcd).isStopped = true);
    }

    private Exit releaseFailed(Call call, String etcd) {
        return then(
                stopManagers(call, etcd),
                () -> tryOnNodes(call, node -> unmount(call, etcd, node)));
    }

    private Exit unmount(Call call, String etcd, String node) {
        String volume = call.argument(0);
        if (machines.host(node).busy.contains(volume)) {
            return call.fail(volume + " is in use and cannot be unmounted");
        }
        if (machines.host(node).unmounted.add(volume)) {
            plane.restartOthers(etcd, node);
        }
        return Exit.SUCCESS;
    }

    private Exit endPods(Call call, String etcd, Consumer<String> effect) {
        Exit exit = onManifests(call, node -> onPod(call, etcd, node, effect));
        boolean isStuck =
                machines.named(call).stream()
                        .flatMap(node -> machines.member(etcd, node).stream())
                        .anyMatch(Member::isStuck);
        return isStuck ? call.fail("the pod is still running after SIGKILL") : exit;
    }

    private Exit pause(Call call, String etcd) {
        return endPods(
                call,
                etcd,
                node -> {
                    machines.host(node).isApiStopped = true;
                    machines.host(node).pod(etcd).isStopped = true;
                });
    }

    private Exit start(Call call, String etcd) {
        return onPods(call, etcd, node -> machines.start(etcd, node));
    }

    private Exit startApiServers(Call call) {
        return onNodes(call, node -> machines.host(node).isApiStopped = false);
    }

    private Exit startAll(Call call) {
        Exit started = forEachEtcd(call, etcd -> start(call, etcd));
        Exit compared =
                then(started, () -> forEachEtcd(call, etcd -> waits.forMembers(call, etcd)));
        return plane.quorum("main").leader().isPresent()
                ? then(compared, () -> startApiServers(call))
                : compared;
    }

    private static Exit hashes(Call call, Quorum quorum) {
        for (Member member : quorum.serving()) {
            if (call.nodes().contains(member.node()) && !member.host().isUnreachable) {
                call.output()
                        .accept(
                                member.node()
                                        + (member.disk().hasWrongValue ? " 666 0" : " 111 0"));
            }
        }
        return Exit.SUCCESS;
    }

    private Exit remove(Call call, String etcd) {
        Quorum quorum = plane.quorum(etcd);
        return tryOnNodes(
                call,
                node ->
                        quorum.serves(node)
                                ? done(() ->
                                        quorum.remove(
                                                machines.member(etcd, node).orElseThrow(),
                                                call.argument(0),
                                                call.argument(1)))
                                : call.fail("context deadline exceeded"));
    }
}
