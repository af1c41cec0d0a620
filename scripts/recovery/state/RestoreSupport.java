package scripts.recovery.state;

/** What the nodes' programs can do with an etcd snapshot, from the worst case to the best. */
public enum RestoreSupport {
    NOTHING,
    RESTORE,
    /** No etcd-manager is running, so its programs cannot be seen. */
    UNKNOWN,
    /** Restore it, and bump its revision. The options came with etcd 3.5.10. */
    BUMP;

    public boolean mayBump() {
        return this == UNKNOWN || this == BUMP;
    }
}
