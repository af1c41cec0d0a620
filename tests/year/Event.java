package year;

import practice.VolumeFailure;

import year.KopsCluster.Slot;

import java.time.Duration;
import java.util.List;

/** Something that happens in a cluster's life. It begins and ends at 02:00. */
enum Event {
    /** A lifecycle rule will delete etcd-cluster-created in ten years, which is a precaution. */
    EXPIRY_RULE {
        @Override
        void begin(Year year) {
            year.setLifecycleRule("Enabled", "<Expiration><Days>3650</Days></Expiration>");
        }

        /** Longer than any danger that follows it. */
        @Override
        Duration lasts() {
            return Duration.ofDays(57);
        }

        @Override
        void end(Year year) {
            year.setLifecycleRule("Disabled", "<Expiration><Days>1</Days></Expiration>");
        }
    },
    ETCD_ADDED {
        @Override
        void begin(Year year) {
            year.cluster.etcds.add("cilium");
        }
    },
    ETCD_REMOVED {
        @Override
        void prepare(KopsCluster cluster) {
            cluster.etcds.add("leases");
        }

        @Override
        void begin(Year year) {
            year.cluster.etcds.remove("leases");
        }
    },
    MEMBERS_ADDED {
        @Override
        void begin(Year year) {
            year.cluster.members.addAll(List.of("a-2", "b-2"));
        }
    },
    MEMBERS_REMOVED {
        @Override
        void prepare(KopsCluster cluster) {
            cluster.members.addAll(List.of("b-3", "c-3"));
        }

        @Override
        void begin(Year year) {
            year.cluster.members.removeAll(List.of("b-3", "c-3"));
        }
    },
    /** The quorum fills the blank volume that replaces it. */
    VOLUME_MISSING {
        private final Slot lost = new Slot("events", "c");

        @Override
        void begin(Year year) {
            year.cluster.missing.add(lost);
        }

        @Override
        void end(Year year) {
            if (year.cluster.missing.contains(lost)) {
                year.cluster.recreate(lost, "");
            }
        }
    },
    SNAPSHOTS_FAIL {
        @Override
        void begin(Year year) {
            year.cloud.fail(
                    year.cluster.region,
                    year.cluster.volume(new Slot("main", "a")),
                    VolumeFailure.parse("hangs,snapshot=fails,seconds=" + lasts().toSeconds()));
        }

        @Override
        void end(Year year) {
            year.deleteFailedSnapshotsAsAdvised();
        }
    },
    /** An empty cluster serves from them. */
    BLANK_VOLUMES {
        @Override
        void begin(Year year) {
            year.oracle.dataWasLost();
            year.cluster.recreateAll(slot -> "");
        }
    },
    RESTORE {
        @Override
        void begin(Year year) {
            year.restore();
        }
    },
    /** Somebody disables the schedule of the snapshots. */
    PAUSE {
        @Override
        void begin(Year year) {
            year.isPaused = true;
        }

        @Override
        void end(Year year) {
            year.isPaused = false;
        }
    },
    /** The cluster moves to the backup region with a new stack. The old stack is forgotten. */
    FAILOVER {
        @Override
        void begin(Year year) {
            year.failOver();
        }

        @Override
        void end(Year year) {
            year.deleteOldStack();
        }
    },
    /** Every job finds the cluster without one of its nodes. */
    ROLLING_UPDATES {
        @Override
        void begin(Year year) {
            year.cluster.rollNextNode();
        }

        @Override
        void end(Year year) {
            year.cluster.endRollingUpdate();
        }
    },

    /** A colleague snapshots single etcd clusters, just before the copy and after the last run. */
    MANUAL_SETS {
        @Override
        void begin(Year year) {
            year.hasColleague = true;
        }

        @Override
        void end(Year year) {
            year.hasColleague = false;
        }
    };

    /** The codes of which a check must report one, if the event endangers a recovery. */
    List<String> signs() {
        return switch (this) {
            case EXPIRY_RULE -> List.of("MARKER_EXPIRES");
            case VOLUME_MISSING -> List.of("NO_VOLUME");
            case SNAPSHOTS_FAIL -> List.of("SNAPSHOT_FAILED", "VOLUME_IMPAIRED", "STALE_SET");
            case BLANK_VOLUMES -> List.of("CLUSTER_RESET");
            case PAUSE -> List.of("STALE_SET");
            default -> List.of();
        };
    }

    /** Whether a job must fail. A precaution only raises its alarm. */
    boolean endangersData() {
        return this != EXPIRY_RULE && !signs().isEmpty();
    }

    /** Gives the new cluster what the event takes away. */
    void prepare(KopsCluster cluster) {}

    abstract void begin(Year year);

    void end(Year year) {}

    Duration lasts() {
        return Duration.ofDays(21);
    }

    /** Whether alarms are right until it ends. */
    boolean isTrouble() {
        return List.of(EXPIRY_RULE, VOLUME_MISSING, SNAPSHOTS_FAIL, PAUSE).contains(this);
    }
}
