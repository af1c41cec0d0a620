package steps;

import account.Snapshot;
import account.Trace;

import cluster.EtcdCluster;
import cluster.EtcdCluster.Claim;
import cluster.EtcdCluster.Member;
import cluster.Facts;
import cluster.Unread;
import cluster.Verdict;

import report.Problem;

import tags.OwnTags;
import tags.ProblemCode;
import tags.Reason.Code;
import tags.ReportCode;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A decision that only the operator can make, with the runbook section that helps. The list is
 * deliberately short: anything that can be looked up is not a question.
 */
public enum Question {
    WHICH_VOLUME("volumes-not-mounted.md", "Two volumes for one member"),
    WHOSE_VOLUME("volumes-not-mounted.md", "Untagged volume or removed member"),
    WHICH_MEMBERS("volumes-not-mounted.md", "Untagged volume or removed member"),
    FOREIGN_ATTACHMENT("volumes-not-mounted.md", "A volume on another machine"),
    STUCK_ATTACHMENT("volumes-not-mounted.md", "A volume is stuck attaching"),
    WHICH_ZONE("volumes-not-mounted.md", "No node in the zone of a volume"),
    WHICH_SOURCE("volumes-not-mounted.md", "After a restore by hand"),
    WHICH_TAGS("volumes-not-mounted.md", "Procedure"),
    WHAT_DATA("restore-troubleshooting.md", "Snapshots cannot be read"),
    EXPORT_SURVIVOR("export-a-survivor.md", "Procedure"),
    WHICH_SNAPSHOTS("restore-troubleshooting.md", "Only snapshots from another tool exist"),
    WHICH_BACKUP("restore-s3-backup.md", "Procedure"),
    FAILED_VOLUME("volume-failed.md", "Manual procedure"),
    WHICH_NODES_FIRST("manual-restore.md", "Procedure"),
    WHICH_WRITES("manual-restore.md", "Procedure"),
    WHICH_SET("restore-troubleshooting.md", "Snapshots have the wrong member names"),
    AFTER_RESTORE("after-a-restore.md", "Procedure");

    private final String file;
    private final String heading;

    Question(String file, String heading) {
        this.file = file;
        this.heading = heading;
    }

    /**
     * @param what the decision, without characters that are special to a shell
     */
    QuestionStep ask(String what) {
        return new QuestionStep(this, what);
    }

    public String runbook() {
        return "runbooks/" + file;
    }

    public String heading() {
        return heading;
    }

    /**
     * The question that blocks this etcd cluster when no command makes progress.
     *
     * @param refusals why the candidate commands were refused
     */
    static QuestionStep of(Facts facts, EtcdCluster etcd, List<Problem> refusals) {
        for (Claim claim : etcd.claims()) {
            if (isOnAnotherMachine(claim, refusals)) {
                return FOREIGN_ATTACHMENT.ask(
                        "whether "
                                + claim.volume().id()
                                + " can be detached from "
                                + claim.volume().attachedTo().orElseThrow());
            }
        }
        for (Claim claim : etcd.claimsNotRetired()) {
            if (claim.has(Code.FOREIGN_CLUSTER) && Trace.of(claim.volume()).isRestoredByHand()) {
                return WHICH_TAGS.ask(
                        "which cluster %s belongs to, because its tags name two"
                                .formatted(claim.volume().id()));
            }
        }
        for (Member member : etcd.members()) {
            List<Claim> candidates = new ArrayList<>(member.claims());
            etcd.nearMisses().stream()
                    .filter(claim -> claim.isUntold() && claim.member().equals(member.name()))
                    .forEach(candidates::add);
            if (candidates.size() > 1) {
                return WHICH_VOLUME.ask(
                        "which of "
                                + ids(candidates)
                                + " has the newest data of "
                                + etcd.etcd()
                                + " member "
                                + member.name());
            }
        }
        Optional<Claim> untagged = etcd.nearMisses().stream().filter(Claim::isUntold).findFirst();
        if (untagged.isPresent() && etcd.membersPossible().isEmpty()) {
            return WHOSE_VOLUME.ask(
                    "which member of "
                            + etcd.etcd()
                            + " has its data on "
                            + untagged.get().volume().id());
        }
        boolean areMembersUnknown = !etcd.agreed() || has(refusals, ProblemCode.MEMBERS_UNPROVEN);
        if (areMembersUnknown && !etcd.claimsNotRetired().isEmpty()) {
            return WHICH_MEMBERS.ask("which members " + etcd.etcd() + " currently has");
        }
        List<Claim> impaired =
                etcd.claimsOfMembers().stream().filter(claim -> claim.has(Code.IMPAIRED)).toList();
        if (!impaired.isEmpty()) {
            return FAILED_VOLUME.ask(
                    "whether to repair or to replace the impaired " + ids(impaired));
        }
        if (has(refusals, ProblemCode.SURVIVOR_UNCLEAR)) {
            return WHICH_WRITES.ask(
                    "whether the data on a surviving " + etcd.etcd() + " volume is still needed");
        }
        // Intact volumes on stopped nodes do not need a backup.
        boolean isIntact = has(refusals, ProblemCode.NOTHING_LOST, etcd.etcd());
        if (etcd.verdict() == Verdict.LOST && !isIntact) {
            return withoutSet(new RemainingData(facts, etcd), refusals);
        }
        if (has(refusals, ProblemCode.ZONE_UNKNOWN)) {
            return WHICH_ZONE.ask(
                    "which zone the node of the missing " + etcd.etcd() + " member will run in");
        }
        for (Claim claim : etcd.claimsNotRetired()) {
            if (claim.needsTags()) {
                return WHICH_TAGS.ask(
                        "which tags "
                                + claim.volume().id()
                                + " should have, because fix-tags refuses to set them");
            }
        }

        return WHICH_NODES_FIRST.ask("which nodes of " + etcd.etcd() + " start first");
    }

