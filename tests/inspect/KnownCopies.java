package inspect;

import static org.junit.jupiter.api.Assertions.assertEquals;

import data.LocalRecords;
import data.OpenedBackup;

import etcd.EtcdProgram;

import history.Position;

import image.FilePlace;
import image.Image;
import image.ImageFile;
import image.Inspected;
import image.Log;
import image.MemberReader;

import inspect.PlainCluster.Volume;

import support.Harness;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;

/** Copies of a {@link PlainCluster}. Our readers give the positions, and a real etcd the keys. */
final class KnownCopies {
    /**
     * @param history the same for all copies between two restores
     * @param keys one for each acknowledged write
     */
    record Known(String history, String name, Position position, Set<String> keys) {
        boolean hasEveryWriteOf(Known other) {
            return keys.containsAll(other.keys);
        }

        boolean hasEveryObjectOf(Known other) {
            return other.keys.stream()
                    .allMatch(
                            key -> keys.contains(key) || key.startsWith(KubernetesLoad.HEARTBEAT));
        }

        @Override
        public String toString() {
            return history
                    + "/"
                    + name
                    + " with "
                    + keys.size()
                    + " keys at "
                    + position.end()
                    + " "
                    + position.revision();
        }
    }

    private final PlainCluster cluster;
    private final EtcdProgram etcd;

    /** Reading the keys stops the cluster, so it comes last. */
    private final List<Callable<Known>> unread = new ArrayList<>();

    private final Map<Path, Set<String>> keys = new HashMap<>();
    private String history = "";

    KnownCopies(PlainCluster cluster, EtcdProgram etcd) {
        this.cluster = cluster;
        this.etcd = etcd;
    }

    void begin(String newHistory) {
        history = newHistory;
    }

    private void add(String name, Position position, Callable<Set<String>> served) {
        String of = history;
        unread.add(() -> new Known(of, name, position, served.call()));
    }

    /** Files from which etcd starts. */
    Volume member(String name, Volume volume) throws Exception {
        add(name, position(volume), () -> keysOf(volume));
        return volume;
    }

    /** A member whose database was not read, as recover first sees one that does not answer. */
    void walOf(String name, Volume volume) throws Exception {
        add("WAL of " + name, positionOfWal(volume), () -> keysOf(volume));
    }

    static Position positionOfWal(Volume volume) throws Exception {
        try (ImageFile file = new ImageFile(volume.wal())) {
            return Log.of(List.of(new Image(file)), true).position(OptionalLong.empty());
        }
    }

    /** etcd does not start from these files, so their keys are those of their export. */
    void damaged(String name, Volume volume) throws Exception {
        if (!position(volume).hasOwnDatabase()) {
            return; // With etcd 3.7, a database from before a gap is not used at all.
        }
        Path export = export(name, volume, true);
        add(name, position(volume), () -> keysOf(export));
    }

    Path backup(String name) throws Exception {
        Path backup = cluster.backup();
        add("backup " + name, position(backup), () -> keysOf(backup));
        return backup;
    }

    Path export(String name, Volume volume, boolean hasEtcd) throws Exception {
        String path = hasEtcd ? System.getenv("PATH") : "";
        String to = cluster.newPath().toString();
        Harness.Ran ran =
                new Harness(null)
                        .with(Map.of("PATH", path))
                        .inspect("--export", to, "--file", volume.image().toString());
        JsonNode written = ran.json().at("/exports/0");
        Position source = position(volume);
        if (hasEtcd && source.commit() > source.writes().keys().orElseThrow().applied()) {
            assertEquals(etcd.version(), written.path("log_read_by").asString(), ran.shown());
        }
        Path export = Path.of(to, "main", written.path("backup").asString(ran.shown()));
        add("export of " + name, position(export), () -> keysOf(export));
        return export;
    }

    List<Known> read() throws Exception {
        cluster.close();
        List<Known> all = new ArrayList<>();
        for (Callable<Known> copy : unread) {
            all.add(copy.call());
        }
        return all;
    }

    /** As from a snapshot: the records of its database are read when they are needed. */
    static Position position(Volume volume) throws Exception {
        Path image = volume.image();
        FilePlace.Opener opener =
                reading -> {
                    try (ImageFile file = new ImageFile(image)) {
                        reading.accept(new Image(file));
                        return true;
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                };
        try (ImageFile file = new ImageFile(image)) {
            MemberReader.Found found = MemberReader.find(new Image(file), true);
            Optional<String> untagged = Optional.empty();
            return new Inspected("", untagged, untagged, found.member(), found.copies(), true, 0)
                    .readFrom(opener)
                    .copies()
                    .get(0)
                    .position();
        }
    }

    Position position(Path backup) throws Exception {
        Path folder = Files.createDirectory(cluster.newPath());
        OpenedBackup opened = OpenedBackup.of(backup.resolve("etcd.backup.gz"), folder);
        return opened.verify().position(new LocalRecords(opened.packed(), folder));
    }

    private Set<String> keysOf(Volume volume) throws Exception {
        if (!keys.containsKey(volume.folder())) {
            keys.put(volume.folder(), cluster.keysOf(volume));
        }
        return keys.get(volume.folder());
    }

    private Set<String> keysOf(Path backup) throws Exception {
        if (!keys.containsKey(backup)) {
            try (RestoredBackup restored = new RestoredBackup(backup, etcd, cluster.newPath())) {
                keys.put(backup, new TreeSet<>(restored.keys(PlainCluster.KEYS)));
            }
        }
        return keys.get(backup);
    }
}
