package cluster;

import java.util.List;

/**
 * Volumes from snapshots that predate added members. Later data has all their writes. etcd takes
 * its members from the data, so such copies can elect a leader without it, whatever their tags.
 *
 * @param members as the data of the copies lists them
 * @param laterMembers as the later data lists them
 */
public record OldCopies(List<String> volumeIds, List<String> members, List<String> laterMembers) {

    boolean areQuorum() {
        return volumeIds.size() > members.size() / 2;
    }

    public String hint() {
        return "do not start or retag these copies from before members were added: "
                + String.join(", ", volumeIds)
                + ". Retire one, and check again: fix-tags --inspect --volume ID --retire. To go"
                + " back to them instead, list only their members in the cluster spec, and add"
                + " --state-store";
    }
}
