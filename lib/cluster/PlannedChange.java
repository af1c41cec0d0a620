package cluster;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

import account.Volume;
import tags.Worded;

/**
 * One API call that would change something in AWS, decided before the first is made.
 *
 * @param target   a name that is the same however far a run came: the resource's id, or words such as {@code new main/a} for
 *                 a volume that is not made yet
 * @param resource its id, for people and for EC2; empty until it is made
 * @param reason   a code of docs/codes.md
 * @param before   TAG: the present values of the keys that are set, where they exist; UNTAG: keys and values to remove;
 *                 DELETE_SNAPSHOT: its set
 * @param after    TAG: keys and values to set; CREATE_VOLUME: what it is made of; COPY_SNAPSHOT: where it
 *                 goes; UNTAG: nothing
 */
public record PlannedChange(
        Action action, String target, String resource, String etcd, String member, String reason,
        Map<String, String> before, Map<String, String> after) {

    public enum Action implements Worded {
        CREATE_VOLUME, TAG, UNTAG, DELETE_SNAPSHOT, COPY_SNAPSHOT, PUT_OBJECT
    }

    /** Whether it makes something that EC2 completes later. */
    public boolean isMaking() {
        return action == Action.CREATE_VOLUME || action == Action.COPY_SNAPSHOT;
    }

    public PlannedChange {
        before = Map.copyOf(before);
        after = Map.copyOf(after);
    }

    /** Sets tags on a volume: {@code before} is what it has of these keys now. */
    public static PlannedChange tag(Volume volume, String etcd, String member, String reason, Map<String, String> tags) {
        Map<String, String> before = new TreeMap<>(volume.tags());
        before.keySet().retainAll(tags.keySet());
        return new PlannedChange(Action.TAG, volume.id(), volume.id(), etcd, member, reason, before, tags);
    }

    public static PlannedChange untag(Volume volume, String etcd, String member, String reason, Map<String, String> tags) {
        return new PlannedChange(Action.UNTAG, volume.id(), volume.id(), etcd, member, reason, tags, Map.of());
    }

    /** The same change, once its resource is made and has an id. */
    public PlannedChange on(String id) {
        return new PlannedChange(action, target, id, etcd, member, reason, before, after);
    }

    /** The changes that take a change of tags back. What is found by tags is first made to be found no more. */
    public List<PlannedChange> undone() {
        Map<String, String> added = new TreeMap<>(after);
        added.keySet().removeAll(before.keySet());
        PlannedChange off = new PlannedChange(Action.UNTAG, target, resource, etcd, member, reason, added, Map.of());
        Map<String, String> now = new TreeMap<>(after);
        now.keySet().retainAll(before.keySet());
        PlannedChange back = new PlannedChange(Action.TAG, target, resource, etcd, member, reason, now, before);
        return Stream.of(off, back).filter(c -> !c.before.isEmpty() || !c.after.isEmpty()).toList();
    }

    /** What EC2 would say once these changes were made to tags. */
    public static Facts applied(List<PlannedChange> changes, Facts facts) {
        List<Volume> changed = facts.volumes();
        for (PlannedChange change : changes) {
            changed = changed.stream().map(v -> v.id().equals(change.resource())
                    ? v.withTags(change.appliedTo(v.tags())) : v).toList();
        }
        return changes.isEmpty() ? facts : facts.withVolumes(changed).withContents(facts.contentsOnceTagged(changed));
    }

    /** What the tags of its resource are once it is made. */
    public Map<String, String> appliedTo(Map<String, String> tags) {
        Map<String, String> applied = new TreeMap<>(tags);
        switch (action) {
            case TAG -> applied.putAll(after);
            case UNTAG -> before.forEach(applied::remove);
            case DELETE_SNAPSHOT -> applied.put("", "deleted"); // no tag has an empty key
            case CREATE_VOLUME, COPY_SNAPSHOT, PUT_OBJECT -> { }
        }
        return applied;
    }
}
