package cluster;

import account.Trace;
import account.Volume;

import tags.ClusterTags;
import tags.Membership;

import java.util.ArrayList;
import java.util.List;

/**
 * Finds the volumes on the wrong side of a restore that went back in time. Terraform gives the old
 * volumes their tags back, because its state still names them. Each side has writes that the other
 * lacks, and never follows it.
 */
record DiscardedHistory(Origins origins) {
    /** The old volumes, or the restored ones if a quorum of the old ones runs. */
    List<Origin> volumes() {
        List<Origin> wentBack =
                origins.all().stream()
                        .filter(o -> Trace.of(o.volume()).discardsSurvivors())
                        .toList();
        if (wentBack.stream().noneMatch(this::wasFormerVolumeTaggedAgain)) {
            return List.of();
        }
        List<Origin> older = new ArrayList<>(origins.all());
        for (Origin restored : wentBack) {
            older.removeIf(origin -> !origin.createdAt().isBefore(restored.createdAt()));
        }
        long running = older.stream().filter(Origin::isRunning).count();
        boolean doesOldSideRun = running > (wentBack.size() + older.size()) / 2;
        return doesOldSideRun ? wentBack : older;
    }

    /**
     * Whether the member's former volume got its tags back, and lost them once more. The tag of a
     * discard alone proves nothing: a restore that keeps the survivors may have finished the work.
     */
    private boolean wasFormerVolumeTaggedAgain(Origin origin) {
        Membership member = new Membership(origins.etcd(), origin.member());
        for (Volume volume : origins.facts().volumes()) {
            boolean isOlder =
                    volume.isReadable() && volume.createdAt().isBefore(origin.createdAt());
            if (!isOlder || !ClusterTags.evidence(volume).contains(origins.ledger().cluster())) {
                continue;
            }
            Trace trace = Trace.of(volume);
            if (trace.isSpare() && trace.of().equals(member)) {
                return true;
            }
        }
        return false;
    }
}