    /** It comes before any step, because a restore would give up data that is intact. */
    static Optional<QuestionStep> ofStuckAttachments(List<EtcdCluster> etcds) {
        List<Claim> stuck =
                etcds.stream()
                        .flatMap(etcd -> etcd.claimsNotRetired().stream())
                        .filter(claim -> claim.has(Code.ATTACHMENT_STUCK))
                        .toList();
        return stuck.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        STUCK_ATTACHMENT.ask(
                                "whether to force-detach "
                                        + ids(stuck)
                                        + ", which EC2 has not finished attaching"));
    }

    /** The S3 backup is the last resort, because it loses every later write. */
    private static QuestionStep withoutSet(RemainingData remaining, List<Problem> refusals) {
        String etcd = remaining.etcd().etcd();
        List<Claim> survivors = remaining.survivors();
        if (!survivors.isEmpty()) {
            return EXPORT_SURVIVOR.ask(
                    "no snapshot set can restore %s, but its data survives on %s."
                                    .formatted(etcd, ids(survivors))
                            + " Export it as a backup with inspect-snapshot --export."
                            + " The existing S3 backup lacks all later writes");
        }
        List<String> snapshots =
                remaining.snapshotsOfOtherTools().stream().map(Snapshot::id).toList();
        List<Claim> misrestored = remaining.fromWrongSnapshots();
        if (snapshots.isEmpty() && !misrestored.isEmpty()) {
            return WHICH_SOURCE.ask(
                    "which snapshot to use instead for %s, whose data belongs to another member or zone. Otherwise only an S3 backup can restore %s"
                            .formatted(ids(misrestored), etcd));
        }
        if (snapshots.isEmpty()) {
            return WHICH_BACKUP.ask(
                    "no snapshot set can restore " + etcd + ", only an S3 backup can");
        }
        String use =
                has(refusals, ProblemCode.ZONE_UNKNOWN)
                        ? "To use restore-volume, tag each snapshot with %s and the availability zone of its member"
                                .formatted(OwnTags.ZONE)
                        : "If the data is newer than the S3 backup, export it with"
                                + " inspect-snapshot --export";
        return WHICH_SNAPSHOTS.ask(
                "another tool saved %s in %s. %s"
                        .formatted(etcd, String.join(", ", snapshots), use));
    }

    boolean isAskedBy(Step step) {
        return step instanceof QuestionStep asked && asked.question() == this;
    }

    /** The newest snapshot set cannot be restored, and an older one lacks the later writes. */
    static QuestionStep olderSet(EtcdCluster etcd, String set) {
        return WHICH_SET.ask(
                "whether to restore "
                        + etcd.etcd()
                        + " from a snapshot set older than "
                        + set
                        + ", which has the wrong member names");
    }

    static QuestionStep ownSetOrCopy(String own, String copied) {
        return WHICH_WRITES.ask(
                "whether to restore snapshot set %s, taken here, or the later copy %s"
                        .formatted(own, copied));
    }

    /** The next step depends on the data of these volumes, and their snapshots were not read. */
    static QuestionStep unknownData(Map<String, Unread> unread) {
        return WHAT_DATA.ask(
                "the data on "
                        + String.join(", ", unread.keySet())
                        + " is unknown. Do not stop etcd until you have checked it. "
                        + remedy(unread));
    }

    /** Adds the reason why inspecting the data could not answer the question. */
    static QuestionStep withCause(QuestionStep step, Map<String, Unread> unread) {
        return step.question().ask(step.does() + ". " + remedy(unread));
    }

    private static String remedy(Map<String, Unread> unread) {
        return unread.containsValue(Unread.DENIED)
                ? "Reading snapshots was denied. It needs ebs:ListSnapshotBlocks,"
                        + " ebs:GetSnapshotBlock and, if they are encrypted, kms:Decrypt"
                : "Reading snapshots failed. The report gives the cause under DATA_UNREAD or"
                        + " VOLUME_UNREADABLE";
    }

    /** For an untagged volume, this shows only in the refusal to tag it. */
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

    /** Whether it arises because no snapshot set can be restored. recover answers it by itself. */
    public boolean asksForBackup() {
        return List.of(EXPORT_SURVIVOR, WHICH_BACKUP, WHICH_SNAPSHOTS, WHICH_SOURCE).contains(this);
    }
}
