package output;

import cluster.CommandWords;
import cluster.Plural;

import output.ChangeSection.Change;

import report.Row;
import report.Tone;

import tags.Characters;
import tags.LiveTags;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Changes as people want to see them: under each volume what comes, what turns into what, and what
 * goes.
 */
final class ChangeRows {
    private static final String COME = "+ ";
    private static final String GO = "- ";
    private static final Set<Change.Status> STANDING =
            Set.of(Change.Status.DONE, Change.Status.ALREADY);

    private ChangeRows() {}

    /** What was planned, tag by tag. */
    static List<Row> planned(List<Change> changes) {
        List<Row> rows = new ArrayList<>();
        Row above = Row.of("");
        List<Row> below = new ArrayList<>();
        for (Change change : changes) {
            Row head = head(change);
            if (!head.equals(above) && !below.isEmpty()) {
                rows.add(above.with(below));
                below.clear();
            }
            above = head;
            below.addAll(differences(change));
        }
        if (!changes.isEmpty()) {
            rows.add(above.with(below));
        }
        return rows;
    }

    /**
     * The same for a restore, which gives and takes all tags of a volume at once: they count as
     * one. A new volume gets all tags of its member, so only its making is shown, unless that is
     * done already.
     */
    static List<Row> inShort(List<Change> changes) {
        List<Row> rows = new ArrayList<>();
        Map<String, Change.Status> made = new HashMap<>();
        for (Change change : changes) {
            String member = change.etcd() + " " + change.member();
            if (change.action().equals("create_volume")) {
                made.put(member, change.status());
                Row volume = Row.of(Tone.GOOD, COME + volume(change.after()));
                rows.add(head(change).with(List.of(volume)));
                continue;
            }
            Set<String> live = new TreeSet<>(change.before().keySet());
            live.addAll(change.after().keySet());
            live.removeIf(key -> !LiveTags.isLive(key) || key.equals(LiveTags.NAME));
            boolean comes = live.stream().anyMatch(change.after()::containsKey);
            boolean isOnlyTagged =
                    made.get(member) == Change.Status.ALREADY
                            && change.status() != Change.Status.ALREADY;
            boolean isOfNewVolume = comes && made.containsKey(member) && !isOnlyTagged;
            if (!live.isEmpty() && !isOfNewVolume) {
                String tags = Plural.of(live.size(), "discovery tag");
                Tone tone = comes ? Tone.GOOD : Tone.BAD;
                rows.add(head(change).and(tone, (comes ? COME : GO) + tags));
            }
        }
        return rows;
    }

    /** Of changes without a plan, those that are not done. */
    static List<Row> open(List<Change> changes) {
        List<Row> rows = new ArrayList<>();
        for (Change change : changes) {
            if (!STANDING.contains(change.status())) {
                Row status = Row.of(toneOf(change.status()), change.status().word());
                String member = change.etcd() + " " + change.member();
                rows.add(status.and(change.action(), change.resource(), member));
            }
        }
        return rows;
    }

    private static Row head(Change change) {
        boolean isCreated = change.action().equals("create_volume");
        String made = change.resource() + (isCreated ? "  (new)" : "");
        if (change.resource().isEmpty()) {
            made = change.action().equals("copy_snapshot") ? "a new copy" : "a new volume";
        }
        Row status = Row.of(toneOf(change.status()), change.status().word());
        return status.and(change.etcd() + " " + change.member(), made);
    }

    /** A volume that is to be made, by what a person checks first. */
    private static String volume(Map<String, String> made) {
        String size = made.getOrDefault("size_gib", "?") + " GiB " + made.getOrDefault("type", "");
        String from = made.getOrDefault("snapshot", "");
        boolean isEncrypted = made.getOrDefault("encrypted", "").equals("true");
        String source = from.startsWith("snap-") ? "from " + from : "empty";
        String zone = "in " + made.getOrDefault("zone", "?");
        return String.join(", ", size, isEncrypted ? "encrypted" : "NOT encrypted", zone, source);
    }

    private static List<Row> differences(Change change) {
        Map<String, String> before = change.before();
        Map<String, String> after = change.after();
        List<Row> rows = new ArrayList<>();
        for (String key : new TreeSet<>(before.keySet())) {
            if (!after.containsKey(key)) {
                rows.add(Row.of(Tone.BAD, GO + tag(key, before.get(key))));
            }
        }
        for (String key : new TreeSet<>(after.keySet())) {
            String now = tag(key, after.get(key));
            String old = before.get(key);
            if (old == null) {
                rows.add(Row.of(Tone.GOOD, COME + now));
            } else if (!old.equals(after.get(key))) {
                rows.add(Row.of(Tone.DOUBTFUL, "~ " + now + ", was " + shown(old)));
            }
        }
        return rows;
    }

    private static String tag(String key, String value) {
        return shown(key) + "=" + (value.isEmpty() ? "" : shown(value));
    }

    /** With quotes where a shell would take it apart, since people paste more than the commands. */
    private static String shown(String value) {
        String visible = value.isEmpty() ? "(empty)" : Characters.beside(value);
        return value.equals(visible) ? CommandWords.quoted(value) : visible;
    }

    private static Tone toneOf(Change.Status status) {
        return switch (status) {
            case DONE, ALREADY -> Tone.GOOD;
            case PLANNED, UNDONE, NOT_REACHED -> Tone.DOUBTFUL;
            case FAILED -> Tone.BAD;
        };
    }
}
