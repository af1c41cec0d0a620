package recovery;

import nodes.Disk;
import nodes.RecordsAndLocks;
import nodes.SimulatedNodes;
import nodes.Volumes;

import practice.StateStore;
import practice.World;

import scripts.recovery.state.ManagerState;

import tools.jackson.databind.JsonNode;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Puts the nodes into a state of {@code tests/released/recoveries} that has a recovery record. The
 * record stays as the released version stored it.
 */
final class RecordedState {
    private final List<JsonNode> changes;

    /**
     * @param changes the lines of a file, up to the one that ends in this state
     */
    RecordedState(List<JsonNode> changes) {
        this.changes = changes;
    }

    JsonNode latest(String field) {
        return find(field).orElseThrow();
    }

    private Optional<JsonNode> find(String field) {
        return changes.stream()
                .filter(change -> change.has(field))
                .reduce((earlier, later) -> later)
                .map(change -> change.get(field));
    }

    Instant time() {
        return Instant.parse(latest("time").asString());
    }

    /** Whether a quorum of main has run with new data, after which it cannot be aborted. */
    boolean hasNewDataServed() {
        return latest("acknowledged").get("main").size() > 1;
    }

    /** Adds the S3 backups that etcd-manager has taken during the recovery. */
    World withBackups(World before) {
        World world = before;
        for (JsonNode backup : latest("backups")) {
            Instant at = Instant.parse(backup.asString().replaceFirst("-\\d+$", ""));
            for (World.StoredObject file : before.objects()) {
                String key = file.key().replace(RebuildFixture.BACKUP, backup.asString());
                if (!key.equals(file.key())) {
                    world = world.plus(new World.StoredObject(file.bucket(), key, file.text(), at));
                }
            }
        }
        return world;
    }

    /**
     * @param elapsed since the state was recorded
     */
    void loadInto(SimulatedNodes nodes, World world, Duration elapsed) {
        each(
                latest("acknowledged"),
                (etcd, tokens) ->
                        each(tokens, (token, keys) -> nodes.assumeServed(etcd, token, keys(keys))));
        for (JsonNode change : changes) {
            each(
                    change.path("disks"),
                    (id, disk) -> {
                        if (world.volumes().stream().anyMatch(volume -> volume.id().equals(id))) {
                            loadDisk(
                                    nodes,
                                    world.volume(id),
                                    disk,
                                    token ->
                                            Optional.ofNullable(disk.get("keys").get(token))
                                                    .map(RecordedState::keys));
                        }
                    });
            each(
                    change.path("snapshot_data"),
                    (id, data) ->
                            nodes.volumes.put(
                                    id,
                                    RecoverFixture.data(
                                            "",
                                            data.get("state").asString(),
                                            "",
                                            keys(data.get("keys")))));
            change.path("records").forEach(record -> loadRecord(nodes.stored, record));
        }
        world.volumes().forEach(volume -> fillIfRestored(nodes.volumes, volume));
        each(latest("locks"), (node, lock) -> loadLock(nodes.stored, node, lock, elapsed));
        loadStopped(nodes, latest("stopped_managers"), latest("stopped_api_servers"));
        find("failures").ifPresent(failures -> loadFailed(nodes, failures, latest("unmounted")));
    }

    private static void loadFailed(SimulatedNodes nodes, JsonNode failures, JsonNode unmounted) {
        each(failures, (volume, failure) -> nodes.fail(volume, failure.asString()));
        each(
                unmounted,
                (node, ids) -> ids.forEach(id -> nodes.host(node).unmounted.add(id.asString())));
    }

    /** The data of a restored volume was recorded only once a node had attached it. */
    private static void fillIfRestored(Volumes volumes, World.Volume volume) {
        if (!volume.snapshotId().isEmpty()
                && volumes.disk(volume.id()).isEmpty()
                && volume.attachedTo().isEmpty()) {
            Disk saved = volumes.disk(volume.snapshotId());
            volumes.put(
                    volume.id(),
                    RecoverFixture.data(
                            volume.tags().get("etcd-ops/etcd"),
                            saved.token(),
                            volume.tags().get("etcd-ops/member"),
                            saved.keys()));
        }
    }

    static void loadStopped(SimulatedNodes nodes, JsonNode managers, JsonNode apiServers) {
        for (JsonNode manager : managers) {
            for (String etcd : SimulatedNodes.ETCDS) {
                if (manager.asString().endsWith(etcd)) {
                    nodes.host(manager.asString().replace(etcd, "")).pod(etcd).isStopped = true;
                }
            }
        }
        apiServers.forEach(node -> nodes.host(node.asString()).isApiStopped = true);
    }

    /**
     * @param keysOf by token; empty if the volume has no such data
     */
    static void loadDisk(
            SimulatedNodes nodes,
            World.Volume volume,
            JsonNode recorded,
            Function<String, Optional<List<String>>> keysOf) {
        Optional<String> etcd =
                SimulatedNodes.ETCDS.stream()
                        .filter(name -> volume.tags().containsKey("k8s.io/etcd/" + name))
                        .findAny();
        if (etcd.isEmpty()) {
            return;
        }
        String member = volume.tags().get("k8s.io/etcd/" + etcd.get()).split("/")[0];
        String state = recorded.get("state").asString();
        Disk disk = nodes.volumes.disk(volume.id());
        disk.setAside();
        List.of(disk.staged.keySet(), disk.started, disk.statesBefore.keySet()).forEach(Set::clear);
        recorded.get("started").forEach(token -> disk.started.add(token.asString()));
        Set<String> tokens = new TreeSet<>(disk.started);
        tokens.add(state);
        recorded.path("staged").forEach(token -> tokens.add(token.asString()));
        each(recorded.path("keys"), (token, keys) -> tokens.add(token));
        for (String token : tokens) {
            boolean isInPlace = token.equals(state) || disk.started.contains(token);
            keysOf.apply(token)
                    .ifPresent(keys ->
                            (isInPlace ? disk.data : disk.staged)
                                    .put(
                                            token,
                                            RecoverFixture.data(etcd.get(), token, member, keys)));
        }
        disk.state = Optional.of(state(state)).filter(any -> !state.isEmpty());
        each(
                recorded.path("state_before"),
                (token, old) -> disk.statesBefore.put(token, state(old.asString())));
        if (recorded.path("damaged").asBoolean() && !state.isEmpty()) {
            Combination.Damage damage =
                    Combination.Damage.valueOf(recorded.path("damage").asString("BOTH"));
            disk.change(data -> data.damaged(damage.parts()));
        }
    }

    static ManagerState state(String token) {
        return new ManagerState(token, StateStore.ETCD_VERSION);
    }

    private static void loadRecord(RecordsAndLocks stored, JsonNode record) {
        byte[] file = record.get("file").asString().getBytes(StandardCharsets.UTF_8);
        String encoded = Base64.getEncoder().encodeToString(file);
        record.get("on").forEach(place -> stored.records.put(place.asString(), encoded));
    }

    private static void loadLock(
            RecordsAndLocks stored, String node, JsonNode lock, Duration elapsed) {
        String[] words = lock.asString().split(" ", 2);
        long left = Long.parseLong(words[0]) - elapsed.toSeconds();
        stored.takeLock(node, left, words[1]);
    }

    private static List<String> keys(JsonNode words) {
        return Stream.of(words.asString().split(" ")).filter(key -> !key.isEmpty()).toList();
    }

    private static void each(JsonNode object, BiConsumer<String, JsonNode> action) {
        object.properties().forEach(field -> action.accept(field.getKey(), field.getValue()));
    }
}
