package restore;

import account.Trace;
import account.Volume;

import cluster.EtcdCluster;
import cluster.EtcdCluster.Claim;
import cluster.EtcdCluster.Member;
import cluster.Ledger;
import cluster.Plan;
import cluster.PlannedChange;
import cluster.PlannedChange.Action;
import cluster.Times;

import report.Problem;

import restore.Restore.NewVolume;
import restore.RestoreRequest.MemberSource;

import tags.EtcdTag;
import tags.LiveTags;
import tags.Membership;
import tags.OwnTags;
import tags.Reason.Code;
import tags.VolumeName;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The changes that restore one etcd cluster. New volumes are staged, then every older volume that
 * could be mistaken for one of them is retired, then each new volume gets all its discovery tags in
 * one call. Two volumes therefore never match one member. The same request gives the same plan,
 * however far an earlier run got.
 */
final class RestorePlan {
    private final Ledger ledger;
    private final EtcdCluster status;
    private final RestoreRequest request;
    private final NodeZones zones;
    private final NewVolumes newVolumes;
    private final Map<MemberSource, Optional<Volume>> created = new LinkedHashMap<>();
    private final List<OldVolume> oldVolumes = new ArrayList<>();

    /** A volume with a member's etcd tag or Name that this restore did not create. */
    record OldVolume(Volume volume, String member, Claim claim) {}

    RestorePlan(Ledger ledger, EtcdCluster status, RestoreRequest request) {
        this.ledger = ledger;
        this.status = status;
        this.request = request;
        this.zones = new NodeZones(ledger, status, request.sources());
        request.inStage().forEach(source -> created.put(source, createdFor(source)));
        created.values().forEach(volume -> volume.ifPresent(zones::pinTo));
        this.newVolumes = new NewVolumes(ledger, zones, status, request, created);
        for (Claim claim : status.claimsNotRetired()) {
            Volume volume = claim.volume();
            String member = memberOf(claim);
            boolean isNew = created.containsValue(Optional.of(volume));
            boolean isKept = request.isFromSet() && request.survivors().isKept(volume);
            boolean stays = claim.has(Code.UNTAGGED) || isNew || isKept;
            if (!stays && mustRetire(claim, member)) {
                oldVolumes.add(new OldVolume(volume, member, claim));
            }
        }
        oldVolumes.sort(Comparator.comparing(old -> old.volume.id()));
    }

    /** If its tags name no member, its source snapshot or its data may. */
    private String memberOf(Claim claim) {
        String named = request.memberOf(claim.volume());
        if (!claim.isMisnamed() || request.members().contains(named)) {
            return named;
        }
        boolean isKnown = request.members().contains(claim.member());
        return isKnown ? claim.member() : memberBlockedBy(claim).orElse(claim.member());
    }

    /** The only member whose node could mount this unused volume in place of its new one. */
    private Optional<String> memberBlockedBy(Claim claim) {
        List<String> inZone = new ArrayList<>(request.members());
        inZone.removeIf(member -> !zones.candidates(member).contains(claim.volume().zone()));
        boolean isUnused =
                ledger.typedTags().hasNeverRun(claim.volume()) && !claim.has(Code.TWO_ETCD_TAGS);
        return isUnused && inZone.size() == 1 ? Optional.of(inZone.get(0)) : Optional.empty();
    }

    /**
     * No older volume may stay discoverable alongside a restored quorum. That includes members of
     * the second stage, because one of them could become the leader on its older volume.
     */
    private boolean mustRetire(Claim old, String member) {
        if (!request.restoresQuorum()) {
            return request.isInStage(member); // A single member replaces only its own volume.
        }
        boolean mayHaveJoined = cameAfterQuorum(member) && !hasWrongDataOrNeverRan(old);
        return !isRestoredAlready(member) && (!mayHaveJoined || isDiscardedSurvivor(old.volume()));
    }

    /** Copies that were made by hand count as restored, although no older volume was retired. */
    private boolean isDiscardedSurvivor(Volume volume) {
        return request.discardsSurvivors()
                && discoverable().stream()
                        .allMatch(copy -> volume.createdAt().isBefore(copy.createdAt()));
    }

