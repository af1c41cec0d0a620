package scripts.recovery.view;

import account.Volume;

import cluster.Facts;

import report.Problem;

import restore.SpecComparison;

import scripts.recovery.state.Observation;
import scripts.recovery.state.RecoveryRecord;

import tags.OwnTags;

import java.util.ArrayList;
import java.util.List;

/**
 * The follow-up for volumes that the operator created with restore-volume during the recovery. The
 * record has it only for the volumes that recover created.
 */
final class VolumesMadeByHand {
    private VolumesMadeByHand() {}

    static List<Problem> followUps(Observation now) {
        Facts facts = now.facts();
        List<Problem> followUps = new ArrayList<>();
        for (Volume volume : facts.volumes()) {
            if (isUnrecorded(volume, now.record())) {
                SpecComparison.ofMemberVolume(volume, now.cluster(), facts)
                        .ifPresent(comparison -> followUps.addAll(comparison.followUps("new")));
            }
        }
        return followUps;
    }

    private static boolean isUnrecorded(Volume volume, RecoveryRecord record) {
        boolean isOfRecovery =
                volume.tag(OwnTags.RESTORE).isPresent()
                        && volume.createdAt().isAfter(record.startedAt());
        return isOfRecovery
                && record.followUps().stream().noneMatch(it -> it.resource().equals(volume.id()));
    }
}
