package steps;

import cluster.Content;
import cluster.Facts;
import cluster.Unread;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * The volumes of one etcd cluster that their nodes found unusable. EC2 does not show this.
 *
 * <p>It cannot replace an inspection. A planned command loads its own facts and does not ask the
 * nodes, so it would refuse a step that relies on this report alone.
 *
 * @param empty the ids of the volumes without etcd data
 * @param unfit the ids of the volumes whose data is damaged, differs, or is of another etcd cluster
 */
public record NodeReport(Set<String> empty, Set<String> unfit) {
    /** The nodes were not asked, or found nothing wrong. */
    static final NodeReport NONE = new NodeReport(Set.of(), Set.of());

    public boolean hasUnfitMember() {
        return !unfit.isEmpty();
    }

    /** The predicted facts once an inspection has confirmed the empty volumes. */
    Facts afterInspection(Facts facts) {
        Map<String, Content> contents = new HashMap<>(facts.contents());
        Map<String, Unread> unread = new HashMap<>(facts.unread());
        for (String volume : empty) {
            contents.put(volume, new Content(Content.Kind.BLANK, ""));
            unread.remove(volume);
        }
        return facts.withContents(contents).withUnread(unread);
    }
}
