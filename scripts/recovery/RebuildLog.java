package scripts.recovery;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** The part of the incident file that concerns rebuilds. Maps are by etcd cluster. */
final class RebuildLog {
    /** The keys of the rebuilds that the operator has confirmed. */
    public Set<String> accepted = new TreeSet<>();

    public Map<String, Rebuild> begun = new LinkedHashMap<>();
    public Map<String, Rebuild> finished = new LinkedHashMap<>();

    /** The token under which the latest database was staged. */
    public Map<String, String> tokens = new LinkedHashMap<>();

    /** The etcd clusters whose survivor may be behind the S3 backup. */
    public Set<String> inDoubt = new TreeSet<>();

    public Set<String> bumped = new TreeSet<>();

    /** The etcd clusters whose bump failed, and is not tried again. */
    public Set<String> unbumped = new TreeSet<>();

    /** The snapshot set with the data that a rebuild replaced. */
    public String returnSet = "";

    Optional<Rebuild> unfinished(String etcd) {
        return Optional.ofNullable(begun.get(etcd));
    }

    Optional<String> token(String etcd) {
        return Optional.ofNullable(tokens.get(etcd));
    }

    void begin(Rebuild rebuild) {
        if (!rebuild.equals(begun.put(rebuild.etcd(), rebuild))) {
            tokens.remove(rebuild.etcd());
            bumped.remove(rebuild.etcd());
        }
    }

    void finish(Rebuild rebuild) {
        abandon(rebuild);
        if (rebuild.origin() != Rebuild.Origin.RUNNING_CLUSTER) {
            finished.put(rebuild.etcd(), rebuild);
        }
    }

    /** Another rebuild of this etcd cluster needs a new confirmation. */
    void abandon(Rebuild rebuild) {
        begun.remove(rebuild.etcd());
        tokens.remove(rebuild.etcd());
        accepted.remove(rebuild.key());
    }
}
