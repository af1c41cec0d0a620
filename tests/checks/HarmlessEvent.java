package checks;

import checks.Statement.Part;

import practice.World;
import practice.Worlds;

import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Something that changes no volume's data. Each event has a precondition, and says up to which
 * {@link Part} a check's statement must stay the same.
 */
enum HarmlessEvent {
    /** The middle of a rolling update: the old node is terminated, and the new one is not there. */
    NODE_TERMINATED(Part.DATA) {
        @Override
        boolean isHarmlessIn(Account account) {
            return canRestart(account);
        }

        @Override
        Account apply(Account account) {
            Nodes nodes = new Nodes(account.world());
            return account.with(nodes.terminated(nodes.running().get(0)));
        }
    },
    NODE_REPLACED(Part.EXIT_CODE) {
        @Override
        boolean isHarmlessIn(Account account) {
            return canRestart(account);
        }

        @Override
        Account apply(Account account) {
            Nodes nodes = new Nodes(account.world());
            return account.with(nodes.replaced(nodes.running().get(0), account.now()));
        }
    },
    NODES_STOPPED(Part.DATA) {
        @Override
        boolean isHarmlessIn(Account account) {
            return canRestart(account);
        }

        @Override
        Account apply(Account account) {
            return account.with(new Nodes(account.world()).stopped());
        }
    },
    NODES_STARTED_AGAIN(Part.EXIT_CODE) {
        @Override
        boolean isHarmlessIn(Account account) {
            return canRestart(account);
        }

        @Override
        Account apply(Account account) {
            return account.withSetUp(
                    account.setUp().andThen(new Nodes(account.world())::stopAndStart));
        }
    },
    /** It may make verify-snapshots pass. */
    SET_TAKEN(Part.VERDICTS) {
        @Override
        Account apply(Account account) {
            return Routine.takeSet(account);
        }
    },
    /** It may make verify-snapshots fail. */
    WEEK_PASSED(Part.VERDICTS) {
        /**
         * Doubts about a new volume are meant to end once it has been in use for a week. Without
         * any volume, a check of the region is meant to forget the cluster (VanishedClusterTest).
         */
        @Override
        boolean isHarmlessIn(Account account) {
            return hasNoNewVolume(account) && !account.world().volumes().isEmpty();
        }

        @Override
        Account apply(Account account) {
            return Routine.goOn(account, WEEK);
        }
    },
    /** The neighbour is new and healthy, and has current backups and a current snapshot set. */
    NEIGHBOUR_ADDED(Part.EXIT_CODE) {
        @Override
        Account apply(Account account) {
            String name = "neighbour-" + account.world().volumes().size() + ".example.org";
            String region = account.world().region();
            String key = Worlds.kmsKey(region) + "-of-neighbour";
            Instant built = account.now().minusSeconds(60);
            LinkedHashMap<String, String> zones = new LinkedHashMap<>(Map.of("a", region + "a"));
            World neighbour =
                    Worlds.kops(name, region, Worlds.TagSet.KOPS_1_26, ETCDS, zones)
                            .withVolumes(volume -> volume.createdAt(built).encryptedWith(key));
            neighbour = neighbour.plus(Worlds.set("first", neighbour, built.plusSeconds(30)));
            Account both = account.with(account.world().plus(neighbour));
            for (String etcd : ETCDS) {
                both = Routine.backUp(both, name, etcd, 1);
            }
            return both;
        }
    },
    /** A master that kops did not make: it has no instance group, etcd volume or snapshot set. */
    OTHER_MASTER_ADDED(Part.EXIT_CODE) {
        @Override
        Account apply(Account account) {
            World.Instance master =
                    new World.Instance(
                            Worlds.id("i", "kubeadm"),
                            account.world().region() + "a",
                            "running",
                            "/dev/xvda",
                            Map.of("KubernetesCluster", "kubeadm", "k8s.io/role/master", "1"),
                            account.now());
            return account.with(account.world().plus(master));
        }
    };

    private static final Duration WEEK = Duration.ofDays(7);
    private static final List<String> ETCDS = List.of("main", "events");

    private final Part keeps;

    HarmlessEvent(Part keeps) {
        this.keeps = keeps;
    }

    Part keeps() {
        return keeps;
    }

    boolean isHarmlessIn(Account account) {
        return true;
    }

    abstract Account apply(Account account);

    private static boolean canRestart(Account account) {
        return new Nodes(account.world()).findTheirVolumes();
    }

    private static boolean hasNoNewVolume(Account account) {
        return account.world().volumes().stream()
                .allMatch(volume -> volume.createdAt().plus(WEEK).isBefore(account.now()));
    }
}
