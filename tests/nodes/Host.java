package nodes;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The programs and the root volume of one node. */
public final class Host {
    /** The pod of one etcd-manager, with its etcd. */
    public static final class Pod {
        public boolean isStopped;

        /** Whether its manifest is neither in place nor where stop_etcd puts it. */
        public boolean lacksManifest;

        /** Whether its etcd-manager fails to mount its volume, through no fault of the volume. */
        public boolean cannotMount;

        /** Whether its etcd cannot reach its peers. */
        public boolean isIsolated;

        /** Whether its etcd exits at every start, although the data is intact. */
        public boolean isCrashing;

        /** An etcd that is started without a quorum reports no status until it has had one. */
        public boolean hasServed;

        /** What etcd logs if its data is damaged. */
        public String damageLog = "invalid database";

        int starts;

        void restart() {
            isStopped = lacksManifest;
            hasServed = false;
            starts++;
        }
    }

    public boolean isApiStopped;

    /** Whether its API server fails a check, although etcd serves. */
    public boolean isApiUnready;

    /** Whether ssh fails. Its programs keep running. */
    public boolean isUnreachable;

    /** Lines of describe_node that replace the usual ones of the same name. */
    public final List<String> reported = new ArrayList<>();

    /** The attached volumes that are not mounted, because they have failed. */
    public final Set<String> unmounted = new HashSet<>();

    /** The volumes in whose folder a shell is open, so that they cannot be unmounted. */
    public final Set<String> busy = new HashSet<>();

    /** Whether each etcd-manager was started after the other's mount, and has a copy of it. */
    public boolean sharesMounts;

    /** No manifest can be moved until the next boot. */
    public boolean isRootReadOnly;

    private final Map<String, Pod> pods = new HashMap<>();

    final Names names;

    Host(Names names) {
        this.names = names;
    }

    public Pod pod(String etcd) {
        return pods.computeIfAbsent(etcd, any -> new Pod());
    }
}
