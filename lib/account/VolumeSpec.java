package account;

import tags.OwnTags;

import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The settings of a new volume.
 *
 * @param kmsKey empty to let EC2 choose
 * @param snapshot empty for an empty volume
 */
public record VolumeSpec(
        String zone, VolumeSettings settings, boolean encrypted, String kmsKey, String snapshot) {

    /** The settings that the operator requested instead of the recorded ones. */
    public record Wish(
            Optional<String> zone,
            Optional<String> type,
            Optional<Integer> iops,
            Optional<Integer> throughput,
            Optional<String> kmsKey) {
        public static final Wish NONE =
                new Wish(
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty());

        /** Why EC2 would reject these settings, regardless of the volume's size. */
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

    /** Why EC2 would reject the volume with the requested settings. */
    public Optional<String> refusal(Wish requested) {
        return VolumeLimits.refusal(
                settings.type(),
                settings.sizeGib(),
                requested.iops.orElse(settings.iops()),
                requested.throughput.orElse(settings.throughput()));
    }

    /** The settings of a volume that exists. */
    public static VolumeSpec of(Volume volume) {
        return new VolumeSpec(
                volume.zone(),
                VolumeSettings.of(volume),
                volume.encrypted(),
                volume.kmsKey(),
                volume.snapshot());
    }

    /**
     * Keeps the settings recorded on the snapshot, otherwise those of the old volume.
     *
     * @param template a volume of the same etcd cluster, for settings that were not recorded
     */
    public static VolumeSpec of(
            Snapshot snapshot, String zone, Optional<Volume> template, Wish requested) {
        boolean isRecorded = snapshot.tags().containsKey(OwnTags.VOLUME_TYPE);
        VolumeSettings recorded = recordedOn(snapshot);
        VolumeSettings otherwise =
                template.map(VolumeSettings::of).orElse(new VolumeSettings(0, "gp3", 0, 0));
        boolean isRecordedType = requested.type.orElse(recorded.type()).equals(recorded.type());
        // Not the tag kms-key, which a copy under another key may have inherited.
        String key =
                template.filter(any -> !isRecorded)
                        .map(Volume::kmsKey)
                        .filter(own -> !own.isEmpty())
                        .orElse(snapshot.kmsKey());
        return new VolumeSpec(
                zone,
                requested.applyTo(
                        isRecorded ? recorded : recorded.orElse(otherwise), isRecordedType),
                snapshot.encrypted() || !key.isEmpty(),
                key,
                snapshot.id());
    }

    /** An empty volume like another one, or with kops' own defaults if none is left. */
    public static VolumeSpec emptyLike(Optional<Volume> template, String zone, Wish requested) {
        VolumeSettings known =
                template.map(VolumeSettings::of).orElse(new VolumeSettings(20, "gp3", 3000, 125));
        boolean encrypted = template.filter(Volume::encrypted).isPresent();
        String key = template.map(Volume::kmsKey).orElse("");
        return new VolumeSpec(
                zone, requested.applyTo(known, requested.type.isEmpty()), encrypted, key, "");
    }

    /** The settings of the snapshot's source volume, as far as they were recorded. */
    public static VolumeSettings recordedOn(Snapshot snapshot) {
        Map<String, String> tags = snapshot.tags();
        return new VolumeSettings(
                        Math.max(VolumeSettings.number(tags, OwnTags.SIZE_GIB), snapshot.sizeGib()),
                        tags.getOrDefault(OwnTags.VOLUME_TYPE, ""),
                        VolumeSettings.number(tags, OwnTags.IOPS),
                        VolumeSettings.number(tags, OwnTags.THROUGHPUT))
                .fitted();
    }

    /** An empty key leaves the choice to EC2. */
    public VolumeSpec encryptedWith(String key) {
        return new VolumeSpec(zone, settings(), true, key, snapshot);
    }

    public VolumeSpec unencrypted() {
        return new VolumeSpec(zone, settings(), false, "", snapshot);
    }

    /** The same volume with other settings, except for those that the user has chosen. */
    public VolumeSpec with(VolumeSettings other, Wish requested) {
        boolean isSameType = requested.type.orElse(other.type()).equals(other.type());
        return new VolumeSpec(
                zone, requested.applyTo(other, isSameType), encrypted, kmsKey, snapshot);
    }

    /** The predicted volume, once it is available. */
    public Volume volume(String id, Instant createdAt, Map<String, String> tags) {
        return new Volume(
                id,
                "available",
                zone,
                createdAt,
                settings.sizeGib(),
                settings.type(),
                settings.iops(),
                settings.throughput(),
                encrypted,
                kmsKey,
                snapshot,
                List.of(),
                tags);
    }

    /** The settings as they appear in a plan. */
    public Map<String, String> reportFields() {
        Map<String, String> reportFields = new LinkedHashMap<>();
        reportFields.put("zone", zone);
        reportFields.put("size_gib", Integer.toString(settings.sizeGib()));
        reportFields.put("type", settings.type());
        if (settings.iops() > 0) {
            reportFields.put("iops", Integer.toString(settings.iops()));
        }
        if (settings.throughput() > 0) {
            reportFields.put("throughput", Integer.toString(settings.throughput()));
        }
        reportFields.put("encrypted", Boolean.toString(encrypted));
        if (!kmsKey.isEmpty()) {
            reportFields.put("kms_key", kmsKey);
        }
        reportFields.put("snapshot", snapshot.isEmpty() ? "none: an empty volume" : snapshot);
        return reportFields;
    }
}
