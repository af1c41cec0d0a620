package scripts.recovery.state;

import java.util.List;

/**
 * An entry of etcd's own member list.
 *
 * @param id in hexadecimal, as etcdctl takes it
 * @param name empty until the member has started
 */
public record Peer(String id, String name, List<String> urls, boolean isLearner) {

    /** The host of a member begins with its name, such as etcd-a. */
    boolean isNamed(String wanted) {
        return name.equals(wanted)
                || urls.stream().anyMatch(url -> url.contains("//" + wanted + "."));
    }

    String description() {
        return id + " at " + String.join(" and ", urls);
    }
}
