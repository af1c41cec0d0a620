package image;

import image.Revisions.Revision;

import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.LongStream;

/**
 * How far a restore by etcd-manager got. It copies a backup into an empty cluster in the order of
 * the keys, with one revision each, and serves what it has if it is interrupted (v3.0.20260707,
 * CopyTo in pkg/etcdclient/client.go). So the keys that were created in ascending order from the
 * start are the copied ones. This takes the revisions of main, oldest first.
 */
public final class KeyCopy implements Consumer<Revision> {
    /**
     * It sorts after every object. The API servers write it every five minutes, and never delete it
     * (k8s.io/apiserver 0.34.3, pkg/storage/etcd3/compact.go).
     */
    public static final String COMPACTION_KEY = "compact_rev_key";

    /** An API server creates it after kube-system, and a copy before. */
    public static final String KUBE_PUBLIC = "/registry/namespaces/kube-public";

    /** The last object that every Kubernetes cluster has. */
    private static final String API_SERVICE = "/registry/services/specs/default/kubernetes";

    /**
     * What Kubernetes creates again if it is missing, from the namespaces on. All but the service
     * accounts were seen with kube-apiserver 1.34.3.
     */
    private static final Pattern RECREATED =
            Pattern.compile(
                    "/registry/(priorityclasses/system-.*|prioritylevelconfigurations/.*|ranges/.*"
                            + "|(roles|rolebindings)/kube-(system|public)/.*|serviceaccounts/(kube-system/.*|.*/default)"
                            + "|servicecidrs/kubernetes|services/(specs|endpoints)/default/kubernetes)");

    private static final long COMPACTIONS_OF_KEPT_DATA = ClusterIdentity.KEPT_AFTER.toMinutes() / 5;
    private static final long FIRST_REVISION = 2;
    private static final long NEVER = Long.MAX_VALUE;

    /** The names of a million keys would not fit into a small heap, but their hashes do. */
    private final LongStream.Builder hashes = LongStream.builder();

    /** By creation: keys that may be the last copied ones, and were changed afterwards. */
    private final NavigableMap<Long, String> changed = new TreeMap<>();

    private long[] copied = {};
    private String lastKey = "";
    private long lastCopyAt = 1;

    /** The ascending keys after this one may have been created by Kubernetes. */
    private String lastCertainKey = "";

    private long lastCertainAt = 1;
    private long uncertainKeys;
    private long firstOtherWriteAt = NEVER;
    private long kubeSystemAt = NEVER;
    private long kubePublicAt = NEVER;
    private long compactions;

    /**
     * The compaction key follows the copied keys after a gap. Either the keys in between were
     * deleted, or they were never copied and an API server has created it.
     */
    private boolean hasGapAtEnd;

    /** Whether these versions of the compaction key show data that has been in use for long. */
    public static boolean isKept(long compactions) {
        return compactions >= COMPACTIONS_OF_KEPT_DATA;
    }

    @Override
    public void accept(Revision write) {
        boolean isCreation = !write.isDeletion() && write.createdAt() == write.number();
        if (firstOtherWriteAt == NEVER && !(isCreation && append(write.key(), write.number()))) {
            firstOtherWriteAt = write.number();
        }
        if (write.isDeletion()) {
            return;
        }
        if (!isCreation && write.createdAt() <= lastCopyAt) {
            hashes.add(Revisions.hash(write.key()));
        } else if (!isCreation && write.createdAt() < firstOtherWriteAt) {
            changed.put(write.createdAt(), write.key());
        }
        switch (write.key()) {
            case KubeSystem.KEY -> kubeSystemAt = write.createdAt();
            case KUBE_PUBLIC -> kubePublicAt = write.createdAt();
            case COMPACTION_KEY -> compactions = write.version();
            default -> {}
        }
    }

    /** Call this after the last write. */
    public KeyCopy endingAt(long revision) {
        firstOtherWriteAt = Math.min(firstOtherWriteAt, revision + 1);
        for (Map.Entry<Long, String> key : changed.entrySet()) {
            if (!append(key.getValue(), key.getKey())) {
                firstOtherWriteAt = key.getKey();
                break;
            }
        }
        copied = hashes.build().sorted().toArray();
        return this;
    }

