package nodes;

import image.Flaw;

import practice.Cloud;
import practice.VolumeFailure;
import practice.World;

import support.ClusterWatcher;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

/** What the {@link ClusterWatcher} sees of the simulated nodes. */
record WatchedModel(Machines machines, ControlPlane plane, Volumes volumes, Cloud cloud)
        implements ClusterWatcher.Cluster {
    private static final Map<ByteBuffer, List<String>> BACKUPS = new ConcurrentHashMap<>();

    @Override
    public Set<ClusterWatcher.Pod> running() {
        machines.refresh();
        Set<ClusterWatcher.Pod> pods = new HashSet<>();
        for (String node : machines.controlPlane()) {
            SimulatedNodes.ETCDS.stream()
                    .filter(etcd -> !machines.host(node).pod(etcd).isStopped)
                    .forEach(etcd -> pods.add(new ClusterWatcher.Pod(node, etcd)));
        }
        return pods;
    }

    @Override
    public boolean hasQuorumOfMain() {
        return servedKeys().isPresent();
    }

    @Override
    public boolean isApiOnData() {
        return plane.quorum("main").serving().stream()
                .anyMatch(member -> !member.host().isApiStopped);
    }

    @Override
    public Optional<Set<String>> servedKeys() {
        return plane.quorum("main").leader().map(data -> new TreeSet<>(data.keys()));
    }

    @Override
    public List<ClusterWatcher.Copy> readableCopies() {
        List<ClusterWatcher.Copy> copies = new ArrayList<>();
        cloud.objects()
                .forEach(
                        (key, bytes) -> {
                            if (key.matches(".*/main/\\d{4}-[^/]*/etcd.backup.gz")) {
                                List<String> keys =
                                        BACKUPS.computeIfAbsent(
                                                ByteBuffer.wrap(bytes), WatchedModel::keysInBackup);
                                copies.add(copy(keys, key.split("/")[4]));
                            }
                        });
        for (World.Snapshot snapshot : cloud.snapshots()) {
            // Nothing shows whose data a snapshot without tags has.
            if (volumes.hasImages
                    && !snapshot.tags().isEmpty()
                    && snapshot.state().equals("completed")) {
                addDisk(snapshot.id(), snapshot.volumeId(), copies);
            }
        }
        for (Member member : machines.members("main")) {
            if (member.failure().map(VolumeFailure::endsAtRemount).orElse(true)) {
                addDisk(member.volume(), member.volume(), copies);
            }
        }
        return copies;
    }

    /** A database lacks the last write. An intact WAL shows all, even if nothing can replay it. */
    private void addDisk(String id, String volume, List<ClusterWatcher.Copy> copies) {
        Disk disk = volumes.disk(id);
        Optional<EtcdData> found =
                disk.current()
                        .filter(data -> data.etcd().equals("main") && data.damaged().size() < 2);
        if (found.isPresent() && !disk.isRuined && !disk.lacksSuperblock) {
            EtcdData data = found.get();
            int count = data.keys().size() - (data.damaged().contains(EtcdData.Part.WAL) ? 1 : 0);
            copies.add(
                    copy(
                            data.keys().subList(0, Math.max(0, count)),
                            id,
                            volume,
                            "member " + data.member(),
                            "snapshot of " + data.member()));
        }
    }

    private static ClusterWatcher.Copy copy(List<String> keys, String... names) {
        return new ClusterWatcher.Copy(List.of(names), new TreeSet<>(keys));
    }

    private static List<String> keysInBackup(ByteBuffer packed) {
        try {
            Path file = Files.write(Files.createTempFile("backup", ".gz"), packed.array());
            try {
                return EtcdData.keysInBackup(file);
            } finally {
                Files.delete(file);
            }
        } catch (Flaw | IOException unreadable) {
            return List.of();
        }
    }
}
