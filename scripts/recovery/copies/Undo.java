package scripts.recovery.copies;

import scripts.recovery.state.EtcdRecord;
import scripts.recovery.state.FailedVolume;
import scripts.recovery.state.Halt;
import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.MemberDisk.Kind;
import scripts.recovery.state.Node;
import scripts.recovery.state.Observation;
import scripts.recovery.state.Rebuild;
import scripts.recovery.state.RecoveryRecord;
import scripts.recovery.state.StagedData;
import scripts.recovery.state.Switchover;

import tags.ProblemCode;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;

/** Says how far an unfinished recovery has come, and whether it can still be undone. */
public record Undo(Observation now) {
    /** Whether it is finished as it was begun. Any other rebuild is chosen anew. */
    public boolean isContinued(Rebuild begun) {
        if (begun.origin() == Rebuild.Origin.LONE_SNAPSHOT) {
            return new RebuildVolumes(begun.etcd(), Optional.of(begun), now).lacksRestoredVolume();
        }
        Optional<Switchover> switchover = Switchover.of(begun.etcd(), now);
        if (begun.keepsData() && !begun.isBump()
                || switchover.filter(Switchover::isLost).isPresent()) {
            return false;
        }
        if (begun.isBump()) {
            // Of a release up to 0.8.0. The old data may have served since it was copied.
            return switchover.filter(Switchover::isDecided).isPresent();
        }
        boolean hasData =
                begun.restoresBackup()
                        || switchover
                                .filter(each -> each.isDecided() || each.isStagedEverywhere())
                                .isPresent();
        return hasData && isCommitted(begun);
    }

    /** One --to covers several etcd clusters. The first switched member commits all of them. */
    public boolean isCommitted(Rebuild restore) {
        Optional<String> name = Optional.of(restore.data().name());
        for (String etcd : now.etcdNames()) {
            EtcdRecord record = now.record().of(etcd);
            boolean isSwitching =
                    Switchover.of(etcd, now).filter(Switchover::isUnderWay).isPresent();
            if (record.begun().filter(each -> isSwitching && each.isTo(name)).isPresent()
                    || restore.isGoBack()
                            && record.rebuilt().filter(each -> each.isTo(name)).isPresent()) {
                return true;
            }
        }
        return false;
    }

    /** The switched members that can return to their old data. */
    public List<MemberDisk> revertible(String etcd) {
        return Switchover.of(etcd, now)
                .filter(switchover -> !switchover.mayHaveServed())
                .map(Switchover::switched)
                .orElse(List.of());
    }

    /** The nodes on which the old data must be started again. */
    public List<String> stopped(String etcd) {
        Set<String> nodes =
                new TreeSet<>(
                        now.record().of(etcd).isStopped() ? now.withoutManager(etcd) : List.of());
        revertible(etcd).forEach(disk -> nodes.add(disk.nodeId()));
        FailedVolume.in(now).stream()
                .filter(failed -> failed.etcd().equals(etcd) && failed.mustNotBeMounted())
                .forEach(failed -> failed.node().map(Node::id).ifPresent(nodes::remove));
        return List.copyOf(nodes);
    }

    /**
     * @param isMainStale whether another copy is better than the quorum of main
     */
    public Optional<Halt> obstacle(BooleanSupplier isMainStale) {
        RecoveryRecord record = now.record();
        if (!record.isOpen()) {
            String why = "No unfinished recovery of " + now.cluster() + " was found.";
            String unknown = now.reachable().isEmpty() ? " No node could be asked." : "";
            return Optional.of(new Halt(ProblemCode.NOTHING_TO_ABORT, why + unknown));
        }
        Optional<String> obstacle =
                record.hasChangedVolumes()
                        ? Optional.of("It has restored or retagged volumes.")
                        : now.etcdNames().stream()
                                .flatMap(etcd -> obstacle(etcd).stream())
                                .findFirst();
        boolean isUnchecked = record.of("main").hasFailedVolume() && !now.serves("main");
        if (obstacle.isEmpty()
                && record.hasStoppedApi()
                && (isUnchecked || isMainStale.getAsBoolean())) {
            obstacle = Optional.of("The API servers could start on data that lacks later writes.");
        }
        return obstacle.map(why ->
                new Halt(ProblemCode.ABORT_REFUSED, "The recovery cannot be aborted. " + why));
    }

    private Optional<String> obstacle(String etcd) {
        EtcdRecord record = now.record().of(etcd);
        Optional<Switchover> switchover = Switchover.of(etcd, now);
        if (record.rebuilt().filter(Rebuild::rejoins).isPresent()) {
            return Optional.of("New members have joined " + etcd + ". No data was replaced.");
        }
        if (record.rebuilt().isPresent()
                || switchover.filter(Switchover::mayHaveServed).isPresent()) {
            return Optional.of(
                    "The new data of " + etcd + " may have served, and accepted writes.");
        }
        for (MemberDisk disk : switchover.map(Switchover::disks).orElse(List.of())) {
            StagedData staged = switchover.get().data();
            if (staged.isSwitching() && disk.is(Kind.UNMOUNTED)) {
                return Optional.of(
                        disk.volumeId() + " may be switched, and no node has mounted it.");
            }
            if (disk.starts(staged.token()) && disk.hasDamagedStateBefore(staged.token())) {
                return Optional.of(
                        "etcd-ops/state-before-%s on %s is damaged."
                                .formatted(staged.token(), disk.volumeId()));
            }
        }
        return Optional.empty();
    }
}
