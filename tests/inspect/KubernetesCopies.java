package inspect;

import etcd.EtcdProgram;

import history.Position;

import inspect.KnownCopies.Known;
import inspect.KubernetesLoad.Ledger;
import inspect.PlainCluster.Volume;

import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/** Copies of a cluster under a {@link KubernetesLoad}, which is restored in every way in turn. */
final class KubernetesCopies {
    private enum Restore {
        VOLUMES,
        SNAPSHOT,
        BUMP
    }

    /** Everything from which the cluster can return to one state. */
    private record RecoveryPoint(Path backup, List<Volume> volumes, Ledger ledger) {}

    final List<Known> all = new ArrayList<>();
    final Map<Known, Instant> lastWrites = new HashMap<>();
    private final List<RecoveryPoint> points = new ArrayList<>();
    private final PlainCluster cluster;
    private final KnownCopies readers;
    private final KubernetesLoad load;
    private final Random random;
    private String history = "first";

    KubernetesCopies(PlainCluster cluster, EtcdProgram etcd, long seed) throws Exception {
        this.cluster = cluster;
        readers = new KnownCopies(cluster, etcd);
        load = new KubernetesLoad(cluster, seed);
        random = new Random(seed);
        live(true);
        for (Restore kind :
                List.of(Restore.VOLUMES, Restore.SNAPSHOT, Restore.BUMP, Restore.VOLUMES)) {
            restore(kind == Restore.BUMP && etcd.minor().equals("3.4") ? Restore.SNAPSHOT : kind);
            live(kind == Restore.BUMP);
        }
    }

    private void restore(Restore kind) throws Exception {
        RecoveryPoint point = points.get(random.nextInt(points.size()));
        switch (kind) {
            case VOLUMES -> cluster.goBack(point.volumes);
            case SNAPSHOT -> cluster.restore(point.backup);
            case BUMP ->
                    cluster.restore(point.backup, "--bump-revision=1000000", "--mark-compacted");
        }
        load.returnTo(point.ledger);
        history = kind + " " + points.size();
    }

    private void live(boolean runsOutOfSpace) throws Exception {
        load.startApiServer();
        for (int round = 0; round < 3; round++) {
            load.run(20 + random.nextInt(round * 60 + 20));
            if (round > 0) {
                load.compact();
                load.run(random.nextInt(15));
            }
            if (runsOutOfSpace && round == 1) {
                load.runOutOfSpace(5);
                copy("under NOSPACE");
                load.runOutOfSpace(60);
                copy("later under NOSPACE");
                load.makeRoom();
            }
            points.add(copy("round " + round));
        }
    }

    private RecoveryPoint copy(String name) throws Exception {
        List<Volume> volumes = new ArrayList<>();
        for (String member : PlainCluster.MEMBERS) {
            volumes.add(cluster.copy(member));
        }
        Path backup = cluster.backup();
        add("backup " + name, readers.position(backup));
        add("member " + name, KnownCopies.position(volumes.get(0)));
        add("WAL " + name, KnownCopies.positionOfWal(volumes.get(1)));
        return new RecoveryPoint(backup, volumes, load.ledger());
    }

    private void add(String name, Position position) {
        Known copy = new Known(history, name, position, load.ledger().writes());
        all.add(copy);
        lastWrites.put(copy, load.ledger().lastWriteAt());
    }
}
