package scripts.recovery.run;

import scripts.recovery.plan.Action;
import scripts.recovery.state.Halt;
import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.Members;
import scripts.recovery.state.Observation;
import scripts.recovery.state.Rebuild;
import scripts.recovery.state.Rebuild.Origin;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Phase 9: each quorum gets room to write, and then its other members. */
record MemberPhase(Steps steps, NodePhase nodes, QuorumPhase quorums) {
    void compact() throws Halt {
        for (Rebuild own : planned(Origin.COMPACTION)) {
            steps.take(
                    Action.COMPACT.on(own.etcd(), "compact %s; this discards only old revisions"),
                    actions -> {
                        actions.record().of(own.etcd()).begin(own);
                        actions.safetySnapshots().retakeBeforeRepair(own.etcd());
                        new Compaction(actions.seen(), actions.nodes(), own).compact();
                    });
            steps.take(
                    Action.DEFRAGMENT.on(own.etcd(), "defragment one member at a time"),
                    actions -> new Compaction(actions.seen(), actions.nodes(), own).defragment());
            steps.take(
                    Action.DISARM.on(own.etcd(), "disarm the alarm"),
                    actions -> new Compaction(actions.seen(), actions.nodes(), own).disarm());
            steps.note(actions -> actions.closing().announceIfWritable());
        }
    }

    private List<Rebuild> planned(Origin origin) {
        return steps.plan().rebuilds().stream().filter(each -> each.origin() == origin).toList();
    }

    /** Returns whether it has added members. */
    boolean complete(SavePhase saving) throws Halt {
        steps.decide();
        List<String> provided = nodes.provideForAll(ready());
        steps.decide();
        Map<String, List<String>> joining = new LinkedHashMap<>();
        for (String etcd : ready()) {
            // A switch that is still to come includes every member that has a volume by then.
            boolean isSwitched = steps.plan().strategy().switches(etcd);
            if (!isSwitched) {
                quorums.start(etcd);
            }
            List<MemberDisk> disks =
                    isSwitched
                            ? steps.now()
                                    .disks(
                                            etcd,
                                            disk -> provided.contains(etcd + "/" + disk.member()))
                            : new Members(etcd, steps.now()).joining();
            joining.put(
                    etcd,
                    MemberDisk.names(disks).stream()
                            .filter(member -> steps.once(Action.ADD_MEMBERS, etcd, member))
                            .toList());
        }
        joining.values().removeIf(List::isEmpty);
        if (!joining.isEmpty()) {
            saving.saveVolumes();
            add(joining);
        }
        disarmCorrupt();
        return !joining.isEmpty();
    }

    /** A new member would copy the leader, which may be the one with the wrong data. */
    private List<String> ready() {
        Observation now = steps.now();
        return now.etcdNames().stream()
                .filter(etcd ->
                        new Members(etcd, now).areKnown()
                                && !VolumePhase.hasUnrepairedVolume(steps, etcd))
                .filter(etcd ->
                        now.dispute(etcd).isEmpty() || steps.plan().strategy().switches(etcd))
                .toList();
    }

    /** Only the waits overlap, because two starts on one node would both restart its kubelet. */
    private void add(Map<String, List<String>> joining) throws Halt {
        List<String> names = new ArrayList<>();
        joining.forEach((etcd, members) -> names.add(etcd + "/" + String.join(" and ", members)));
        List<Rebuild> repairs = planned(Origin.QUORUM);
        String does =
                repairs.isEmpty()
                        ? "replace the lost member " + String.join(", ", names)
                        : "replace " + String.join(", ", names) + ", and keep the old data";
        steps.take(
                Action.ADD_MEMBERS.on(List.copyOf(joining.keySet()), does),
                actions -> {
                    actions.waits().compareUnlessKnown();
                    repairs.forEach(repair -> actions.record().of(repair.etcd()).begin(repair));
                    Map<String, List<String>> awaited = new LinkedHashMap<>();
                    for (String etcd : joining.keySet()) {
                        actions.safetySnapshots().retakeBeforeRepair(etcd);
                        awaited.put(
                                etcd,
                                new Replacement(
                                                actions.seen(),
                                                actions.nodes(),
                                                actions.programs(),
                                                etcd)
                                        .begin());
                    }
                    for (String etcd : awaited.keySet()) {
                        actions.waits().awaitAdded(etcd, awaited.get(etcd));
                        actions.record()
                                .of(etcd)
                                .begun()
                                .filter(Rebuild::keepsData)
                                .ifPresent(actions.record()::finish);
                    }
                });
    }

    /** A plan lists this after a replacement, although only the run can see the members agree. */
    private void disarmCorrupt() throws Halt {
        steps.review();
        for (Rebuild own : steps.plan().rebuilds()) {
            String etcd = own.etcd();
            if (own.keepsData()
                    && steps.now().commits(etcd).isCorrupt()
                    && steps.once(Action.DISARM_CORRUPT, etcd)) {
                steps.take(
                        Action.DISARM_CORRUPT.on(
                                etcd, "disarm the alarm CORRUPT of %s, if all members agree"),
                        actions -> {
                            if (own.origin() == Origin.AGREEMENT) {
                                actions.nodes()
                                        .disarmCorrupt(
                                                etcd,
                                                steps.now()
                                                        .serving(steps.now().etcd(etcd))
                                                        .getFirst());
                                actions.record().finish(own);
                            }
                        });
                steps.note(actions -> actions.closing().announceIfWritable());
            }
        }
    }
}
