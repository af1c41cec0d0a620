package cluster;

import cluster.EtcdCluster.Claim;
import cluster.EtcdCluster.Member;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Volumes and snapshots that may hold writes which the members' volumes lack. A quorum that forms
 * without them loses these writes, so each is named before.
 */
final class NewerData {
    private final Facts facts;
    private final EtcdCluster etcd;
    private final List<Problem> warnings = new ArrayList<>();

    private NewerData(Facts facts, EtcdCluster etcd) {
        this.facts = facts;
        this.etcd = etcd;
    }

    /**
     * @param judged all etcd clusters of the kops cluster that are judged
     */
    static List<Problem> of(EtcdCluster etcd, List<EtcdCluster> judged, Facts facts) {
        NewerData found = new NewerData(facts, etcd);
        if (etcd.running(facts).size() < etcd.quorum()) {
            etcd.claimsNotRetired().forEach(found::inSnapshotOfSuccessor);
            etcd.claimsNotRetired().forEach(found::onLaterCopy);
            etcd.claimsNotRetired().forEach(found::onOtherMembers);
            found.onVolumesOfNodes(judged);
        }
        if (!etcd.isAtHome(facts)) {
            if (!facts.contents().isEmpty()) {
                found.onRivals();
            }
            found.onBothSidesOfRestore();
        }
        return found.warnings;
    }

    /**
     * A free volume may have been left behind long ago, and a clone is older than its source. The
     * member went on with another one, which is gone.
     */
    private void inSnapshotOfSuccessor(Claim claim) {
        Volume volume = claim.volume();
        boolean mayBeOld = volume.isFree() || isUnusedClone(volume);
        if (!mayBeOld || !volume.isReadable()) {
            return;
        }
        String because = "the snapshot is from a lost volume";
        facts.snapshots().values().stream()
                .filter(snapshot -> isOfSuccessor(snapshot, claim))
                .max(Comparator.comparing(Snapshot::startAt))
                .ifPresent(newest -> warn(newest.id(), because, claim));
    }

    private boolean isOfSuccessor(Snapshot snapshot, Claim claim) {
        Volume volume = claim.volume();
        String source = SnapshotRecord.sourceVolume(snapshot);
        if (!facts.isGone(source)) {
            return false;
        }
        if (isUnusedClone(volume) && facts.sourceOf(volume).equals(Optional.of(source))) {
            return true;
        }
        return isOfMember(snapshot, new Membership(etcd.etcd(), claim.member()))
                && snapshot.startAt().isAfter(volume.createdAt())
                && !facts.isSavedAfter(volume.id(), snapshot.startAt());
    }

    /** By its record, or by the tags of its volume, which stays in EC2 while it is in error. */
    private boolean isOfMember(Snapshot snapshot, Membership member) {
        SnapshotRecord record = SnapshotRecord.of(snapshot);
        if (record.cluster().equals(Optional.of(etcd.cluster()))) {
            return record.membership().equals(Optional.of(member));
        }
        return facts.volume(SnapshotRecord.sourceVolume(snapshot))
                .filter(source -> Clusters.evidence(source).contains(etcd.cluster()))
                .filter(source -> Trace.of(source).of().equals(member))
                .isPresent();
    }

    private boolean isUnusedClone(Volume volume) {
        return facts.isStaleClone(volume) && !facts.wasOnNode(volume);
    }

    /** Several copies may be left of a volume that is gone, and the latest may have no tags. */
    private void onLaterCopy(Claim claim) {
        Optional<String> source = facts.sourceOf(claim.volume()).filter(facts::isGone);
        if (source.isEmpty() || Trace.of(claim.volume()).isOfRestore()) {
            return;
        }
        Instant copiedAt = facts.beganWith(claim.volume()).orElseThrow();
        for (Volume other : facts.volumes()) {
            boolean isCopy = other.isReadable() && other.snapshot().equals(source.get());
            if (isCopy && other.createdAt().isAfter(copiedAt)) {
                warn(other.id(), "the volume is a later copy of a lost volume", claim);
            }
        }
    }

