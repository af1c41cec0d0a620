package restore;

import account.Snapshot;
import account.SnapshotRecord;
import account.Volume;

import cluster.CommandWords;
import cluster.Facts;
import cluster.SnapshotSource;
import cluster.VolumeHealth;

import report.Problem;

import restore.RestorePlan.OldVolume;
import restore.RestoreRequest.MemberSource;
import restore.RestoreRequest.Stage;

import tags.EtcdTag;
import tags.Membership;
import tags.OwnTags;
import tags.ProblemCode;
import tags.Reason;
import tags.ReportCode;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/** The safety checks for creating or retiring a single volume. */
final class VolumeGuards {
    private final RestorePlan plan;
    private final RestoreRequest request;
    private final Facts facts;
    private final List<Problem> refusals = new ArrayList<>();

    VolumeGuards(RestorePlan plan) {
        this.plan = plan;
        this.request = plan.request();
        this.facts = plan.ledger().facts();
    }

    List<Problem> check() {
        for (MemberSource source : plan.created().keySet()) {
            checkMember(source);
            source.snapshot().ifPresent(snapshot -> checkSnapshot(source, snapshot));
            checkEarlierRun(source);
        }
        plan.oldVolumes().forEach(this::checkRetirable);
        plan.oldVolumes().forEach(this::checkNotReplaced);
        plan.created().keySet().forEach(this::checkZone);
        return refusals;
    }

    private void refuse(ReportCode code, String resource, String summary, String hint) {
        refusals.add(request.refusal(code, resource, summary, hint));
    }

    /**
     * EC2 checks the key only after it has responded, and then deletes the volume without an error.
     */
    List<Problem> checkKeys(Map<String, String> unusable) {
        Set<String> keys = new TreeSet<>();
        plan.newVolumes().values().forEach(volume -> keys.add(volume.spec().kmsKey()));
        keys.retainAll(unusable.keySet());
        List<Problem> problems = new ArrayList<>();
        for (String key : keys) {
            problems.add(
                    request.refusal(
                            ProblemCode.KEY_UNUSABLE,
                            key,
                            "the volumes' KMS key is " + unusable.get(key),
                            "make it usable: aws kms enable-key or cancel-key-deletion --key-id "
                                    + CommandWords.quoted(key)
                                    + ". Or use a snapshot set that was copied with another key"));
        }
        return problems;
    }

    private void checkMember(MemberSource source) {
        if (!request.members().contains(source.member())) {
            refuse(
                    Reason.Code.MEMBER_NOT_IN_LIST,
                    source.member(),
                    "no member has this name. The members are "
                            + String.join(", ", request.members()),
                    "specify one of them");
        }
    }

    private void checkSnapshot(MemberSource source, Snapshot snapshot) {
        unusable(snapshot).ifPresent(refusals::add);
        SnapshotRecord record = SnapshotSource.of(snapshot, facts);
        if (record.contradicts(request.cluster(), request.etcd(), source.member())) {
            refuse(
                    Reason.Code.RECORD_MISMATCH,
                    snapshot.id(),
                    "the snapshot belongs to "
                            + record.etcd().orElse("?")
                            + "/"
                            + record.member().orElse("?")
                            + " of "
                            + record.cluster().orElse("?")
                            + ", not to "
                            + request.etcd()
                            + "/"
                            + source.member(),
                    "a member cannot join with another member's data");
        }
    }

    /** Why no volume can be created from the snapshot now; empty if one can. */
    static Optional<Problem> unusable(Snapshot snapshot) {
        if (SnapshotRecord.isMarked(snapshot)) {
            return Optional.of(
                    Problem.error(
                            ProblemCode.BEING_DELETED,
                            snapshot.id(),
                            snapshot.id() + " is marked for deletion",
                            ProblemCode.BEING_DELETED.remedy()));
        }
        if (snapshot.isArchived()) {
            return Optional.of(
                    Problem.error(
                            ProblemCode.SNAPSHOT_ARCHIVED,
                            snapshot.id(),
                            snapshot.id() + " is in the archive tier",
                            "retrieve it, which takes up to 72 hours: aws ec2"
                                    + " restore-snapshot-tier --snapshot-id "
                                    + snapshot.id()
                                    + " --temporary-restore-days 7"));
        }
        if (!snapshot.isCompleted()) {
            String progress =
                    snapshot.state().equals("pending") ? ", " + snapshot.progress() + " %" : "";
            return Optional.of(
                    Problem.error(
                            ProblemCode.SNAPSHOT_NOT_COMPLETED,
                            snapshot.id(),
                            snapshot.id()
                                    + " is "
                                    + snapshot.state()
                                    + (snapshot.isFailed()
                                            ? ". " + snapshot.whyFailed()
                                            : progress),
                            snapshot.isFailed()
                                    ? "it cannot be restored. Use another snapshot set"
                                    : "wait for it to complete: aws ec2 wait"
                                            + " snapshot-completed --snapshot-ids "
                                            + snapshot.id()));
        }
        return Optional.empty();
    }

