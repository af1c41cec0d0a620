package restore;

import cluster.OwnTags;
import cluster.Snapshot;
import cluster.Volume;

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
    }

    /** What is known of the type of a volume: from the record of its snapshot, or by itself. */
    private record Known(String type, int iops, int throughput) {
        static Known of(Snapshot snapshot) {
            Map<String, String> tags = snapshot.tags();
            return new Known(
                    tags.get(OwnTags.VOLUME_TYPE),
                    number(tags, OwnTags.IOPS),
                    number(tags, OwnTags.THROUGHPUT));
        }

        static Known of(Volume volume) {
            return new Known(volume.type(), volume.iops(), volume.throughput());
        }

        /** Rates are of a type, and do not fit another one. */
        Known as(Wish wish, boolean keepsRates) {
            return new Known(
                    wish.type.orElse(type),
                    wish.iops.orElse(keepsRates ? iops : 0),
                    wish.throughput.orElse(keepsRates ? throughput : 0));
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
        Known known =
                isRecorded
                        ? Known.of(snapshot)
                        : like.map(Known::of).orElse(new Known("gp3", 0, 0));
        String recordedType = snapshot.tags().getOrDefault(OwnTags.VOLUME_TYPE, "");
        boolean isOfRecordedType = wish.type.orElse(recordedType).equals(recordedType);
        String key = key(snapshot, isRecorded ? Optional.empty() : like);
        return fitted(
                zone,
                Math.max(number(snapshot.tags(), OwnTags.SIZE_GIB), snapshot.sizeGib()),
                known.as(wish, isOfRecordedType),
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
        Known known = like.map(Known::of).orElse(new Known("gp3", 3000, 125));
        int size = like.map(Volume::sizeGib).orElse(20);
        boolean encrypted = like.filter(Volume::encrypted).isPresent();
        String key = like.map(Volume::kmsKey).orElse("");
        return fitted(zone, size, known.as(wish, wish.type.isEmpty()), encrypted, key, "");
    }

    /**
     * CreateVolume takes iops for gp3, io1 and io2 and throughput for gp3 only; gp2 merely reports
     * the ones it has.
     */
    private static VolumeSpec fitted(
            String zone, int size, Known known, boolean encrypted, String key, String snapshot) {
        boolean isGp3 = known.type.equals("gp3");
        boolean hasIops = isGp3 || known.type.startsWith("io");
        return new VolumeSpec(
                zone,
                size,
                known.type,
                hasIops ? known.iops : 0,
                isGp3 ? known.throughput : 0,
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

    private static int number(Map<String, String> tags, String key) {
        String value = tags.getOrDefault(key, "");
        return value.matches("\\d{1,6}") ? Integer.parseInt(value) : 0;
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
