package tags;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * The forms of the names and versions that other people can write. A value without its form is
 * reported and otherwise ignored, so that it cannot hold up a recovery. Names of clusters and
 * members have no form here: they only ever need quoting.
 */
public final class ValueForms {
    /** The name of a snapshot set becomes a tag value, and a word of command lines. */
    public static final String SET_NAME = "[A-Za-z0-9][A-Za-z0-9._-]{0,63}";

    /** kops allows only four names. Other plain ones are accepted with {@code UNKNOWN_ETCD}. */
    private static final Predicate<String> ETCD = form("(?!\\.+$)[\\p{L}\\p{N}_.@%+:-]+");

    private static final Predicate<String> VERSION = form("v?\\d[\\w.+-]{0,63}");

    private static final Map<String, Predicate<String>> OF_SNAPSHOT_TAGS =
            Map.of(
                    OwnTags.SET, form(SET_NAME),
                    OwnTags.ETCD, ETCD,
                    OwnTags.ZONE, form("[a-z]{2,}(-[a-z0-9]+)+"),
                    OwnTags.SOURCE_VOLUME, form("vol-[\\w-]{1,64}"),
                    OwnTags.ETCD_VERSION, VERSION);

    private ValueForms() {}

    /** Remembers its answers, because thousands of snapshots repeat a few values. */
    private static Predicate<String> form(String pattern) {
        Predicate<String> form = Pattern.compile(pattern).asMatchPredicate();
        Map<String, Boolean> answers = new ConcurrentHashMap<>();
        return value -> answers.computeIfAbsent(value, form::test);
    }

    public static boolean isEtcdName(String name) {
        return ETCD.test(name);
    }

    public static boolean isVersion(String version) {
        return VERSION.test(version);
    }

    /** The keys of the snapshot tags that have a form. */
    public static List<String> checkedKeys() {
        return List.copyOf(OF_SNAPSHOT_TAGS.keySet());
    }

    /** Whether one of a snapshot's tags has a value that snapshot-all would not have written. */
    public static boolean isIgnored(Map<String, String> tags, String key) {
        String value = tags.getOrDefault(key, "");
        if (value.isEmpty() || !OF_SNAPSHOT_TAGS.containsKey(key)) {
            return false;
        }
        // snapshot-all also copies the volume's etcd tag, from which it takes an unusual name.
        boolean isInvented =
                key.equals(OwnTags.ETCD)
                        && !EtcdTag.KNOWN_ETCDS.contains(value)
                        && !tags.containsKey(EtcdTag.key(value));
        return isInvented || !OF_SNAPSHOT_TAGS.get(key).test(value);
    }

    /** The keys, current or stashed, that look like etcd tags and name no etcd cluster. */
    public static List<String> ignoredKeys(Map<String, String> tags) {
        return tags.keySet().stream()
                .filter(key -> EtcdTag.isKey(OwnTags.unpark(key)))
                .filter(key -> !isEtcdName(EtcdTag.etcdOfKey(OwnTags.unpark(key))))
                .toList();
    }
}