    private boolean append(String key, long createdAt) {
        if (key.compareTo(lastKey) <= 0 || createdAt <= lastCopyAt) {
            return false;
        }
        if (key.equals(COMPACTION_KEY) && createdAt > lastCopyAt + 1) {
            hasGapAtEnd = true;
            return false;
        }
        lastKey = key;
        lastCopyAt = createdAt;
        if (RECREATED.matcher(key).matches()) {
            uncertainKeys++;
        } else {
            lastCertainKey = key;
            lastCertainAt = createdAt;
            uncertainKeys = 0;
        }
        hashes.add(Revisions.hash(key));
        return true;
    }

    /** Whether this may be a copy, and nothing in it shows that it is complete. */
    public boolean isUnconfirmed() {
        boolean isOriginal = kubePublicAt != NEVER && kubePublicAt > kubeSystemAt;
        boolean mayBeCopy =
                !isOriginal && kubeSystemAt <= lastCopyAt && lastCopyAt > FIRST_REVISION;
        return mayBeCopy && lastKey.compareTo(COMPACTION_KEY) < 0 && !isKept(compactions);
    }

    /** The test that needs no earlier data. It misses a copy that ends after the Services. */
    public boolean lacksApiService() {
        boolean endsEarly = lastKey.compareTo(API_SERVICE) < 0 && !hasGapAtEnd;
        return endsEarly && isUnconfirmed() && isSurelyCopy();
    }

    private boolean isSurelyCopy() {
        return kubePublicAt < kubeSystemAt && kubeSystemAt <= lastCopyAt;
    }

    public long lastRevision() {
        return lastCertainAt;
    }

    /** The last copied key that Kubernetes does not create by itself. */
    public String lastKey() {
        return lastCertainKey.replaceAll("\\p{C}", "?");
    }

    /** Takes the revisions of the data that this copy has replaced, oldest first. */
    public Comparison comparison() {
        return new Comparison();
    }

    /**
     * The restored backup is unknown, and may be gone. But it had every key of the replaced data
     * that is older than a copied one.
     */
    public final class Comparison implements Consumer<Revision> {
        /** By the hash of a key that the copy has too, when it was created. */
        private final Map<Long, Long> shared = new HashMap<>();

        /** The same for the keys that sort after the copied ones. */
        private final Map<Long, Long> beyond = new HashMap<>();

        @Override
        public void accept(Revision write) {
            long hash = Revisions.hash(write.key());
            if (write.isDeletion()) {
                beyond.remove(hash);
            } else if (Arrays.binarySearch(copied, hash) >= 0
                    && write.key().compareTo(lastKey) <= 0) {
                shared.putIfAbsent(hash, write.createdAt());
            } else if (write.key().compareTo(lastCertainKey) > 0) {
                beyond.put(hash, write.createdAt());
            }
        }

        /**
         * @param replaced what {@link KeyCopy} found in the same revisions
         */
        public boolean showsMissingKeys(KeyCopy replaced) {
            // The keys of an earlier restore are equally old, whatever their revisions.
            long restoredUntil = replaced.isSurelyCopy() ? replaced.lastCopyAt + 1 : 0;
            long oldBefore = Math.max(revisionBeforeBackup(), restoredUntil);
            long missing = beyond.values().stream().filter(at -> at < oldBefore).count();
            if (beyond.getOrDefault(Revisions.hash(COMPACTION_KEY), NEVER) < oldBefore) {
                if (!hasGapAtEnd) {
                    return true;
                }
                missing--;
            }
            // A key that was copied and later deleted has left its revision unused.
            return missing > Math.max(0, firstOtherWriteAt - lastCertainAt - uncertainKeys - 1);
        }

        /** The newest tenth is ignored, because some names are used again, as by a StatefulSet. */
        private long revisionBeforeBackup() {
            return shared.values().stream()
                    .sorted(Comparator.reverseOrder())
                    .skip(shared.size() / 10)
                    .findFirst()
                    .orElse(0L);
        }
    }
}
