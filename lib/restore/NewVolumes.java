package restore;

import account.Volume;
import account.VolumeSettings;
import account.VolumeSpec;
import account.VolumeSpec.Wish;

import cluster.EtcdCluster;
import cluster.Ledger;
import cluster.MemberSpec;

import report.Problem;

import restore.Restore.NewVolume;
import restore.RestoreRequest.MemberSource;
import restore.RestoreRequest.Stage;

import sets.Labels;

import tags.LiveTags;
import tags.OwnTags;
import tags.VolumeName;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;

/**
 * Chooses the zone, size, type, encryption and initial tags of a restore's new volumes.
 *
 * @param created the volume that already exists for each source
 */
record NewVolumes(
        Ledger ledger,
        NodeZones zones,
        EtcdCluster status,
        RestoreRequest request,
        Map<MemberSource, Optional<Volume>> created) {
    /** The number of discovery tags other than Name, which a staged volume gets later. */
    private static final int ADDED_LATER = 5;

    NewVolume of(MemberSource source) {
        VolumeLabels labels = VolumeLabels.of(ledger, request.etcd(), source);
        Map<String, String> tags = new LinkedHashMap<>(stagedTags(source));
        tags.putAll(labels.all());
        List<String> overLimit = Labels.trim(tags, Labels.MOST_TAGS - ADDED_LATER);
        VolumeSpec recorded = spec(source);
        VolumeEncryption encryption = encryption(source);
        VolumeSpec preferred = encryption.preferred(recorded);
        VolumeSpec fallback = encryption.fallback(recorded);
        boolean isNewlyEncrypted =
                preferred.encrypted() && !fallback.encrypted() && created.get(source).isEmpty();
        Optional<MemberSpec> spec = ledger.facts().specOf(request.etcd(), source.member());
        return new NewVolume(
                isNewlyEncrypted ? preferred : fallback,
                preferred,
                isNewlyEncrypted,
                spec.map(MemberSpec::kmsKey).equals(Optional.of(preferred.kmsKey())),
                new TreeMap<>(tags),
                labels.doubtful(),
                overLimit);
    }

    /**
     * The settings that the plan id covers. It omits a key from the spec, so that a second run has
     * the same id whether or not that key works, and whether or not it reads the spec.
     */
    VolumeSpec planned(MemberSource source) {
        VolumeSpec spec = spec(source);
        return request.wish().kmsKey().map(spec::encryptedWith).orElse(spec);
    }

    private VolumeEncryption encryption(MemberSource source) {
        return new VolumeEncryption(ledger, request, source, templateFor(source.member()));
    }

    private VolumeSpec spec(MemberSource source) {
        Wish requested = request.wish();
        VolumeSpec recorded = recorded(source, requested);
        VolumeSettings original = recorded(source, Wish.NONE).settings();
        List<Volume> allCreated = created.values().stream().flatMap(Optional::stream).toList();
        VolumeSettings now = current(source).insteadOf(original, allCreated);
        VolumeSpec wanted = now.equals(original) ? recorded : recorded.with(now, requested);
        Optional<VolumeSettings> actual = created.get(source).map(VolumeSettings::of);
        if (actual.isEmpty() || wanted.settings().matches(actual.get())) {
            return wanted;
        }
        // A resumed restore keeps its plan id, even if it has retired the volume that it followed.
        return recorded.settings().matches(actual.get())
                ? recorded
                : recorded.with(actual.get(), requested);
    }

    Optional<Problem> difference(MemberSource source) {
        VolumeSpec volume = created.get(source).map(VolumeSpec::of).orElseGet(() -> spec(source));
        return current(source).difference(volume.settings());
    }

    private CurrentSettings current(MemberSource source) {
        return new CurrentSettings(ledger.facts(), status, request, source);
    }

    private VolumeSpec recorded(MemberSource source, Wish requested) {
        String zone = request.wish().zone().orElseGet(() -> zoneOf(source));
        Optional<Volume> template = templateFor(source.member());
        if (source.snapshot().isPresent()) {
            return VolumeSpec.of(source.snapshot().get(), zone, template, requested);
        }
        VolumeSpec empty = VolumeSpec.emptyLike(template, zone, requested);
        Optional<MemberSpec> spec = ledger.facts().specOf(request.etcd(), source.member());
        return spec.filter(member -> template.isEmpty() && member.isEncrypted())
                .map(member -> empty.encryptedWith(member.kmsKey()))
                .orElse(empty);
    }

    /** The zone of the member's node. If that is unknown, the zone of its previous volume. */
    private String zoneOf(MemberSource source) {
        Optional<String> ofNode = zones.ofNode(source.member());
        if (ofNode.isPresent() || !source.zone().isEmpty()) {
            return ofNode.orElse(source.zone());
        }
        SortedSet<String> possible = zones.candidates(source.member());
        return possible.size() == 1 ? possible.first() : "";
    }

    /** The member's old volume, otherwise another volume of the etcd cluster. */
    private Optional<Volume> templateFor(String member) {
        List<Volume> volumes = new ArrayList<>();
        status.claimsNotRetired().forEach(claim -> volumes.add(claim.volume()));
        volumes.sort(Comparator.comparing(Volume::id));
        for (Volume volume : volumes) {
            if (request.memberOf(volume).equals(member)) {
                return Optional.of(volume);
            }
        }
        return volumes.stream().findFirst();
    }

    /** The tags of a staged volume, which no node must discover yet. */
    private Map<String, String> stagedTags(MemberSource source) {
        Map<String, String> tags = new TreeMap<>();
        VolumeName name = new VolumeName(source.member(), request.etcd(), request.cluster());
        tags.put(LiveTags.NAME, name.inert());
        tags.put(OwnTags.RESTORE, request.restore());
        tags.put(OwnTags.STATE, OwnTags.INERT);
        tags.put(OwnTags.CLUSTER, request.cluster());
        tags.put(OwnTags.ETCD, request.etcd());
        tags.put(OwnTags.MEMBER, source.member());
        if (request.discardsSurvivors() && request.stage() != Stage.REST) {
            tags.put(OwnTags.DISCARD_SURVIVORS, "true");
        }
        return tags;
    }
}