    /**
     * An earlier run must have created at most one volume for the member, and it must still be that
     * member's.
     */
    private void checkEarlierRun(MemberSource source) {
        for (Volume created : plan.taggedFor(source)) {
            String claimed = Membership.claimed(created, request.etcd()).orElse(source.member());
            if (!claimed.equals(source.member()) && request.members().contains(claimed)) {
                refuse(
                        Reason.Code.RECORD_MISMATCH,
                        created.id(),
                        "the volume was created for "
                                + source.member()
                                + ", but is tagged for "
                                + claimed,
                        "correct the tags first: fix-tags --inspect");
            }
        }
        if (plan.taggedFor(source).size() > 1) {
            refuse(
                    Reason.Code.DUPLICATE_MEMBER,
                    source.member(),
                    "this restore created more than one volume for the member",
                    "delete all but one");
        }
    }

    /** An old volume cannot be retired if it is in use, or if its tags could not be restored. */
    private void checkRetirable(OldVolume old) {
        Volume volume = old.volume();
        String description = "the old volume of " + request.etcd() + "/" + old.member();
        // No etcd runs on a blank volume, unless it is about to resync from a quorum.
        boolean isForeign = old.claim().has(Reason.Code.FOREIGN_ATTACHMENT);
        boolean isBlank = facts.isBlank(volume.id());
        if (!isBlank || !isForeign && EtcdTag.isOn(volume)) {
            facts.runningHolderOf(volume)
                    .filter(any -> !VolumeHealth.isOutOfUse(volume, facts))
                    .map(instance -> Retirement.stillAttached(volume, description, instance))
                    .ifPresent(refusals::add);
        }
        for (Reason.Code code : List.of(Reason.Code.TWO_ETCD_TAGS, Reason.Code.FOREIGN_CLUSTER)) {
            if (old.claim().has(code)) {
                refuse(code, volume.id(), code.sentence(), code.remedy());
            }
        }
        Optional<String> impossible = plan.retirement(volume, old.member()).impossible();
        if (impossible.isPresent()) {
            refuse(
                    ProblemCode.CANNOT_PARK,
                    volume.id(),
                    impossible.get(),
                    ProblemCode.CANNOT_PARK.remedy());
        }
    }

    /**
     * etcd-manager re-adds a member that starts on an empty volume. The previous member's data can
     * then never join (seen with 3.0.20260707).
     */
    private void checkNotReplaced(OldVolume old) {
        Optional<Instant> begun = plan.startedAt();
        boolean isNewer = begun.filter(old.volume().createdAt()::isAfter).isPresent();
        if (request.stage() == Stage.REST && isNewer) {
            refuse(
                    ProblemCode.MEMBER_REPLACED,
                    old.volume().id(),
                    "member "
                            + old.member()
                            + " has a volume that is newer than the restore, so etcd-manager may"
                            + " have replaced the member",
                    "start its node. If the member does not join: restore-volume "
                            + CommandWords.ofMember(request.etcd(), old.member())
                            + " --empty");
        }
    }

    /** A node attaches volumes only in its own zone. */
    private void checkZone(MemberSource source) {
        boolean isKnown = plan.zones().ofNode(source.member()).isPresent();
        if (request.wish().zone().isPresent() || isKnown) {
            return;
        }
        if (source.zone().isEmpty()) {
            checkNodeZone(source.member());
            return;
        }
        if (plan.zones().isWrongGuess(source)) {
            refuse(
                    ProblemCode.ZONE_UNKNOWN,
                    source.member(),
                    "the copied snapshot suggests "
                            + source.zone()
                            + " for member "
                            + source.member()
                            + ", but no control-plane node is there",
                    "add --state-store, so that the cluster spec shows the member's node. "
                            + retag(source));
            return;
        }
        SortedSet<String> known = plan.zones().ofVolumes(source.member());
        if (known.size() == 1
                && !known.contains(source.zone())
                && !plan.status().isAwaitedIn(source.zone(), plan.ledger().facts())) {
            refuse(
                    Reason.Code.WRONG_ZONE,
                    source.member(),
                    "the snapshot's source volume was in "
                            + source.zone()
                            + ", but the member's volumes are in "
                            + known.first(),
                    "check the volumes' tags, and the member's zone: kops get instancegroups. "
                            + retag(source));
        }
    }

    /** --zone applies to a single member, so it cannot be used with a snapshot set. */
    private static String retag(MemberSource source) {
        return "To restore in another zone: aws ec2 create-tags --resources "
                + source.snapshot().orElseThrow().id()
                + " --tags Key="
                + OwnTags.ZONE
                + ",Value=ZONE";
    }

    private void checkNodeZone(String member) {
        SortedSet<String> possible = plan.zones().candidates(member);
        if (possible.size() == 1) {
            return;
        }
        String what =
                possible.isEmpty()
                        ? ProblemCode.ZONE_UNKNOWN.sentence()
                        : "the member's node may be in " + String.join(" or ", possible);
        refuse(ProblemCode.ZONE_UNKNOWN, member, what, ProblemCode.ZONE_UNKNOWN.remedy());
    }
}
