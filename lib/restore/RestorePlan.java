package restore;

import cluster.EtcdCluster;
import cluster.EtcdCluster.Claim;
import cluster.EtcdCluster.Member;
import cluster.EtcdTag;
import cluster.Ledger;
import cluster.LiveTags;
import cluster.Membership;
import cluster.OwnTags;
import cluster.Plan;
import cluster.PlannedChange;
import cluster.PlannedChange.Action;
import cluster.Problem;
import cluster.Reason.Code;
import cluster.Times;
import cluster.Trace;
import cluster.Volume;
import cluster.VolumeName;

import restore.Restore.NewVolume;
import restore.RestoreRequest.Piece;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * What a restore of one etcd cluster does, in this order. Volumes are made without live tags. Every
 * older volume that a reader could take for one of them is retired. The new volumes get their live
 * tags, each volume all of them in one call. At no instant do two volumes match one member. The
 * same request gives the same plan, however far an earlier run came.
 */
final class RestorePlan {
    private final Ledger ledger;
    private final EtcdCluster judged;
    private final RestoreRequest request;
    private final NodeZones zones;
    private final NewVolumes news;
    private final Map<Piece, Optional<Volume>> made = new LinkedHashMap<>();
    private final List<Old> olds = new ArrayList<>();

    /** A volume that claims a member or has a member's Name, and that this restore did not make. */
    record Old(Volume volume, String member, Claim claim) {}

    RestorePlan(Ledger ledger, EtcdCluster judged, RestoreRequest request) {
        this.ledger = ledger;
        this.judged = judged;
        this.request = request;
        this.zones = new NodeZones(ledger, judged);
        request.staged().forEach(piece -> made.put(piece, madeFor(piece)));
        made.values().forEach(volume -> volume.ifPresent(zones::proves));
        this.news = new NewVolumes(ledger, zones, judged, request, made);
        for (Claim claim : judged.claimsNotRetired()) {
            Volume volume = claim.volume();
            String member = request.memberOf(volume);
            boolean isNew = made.containsValue(Optional.of(volume));
            boolean isKept = request.isOfSet() && request.survivors().isKept(volume);
            boolean stays = claim.has(Code.UNTAGGED) || isNew || isKept;
            if (!stays && isInScope(member)) {
                olds.add(new Old(volume, member, claim));
            }
        }
        olds.sort(Comparator.comparing(old -> old.volume.id()));
    }

    /**
     * A restored quorum may find no older volume, also not of a member that is restored later: with
     * an older volume that member could lead.
     */
    private boolean isInScope(String member) {
        if (!request.bringsQuorum()) {
            return request.isStaged(member); // a single member replaces only its own volume
        }
        return !isRestoredAlready(member) && !cameAfterQuorum(member);
    }

    /** Whether this restore brought the member back before. */
    private boolean isRestoredAlready(String member) {
        for (Piece piece : request.pieces()) {
            if (piece.member().equals(member) && madeFor(piece).filter(this::isLive).isPresent()) {
                return true;
            }
        }
        return false;
    }

    /**
     * Once a new volume of the quorum is live, all older ones were retired. So the volume of a
     * member that gets none now came later, and stays. That tells nothing once a member of the
     * quorum has lost its new volume, and has another one.
     */
    private boolean cameAfterQuorum(String member) {
        if (request.isStaged(member) || live().isEmpty()) {
            return false;
        }
        for (Member other : judged.members()) {
            boolean hasAnother = !other.claims().isEmpty() && !isRestoredAlready(other.name());
            if (hasAnother && request.isStaged(other.name())) {
                return false;
            }
        }
        return true;
    }

    private boolean isLive(Volume volume) {
        return volume.isTaggedFor(request.etcd());
    }

    /**
     * The volume that this restore made for a piece: by our own tags, or (kops deletes those) by
     * its snapshot.
     */
    private Optional<Volume> madeFor(Piece piece) {
        List<Volume> byTags = taggedFor(piece);
        for (Trace trace : ledger.restores().traces()) {
            if (byTags.contains(trace.volume()) || isLiveFrom(piece, trace)) {
                return Optional.of(trace.volume());
            }
        }
        return Optional.empty();
    }

    /** Those that our own tags name. There is more than one only where something went wrong. */
    List<Volume> taggedFor(Piece piece) {
        Membership member = new Membership(request.etcd(), piece.member());
        return ledger.restores().madeFor(request.restore(), member);
    }

    /** A volume that is half retired still has its live tags, and may have gone on long since. */
    private boolean isLiveFrom(Piece piece, Trace trace) {
        Volume volume = trace.volume();
        return piece.isFrom(volume.snapshot())
                && isLive(volume)
                && !trace.isRetired()
                && !volume.isInError()
                && request.memberOf(volume).equals(piece.member());
    }

