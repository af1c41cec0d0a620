package restore;

import cluster.OwnTags;
import cluster.Snapshot;
import cluster.Volume;
import cluster.VolumeSettings;

import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What a new volume is made of. Size in GiB, throughput in MiB/s; {@code iops} and {@code
 * throughput} are 0 where the type takes none or nothing is known, an empty snapshot makes an empty
 * volume, an empty key leaves the choice to EC2.
 */
public record VolumeSpec(
        String zone,
        int sizeGib,
        String type,
        int iops,
        int throughput,
        boolean encrypted,
        String kmsKey,
        String snapshot) {

    /** What the user asks for instead of what was recorded. */
    public record Wish(
            Optional<String> zone,
            Optional<String> type,
            Optional<Integer> iops,
            Optional<Integer> throughput) {
        public static final Wish NONE =
                new Wish(Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());

        /** Why EC2 would make no such volume, as far as the wish alone shows. */
        public Optional<String> refusal() {
            return type.flatMap(
                    named -> VolumeLimits.refusal(named, 0, iops.orElse(0), throughput.orElse(0)));
        }

        /** IOPS and throughput belong to a type, and may not fit another one. */
        private VolumeSettings applyTo(VolumeSettings known, boolean keepsRates) {
            return new VolumeSettings(
                            known.sizeGib(),
                            type.orElse(known.type()),
                            iops.orElse(keepsRates ? known.iops() : 0),
                            throughput.orElse(keepsRates ? known.throughput() : 0))
                    .fitted();
        }
    }

    /** Why EC2 would not make the volume that the user asks for. */
    public Optional<String> refusal(Wish wish) {
        return VolumeLimits.refusal(
                type, sizeGib, wish.iops.orElse(iops), wish.throughput.orElse(throughput));
    }

    /**
     * As recorded on the snapshot, else as the old volume is. kops refuses another zone, encryption
     * or key for ever, and silently changes type, size and rates back (awstasks/ebsvolume.go). So
     * all of these are as they were.
     *
     * @param like a volume of the same etcd cluster, for whatever the snapshot does not say
     */
    static VolumeSpec of(Snapshot snapshot, String zone, Optional<Volume> like, Wish wish) {
        boolean isRecorded = snapshot.tags().containsKey(OwnTags.VOLUME_TYPE);
        VolumeSettings recorded = recordedOn(snapshot);
        VolumeSettings otherwise =
                like.map(VolumeSettings::of).orElse(new VolumeSettings(0, "gp3", 0, 0));
        boolean isOfRecordedType = wish.type.orElse(recorded.type()).equals(recorded.type());
        String key = key(snapshot, isRecorded ? Optional.empty() : like);
        return create(
                zone,
                wish.applyTo(isRecorded ? recorded : recorded.orElse(otherwise), isOfRecordedType),
                snapshot.encrypted() || !key.isEmpty(),
                key,
                snapshot.id());
    }

    private static String key(Snapshot snapshot, Optional<Volume> like) {
        if (snapshot.tags().containsKey(OwnTags.KMS_KEY)) {
            return snapshot.tags().get(OwnTags.KMS_KEY);
        }
        String ofLike = like.map(Volume::kmsKey).orElse("");
        return ofLike.isEmpty() ? snapshot.kmsKey() : ofLike;
    }

    /** An empty volume like another one, or with kops' own defaults if none is left. */
    static VolumeSpec emptyLike(Optional<Volume> like, String zone, Wish wish) {
        VolumeSettings known =
                like.map(VolumeSettings::of).orElse(new VolumeSettings(20, "gp3", 3000, 125));
        boolean encrypted = like.filter(Volume::encrypted).isPresent();
        String key = like.map(Volume::kmsKey).orElse("");
        return create(zone, wish.applyTo(known, wish.type.isEmpty()), encrypted, key, "");
    }

    /** The settings of the snapshot's source volume, as far as they were recorded. */
    static VolumeSettings recordedOn(Snapshot snapshot) {
        Map<String, String> tags = snapshot.tags();
        return new VolumeSettings(
                        Math.max(VolumeSettings.number(tags, OwnTags.SIZE_GIB), snapshot.sizeGib()),
                        tags.getOrDefault(OwnTags.VOLUME_TYPE, ""),
                        VolumeSettings.number(tags, OwnTags.IOPS),
                        VolumeSettings.number(tags, OwnTags.THROUGHPUT))
                .fitted();
    }

    VolumeSettings settings() {
        return new VolumeSettings(sizeGib, type, iops, throughput);
    }

    /** The same volume with other settings, except for those that the user has chosen. */
    VolumeSpec with(VolumeSettings other, Wish wish) {
        boolean isSameType = wish.type.orElse(other.type()).equals(other.type());
        return create(zone, wish.applyTo(other, isSameType), encrypted, kmsKey, snapshot);
    }

    private static VolumeSpec create(
            String zone, VolumeSettings settings, boolean encrypted, String key, String snapshot) {
        return new VolumeSpec(
                zone,
                settings.sizeGib(),
                settings.type(),
                settings.iops(),
                settings.throughput(),
                encrypted,
                key,
                snapshot);
    }

    /** The volume that EC2 makes of it, once it is ready. */
    Volume volume(String id, Instant madeAt, Map<String, String> tags) {
        return new Volume(
                id,
                "available",
                zone,
                madeAt,
                sizeGib,
                type,
                iops,
                throughput,
                encrypted,
                kmsKey,
                snapshot,
                List.of(),
                tags);
    }

    /** As reports say it. */
    Map<String, String> facts() {
        Map<String, String> facts = new LinkedHashMap<>();
        facts.put("zone", zone);
        facts.put("size_gib", Integer.toString(sizeGib));
        facts.put("type", type);
        if (iops > 0) {
            facts.put("iops", Integer.toString(iops));
        }
        if (throughput > 0) {
            facts.put("throughput", Integer.toString(throughput));
        }
        facts.put("encrypted", Boolean.toString(encrypted));
        if (!kmsKey.isEmpty()) {
            facts.put("kms_key", kmsKey);
        }
        facts.put("snapshot", snapshot.isEmpty() ? "none: an empty volume" : snapshot);
        return facts;
    }
}
