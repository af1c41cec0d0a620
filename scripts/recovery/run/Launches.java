package scripts.recovery.run;

import account.Instance;

import scripts.recovery.nodes.NodeActions;
import scripts.recovery.state.FailedLaunch;
import scripts.recovery.state.Halt;
import scripts.recovery.state.Machine;
import scripts.recovery.state.Node;

import tags.ProblemCode;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;

/** Waits for Auto Scaling, and records the availability zones in which a launch takes too long. */
record Launches(Watch seen, NodeActions nodes, VolumeActions volumes, Progress progress) {
    private static final Duration LONGEST = Duration.ofMinutes(3);
    private static final Duration REPORTED_AFTER = Duration.ofSeconds(45);
    private static final Duration BETWEEN_LOOKS = Duration.ofSeconds(15);

    /** Twice the lifecycle hook of kops. */
    private static final Duration LONGEST_TERMINATION = Duration.ofMinutes(10);

    /** Auto Scaling can launch a node at any time. It will start etcd, so it must be asked too. */
    void refreshOnceBooted() throws Halt {
        List<String> known = seen.now().nodeIds();
        seen.refresh();
        List<String> booting =
                seen.now().nodes().stream()
                        .filter(node ->
                                !known.contains(node.id())
                                        && !node.machine().shows(Machine::hasBooted))
                        .map(Node::id)
                        .toList();
        if (!booting.isEmpty()) {
            nodes.awaitBoot(booting);
            seen.refresh();
        }
    }

    /** Ends when every node that is being terminated has stopped, or has given up its volumes. */
    void awaitTermination() throws Halt {
        if (!progress.await(
                LONGEST_TERMINATION,
                BETWEEN_LOOKS,
                this::refreshOnceBooted,
                () -> seen.now().leaving().stream().allMatch(Instance::isOff))) {
            throw new Halt(
                    ProblemCode.STEP_FAILED,
                    "Auto Scaling has not terminated the node within 10 minutes. To stop it now, add --stop-node INSTANCE.");
        }
    }

    /**
     * Ends as soon as no other node is needed. Throws if one is needed that was not launched.
     *
     * @param needed the zones that still need one
     */
    void launch(List<String> zones, Supplier<List<String>> needed) throws Halt {
        Supplier<List<String>> awaited =
                () -> needed.get().stream().filter(zones::contains).toList();
        Map<String, String> refusals = new HashMap<>();
        for (String zone : zones) {
            nodes.requestNode(zone).ifPresent(why -> refusals.put(zone, why));
        }
        Instant begun = progress.clock().instant();
        Optional<String> set = Optional.empty();
        Map<String, String> reasons = new TreeMap<>();
        for (Duration waited = REPORTED_AFTER;
                waited.compareTo(LONGEST) <= 0;
                waited = waited.plus(REPORTED_AFTER)) {
            if (awaitNodes(awaited, begun.plus(waited))) {
                return;
            }
            reasons.clear();
            for (String zone : awaited.get()) {
                reasons.put(
                        zone,
                        refusals.containsKey(zone) ? refusals.get(zone) : nodes.launchStatus(zone));
                progress.detail(
                        "%d s of %d s: waiting for a node in %s. %s"
                                .formatted(
                                        waited.toSeconds(),
                                        LONGEST.toSeconds(),
                                        zone,
                                        reasons.get(zone)));
            }
            set = set.or(this::saveAbsentMembers);
        }
        giveUp(reasons, set.orElse(""), awaited);
    }

    /** Returns whether no further node is needed. */
    private boolean awaitNodes(Supplier<List<String>> awaited, Instant limit) throws Halt {
        return progress.poll(
                Duration.between(progress.clock().instant(), limit),
                List.of(BETWEEN_LOOKS),
                () -> {
                    refreshOnceBooted();
                    Preflight.checkBeforeStep(seen.now());
                    return awaited.get().isEmpty();
                });
    }

    /**
     * A plan without a node needs the snapshot of its member. In a zone that is down, this can
     * fail.
     */
    private Optional<String> saveAbsentMembers() {
        List<String> down =
                seen.now().etcdNames().stream().filter(etcd -> !seen.now().serves(etcd)).toList();
        try {
            return down.isEmpty() ? Optional.empty() : Optional.of(volumes.startSet(down).runId());
        } catch (Halt failed) {
            progress.detail(failed.getMessage());
            return Optional.empty();
        }
    }

    private void giveUp(Map<String, String> reasons, String set, Supplier<List<String>> awaited)
            throws Halt {
        List<String> sentences = new ArrayList<>();
        reasons.forEach((zone, reason) -> {
            FailedLaunch launch =
                    new FailedLaunch(zone, progress.clock().instant().toEpochMilli(), reason, set);
            seen.record().failedToLaunch(launch);
            sentences.add(launch.sentences());
        });
        seen.recheck();
        if (!awaited.get().isEmpty()) {
            throw new Halt(ProblemCode.NODE_NOT_LAUNCHED, String.join(" ", sentences));
        }
    }
}
