package scripts.recovery;

import cluster.ProblemCode;

import process.Clock;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Lists the steps of the rebuilds. Each step acts on what the nodes report when it begins, so a
 * later run can repeat it.
 */
record RebuildSteps(
        Observations seen,
        Incident incident,
        RebuildSources sources,
        NodeQueries queries,
        NodeActions nodes,
        VolumeActions volumes,
        Clock clock) {

    /** A step with its usual duration. */
    record Planned(String does, int seconds, Progress.Action action) {}

    /** Everything that can fail on bad data comes before anything is stopped. */
    List<Planned> list() {
        List<Rebuild> all = seen.now().rebuilds();
        List<Rebuild> restores = all.stream().filter(Rebuild::restoresBackup).toList();
        List<Rebuild> rejoins = all.stream().filter(Rebuild::rejoins).toList();
        List<Rebuild> fresh = restores.stream().filter(r -> !switching(r).canResume()).toList();
        List<Planned> steps = new ArrayList<>();
        if (rejoins.stream().anyMatch(this::hasUnsavedSurvivor)) {
            steps.add(new Planned("save the surviving volumes", 60, this::saveSurvivors));
        }
        for (Rebuild rebuild : all) {
            Optional<String> does = RebuildVolumes.description(rebuild, seen.now());
            does.ifPresent(text -> steps.add(step(text, 60, () -> disks().provide(rebuild))));
        }
        for (Rebuild rebuild : fresh) {
            String does = "stage %s for %s".formatted(rebuild.description(), rebuild.etcd());
            steps.add(step(does, 30, () -> stage(rebuild)));
        }
        if (!restores.isEmpty() || !rejoins.isEmpty()) {
            String what = restores.isEmpty() ? "" : " and etcd " + names(restores);
            steps.add(step("stop the API servers" + what, 30, () -> stop(restores)));
        }
        if (fresh.stream().anyMatch(rebuild -> !rebuild.discarded().isEmpty())) {
            steps.add(step("save the present data as a snapshot set", 10, this::savePresent));
        }
        for (Rebuild rebuild : restores) {
            String does = "switch " + rebuild.etcd() + " to the restored data";
            steps.add(step(does, 60, () -> finishSwitch(rebuild)));
        }
        rejoins.forEach(rebuild -> steps.addAll(rejoinSteps(rebuild)));
        for (Rebuild rebuild : all) {
            if (rebuild.origin() == Rebuild.Origin.RUNNING_CLUSTER) {
                steps.add(bump(rebuild.etcd()));
            }
        }
        return steps;
    }

    private List<Planned> rejoinSteps(Rebuild rebuild) {
        Rejoin rejoin = new Rejoin(seen, incident, nodes, rebuild);
        String around = " around " + String.join(" and ", rebuild.survivors());
        Progress.Action addOthers =
                () -> {
                    disks().mountAll(rebuild);
                    rejoin.addOthers();
                    incident.update(log -> log.finish(rebuild));
                };
        return List.of(
                step("rebuild the quorum of " + rebuild.etcd() + around, 60, rejoin::formQuorum),
                step("add the other members of " + rebuild.etcd(), 60, addOthers));
    }

    /** From its first change on, a rebuild is continued and no longer planned. */
    private Planned step(String does, int seconds, Progress.Action action) {
        return new Planned(
                does,
                seconds,
                () -> {
                    incident.beginRebuilds(seen.now());
                    action.run();
                });
    }

    private static String names(List<Rebuild> rebuilds) {
        return String.join(" and ", rebuilds.stream().map(Rebuild::etcd).toList());
    }

    private boolean hasUnsavedSurvivor(Rebuild rebuild) {
        return rebuild.origin() == Rebuild.Origin.SURVIVORS
                && incident.rebuilds().unfinished(rebuild.etcd()).isEmpty();
    }

    /** The snapshots are read if a survivor must be compared with the S3 backup. */
    private void saveSurvivors() throws Halt {
        String set = volumes.startSet(seen.now());
        if (seen.now().hasNote(ProblemCode.BACKUP_NOT_COMPARED)) {
            volumes.awaitReads(set, seen.now());
        }
    }

    /** A set that is taken after any member was switched does not lead back. */
    private void savePresent() throws Halt {
        boolean isBeforeSwitch =
                seen.now().rebuilds().stream().noneMatch(this::hasSwitchedMember)
                        && incident.rebuilds().finished.isEmpty();
        String set = volumes.startSet(seen.now());
        if (isBeforeSwitch || incident.rebuilds().returnSet.isEmpty()) {
            incident.update(log -> log.returnSet = set);
        }
    }

    private boolean hasSwitchedMember(Rebuild rebuild) {
        return DatabaseSwitch.hasBegun(seen.etcd(rebuild), seen.now(), incident);
    }

    private void stage(Rebuild rebuild) throws Halt {
        if (!switching(rebuild).canResume()) {
            switching(rebuild).stage(clock);
        }
    }

    private void stop(List<Rebuild> restores) throws Halt {
        stopApiServers();
        for (Rebuild rebuild : restores) {
            switching(rebuild).stop();
        }
    }

    void stopApiServers() throws Halt {
        Diagnosis now = seen.now();
        if (!now.nodes().isEmpty() && now.allNodes().stream().anyMatch(Node::runsApiServer)) {
            seen.stopped().stopping(now.nodeIds(), List.of(), now);
            nodes.stopApiServers(now.nodeIds());
        }
    }

    private void finishSwitch(Rebuild rebuild) throws Halt {
        switching(rebuild).switchAndStart();
        incident.update(log -> log.finish(rebuild));
    }

    /** Restores the cluster's own data with a higher revision. */
    Planned bump(String etcd) {
        return new Planned("bump the revision of " + etcd, 90, () -> bump(Rebuild.bumping(etcd)));
    }

    private void bump(Rebuild rebuild) throws Halt {
        DatabaseSwitch change = switching(rebuild);
        stopApiServers();
        if (!change.canResume()) {
            boolean hasBegun = hasSwitchedMember(rebuild);
            if (incident.rebuilds().unfinished(rebuild.etcd()).isEmpty()) {
                nodes.awaitMembers(rebuild.etcd(), seen.now().holders(seen.etcd(rebuild)));
                seen.recheck();
            }
            incident.update(log -> log.begin(rebuild));
            try {
                change.stage(clock);
            } catch (Halt failed) {
                if (hasBegun) {
                    throw failed;
                }
                nodes.progress().haltIfInterrupted();
                // The data is intact, so this must not keep the API down.
                incident.skipBump(rebuild, failed.getMessage());
                return;
            }
            seen.recheck();
        }
        change.stop();
        finishSwitch(rebuild);
    }

    private DatabaseSwitch switching(Rebuild rebuild) {
        return new DatabaseSwitch(seen, incident, sources, queries, nodes, rebuild);
    }

    private RebuildVolumes disks() {
        return new RebuildVolumes(seen, volumes, nodes);
    }
}
