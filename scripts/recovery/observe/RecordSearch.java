package scripts.recovery.observe;

import account.Volume;

import cluster.EtcdCluster;
import cluster.Verdict;

import restore.RecoveryPoints;

import scripts.recovery.state.Confirmation;
import scripts.recovery.state.EtcdRecord;
import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.Observation;
import scripts.recovery.state.Rebuild;
import scripts.recovery.state.RecoveryRecord;
import scripts.recovery.state.StagedData;
import scripts.recovery.state.Survivors;
import scripts.recovery.state.Switchover;

import store.BackupStore;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** Finds the unfinished recovery of a cluster, in its records or else in the state files. */
public record RecordSearch(Observer observer, EvidenceFolders folders) {
    /**
     * @param now with the unfinished record, or a new one
     */
    public record Found(Observation now, StoredRecords stored) {}

    /**
     * @param subject the account, the region and the cluster
     */
    public Found find(String subject, String operator, Instant time) {
        RecoveryRecord fresh = RecoveryRecord.begunAt(time, subject, operator);
        Observation now = observer.observeOnceBooted(fresh);
        StoredRecords stored = StoredRecords.everywhere(now.asked(), folders, subject);
        Optional<RecoveryRecord> open = stored.current().filter(RecoveryRecord::isOpen);
        RecoveryRecord record = open.orElse(fresh);
        if (open.isPresent()) {
            now = observer.observe(record, stored.problems());
            if (finishServedSwitches(now)) {
                now = observer.observe(record, stored.problems());
            }
            record = isOfEarlierOutage(now) ? fresh : record;
        }
        for (RecoveryRecord other : stored.records()) {
            record.supersede(other);
        }
        if (record.confirmation().hasLapsed(time)) {
            record.confirm(Confirmation.NONE);
        }
        if (now.record() != record || !now.damagedRecords().equals(stored.problems())) {
            now = observer.observe(record, stored.problems());
        }
        settleRejoins(now);
        new OlderConfirmation(now).convert();
        addWhatTheStateFilesShow(now);
        if (stored.isEmpty()) {
            addOwedBumps(now);
        }
        return new Found(now, stored);
    }

    /** Whether a quorum has served since the confirmation, and has been lost again. */
    private static boolean isOfEarlierOutage(Observation now) {
        Confirmation given = now.record().confirmation();
        for (Map.Entry<String, Instant> served : BackupStore.served(now.stores()).entrySet()) {
            String etcd = served.getKey();
            EtcdRecord record = now.record().of(etcd);
            boolean isLater =
                    served.getValue().toEpochMilli()
                            > Math.max(given.backups().getOrDefault(etcd, 0L), given.at());
            boolean wasDown =
                    given.points().containsKey(etcd)
                            || record.restored().isPresent()
                            || !record.floor().isEmpty()
                                    && record.begun().isEmpty()
                                    && !record.hasFailedVolume()
                                    && !record.isStopped();
            if (wasDown
                    && isLater
                    && !now.serves(etcd)
                    && now.etcd(etcd).verdict() == Verdict.LOST) {
                return now.etcdNames().stream()
                        .flatMap(name -> Switchover.of(name, now).stream())
                        .noneMatch(Switchover::isUnderWay);
            }
        }
        return false;
    }

    /** The run may have ended before it could record that. Returns whether there was one. */
    private static boolean finishServedSwitches(Observation now) {
        boolean hasFinished = false;
        for (String etcd : now.etcdNames()) {
            boolean isServed = Switchover.of(etcd, now).filter(Switchover::isFinished).isPresent();
            if (isServed && !owesStart(etcd, now)) {
                now.record().of(etcd).begun().ifPresent(now.record()::finish);
                hasFinished = true;
            }
        }
        return hasFinished;
    }

    /** A quorum can serve the new data before the recovery has started all that it has stopped. */
    private static boolean owesStart(String etcd, Observation now) {
        return now.record().of(etcd).isStopped()
                && Switchover.of(etcd, now).orElseThrow().switched().stream()
                        .filter(disk -> disk.isStopped(etcd))
                        .anyMatch(disk -> !disk.node().orElseThrow().member(etcd).cannotStart());
    }

    /** The record may be damaged, or on the machine on which an older release was interrupted. */
    private static void addWhatTheStateFilesShow(Observation now) {
        RecoveryRecord record = now.record();
        boolean isUnrecorded = false;
        for (String etcd : now.etcdNames()) {
            List<MemberDisk> disks = now.disks(etcd);
            Optional<StagedData> shown =
                    Switchover.shownBy(disks)
                            .filter(data -> !Switchover.to(data, etcd, now).isFinished());
            Optional<String> recorded = record.of(etcd).staged().map(StagedData::token);
            if (shown.isPresent() && recorded.isEmpty()) {
                List<String> members = disks.stream().map(MemberDisk::member).toList();
                record.of(etcd).begin(Rebuild.toStaged(etcd, shown.get(), members));
                record.of(etcd).staged(shown.get());
                isUnrecorded = true;
            }
            isUnrecorded |=
                    !record.isOpen()
                            && !now.damagedRecords().isEmpty()
                            && disks.stream().anyMatch(disk -> disk.isStopped(etcd));
        }
        if (isUnrecorded) {
            record.resumeUnrecorded();
            // With all its volumes in place, no order of starting an etcd cluster loses writes.
            now.etcds().stream()
                    .filter(etcd -> etcd.isAtHome(now.facts()))
                    .forEach(etcd -> record.of(etcd.etcd()).stopped(true));
        }
    }

    /**
     * Releases up to 0.8.0 let empty members join the survivors. Once one has, only the bump is
     * left. Until then, a switch takes the place of that rejoin.
     */
    private static void settleRejoins(Observation now) {
        for (String etcd : now.etcdNames()) {
            EtcdRecord record = now.record().of(etcd);
            Optional<Rebuild> rejoin = record.begun().filter(Rebuild::rejoins);
            if (rejoin.isPresent() && Survivors.haveNewMember(rejoin.get(), now)) {
                now.record().finish(rejoin.get());
            } else {
                record.noteLoneSnapshot(now);
            }
        }
    }

    /** Volumes can be restored while no node runs that could store a record. */
    private static void addOwedBumps(Observation now) {
        for (EtcdCluster etcd : now.etcds()) {
            Instant lastBackup =
                    now.store(etcd.etcd()).flatMap(BackupStore::newestAt).orElse(Instant.MAX);
            Predicate<Volume> isUnused = volume -> volume.createdAt().isAfter(lastBackup);
            if (RecoveryPoints.revisionMayHaveGoneBack(etcd, isUnused)) {
                now.record().of(etcd.etcd()).bump(EtcdRecord.Bump.OWED);
            }
        }
    }
}
