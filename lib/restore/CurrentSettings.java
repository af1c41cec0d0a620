package restore;

import account.Snapshot;
import account.Volume;
import account.VolumeSettings;
import account.VolumeSpec;

import cluster.EtcdCluster;
import cluster.Facts;
import cluster.MemberSpec;

import report.Problem;

import restore.RestoreRequest.MemberSource;

import tags.ProblemCode;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The size, type and performance that a member's volume should have today. Volumes can be modified
 * after a snapshot, so its record may be out of date.
 */
record CurrentSettings(
        Facts facts, EtcdCluster status, RestoreRequest request, MemberSource source) {
    /**
     * The settings of a surviving volume, otherwise those of the spec, otherwise those of a volume
     * that kops has recreated from the spec.
     *
     * @param recorded applies if there is no sign of a change
     * @param created the volumes of this stage, which must not alter its plan
     */
    VolumeSettings insteadOf(VolumeSettings recorded, List<Volume> created) {
        int recordedSize =
                source.snapshot()
                        .map(VolumeSpec::recordedOn)
                        .map(VolumeSettings::sizeGib)
                        .orElse(0);
        List<Volume> peers = peers();
        peers.removeAll(created);
        return peers.stream()
                .filter(this::isSurvivor)
                .findFirst()
                .map(peer -> following(peer, recorded))
                .or(() -> specified(recorded))
                .or(() ->
                        peers.stream()
                                .filter(peer -> peer.snapshot().isEmpty())
                                .findFirst()
                                .map(peer -> following(peer, recorded)))
                .orElse(recorded)
                .atLeast(recordedSize);
    }

    /** A warning if the new volume differs from its snapshot's source or from the spec. */
    Optional<Problem> difference(VolumeSettings planned) {
        List<String> others = new ArrayList<>();
        source.snapshot()
                .map(VolumeSpec::recordedOn)
                .filter(original -> !original.matches(planned))
                .ifPresent(
                        original -> others.add("its snapshot was taken of " + original.describe()));
        Optional<MemberSpec> member = facts.specOf(request.etcd(), source.member());
        boolean isTooLarge = member.filter(spec -> spec.sizeGib() < planned.sizeGib()).isPresent();
        specified(planned)
                .filter(spec -> !planned.matches(spec))
                .ifPresent(spec -> others.add("the cluster spec asks for " + spec.describe()));
        if (isTooLarge && inSpec(source.member()).sizeGib() == 0) {
            others.add("the cluster spec has the default size");
        }
        if (others.isEmpty()) {
            return Optional.empty();
        }
        String who = request.etcd() + "/" + source.member();
        String summary =
                "The new volume is " + planned.describe() + ", but " + String.join(" and ", others);
        ProblemCode code = ProblemCode.VOLUME_SETTINGS_DIFFER;
        String toGrow =
                "A volume cannot shrink. Before the next kops update or terraform apply, set"
                        + " volumeSize: %d for this member in the cluster spec";
        String hint = isTooLarge ? toGrow.formatted(planned.sizeGib()) : code.remedy();
        return Optional.of(Problem.warning(code, who, summary, hint));
    }

    /** The volumes that the spec configures like this member's: its own first, then by age. */
    private List<Volume> peers() {
        List<Volume> peers = new ArrayList<>();
        status.claimsOfMembers().forEach(claim -> peers.add(claim.volume()));
        peers.removeIf(peer -> !inSpec(request.memberOf(peer)).equals(inSpec(source.member())));
        peers.sort(
                Comparator.comparing((Volume peer) -> !isOwn(peer))
                        .thenComparing(Volume::createdAt)
                        .thenComparing(Volume::id));
        return peers;
    }

    private boolean isOwn(Volume volume) {
        return request.memberOf(volume).equals(source.member());
    }

    /** The volume that is being replaced counts too, even if its data is of no use. */
    private boolean isSurvivor(Volume volume) {
        boolean isReplaced =
                source.snapshot()
                        .map(snapshot -> snapshot.source().equals(volume.id()))
                        .orElse(isOwn(volume));
        return isReplaced
                || request.survivors().isKept(volume)
                || status.member(request.memberOf(volume))
                        .filter(EtcdCluster.Member::counted)
                        .isPresent();
    }

    /**
     * Members may differ on purpose, so a peer is followed only if it has changed since the set.
     */
    private VolumeSettings following(Volume peer, VolumeSettings recorded) {
        VolumeSettings now = VolumeSettings.of(peer);
        boolean isUnchanged =
                source.snapshot().flatMap(own -> own.record().set()).stream()
                        .flatMap(set -> facts.snapshotsOfSet(set).stream())
                        .filter(snapshot -> mayBeOf(snapshot, request.memberOf(peer)))
                        .map(VolumeSpec::recordedOn)
                        .anyMatch(original -> original.matches(now));
        return isUnchanged ? recorded : now;
    }

    private boolean mayBeOf(Snapshot snapshot, String member) {
        return !snapshot.record().contradicts(request.cluster(), request.etcd(), member);
    }

    /** A setting that the spec omits stays as it is. */
    private Optional<VolumeSettings> specified(VolumeSettings otherwise) {
        return Optional.of(inSpec(source.member()))
                .filter(spec -> !spec.equals(VolumeSettings.UNKNOWN))
                .map(spec -> spec.orElse(otherwise).withKopsMinimums());
    }

    private VolumeSettings inSpec(String member) {
        return facts.specOf(request.etcd(), member)
                .map(MemberSpec::volume)
                .orElse(VolumeSettings.UNKNOWN);
    }
}
