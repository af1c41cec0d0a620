package scripts.recovery;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** The part of the incident file that concerns rebuilds. Maps are by etcd cluster. */
final class RebuildLog {
    /** The keys of the rebuilds that the operator has confirmed. */
    public Set<String> accepted = new TreeSet<>();

    /** The keys of those that the planner chose, without --to. */
    public Set<String> chosen = new TreeSet<>();

    /** The etcd clusters that a discontinued rebuild may have left stopped. */
    public Set<String> toRestart = new TreeSet<>();

    /** The keys of those whose volumes were snapshotted. */
    public Set<String> saved = new TreeSet<>();

    public Map<String, Rebuild> begun = new LinkedHashMap<>();
    public Map<String, Rebuild> finished = new LinkedHashMap<>();

    /** The finished rebuilds that kept the data, in order. */
    public List<Rebuild> repairs = new ArrayList<>();

    /** The volumes whose damaged data was moved. */
    public Set<String> setAside = new TreeSet<>();

    /** The nodes that the operator has confirmed to stop, and those that were stopped. */
    public Set<String> acceptedStops = new TreeSet<>();

    public Set<String> stopped = new TreeSet<>();

    /** The token under which the latest database was staged. */
    public Map<String, String> tokens = new LinkedHashMap<>();

    /** The etcd clusters with a member that was switched under an earlier token. */
    public Set<String> restaged = new TreeSet<>();

    /** The etcd version for which it was staged. */
    public Map<String, String> versions = new LinkedHashMap<>();

    /** The etcd clusters whose survivor may be behind the S3 backup. */
    public Set<String> inDoubt = new TreeSet<>();

    /** Whether the S3 backup was ahead of the survivors, if they were compared. */
    public Map<String, Boolean> isBackupAhead = new LinkedHashMap<>();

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

    /** A confirmation replaces the earlier ones. */
    void accept(List<Rebuild> rebuilds, Optional<String> target) {
        accepted.clear();
        chosen.clear();
        for (Rebuild rebuild : rebuilds) {
            accepted.add(rebuild.key());
            if (!rebuild.isTo(target)) {
                chosen.add(rebuild.key());
            }
        }
    }

    void begin(Rebuild rebuild) {
        if (!rebuild.equals(begun.put(rebuild.etcd(), rebuild))) {
            tokens.remove(rebuild.etcd());
            if (!rebuild.keepsData()) {
                bumped.remove(rebuild.etcd());
            }
        }
    }

    void finish(Rebuild rebuild) {
        abandon(rebuild);
        setAside.clear();
        if (rebuild.keepsData()) {
            repairs.add(rebuild);
        } else {
            finished.put(rebuild.etcd(), rebuild);
        }
    }

    /** The finished rebuilds of both kinds. */
    List<Rebuild> done() {
        List<Rebuild> done = new ArrayList<>(finished.values());
        done.addAll(repairs);
        return done;
    }

    /** Another rebuild of this etcd cluster needs a new confirmation. */
    void abandon(Rebuild rebuild) {
        begun.remove(rebuild.etcd());
        restaged.remove(rebuild.etcd());
        tokens.remove(rebuild.etcd());
        accepted.remove(rebuild.key());
        saved.remove(rebuild.key());
    }
}
