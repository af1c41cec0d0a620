package restore;

import account.Volume;

import cluster.PlannedChange;
import cluster.PlannedChange.Action;

import restore.TagFixes.Fix;

import tags.EtcdTag;
import tags.Membership;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A volume may be retagged for a member that another repaired volume still has, or the reverse. It
 * then loses its etcd tag before it gets the new one. Otherwise both volumes would briefly match
 * the same member.
 */
record TagSwaps(List<Fix> fixes, MemberLists lists) {
    Fix withoutOverlap(Fix fix) {
        String now = Membership.claimed(fix.volume(), fix.etcd()).orElse("");
        boolean leaves = lists.isMember(fix.etcd(), now) && !now.equals(fix.member());
        return leaves && isTaken(fix, now)
                ? fix.with(withUntagFirst(fix, EtcdTag.key(fix.etcd())))
                : fix;
    }

    /** Whether another repaired volume has the new member now, or will get the former one. */
    private boolean isTaken(Fix fix, String former) {
        for (Fix other : fixes) {
            Optional<String> claimed = Membership.claimed(other.volume(), fix.etcd());
            boolean isOther = other != fix && other.etcd().equals(fix.etcd());
            boolean conflicts =
                    claimed.equals(Optional.of(fix.member())) || other.member().equals(former);
            if (isOther && conflicts) {
                return true;
            }
        }
        return false;
    }

    private static List<PlannedChange> withUntagFirst(Fix fix, String key) {
        Map<String, String> removed = new TreeMap<>(Map.of(key, fix.volume().tags().get(key)));
        Map<String, String> set = new TreeMap<>();
        for (PlannedChange change : fix.changes()) {
            if (change.action() == Action.UNTAG) {
                removed.putAll(change.before());
            } else {
                set.putAll(change.after());
            }
        }
        Map<String, String> remaining = new TreeMap<>(fix.volume().tags());
        remaining.keySet().removeAll(removed.keySet());
        Volume without = fix.volume().withTags(remaining);
        return List.of(
                PlannedChange.untag(
                        fix.volume(), fix.etcd(), fix.member(), "WRONG_ETCD_KEY", removed),
                PlannedChange.tag(without, fix.etcd(), fix.member(), "TAG_WRONG_VALUE", set));
    }
}
