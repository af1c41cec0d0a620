package scripts.recovery.state;

import com.fasterxml.jackson.databind.JsonNode;

import java.util.List;

/**
 * An entry of etcd's own member list.
 *
 * @param id in hexadecimal, as etcdctl takes it
 * @param name empty until the member has started
 */
public record Peer(String id, String name, List<String> urls, boolean isLearner) {
    static Peer parse(JsonNode json) {
        return new Peer(
                json.path("id").bigIntegerValue().toString(16),
                json.path("name").asText(),
                json.path("peerURLs").valueStream().map(JsonNode::asText).toList(),
                json.path("isLearner").asBoolean());
    }

    /** The host of a member begins with its name, such as etcd-a. */
    boolean isNamed(String wanted) {
        return name.equals(wanted)
                || urls.stream().anyMatch(url -> url.contains("//" + wanted + "."));
    }

    String description() {
        return id + " at " + String.join(" and ", urls);
    }
}
