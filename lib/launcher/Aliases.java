//JAVA 17+
//DEPS Commands.java
//RUNTIME_OPTIONS -XX:TieredStopAtLevel=1
//RUNTIME_OPTIONS -XX:+UseSerialGC -Xms128m -XX:MetaspaceSize=64m -Xlog:disable
//RUNTIME_OPTIONS -Dslf4j.provider=org.slf4j.nop.NOPServiceProvider -Dslf4j.internal.verbosity=WARN

package launcher;

import report.Start;

/**
 * The one source that the aliases of the catalog name, so that JBang builds once for all of them.
 * Each alias names its class here as {@code main}. An argument would not do: {@code jbang export}
 * keeps the main class of an alias, and drops its arguments. JBang takes no options of Java from a
 * dependency, so those of the packages stand here once more.
 */
public final class Aliases {
    private Aliases() {}

    public interface CopySnapshots {
        static void main(String[] args) throws Throwable {
            Start.begin("CopySnapshots", args);
        }
    }

    public interface FixTags {
        static void main(String[] args) throws Throwable {
            Start.begin("FixTags", args);
        }
    }

    public interface InspectSnapshot {
        static void main(String[] args) throws Throwable {
            Start.begin("InspectSnapshot", args);
        }
    }

    public interface PruneSnapshots {
        static void main(String[] args) throws Throwable {
            Start.begin("PruneSnapshots", args);
        }
    }

    public interface RestoreVolume {
        static void main(String[] args) throws Throwable {
            Start.begin("RestoreVolume", args);
        }
    }

    public interface Scheduled {
        static void main(String[] args) throws Throwable {
            Start.begin("Scheduled", args);
        }
    }

    public interface SnapshotAll {
        static void main(String[] args) throws Throwable {
            Start.begin("SnapshotAll", args);
        }
    }

    public interface VerifyQuorumVolumes {
        static void main(String[] args) throws Throwable {
            Start.begin("VerifyQuorumVolumes", args);
        }
    }

    public interface VerifySnapshots {
        static void main(String[] args) throws Throwable {
            Start.begin("VerifySnapshots", args);
        }
    }
}
