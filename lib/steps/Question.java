package steps;

import cluster.EtcdCluster;
import cluster.EtcdCluster.Claim;
import cluster.EtcdCluster.Member;
import cluster.Facts;
import cluster.OwnTags;
import cluster.Problem;
import cluster.ProblemCode;
import cluster.Reason.Code;
import cluster.ReportCode;
import cluster.Snapshot;
import cluster.Unread;
import cluster.Verdict;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What only a person can decide, and the page that helps to decide it. The list is short on
 * purpose: what can be looked up is looked up.
 */
public enum Question {
    WHICH_VOLUME("volumes-not-mounted.md", "Two volumes for one member"),
    WHOSE_VOLUME("volumes-not-mounted.md", "Untagged volume or removed member"),
    WHICH_MEMBERS("volumes-not-mounted.md", "Untagged volume or removed member"),
    WHO_WORKS_WITH_IT("volumes-not-mounted.md", "A volume on another machine"),
    WHICH_ZONE("volumes-not-mounted.md", "No node in the zone of a volume"),
    WHICH_TAGS("volumes-not-mounted.md", "Procedure"),
    WHAT_DATA("restore-troubleshooting.md", "Snapshots cannot be read"),
    EXPORT_SURVIVOR("export-a-survivor.md", "Procedure"),
    WHICH_SNAPSHOTS("restore-troubleshooting.md", "Only snapshots from another tool exist"),
    WHICH_BACKUP("restore-s3-backup.md", "Procedure"),
    FAILED_VOLUME("one-member-volume-lost.md", "Manual procedure"),
    WHICH_NODES_FIRST("quorum-lost.md", "Manual procedure"),
    WHICH_WRITES("quorum-lost.md", "Manual procedure"),
    WHICH_SET("restore-troubleshooting.md", "Snapshots have the wrong member names"),
    AFTER_RESTORE("after-a-restore.md", "Procedure");

    private final String page;
    private final String heading;

    Question(String page, String heading) {
        this.page = page;
        this.heading = heading;
    }

    /**
     * @param what is to be decided, in words that no shell reads as anything else
     */
    QuestionStep asked(String what) {
        return new QuestionStep(this, what);
    }

    public String runbook() {
        return "runbooks/" + page;
    }

    public String heading() {
        return heading;
    }

    /**
     * What stands in the way of this etcd cluster, where no command helps.
     *
     * @param refusals why the commands that might have helped were refused
     */
    static QuestionStep of(Facts facts, EtcdCluster etcd, List<Problem> refusals) {
        for (Claim claim : etcd.claims()) {
            if (isOnAnotherMachine(claim, refusals)) {
                return WHO_WORKS_WITH_IT.asked(
                        "whether "
                                + claim.volume().id()
                                + " can be detached from "
                                + claim.volume().attachedTo().orElseThrow());
            }
        }
        for (Member member : etcd.members()) {
            if (member.claims().size() > 1) {
                return WHICH_VOLUME.asked(
                        "which of "
                                + ids(member.claims())
                                + " has the newest data of "
                                + etcd.etcd()
                                + " member "
                                + member.name());
            }
        }
        Optional<Claim> untagged = etcd.nearMisses().stream().filter(Claim::isUntold).findFirst();
        if (untagged.isPresent()) {
            return WHOSE_VOLUME.asked(
                    "which member of "
                            + etcd.etcd()
                            + " has its data on "
                            + untagged.get().volume().id());
        }
        boolean areUnproven = !etcd.agreed() || has(refusals, ProblemCode.MEMBERS_UNPROVEN);
        if (areUnproven && !etcd.claimsNotRetired().isEmpty()) {
            return WHICH_MEMBERS.asked("which members " + etcd.etcd() + " currently has");
        }
        if (has(refusals, ProblemCode.SURVIVOR_UNCLEAR)) {
            return WHICH_WRITES.asked(
                    "whether the data on a surviving " + etcd.etcd() + " volume is still needed");
        }
        // Sound volumes on stopped nodes are no case for a backup.
        boolean isSound = has(refusals, ProblemCode.NOTHING_LOST, etcd.etcd());
        if (etcd.verdict() == Verdict.LOST && !isSound) {
            return withoutSet(new RemainingData(facts, etcd), refusals);
        }
        if (has(refusals, ProblemCode.ZONE_UNKNOWN)) {
            return WHICH_ZONE.asked(
                    "which zone the node of the missing " + etcd.etcd() + " member will run in");
        }
        for (Claim claim : etcd.claimsNotRetired()) {
            if (claim.needsTags()) {
                return WHICH_TAGS.asked(
                        "which tags "
                                + claim.volume().id()
                                + " should have, because fix-tags refuses to set them");
            }
        }
        for (Claim claim : etcd.claimsNotRetired()) {
            boolean hasFailed = claim.has(Code.IMPAIRED) || claim.volume().isInError();
            if (hasFailed && etcd.verdict() == Verdict.DEGRADED) {
                return FAILED_VOLUME.asked(
                        "whether to replace the failed volume " + claim.volume().id());
            }
        }
        return WHICH_NODES_FIRST.asked("which nodes of " + etcd.etcd() + " start first");
    }

