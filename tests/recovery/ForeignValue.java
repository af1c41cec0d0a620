package recovery;

import static support.RestoreFixture.C;

import practice.World;
import practice.Worlds;

import support.MarkerShell;

import tags.OwnTags;

import java.lang.reflect.Field;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * One value in an account that other people write, and how to put a marker there. The tags and
 * fields come from the scenario and from {@link OwnTags}, so that a new one is covered too.
 *
 * @param cluster the cluster's name afterwards
 */
record ForeignValue(String name, String cluster, UnaryOperator<World> mark) {
    private static final String WORD = MarkerShell.WORD;
    private static final String TEXT = MarkerShell.TEXT;

    /** After the scenario's snapshot set, so that a plan names the backup. */
    private static final Instant LATER =
            Instant.now().truncatedTo(ChronoUnit.SECONDS).plusSeconds(60);

    /** Also valid in a JSON string, and in YAML's double quotes. */
    private static final String ESCAPED = TEXT.replace("\n", "\\n");

    private static final Pattern FIELD =
            Pattern.compile("(?m)\"?(\\w+)\"?: *(\"[^\"]*\"|[^\\s{]+)");

    private ForeignValue(String name, UnaryOperator<World> mark) {
        this(name, C, mark);
    }

    static List<ForeignValue> in(World world) {
        List<ForeignValue> values = new ArrayList<>(names());
        values.addAll(tags(world));
        values.addAll(files(world));
        return values;
    }

    /** A name is marked wherever it occurs, so that no other tag outvotes it. */
    private static List<ForeignValue> names() {
        return List.of(
                new ForeignValue("cluster name", WORD, world -> replaced(world, "\\Q" + C, WORD)),
                new ForeignValue(
                        "cluster name with spaces",
                        TEXT,
                        world -> retagged(world, "\\Q" + C, TEXT)),
                new ForeignValue("etcd name", world -> replaced(world, "events", WORD)),
                new ForeignValue(
                        "member name", world -> replaced(world, "(?<![\\w-])b(?![\\w-])", WORD)),
                new ForeignValue("backup name", world -> replaced(world, "(?<=Z-)0\\d+", WORD)),
                new ForeignValue(
                        "name of the newest backup",
                        world ->
                                replaced(
                                        world,
                                        "(?<=main/)20[^/]+",
                                        LATER + "-" + TEXT.replace('/', '_'))));
    }

    private static List<ForeignValue> tags(World world) {
        List<ForeignValue> values = new ArrayList<>();
        String volume = RecoverFixture.main("a");
        String node = Worlds.instanceId(C, "a");
        Set<String> ofVolume = new TreeSet<>(world.volume(volume).tags().keySet());
        ofVolume.add(OwnTags.RETIRED_BY);
        for (String key : ofVolume) {
            values.add(
                    new ForeignValue(
                            "volume tag " + key,
                            any -> any.withVolume(volume, one -> one.tag(key, TEXT))));
        }
        for (String state : List.of(OwnTags.INERT, OwnTags.LIVE)) {
            UnaryOperator<World.Volume> restored =
                    one -> one.tag(OwnTags.STATE, state).tag(OwnTags.RESTORE, TEXT);
            values.add(
                    new ForeignValue(
                            "restore of a volume that is " + state,
                            any -> any.withVolume(volume, restored)));
        }
        for (String prefix : List.of("k8s.io/etcd/", "etcd-ops/parked/k8s.io/etcd/", "")) {
            values.add(
                    new ForeignValue(
                            "volume tag key " + prefix,
                            any -> any.withVolume(volume, one -> one.tag(prefix + WORD, "a/a"))));
        }
        for (String key : new TreeSet<>(world.instance(node).tags().keySet())) {
            values.add(
                    new ForeignValue(
                            "instance tag " + key,
                            any -> any.withInstance(node, one -> one.tag(key, TEXT))));
        }
        Set<String> ofSnapshot = new TreeSet<>(world.snapshots().get(0).tags().keySet());
        ofSnapshot.addAll(ownTags());
        for (String key : ofSnapshot) {
            values.add(
                    new ForeignValue(
                            "snapshot tag " + key,
                            any -> any.withSnapshots(one -> marked(one, key))));
        }
        return values;
    }

    private static World.Snapshot marked(World.Snapshot snapshot, String key) {
        boolean isOfMain = "main".equals(snapshot.tags().get(OwnTags.ETCD));
        return isOfMain ? snapshot.tag(key, key.equals(OwnTags.ETCD) ? WORD : TEXT) : snapshot;
    }

    private static List<String> ownTags() {
        List<String> keys = new ArrayList<>();
        for (Field field : OwnTags.class.getFields()) {
            try {
                keys.add((String) field.get(null));
            } catch (IllegalAccessException never) {
                throw new IllegalStateException(never);
            }
        }
        keys.removeIf(key -> !key.matches(OwnTags.PREFIX + ".+"));
        return keys;
    }

    /** Each field of each kind of file in the state store. */
    private static List<ForeignValue> files(World world) {
        List<ForeignValue> values = new ArrayList<>();
        Set<String> seen = new TreeSet<>();
        for (World.StoredObject file : world.objects()) {
            String kind = file.key().replaceFirst(".*/", "");
            if (kind.endsWith(".txt")) {
                values.add(new ForeignValue(kind, any -> with(any, file, TEXT)));
            }
            for (MatchResult field : FIELD.matcher(file.text()).results().toList()) {
                // Names that are indented differently belong to different things.
                int column = field.start() - file.text().lastIndexOf('\n', field.start());
                String name = kind + " " + field.group(1) + " in column " + column;
                String text =
                        new StringBuilder(file.text())
                                .replace(field.start(2), field.end(2), '"' + ESCAPED + '"')
                                .toString();
                if (seen.add(name)) {
                    values.add(new ForeignValue(name, any -> with(any, file, text)));
                }
            }
        }
        return values;
    }

    private static World with(World world, World.StoredObject file, String text) {
        return world.plus(new World.StoredObject(file.bucket(), file.key(), text, file.at()));
    }

    private static World replaced(World world, String pattern, String marker) {
        World marked = retagged(world, pattern, marker);
        for (World.StoredObject file : world.objects()) {
            boolean isBinary = file.key().endsWith(".gz");
            String text = isBinary ? file.text() : replaced(file.text(), pattern, marker);
            String key = replaced(file.key(), pattern, marker);
            marked =
                    marked.withoutObjects(file.url())
                            .plus(new World.StoredObject(file.bucket(), key, text, file.at()));
        }
        return marked;
    }

    private static World retagged(World world, String pattern, String marker) {
        return world.withVolumes(one -> one.tags(replaced(one.tags(), pattern, marker)))
                .withInstances(one -> one.tags(replaced(one.tags(), pattern, marker)))
                .withSnapshots(one -> one.tags(replaced(one.tags(), pattern, marker)));
    }

    private static Map<String, String> replaced(
            Map<String, String> tags, String pattern, String marker) {
        Map<String, String> marked = new HashMap<>();
        tags.forEach((key, value) ->
                marked.put(replaced(key, pattern, marker), replaced(value, pattern, marker)));
        return marked;
    }

    private static String replaced(String text, String pattern, String marker) {
        return String.join(marker, text.split(pattern, -1));
    }

    @Override
    public String toString() {
        return name;
    }
}
