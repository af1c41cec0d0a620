package sets;

import account.Snapshot;

import tags.Worded;

import java.util.List;
import java.util.stream.Collectors;

/** Who took a snapshot. Only AWS can write the tags by which its services are recognised. */
public enum SnapshotTool implements Worded {
    DATA_LIFECYCLE_MANAGER("Data Lifecycle Manager"),
    AWS_BACKUP("AWS Backup"),
    OTHER_TOOL("another tool"),
    SNAPSHOT_ALL("snapshot-all");

    private final String label;

    SnapshotTool(String label) {
        this.label = label;
    }

    public static SnapshotTool of(Snapshot snapshot) {
        if (snapshot.record().set().isPresent()) {
            return SNAPSHOT_ALL;
        }
        if (snapshot.tags().containsKey("aws:dlm:lifecycle-policy-id")) {
            return DATA_LIFECYCLE_MANAGER;
        }
        return snapshot.tags().containsKey("aws:backup:source-resource") ? AWS_BACKUP : OTHER_TOOL;
    }

    /** Several if a tool has skipped members, for which the set has an earlier snapshot. */
    public static List<SnapshotTool> of(List<Snapshot> set) {
        return set.stream().map(SnapshotTool::of).distinct().sorted().toList();
    }

    /** If not, the set has another tool's snapshots, which we never tag or delete. */
    public static boolean isOurs(SnapshotSet set) {
        return set.parts().stream().allMatch(part -> of(part.snapshot()) == SNAPSHOT_ALL);
    }

    /** The tools of a set, as in "Data Lifecycle Manager and snapshot-all". */
    public static String inWords(List<Snapshot> set) {
        return of(set).stream().map(tool -> tool.label).collect(Collectors.joining(" and "));
    }
}