    /**
     * A copy by CopyVolumes knows nothing of what its member has acknowledged since. It votes for a
     * log that lacks this, unless the members that have it start first.
     */
    private void onOtherMembers(Claim copy) {
        Volume volume = copy.volume();
        boolean isOfGone = volume.snapshot().startsWith("vol-") && facts.isGone(volume.snapshot());
        if (!isOfGone) {
            return;
        }
        for (Member member : etcd.members()) {
            Optional<Volume> other = member.volume().filter(its -> !its.equals(volume));
            if (other.filter(Volume::isReadable).isPresent()) {
                String because =
                        "the volume of " + member.name() + " could be outvoted because of a copy";
                warn(other.get().id(), because, copy);
            }
        }
    }

    /** A node may have gone on with a younger volume, which has only the tags of the node. */
    private void onVolumesOfNodes(List<EtcdCluster> judged) {
        List<Volume> left = new ArrayList<>(facts.volumes());
        left.removeIf(v -> !v.isReadable() || !Clusters.isLeftByNode(facts, etcd.cluster(), v));
        judged.forEach(each -> each.claims().forEach(claim -> left.remove(claim.volume())));
        for (Volume volume : left) {
            etcd.claimsNotRetired().stream()
                    .filter(claim -> mayHaveReplaced(volume, claim.volume()))
                    .findFirst()
                    .ifPresent(older -> warn(volume.id(), "the volume has a node's tags", older));
        }
    }

    /** A copy may be in any zone. What takes the place of an original is in the same one. */
    private boolean mayHaveReplaced(Volume other, Volume ofMember) {
        Optional<Instant> copiedAt = facts.beganWith(ofMember);
        boolean isNear = copiedAt.isPresent() || ofMember.zone().equals(other.zone());
        return isNear && copiedAt.orElse(ofMember.createdAt()).isBefore(other.createdAt());
    }

    /** A quorum that forms on one side of a conflict loses the writes of the other side. */
    private void onRivals() {
        Holdings holdings = Ledger.of(facts, etcd.cluster()).holdings();
        List<Claim> rivals = new ArrayList<>(etcd.claimsNotRetired());
        rivals.removeIf(claim -> holdings.of(claim.volume()) != Holdings.Standing.RIVAL);
        for (Claim rival : rivals) {
            String because = "the volume cannot be compared with the others";
            rivals.stream()
                    .filter(other -> other != rival)
                    .findFirst()
                    .ifPresent(other -> warn(rival.volume().id(), because, other));
        }
    }

    /** Terraform gives retired volumes their tags back. Nodes may have gone on with either side. */
    private void onBothSidesOfRestore() {
        List<Claim> restored = new ArrayList<>(etcd.claimsNotRetired());
        restored.removeIf(claim -> !hasGoneBack(claim.volume()));
        List<Claim> former = new ArrayList<>(etcd.claimsNotRetired());
        former.removeIf(claim -> Trace.of(claim.volume()).isRetired());
        for (Claim made : restored) {
            Instant madeAt = made.volume().createdAt();
            former.removeIf(claim -> !claim.volume().createdAt().isBefore(madeAt));
        }
        if (restored.isEmpty() || former.isEmpty()) {
            return;
        }
        for (Claim made : restored) {
            warn(
                    made.volume().id(),
                    "the volume was restored from an earlier snapshot set",
                    former.get(0));
        }
        for (Claim old : former) {
            warn(
                    old.volume().id(),
                    "the volume predates the restore of other members",
                    restored.get(0));
        }
    }

    /**
     * By its own tag. Where that is lost: it came from a set, a node has run it, and its original
     * is back.
     */
    private boolean hasGoneBack(Volume volume) {
        if (Trace.of(volume).isOfDiscard()) {
            return true;
        }
        return facts.originOf(volume).filter(SnapshotRecord::isOwn).isPresent()
                && facts.wasOnNode(volume)
                && etcd.claimsNotRetired().stream()
                        .anyMatch(claim -> facts.copiedAt(volume, claim.volume()).isPresent());
    }

    private void warn(String resource, String because, Claim older) {
        String who = etcd.etcd() + "/" + older.member() + " of " + etcd.cluster();
        String named = resource.startsWith("snap-") ? " " + resource : "";
        warnings.add(
                Problem.warning(
                        ProblemCode.NEWEST_SET,
                        resource,
                        who
                                + ": "
                                + because
                                + ", and may hold newer data than "
                                + older.volume().id(),
                        "before starting a node, compare snapshots of both: inspect-snapshot"
                                + named));
    }
}
