package scripts.recovery.run;

import account.Snapshot;

import report.Problem;

import scripts.recovery.state.EtcdRecord;
import scripts.recovery.state.FailedVolume;
import scripts.recovery.state.Halt;
import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.Switchover;

import tags.ProblemCode;

import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Notices that a snapshot from before a change has failed. Nobody waits for those, so this can
 * happen at any time. A run takes each one again only once, because it may always fail.
 */
final class SafetySnapshots {
    private final Watch seen;
    private final VolumeActions volumes;
    private final Switches switches;
    private final FailedVolumeActions failedVolumes;
    private final Progress progress;
    private final Set<String> retaken = new HashSet<>();

    SafetySnapshots(Switches switches, FailedVolumeActions failedVolumes) {
        this.seen = switches.seen();
        this.volumes = switches.volumes();
        this.progress = failedVolumes.progress();
        this.switches = switches;
        this.failedVolumes = failedVolumes;
    }

    void retakeBeforeFsck(List<FailedVolume> mounted) throws Halt {
        if (isDue(mounted.stream().map(FailedVolume::id).toList())) {
            failedVolumes.snapshot(mounted);
        }
    }

    /** Once a member is switched, a new set would hold two etcd clusters. */
    void retakeBeforeSwitch(String etcd) throws Halt {
        boolean hasOldData =
                Switchover.of(etcd, seen.now()).filter(all -> all.switched().isEmpty()).isPresent();
        if (hasOldData && seen.record().of(etcd).isReplacedDataSaved() && isDue(withData(etcd))) {
            switches.saveReplacedData(List.of(etcd));
        }
    }

    void retakeBeforeRepair(String etcd) throws Halt {
        boolean wasSaved =
                seen.plan().strategy().plans(etcd, r -> seen.record().hasCopied(r.key()));
        if (wasSaved && isDue(withData(etcd))) {
            volumes.tryStartingSet(List.of(etcd));
        }
    }

    private List<String> withData(String etcd) {
        return seen.now().disks(etcd).stream()
                .filter(disk -> !disk.is(MemberDisk.Kind.MISSING, MemberDisk.Kind.EMPTY))
                .map(MemberDisk::volumeId)
                .toList();
    }

    private boolean isDue(List<String> ids) {
        boolean isDue = retaken.addAll(ids.stream().filter(id -> failed(id).isPresent()).toList());
        if (isDue) {
            progress.detail("A snapshot has failed. Taking the snapshot set again");
        }
        return isDue;
    }

    /** The last snapshot that this recovery has started of the volume, if it has failed. */
    private Optional<Snapshot> failed(String volume) {
        List<String> sets = seen.record().startedSets();
        return seen.now().facts().snapshots().values().stream()
                .filter(each -> each.volume().equals(volume) && sets.contains(setOf(each)))
                .max(Comparator.comparing(each -> sets.indexOf(setOf(each))))
                .filter(Snapshot::isFailed);
    }

    private static String setOf(Snapshot snapshot) {
        return snapshot.record().set().orElse("");
    }

    /** For the result. The plan itself says what the snapshot of a failed volume means. */
    void warnOfFailed() {
        for (String etcd : seen.now().etcdNames()) {
            for (MemberDisk disk : seen.now().disks(etcd, each -> each.volume().isPresent())) {
                String id = disk.volumeId();
                EtcdRecord record = seen.record().of(etcd);
                if (record.hasChanged()
                        && failed(id).isPresent()
                        && record.volumeRepair(id).isEmpty()) {
                    String summary =
                            "%s of %s/%s has no snapshot from before this recovery, because it failed."
                                    .formatted(id, etcd, disk.member());
                    String hint = "Do not delete old data on that volume while you may need it.";
                    seen.record()
                            .followUp(
                                    Problem.warning(
                                            ProblemCode.SNAPSHOT_FAILED, id, summary, hint));
                }
            }
        }
    }
}