    /** The S3 backup is the last resort, because it loses every later write. */
    private static QuestionStep withoutSet(RemainingData left, List<Problem> refusals) {
        String etcd = left.etcd().etcd();
        List<Claim> survivors = left.survivors();
        if (!survivors.isEmpty()) {
            return EXPORT_SURVIVOR.asked(
                    "no snapshot set can restore %s, but its data survives on %s."
                                    .formatted(etcd, ids(survivors))
                            + " Export it as a backup with inspect-snapshot --export."
                            + " The existing S3 backup lacks all later writes");
        }
        List<String> snapshots = left.snapshotsOfOtherTools().stream().map(Snapshot::id).toList();
        if (snapshots.isEmpty()) {
            return WHICH_BACKUP.asked(
                    "no snapshot set can restore " + etcd + ", only an S3 backup can");
        }
        String use =
                has(refusals, ProblemCode.ZONE_UNKNOWN)
                        ? "To use restore-volume, tag each snapshot with %s and the availability zone of its member"
                                .formatted(OwnTags.ZONE)
                        : "If the data is newer than the S3 backup, export it with"
                                + " inspect-snapshot --export";
        return WHICH_SNAPSHOTS.asked(
                "another tool saved %s in %s. %s"
                        .formatted(etcd, String.join(", ", snapshots), use));
    }

    boolean isAskedBy(Step step) {
        return step instanceof QuestionStep asked && asked.question() == this;
    }

    /** The newest set cannot be restored, and an older one lacks what was written since. */
    static QuestionStep goBack(EtcdCluster etcd, String set) {
        return WHICH_SET.asked(
                "whether to restore "
                        + etcd.etcd()
                        + " from a snapshot set older than "
                        + set
                        + ", which has the wrong member names");
    }

    /** The next step depends on the data of these volumes, and their snapshots were not read. */
    static QuestionStep whatIsOn(Map<String, Unread> unread) {
        return WHAT_DATA.asked(
                "the data on "
                        + String.join(", ", unread.keySet())
                        + " is unknown. Do not stop etcd until you have checked it. "
                        + remedy(unread));
    }

    /** Adds to a question why the data could not answer it. */
    static QuestionStep withCause(QuestionStep step, Map<String, Unread> unread) {
        return step.question().asked(step.does() + ". " + remedy(unread));
    }

    private static String remedy(Map<String, Unread> unread) {
        return unread.containsValue(Unread.DENIED)
                ? "Reading snapshots was denied. It needs ebs:ListSnapshotBlocks,"
                        + " ebs:GetSnapshotBlock and, if they are encrypted, kms:Decrypt"
                : "Reading snapshots failed. The report gives the cause under DATA_UNREAD or"
                        + " VOLUME_UNREADABLE";
    }

    /** Of a volume without tags, only the refusal to tag it says so. */
    private static boolean isOnAnotherMachine(Claim claim, List<Problem> refusals) {
        Code code = Code.FOREIGN_ATTACHMENT;
        return claim.has(code) || has(refusals, code, claim.volume().id());
    }

    private static String ids(List<Claim> claims) {
        List<String> ids = new ArrayList<>();
        claims.forEach(claim -> ids.add(claim.volume().id()));
        return String.join(" and ", ids);
    }

    private static boolean has(List<Problem> refusals, ProblemCode code) {
        return refusals.stream().anyMatch(refusal -> refusal.is(code));
    }

    private static boolean has(List<Problem> refusals, ReportCode code, String resource) {
        return refusals.stream().anyMatch(r -> r.is(code) && r.resource().equals(resource));
    }
}
