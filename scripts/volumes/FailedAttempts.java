package scripts.volumes;

import account.Volume;

import cluster.CommandWords;
import cluster.Facts;

import command.CommandLines;

import report.Problem;

import tags.OwnTags;
import tags.ProblemCode;

import java.util.List;

/** Names the new volumes that ended in the state error, because a restore deletes nothing. */
final class FailedAttempts {
    private FailedAttempts() {}

    /** No node has found a volume that is still staged, so it holds no write of its own. */
    static List<Problem> of(Facts facts, String cluster, CommandLines commands) {
        return facts.volumes().stream()
                .filter(volume -> volume.isInError() && volume.hasTag(OwnTags.CLUSTER, cluster))
                .filter(volume -> volume.hasTag(OwnTags.STATE, OwnTags.INERT))
                .map(Volume::id)
                .map(id ->
                        Problem.warning(
                                ProblemCode.VOLUME_FAILED,
                                id,
                                id + " failed during a restore, and was never used",
                                "delete it: aws ec2 delete-volume --volume-id "
                                        + CommandWords.quoted(id)
                                        + commands.awsOptions()))
                .toList();
    }
}