    /** When the restore made its first volume. */
    Optional<Instant> begunAt() {
        List<Volume> all = request.pieces().stream().flatMap(p -> madeFor(p).stream()).toList();
        return Times.earliest(all, Volume::createdAt);
    }

    List<Old> olds() {
        return olds;
    }

    Ledger ledger() {
        return ledger;
    }

    EtcdCluster judged() {
        return judged;
    }

    RestoreRequest request() {
        return request;
    }

    /** Where the nodes of the members are. */
    NodeZones zones() {
        return zones;
    }

    /** The pieces of this stage, each with the volume that was made from it. */
    Map<Piece, Optional<Volume>> made() {
        return made;
    }

    /** The volumes of this stage that an earlier run made live. */
    List<Volume> live() {
        return made.values().stream().flatMap(Optional::stream).filter(this::isLive).toList();
    }

    /** Whether an earlier run made every change. */
    boolean isCarriedOut() {
        Plan whole = new Restore(List.of(this), List.of()).plan();
        return !whole.isEmpty() && whole.open(ledger.facts()).isEmpty();
    }

    /** The name by which a plan speaks of a volume that may not be made yet. */
    private String target(Piece piece) {
        return "new " + request.etcd() + "/" + piece.member();
    }

    Map<String, NewVolume> newVolumes() {
        Map<String, NewVolume> all = new LinkedHashMap<>();
        made.keySet().forEach(piece -> all.put(target(piece), news.of(piece)));
        return all;
    }

    List<Problem> differingSettings() {
        return made.keySet().stream().flatMap(piece -> news.difference(piece).stream()).toList();
    }

    List<PlannedChange> creations() {
        return made.keySet().stream().map(this::creation).toList();
    }

    private PlannedChange creation(Piece piece) {
        return change(Action.CREATE_VOLUME, piece, "", Map.of(), news.spec(piece).facts());
    }

    /** A change of the new volume of a piece, which has no id until it is made. */
    private PlannedChange change(
            Action action,
            Piece piece,
            String reason,
            Map<String, String> before,
            Map<String, String> after) {
        String id = made.get(piece).map(Volume::id).orElse("");
        return new PlannedChange(
                action, target(piece), id, request.etcd(), piece.member(), reason, before, after);
    }

    /** Volumes that an earlier, interrupted run retired already are in the list too. */
    List<PlannedChange> retirements() {
        Map<String, Retirement> all = new TreeMap<>();
        olds.forEach(old -> all.put(old.volume.id(), retirement(old.volume, old.member)));
        for (Trace old : ledger.restores().retiredBy(request.restore())) {
            Volume volume = old.volume();
            Optional<String> member = Membership.parked(volume, request.etcd());
            if (member.isPresent() && (request.bringsQuorum() || request.isStaged(member.get()))) {
                all.put(volume.id(), retirement(volume, member.get()));
            }
        }
        List<PlannedChange> changes = new ArrayList<>();
        for (Retirement retirement : all.values()) {
            changes.add(retirement.park());
            changes.add(retirement.strip());
        }
        return changes;
    }

    Retirement retirement(Volume volume, String member) {
        return new Retirement(volume, new Membership(request.etcd(), member), request.restore());
    }

    /** In the order in which the members are to start. */
    List<PlannedChange> publications() {
        return made.keySet().stream().map(this::publication).toList();
    }

    /**
     * The tags that a survivor never had, and that the new volumes need. kops 1.26 gives every
     * volume a new tag, and its nodes find none without.
     */
    List<PlannedChange> completions() {
        List<PlannedChange> completions = new ArrayList<>();
        for (Map.Entry<String, Volume> each : request.survivors().kept().entrySet()) {
            Volume volume = each.getValue();
            Map<String, String> missing = new TreeMap<>(liveTags(each.getKey()));
            missing.keySet().removeAll(volume.tags().keySet());
            if (request.isOfSet() && !missing.isEmpty()) {
                completions.add(
                        PlannedChange.tag(
                                volume, request.etcd(), each.getKey(), "TAG_MISSING", missing));
            }
        }
        return completions;
    }

    private Map<String, String> liveTags(String member) {
        EtcdTag tag = new EtcdTag(request.etcd(), member, request.members());
        return LiveTags.required(request.generation(), request.cluster(), tag);
    }

    private PlannedChange publication(Piece piece) {
        Optional<Volume> volume = made.get(piece);
        Map<String, String> after = new TreeMap<>(liveTags(piece.member()));
        Map<String, String> before = new TreeMap<>();
        if (volume.isEmpty() || taggedFor(piece).contains(volume.get())) {
            VolumeName name = new VolumeName(piece.member(), request.etcd(), request.cluster());
            after.put(OwnTags.STATE, OwnTags.LIVE);
            before.put(OwnTags.STATE, OwnTags.INERT);
            before.put(LiveTags.NAME, name.inert());
        }
        return change(Action.TAG, piece, "RESTORED", before, after);
    }
}
