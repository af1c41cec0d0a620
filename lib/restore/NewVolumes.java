package restore;

import cluster.EtcdCluster;
import cluster.Ledger;
import cluster.LiveTags;
import cluster.OwnTags;
import cluster.Problem;
import cluster.Volume;
import cluster.VolumeName;
import cluster.VolumeSettings;

import restore.Restore.NewVolume;
import restore.RestoreRequest.Piece;
import restore.RestoreRequest.Stage;
import restore.VolumeSpec.Wish;

import sets.Labels;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;

/**
 * What the new volumes of a restore are made of: zone, size, type, encryption and first tags.
 *
 * @param made by piece, the volume that has already been created
 */
record NewVolumes(
        Ledger ledger,
        NodeZones zones,
        EtcdCluster judged,
        RestoreRequest request,
        Map<Piece, Optional<Volume>> made) {
    /** The discovery tags other than Name, which the volume gets when it goes live. */
    private static final int ADDED_LATER = 5;

    NewVolume of(Piece piece) {
        VolumeLabels labels = VolumeLabels.of(ledger, request.etcd(), piece);
        Map<String, String> tags = new LinkedHashMap<>(inertTags(piece));
        tags.putAll(labels.all());
        List<String> overLimit = Labels.trim(tags, Labels.MOST_TAGS - ADDED_LATER);
        return new NewVolume(spec(piece), new TreeMap<>(tags), labels.doubtful(), overLimit);
    }

    VolumeSpec spec(Piece piece) {
        Wish wish = request.wish();
        VolumeSpec recorded = recorded(piece, wish);
        VolumeSettings then = recorded(piece, Wish.NONE).settings();
        List<Volume> allMade = made.values().stream().flatMap(Optional::stream).toList();
        VolumeSettings now = current(piece).insteadOf(then, allMade);
        VolumeSpec wanted = now.equals(then) ? recorded : recorded.with(now, wish);
        Optional<VolumeSettings> actual = made.get(piece).map(VolumeSettings::of);
        if (actual.isEmpty() || wanted.settings().matches(actual.get())) {
            return wanted;
        }
        // A resumed restore keeps its plan id, even if it has retired the volume that it followed.
        return recorded.settings().matches(actual.get())
                ? recorded
                : recorded.with(actual.get(), wish);
    }

    Optional<Problem> difference(Piece piece) {
        return current(piece).difference(spec(piece).settings());
    }

    private CurrentSettings current(Piece piece) {
        return new CurrentSettings(ledger.facts(), judged, request, piece);
    }

    private VolumeSpec recorded(Piece piece, Wish wish) {
        String zone = request.wish().zone().orElseGet(() -> zoneOf(piece));
        Optional<Volume> like = like(piece.member());
        if (piece.snapshot().isPresent()) {
            return VolumeSpec.of(piece.snapshot().get(), zone, like, wish);
        }
        return VolumeSpec.emptyLike(like, zone, wish);
    }

    /** Where the member's node is. Where nothing tells, it comes back to the zone of its volume. */
    private String zoneOf(Piece piece) {
        Optional<String> ofNode = zones.ofNode(piece.member());
        if (ofNode.isPresent() || !piece.zone().isEmpty()) {
            return ofNode.orElse(piece.zone());
        }
        SortedSet<String> possible = zones.of(piece.member());
        return possible.size() == 1 ? possible.first() : "";
    }

    /** The member's old volume, else another volume of the etcd cluster. */
    private Optional<Volume> like(String member) {
        List<Volume> volumes = new ArrayList<>();
        judged.claimsNotRetired().forEach(claim -> volumes.add(claim.volume()));
        volumes.sort(Comparator.comparing(Volume::id));
        for (Volume volume : volumes) {
            if (request.memberOf(volume).equals(member)) {
                return Optional.of(volume);
            }
        }
        return volumes.stream().findFirst();
    }

    /** The tags of a volume that nobody may find yet. */
    private Map<String, String> inertTags(Piece piece) {
        Map<String, String> tags = new TreeMap<>();
        VolumeName name = new VolumeName(piece.member(), request.etcd(), request.cluster());
        tags.put(LiveTags.NAME, name.inert());
        tags.put(OwnTags.RESTORE, request.restore());
        tags.put(OwnTags.STATE, OwnTags.INERT);
        tags.put(OwnTags.CLUSTER, request.cluster());
        tags.put(OwnTags.ETCD, request.etcd());
        tags.put(OwnTags.MEMBER, piece.member());
        if (request.discards() && request.stage() != Stage.REST) {
            tags.put(OwnTags.DISCARD_SURVIVORS, "true");
        }
        return tags;
    }
}
