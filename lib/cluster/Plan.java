package cluster;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import account.Volume;

/** What a command would do to AWS, call by call, in the order in which it is done. */
public record Plan(List<PlannedChange> changes) {
    public Plan {
        changes = List.copyOf(changes);
    }

    public boolean isEmpty() {
        return changes.isEmpty();
    }

    /** The changes that are not so already: an earlier run may have been interrupted anywhere. */
    public List<PlannedChange> open(Facts facts) {
        Map<String, Volume> volumes = new TreeMap<>();
        facts.volumes().forEach(v -> volumes.put(v.id(), v));
        return changes.stream().filter(c -> switch (c.action()) {
            case DELETE_SNAPSHOT, PUT_OBJECT -> true;
            case COPY_SNAPSHOT -> c.resource().isEmpty();
            case CREATE_VOLUME -> !volumes.containsKey(c.resource());
            case TAG, UNTAG -> !volumes.containsKey(c.resource()) || !c.appliedTo(volumes.get(c.resource()).tags())
                    .equals(volumes.get(c.resource()).tags());
        }).toList();
    }

    /**
     * Where the plan leads from here: the tags that each of its volumes will have, by id, or by target while it is not made.
     * Two plans that differ in their steps alone lead to the same end.
     */
    public Map<String, Map<String, String>> end(Facts facts) {
        Map<String, Map<String, String>> end = new TreeMap<>();
        for (PlannedChange change : open(facts)) {
            String volume = change.resource().isEmpty() ? change.target() : change.resource();
            Map<String, String> now = facts.volume(volume).map(Volume::tags).orElse(Map.of());
            end.put(volume, change.appliedTo(end.getOrDefault(volume, now)));
        }
        return end;
    }

    /** The same changes have the same id, whatever their order and whatever ids new volumes were given. */
    public String id() {
        return fingerprint(changes.stream().map(c -> line(c.action().word(), c.target(), c.etcd(), c.member(),
                line(c.before()), line(c.after()))).toList());
    }

    /** Twelve hexadecimal digits for some lines in any order. */
    public static String fingerprint(List<String> lines) {
        byte[] text = lines.stream().sorted().collect(Collectors.joining("\n")).getBytes(StandardCharsets.UTF_8);
        return HexFormat.of().formatHex(Sha256.create().digest(text), 0, 6);
    }

    /** With lengths, so that no tag can look like two tags. */
    private static String line(String... parts) {
        return Stream.of(parts).map(p -> p.length() + ":" + p).collect(Collectors.joining(" "));
    }

    private static String line(Map<String, String> tags) {
        return new TreeMap<>(tags).entrySet().stream().map(t -> line(t.getKey(), t.getValue()))
                .collect(Collectors.joining(" "));
    }
}
