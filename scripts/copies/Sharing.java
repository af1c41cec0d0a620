package scripts.copies;

import aws.Connection;

import command.Context;

import ec2.Ec2Queries;

import report.Problem;

import tags.ProblemCode;

import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Checks that another account may copy the snapshots. EC2 calls a snapshot that is not shared "not
 * found", and only once it is to be copied.
 *
 * @param region the region of the snapshots
 * @param profile the AWS profile of the other account
 */
record Sharing(Context ops, String region, String profile) {
    void refuseUnshared(String set, List<String> snapshots) {
        if (snapshots.isEmpty()) {
            return;
        }
        Connection asOtherAccount = ops.session().connect(region, Optional.of(profile));
        Set<String> shared = new Ec2Queries(asOtherAccount).mayCopy(snapshots);
        List<String> unshared = snapshots.stream().filter(id -> !shared.contains(id)).toList();
        if (!unshared.isEmpty()) {
            String why =
                    "the account of profile %s is not allowed to copy %s"
                            .formatted(profile, String.join(", ", unshared));
            Problem refusal = Problem.error(ProblemCode.NOT_SHARED, set, why);
            throw ops.refuse(List.of(refusal), shareCommand(unshared));
        }
    }

    private String shareCommand(List<String> snapshots) {
        String findAccount =
                "aws sts get-caller-identity --query Account --output text"
                        + ops.commands().awsOptions(region, Optional.of(profile));
        String share =
                "aws ec2 modify-snapshot-attribute --snapshot-id $snapshot"
                        + " --attribute createVolumePermission --operation-type add --user-ids $account"
                        + ops.commands().awsOptions(region, Optional.empty());
        return "account=$(%s) && for snapshot in %s; do %s; done"
                .formatted(findAccount, String.join(" ", snapshots), share);
    }
}