    /**
     * The survivors whose writes a discard would keep. Either a quorum of copies may have them by
     * now, or they came after copies that no discard has made, and would not be retired.
     */
    List<Volume> survivorsBesideQuorum() {
        List<Volume> copies =
                request.sources().stream()
                        .flatMap(source -> createdFor(source).stream())
                        .filter(this::isDiscoverable)
                        .toList();
        boolean isRestored = request.restoresQuorum() && discoverable().size() == created.size();
        boolean areOfDiscard = copies.stream().map(Trace::of).allMatch(this::isOfDiscard);
        List<Volume> retired = oldVolumes.stream().map(OldVolume::volume).toList();
        return status.claimsNotRetired().stream()
                .filter(claim -> request.discardsSurvivors() && !hasWrongDataOrNeverRan(claim))
                .map(Claim::volume)
                .filter(it ->
                        request.survivors().withWrites().contains(it.id()) && !copies.contains(it))
                .filter(it ->
                        retired.contains(it) ? isRestored : isDiscoverable(it) && !areOfDiscard)
                .toList();
    }

    /** Once kops has removed our tags from a copy, only the retired volumes show the discard. */
    private boolean isOfDiscard(Trace copy) {
        boolean hasRetired =
                ledger.restores().retiredBy(request.restore()).stream()
                        .anyMatch(old -> old.of().etcd().equals(request.etcd()));
        return copy.discardsSurvivors() || copy.createdBy().isEmpty() && hasRetired;
    }

    /** Such a volume cannot have joined the quorum, even if it was created later. */
    private boolean hasWrongDataOrNeverRan(Claim claim) {
        return claim.has(Code.RECORD_MISMATCH) || ledger.typedTags().hasNeverRun(claim.volume());
    }

    /** Whether an earlier run of this restore has restored the member. */
    private boolean isRestoredAlready(String member) {
        for (MemberSource source : request.sources()) {
            if (source.member().equals(member)
                    && createdFor(source).filter(this::isDiscoverable).isPresent()) {
                return true;
            }
        }
        return false;
    }

    /**
     * All older volumes are retired before a new one is tagged. From then on, the volume of a
     * member outside this stage must have been created later, and is kept. This does not hold if a
     * member of the quorum has lost its new volume and has another one.
     */
    private boolean cameAfterQuorum(String member) {
        if (request.isInStage(member) || discoverable().isEmpty()) {
            return false;
        }
        for (Member other : status.members()) {
            boolean hasAnother = !other.claims().isEmpty() && !isRestoredAlready(other.name());
            if (hasAnother && request.isInStage(other.name())) {
                return false;
            }
        }
        return true;
    }

    private boolean isDiscoverable(Volume volume) {
        return volume.isTaggedFor(request.etcd());
    }

    /**
     * The volume that this restore created from a source. It is identified by our tags, or by its
     * snapshot if kops has deleted them.
     */
    private Optional<Volume> createdFor(MemberSource source) {
        List<Volume> byTags = taggedFor(source);
        for (Trace trace : ledger.restores().traces()) {
            if (byTags.contains(trace.volume()) || isDiscoverableFrom(source, trace)) {
                return Optional.of(trace.volume());
            }
        }
        return Optional.empty();
    }

    /** The volumes that our tags attribute to this source. More than one is an error. */
    List<Volume> taggedFor(MemberSource source) {
        Membership member = new Membership(request.etcd(), source.member());
        return ledger.restores().createdFor(request.restore(), member);
    }

    /** A partly retired volume still has its discovery tags, and may have much later writes. */
    private boolean isDiscoverableFrom(MemberSource source, Trace trace) {
        Volume volume = trace.volume();
        return source.isFrom(volume.snapshot())
                && isDiscoverable(volume)
                && !trace.isRetired()
                && !ledger.facts().health(volume).isLost()
                && request.memberOf(volume).equals(source.member())
                && !isUnusable(trace);
    }

    /**
     * Whether somebody else created the volume, and new tags would not be enough: it is in another
     * zone than its node, or the node has mounted it under a wrong name.
     */
    private boolean isUnusable(Trace trace) {
        boolean isMounted = ledger.isHeldByNode(trace.volume());
        return trace.createdBy().isEmpty()
                && status.claims().stream()
                        .filter(claim -> claim.volume().id().equals(trace.volume().id()))
                        .anyMatch(claim ->
                                claim.has(Code.WRONG_ZONE)
                                        || isMounted && claim.has(Code.MEMBER_NOT_IN_LIST));
    }

    /** When the restore created its first volume. */
    Optional<Instant> startedAt() {
        List<Volume> all = request.sources().stream().flatMap(p -> createdFor(p).stream()).toList();
        return Times.earliest(all, Volume::createdAt);
    }

    List<OldVolume> oldVolumes() {
        return oldVolumes;
    }

