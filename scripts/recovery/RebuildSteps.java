package scripts.recovery;

import process.Clock;

import scripts.recovery.Rebuild.Origin;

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
        if (all.stream().anyMatch(this::mustBeSaved)) {
            steps.add(new Planned("save the volumes", 30, this::save));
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
        all.forEach(rebuild -> steps.addAll(stepsThatKeepData(rebuild)));
        return steps;
    }

    private List<Planned> stepsThatKeepData(Rebuild rebuild) {
        Repairs repairs = new Repairs(seen, incident, nodes, rebuild);
        String etcd = rebuild.etcd();
        return switch (rebuild.origin()) {
            case RUNNING_CLUSTER -> List.of(bump(etcd));
            case QUORUM -> {
                Progress.Action replace =
                        () -> {
                            repairs.setDamagedAside();
                            repairs.awaitMembers();
                        };
                String does = "replace " + discarded(rebuild) + ", and keep the old data";
                yield List.of(step(does, 90, finishing(rebuild, replace)));
            }
            case COMPACTION ->
                    List.of(
                            step(
                                    "compact " + etcd + "; this discards only history",
                                    30,
                                    repairs::compact),
                            step("defragment one member at a time", 90, repairs::defragment),
                            step("disarm the alarm", 10, finishing(rebuild, repairs::disarm)));
            default -> List.of();
        };
    }

    private static String discarded(Rebuild rebuild) {
        return rebuild.etcd() + "/" + String.join(" and ", rebuild.discarded());
    }

    private Progress.Action finishing(Rebuild rebuild, Progress.Action last) {
        return () -> {
            last.run();
            incident.update(log -> log.finish(rebuild));
        };
    }

    private List<Planned> rejoinSteps(Rebuild rebuild) {
        Rejoin rejoin = new Rejoin(seen, incident, nodes, rebuild);
        String around = " around " + String.join(" and ", rebuild.survivors());
        Progress.Action addOthers =
                () -> {
                    disks().mountAll(rebuild);
                    rejoin.addOthers();
                };
        List<Planned> steps = new ArrayList<>();
        if (!rebuild.discarded().isEmpty()) {
            Repairs repairs = new Repairs(seen, incident, nodes, rebuild);
            String does = "set the old data of " + discarded(rebuild) + " aside";
            steps.add(step(does, 30, repairs::setDamagedAside));
        }
        steps.add(step("rebuild the quorum of " + rebuild.etcd() + around, 60, rejoin::formQuorum));
        steps.add(
                step(
                        "add the other members of " + rebuild.etcd(),
                        60,
                        finishing(rebuild, addOthers)));
        return steps;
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

    /** The data that a backup replaces is saved later, when it no longer changes. */
    private boolean mustBeSaved(Rebuild rebuild) {
        return List.of(Origin.SURVIVORS, Origin.QUORUM, Origin.COMPACTION)
                        .contains(rebuild.origin())
                && !incident.rebuilds().saved.contains(rebuild.key());
    }

    /**
     * The snapshots are read if a survivor must be compared with the S3 backup, which can change
     * the plan. A repair begins first, because snapshots of damaged data would lead to other steps.
     */
    private void save() throws Halt {
        Diagnosis now = seen.now();
        if (now.rebuilds().stream().anyMatch(each -> !each.discarded().isEmpty())) {
            incident.beginRebuilds(now);
        }
        String set = volumes.startSet(now);
        incident.update(log -> now.rebuilds().forEach(each -> log.saved.add(each.key())));
        if (!now.notCompared().isEmpty()) {
            volumes.awaitReads(set, now);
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
        return !DatabaseSwitch.switched(seen.etcd(rebuild), seen.now(), incident).isEmpty();
    }

    private void stage(Rebuild rebuild) throws Halt {
        if (!switching(rebuild).canResume()) {
            switching(rebuild).stageBackup(clock);
        }
    }

    private void stop(List<Rebuild> restores) throws Halt {
        stopApiServers();
        for (Rebuild rebuild : restores) {
            switching(rebuild).stop();
        }
    }

    /** Also those without a process: the kubelet restarts them as soon as etcd is back. */
    void stopApiServers() throws Halt {
        Diagnosis now = seen.now();
        if (!now.nodes().isEmpty()) {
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
        if (change.canResume()) {
            change.stop();
            finishSwitch(rebuild);
            return;
        }
        if (!incident.rebuilds().begun.containsValue(rebuild)) {
            nodes.awaitMembers(rebuild.etcd(), seen.now().holders(seen.etcd(rebuild)));
            seen.recheck();
        }
        incident.update(log -> log.begin(rebuild));
        boolean hasBegun = DatabaseSwitch.hasBegun(seen.etcd(rebuild), seen.now(), incident);
        try {
            change.stageOwnDataAndStop(clock);
        } catch (Halt failed) {
            if (hasBegun) {
                throw failed;
            }
            nodes.progress().haltIfInterrupted();
            // The data is intact, so this must not keep the API down.
            incident.skipBump(rebuild, failed.getMessage());
            return;
        }
        finishSwitch(rebuild);
    }

    private DatabaseSwitch switching(Rebuild rebuild) {
        return new DatabaseSwitch(seen, incident, sources, queries, nodes, rebuild);
    }

    private RebuildVolumes disks() {
        return new RebuildVolumes(seen, volumes, nodes);
    }
}
