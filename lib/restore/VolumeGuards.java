package restore;

import cluster.EtcdTag;
import cluster.Facts;
import cluster.Membership;
import cluster.NameOptions;
import cluster.Problem;
import cluster.ProblemCode;
import cluster.Reason;
import cluster.ReportCode;
import cluster.Snapshot;
import cluster.SnapshotRecord;
import cluster.Volume;

import restore.RestorePlan.Old;
import restore.RestoreRequest.Piece;
import restore.RestoreRequest.Stage;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/** What speaks against making a single volume, and against retiring one. */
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
        for (Piece piece : plan.made().keySet()) {
            member(piece);
            piece.snapshot().ifPresent(snapshot -> snapshot(piece, snapshot));
            madeBefore(piece);
        }
        plan.olds().forEach(this::old);
        plan.olds().forEach(this::replaced);
        plan.made().keySet().forEach(this::zone);
        return refusals;
    }

    private void refuse(ReportCode code, String resource, String summary, String hint) {
        refusals.add(request.refusal(code, resource, summary, hint));
    }

    /** EC2 looks at the key after it has answered; the volume is then gone without an error. */
    List<Problem> keys(Map<String, String> unusable) {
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
                                    + key
                                    + ". Or use a snapshot set that was copied with another key"));
        }
        return problems;
    }

    private void member(Piece piece) {
        if (!request.members().contains(piece.member())) {
            refuse(
                    Reason.Code.MEMBER_NOT_IN_LIST,
                    piece.member(),
                    "no member has this name. The members are "
                            + String.join(", ", request.members()),
                    "specify one of them");
        }
    }

    private void snapshot(Piece piece, Snapshot snapshot) {
        unusable(snapshot).ifPresent(refusals::add);
        SnapshotRecord record = SnapshotSource.of(snapshot, facts);
        if (record.contradicts(request.cluster(), request.etcd(), piece.member())) {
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
                            + piece.member(),
                    "a member cannot join with another member's data");
        }
    }

    /** Why nothing can be made from a snapshot today; empty when something can. */
    static Optional<Problem> unusable(Snapshot s) {
        if (SnapshotRecord.isMarked(s)) {
            return Optional.of(
                    Problem.error(
                            ProblemCode.BEING_DELETED,
                            s.id(),
                            s.id() + " is marked for deletion",
                            ProblemCode.BEING_DELETED.remedy()));
        }
        if (s.tier().equals("archive")) {
            return Optional.of(
                    Problem.error(
                            ProblemCode.SNAPSHOT_ARCHIVED,
                            s.id(),
                            s.id() + " is in the archive tier",
                            "retrieve it, which takes up to 72 hours: aws ec2"
                                    + " restore-snapshot-tier --snapshot-id "
                                    + s.id()
                                    + " --temporary-restore-days 7"));
        }
        if (!s.isCompleted()) {
            String progress = s.state().equals("pending") ? ", " + s.progress() + " %" : "";
            return Optional.of(
                    Problem.error(
                            ProblemCode.SNAPSHOT_NOT_COMPLETED,
                            s.id(),
                            s.id() + " is " + s.state() + progress,
                            s.isFailed()
                                    ? "it cannot be restored. Use another snapshot set"
                                    : "wait for it to complete: aws ec2 wait"
                                            + " snapshot-completed --snapshot-ids "
                                            + s.id()));
        }
        return Optional.empty();
    }

    /** What an earlier run made for the member must be one volume, and still the member's. */
    private void madeBefore(Piece piece) {
        for (Volume made : plan.taggedFor(piece)) {
            String claimed = Membership.claimed(made, request.etcd()).orElse(piece.member());
            if (!claimed.equals(piece.member()) && request.members().contains(claimed)) {
                refuse(
                        Reason.Code.RECORD_MISMATCH,
                        made.id(),
                        "the volume was created for "
                                + piece.member()
                                + ", but is tagged for "
                                + claimed,
                        "correct the tags first: fix-tags --inspect");
            }
        }
        if (plan.taggedFor(piece).size() > 1) {
            refuse(
                    Reason.Code.DUPLICATE_MEMBER,
                    piece.member(),
                    "this restore created more than one volume for the member",
                    "delete all but one");
        }
    }

    /**
     * Why an old volume cannot be retired: somebody still needs it, or its tags could not be given
     * back.
     */
    private void old(Old old) {
        Volume volume = old.volume();
        String whose = "the old volume of " + request.etcd() + "/" + old.member();
        // On a blank volume no etcd runs, unless it is the one that a quorum is about to fill.
        boolean isForeign = old.claim().has(Reason.Code.FOREIGN_ATTACHMENT);
        boolean isBlank = facts.isBlank(volume.id());
        if (!isBlank || !isForeign && EtcdTag.isOn(volume)) {
            facts.runningHolderOf(volume)
                    .map(holder -> stillAttached(volume, whose, holder))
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

    /** A volume is to lose its tags while an etcd works on it. */
    static Problem stillAttached(Volume volume, String whose, String holder) {
        String because = "Changing tags does not stop etcd from using it";
        return stillAttached(volume, whose, holder, because);
    }

    static Problem stillAttached(Volume volume, String whose, String holder, String because) {
        return Problem.error(
                ProblemCode.STILL_ATTACHED,
                volume.id(),
                whose + " is attached to running instance " + holder + ". " + because,
                "stop etcd, but leave the node running: . runbooks/commands.sh; "
                        + etcdForCommands(volume)
                        + "stop_etcd "
                        + holder);
    }

    /** The commands of the runbooks are for etcd main unless ETCD names another. */
    private static String etcdForCommands(Volume volume) {
        for (String etcd : List.of("events", "cilium", "leases")) {
            if (volume.isTaggedFor(etcd)) {
                return "ETCD=" + etcd + " ";
            }
        }
        return "";
    }

    /**
     * etcd-manager lets a member in anew on an empty volume. Data of the former member never joins
     * (seen with 3.0.20260707).
     */
    private void replaced(Old old) {
        Optional<Instant> begun = plan.begunAt();
        boolean isYounger = begun.filter(old.volume().createdAt()::isAfter).isPresent();
        if (request.stage() == Stage.REST && isYounger) {
            refuse(
                    ProblemCode.MEMBER_REPLACED,
                    old.volume().id(),
                    "member "
                            + old.member()
                            + " has a volume that is newer than the restore, so etcd-manager may"
                            + " have replaced the member",
                    "start its node. If the member does not join: restore-volume "
                            + NameOptions.ofMember(request.etcd(), old.member())
                            + " --empty");
        }
    }

    /** A node looks for volumes in its own zone only. */
    private void zone(Piece piece) {
        boolean isKnown = plan.zones().ofNode(piece.member()).isPresent();
        if (request.wish().zone().isPresent() || isKnown) {
            return;
        }
        if (piece.zone().isEmpty()) {
            zoneOfNode(piece.member());
            return;
        }
        SortedSet<String> known = plan.zones().ofVolumes(piece.member());
        if (known.size() == 1
                && !known.contains(piece.zone())
                && !plan.judged().isAwaitedIn(piece.zone(), plan.ledger().facts())) {
            refuse(
                    Reason.Code.WRONG_ZONE,
                    piece.member(),
                    "the snapshot's source volume was in "
                            + piece.zone()
                            + ", but the member's volumes are in "
                            + known.first(),
                    "the member changed zones. Use a newer snapshot set");
        }
    }

    private void zoneOfNode(String member) {
        SortedSet<String> possible = plan.zones().of(member);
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