    Ledger ledger() {
        return ledger;
    }

    EtcdCluster status() {
        return status;
    }

    RestoreRequest request() {
        return request;
    }

    NodeZones zones() {
        return zones;
    }

    /** The sources of this stage, each with its volume if that exists already. */
    Map<MemberSource, Optional<Volume>> created() {
        return created;
    }

    /** The volumes of this stage to which an earlier run gave discovery tags. */
    List<Volume> discoverable() {
        return created.values().stream()
                .flatMap(Optional::stream)
                .filter(this::isDiscoverable)
                .toList();
    }

    /** Whether an earlier run made every change. */
    boolean isApplied() {
        Plan whole = new Restore(List.of(this), List.of()).plan();
        return !whole.isEmpty() && whole.open(ledger.facts()).isEmpty();
    }

    /** How the plan refers to a volume that may not exist yet. */
    private String target(MemberSource source) {
        return target(request.etcd(), source.member());
    }

    static String target(String etcd, String member) {
        return "new " + etcd + "/" + member;
    }

    Map<String, NewVolume> newVolumes() {
        Map<String, NewVolume> all = new LinkedHashMap<>();
        created.keySet().forEach(source -> all.put(target(source), newVolumes.of(source)));
        return all;
    }

    List<Problem> differingSettings() {
        return created.keySet().stream()
                .flatMap(source -> newVolumes.difference(source).stream())
                .toList();
    }

    List<PlannedChange> creations() {
        return created.keySet().stream().map(this::creation).toList();
    }

    private PlannedChange creation(MemberSource source) {
        return change(
                Action.CREATE_VOLUME,
                source,
                "",
                Map.of(),
                newVolumes.planned(source).reportFields());
    }

    /** A change to a new volume, which has no id until it is created. */
    private PlannedChange change(
            Action action,
            MemberSource source,
            String reason,
            Map<String, String> before,
            Map<String, String> after) {
        String id = created.get(source).map(Volume::id).orElse("");
        return new PlannedChange(
                action, target(source), id, request.etcd(), source.member(), reason, before, after);
    }

    /** Includes the volumes that an interrupted run has already retired. */
    List<PlannedChange> retirements() {
        Map<String, Retirement> all = new TreeMap<>();
        oldVolumes.forEach(old -> all.put(old.volume.id(), retirement(old.volume, old.member)));
        for (Trace old : ledger.restores().retiredBy(request.restore())) {
            Volume volume = old.volume();
            Optional<String> member = Membership.parked(volume, request.etcd());
            if (member.isPresent()
                    && (request.restoresQuorum() || request.isInStage(member.get()))) {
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

    /** Sets the new volumes' discovery tags, in the order in which the members must start. */
    List<PlannedChange> taggings() {
        return created.keySet().stream().map(this::tagging).toList();
    }

    /**
     * Adds the discovery tags that the new volumes have and a survivor lacks. kops 1.26 introduced
     * a tag without which its nodes do not find a volume.
     */
    List<PlannedChange> survivorTaggings() {
        List<PlannedChange> survivorTaggings = new ArrayList<>();
        for (Map.Entry<String, Volume> each : request.survivors().kept().entrySet()) {
            Volume volume = each.getValue();
            Map<String, String> missing = new TreeMap<>(discoveryTags(each.getKey()));
            missing.keySet().removeAll(volume.tags().keySet());
            if (request.isFromSet() && !missing.isEmpty()) {
                survivorTaggings.add(
                        PlannedChange.tag(
                                volume, request.etcd(), each.getKey(), "TAG_MISSING", missing));
            }
        }
        return survivorTaggings;
    }

    private Map<String, String> discoveryTags(String member) {
        EtcdTag tag = new EtcdTag(request.etcd(), member, request.members());
        return LiveTags.required(request.generation(), request.cluster(), tag);
    }

    private PlannedChange tagging(MemberSource source) {
        Optional<Volume> volume = created.get(source);
        Map<String, String> after = new TreeMap<>(discoveryTags(source.member()));
        Map<String, String> before = new TreeMap<>();
        if (volume.isEmpty() || taggedFor(source).contains(volume.get())) {
            VolumeName name = new VolumeName(source.member(), request.etcd(), request.cluster());
            after.put(OwnTags.STATE, OwnTags.LIVE);
            before.put(OwnTags.STATE, OwnTags.INERT);
            before.put(LiveTags.NAME, name.inert());
        }
        return change(Action.TAG, source, "RESTORED", before, after);
    }
}
