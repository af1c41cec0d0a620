package restore;

import cluster.EtcdCluster;
import cluster.Ledger;
import cluster.LiveTags;
import cluster.OwnTags;
import cluster.Volume;
import cluster.VolumeName;

import restore.Restore.NewVolume;
import restore.RestoreRequest.Piece;
import restore.RestoreRequest.Stage;

import sets.Labels;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;

/** What the new volumes of a restore are made of: zone, size, type, encryption and first tags. */
record NewVolumes(Ledger ledger, NodeZones zones, EtcdCluster judged, RestoreRequest request) {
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
        String zone = request.wish().zone().orElseGet(() -> zoneOf(piece));
        Optional<Volume> like = like(piece.member());
        if (piece.snapshot().isPresent()) {
            return VolumeSpec.of(piece.snapshot().get(), zone, like, request.wish());
        }
        return VolumeSpec.emptyLike(like, zone, request.wish());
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
