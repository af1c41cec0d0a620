package tags;

/**
 * Our own tags on snapshots, on new volumes and on retired volumes. Nothing may depend on them on a live volume: there kops
 * deletes tags that it does not know (awstasks/ebsvolume.go).
 */
public final class OwnTags {
    public static final String PREFIX = "etcd-ops/";
    public static final String SET = PREFIX + "set";
    /** A set whose name begins with this says that the operator has confirmed the cluster's data. */
    public static final String CONFIRMING_SET = "data-confirmed-";
    /** Of a snapshot: the name of its set once more. */
    public static final String RUN = PREFIX + "run";
    /** Of a volume, under the same key: the restore that made it. */
    public static final String RESTORE = RUN;
    public static final String CLUSTER = PREFIX + "cluster";
    public static final String ETCD = PREFIX + "etcd";
    public static final String MEMBER = PREFIX + "member";
    public static final String MEMBERS = PREFIX + "members";
    public static final String ZONE = PREFIX + "zone";
    public static final String SOURCE_VOLUME = PREFIX + "source-volume";
    public static final String VOLUME_TYPE = PREFIX + "volume-type";
    public static final String SIZE_GIB = PREFIX + "size-gib";
    public static final String IOPS = PREFIX + "iops";
    public static final String THROUGHPUT = PREFIX + "throughput";
    public static final String KMS_KEY = PREFIX + "kms-key";
    public static final String KOPS_VERSION = PREFIX + "kops-version";
    public static final String ETCD_VERSION = PREFIX + "etcd-version";
    /** Of a copied snapshot: REGION/ID of its source, and the time of the data. EC2 shows the time of the copy. */
    public static final String COPY_OF = PREFIX + "copy-of";
    public static final String SOURCE_START_AT = PREFIX + "source-start-at";

    /** Of a snapshot: its volume may have been empty. */
    public static final String MAYBE_EMPTY = PREFIX + "maybe-empty";
    /** Of a snapshot: its volume was attached to nothing, so that nobody wrote to it. */
    public static final String AT_REST = PREFIX + "at-rest";
    /** On a snapshot: the time before which prune-snapshots does not delete its snapshot set. */
    public static final String KEEP_UNTIL = PREFIX + "keep-until";
    /** On a snapshot: the operator does not want its writes, although no volume has them. */
    public static final String GIVEN_UP = PREFIX + "given-up";

    /** Of a volume that was made by a restore: one of the three below. */
    public static final String STATE = PREFIX + "state";
    public static final String INERT = "inert";
    public static final String LIVE = "live";
    public static final String ROLLED_BACK = "rolled-back";
    /** Of a volume whose restore was asked to give up the volumes that were left. */
    public static final String DISCARD_SURVIVORS = PREFIX + "discard-survivors";
    /** Of a snapshot, under the key `state`: its set is being deleted, and nothing may be restored from it any more. */
    public static final String PRUNING = "pruning";
    /** On a snapshot, under the key `state`: the operator says that its etcd cluster was removed on purpose. */
    public static final String REMOVED = "removed";
    /** Of an old volume: the restore that parked its live tags. */
    public static final String RETIRED_BY = PREFIX + "retired-by";
    private static final String PARKED = PREFIX + "parked/";

    private OwnTags() {
    }

    /** The key under which a retired volume keeps a live tag. */
    public static String parked(String liveKey) {
        return PARKED + liveKey;
    }

    /** The name of a restore without its number: {@code night-1} for {@code night-1.1}. */
    public static String sourceOf(String restore) {
        return restore.substring(0, Math.max(0, restore.lastIndexOf('.')));
    }

    public static boolean isOwn(String key) {
        return key.startsWith(PREFIX);
    }

    public static boolean isParked(String key) {
        return key.startsWith(PARKED);
    }

    public static boolean isParkedEtcdKey(String key) {
        return isParked(key) && EtcdTag.isKey(unpark(key));
    }

    /** Any other key than a parked one stays as it is. */
    public static String unpark(String key) {
        return isParked(key) ? key.substring(PARKED.length()) : key;
    }
}
