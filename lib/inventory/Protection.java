package inventory;

import account.Snapshot;
import account.SnapshotRecord;
import account.Volume;

import cluster.Facts;

import sets.KeepUntil;

import tags.OwnTags;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Something that prevents pruning of a backup, whatever the retention policy.
 *
 * @param brief a few words for a table cell
 * @param detail a clause that names the resource
 */
public record Protection(Kind kind, String brief, String detail) {
    public enum Kind {
        KEEP_UNTIL,
        LOCKED,
        AMI,
        ARCHIVED,
        VOLUME,
        OTHER_TOOL,
        KEPT_BACKUP
    }

    /**
     * What EC2 knows about snapshots beyond their own description.
     *
     * @param locked snapshot ids
     * @param images the AMI that uses a snapshot, by snapshot id
     */
    public record Holds(Set<String> locked, Map<String, String> images) {}

    /** The protections of one snapshot set. One protected snapshot protects all of them. */
    public static List<Protection> of(List<Snapshot> set, Facts facts, Holds holds, Instant now) {
        List<Protection> all = new ArrayList<>();
        KeepUntil.inEffect(set, now).map(Protection::of).ifPresent(all::add);
        set.forEach(snapshot -> all.addAll(of(snapshot, facts, holds)));
        return all;
    }

    private static Protection of(KeepUntil until) {
        if (!until.isReadable()) {
            String detail = "its " + OwnTags.KEEP_UNTIL + " tag is not a valid time";
            return new Protection(Kind.KEEP_UNTIL, "bad keep-until", detail);
        }
        String day = until.time().toString().split("T")[0];
        return new Protection(Kind.KEEP_UNTIL, "until " + day, "protected until " + until.time());
    }

    private static List<Protection> of(Snapshot snapshot, Facts facts, Holds holds) {
        String id = snapshot.id();
        List<Protection> all = new ArrayList<>();
        if (!SnapshotRecord.isOwn(snapshot)
                || SnapshotRecord.hidesItsAge(snapshot)
                || SnapshotRecord.isCopyByOthers(snapshot)) {
            all.add(
                    new Protection(
                            Kind.OTHER_TOOL, "other tool", id + " was not taken by snapshot-all"));
        }
        if (holds.locked.contains(id)) {
            all.add(new Protection(Kind.LOCKED, "locked", id + " is locked"));
        }
        if (holds.images.containsKey(id)) {
            all.add(
                    new Protection(
                            Kind.AMI, "used by AMI", id + " is used by " + holds.images.get(id)));
        }
        if (snapshot.isArchived()) {
            all.add(new Protection(Kind.ARCHIVED, "archived", id + " is archived"));
        }
        for (Volume volume : facts.createdFrom(id)) {
            if (volume.exists()) {
                all.add(
                        new Protection(
                                Kind.VOLUME, "restored", volume.id() + " was created from it"));
            }
        }
        return all;
    }
}
