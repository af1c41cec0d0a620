package recovery;

import com.fasterxml.jackson.databind.JsonNode;

import practice.World;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;

/**
 * Puts the nodes into a state of {@code tests/released/recoveries} that has a recovery record. It
 * uses no class of the product, so the record stays as the released version stored it.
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
        return changes.stream()
                .filter(change -> change.has(field))
                .reduce((earlier, later) -> later)
                .orElseThrow()
                .get(field);
    }

    Instant time() {
        return Instant.parse(latest("time").asText());
    }

    /** Whether a quorum of main has run with new data, after which it cannot be aborted. */
    boolean hasNewDataServed() {
        return latest("acknowledged").get("main").size() > 1;
    }

    /** Adds the S3 backups that etcd-manager has taken during the recovery. */
    World withBackups(World before) {
        World world = before;
        for (JsonNode backup : latest("backups")) {
            Instant at = Instant.parse(backup.asText().replaceFirst("-\\d+$", ""));
            for (World.StoredObject file : before.objects()) {
                String key = file.key().replace(RebuildFixture.BACKUP, backup.asText());
                if (!key.equals(file.key())) {
                    world = world.plus(new World.StoredObject(file.bucket(), key, file.text(), at));
                }
            }
        }
        return world;
    }

    /** Whether this volume's data was damaged and has not been set aside. */
    boolean isDamaged(String volume) {
        boolean isDamaged = false;
        for (JsonNode change : changes) {
            JsonNode disk = change.path("disks").path(volume);
            isDamaged = disk.isMissingNode() ? isDamaged : disk.path("damaged").asBoolean();
        }
        return isDamaged;
    }

    /**
     * @param elapsed since the state was recorded
     */
    void loadInto(NodesWithDisks nodes, Duration elapsed) {
        each(latest("acknowledged"), (etcd, tokens) -> loadWrites(nodes.data, etcd, tokens));
        for (JsonNode change : changes) {
            each(change.path("disks"), (volume, disk) -> loadDisk(nodes, volume, disk));
            each(change.path("snapshot_data"), (id, data) -> loadSnapshot(nodes, id, data));
            change.path("records").forEach(record -> loadRecord(nodes.stored, record));
        }
        each(latest("locks"), (node, lock) -> loadLock(nodes.stored, node, lock, elapsed));
        nodes.revision = latest("revision").asLong();
        latest("staged_revisions").forEach(each -> nodes.stagedRevisions.add(each.asLong()));
        latest("stopped_managers").forEach(each -> nodes.stoppedManagers.add(each.asText()));
        latest("stopped_api_servers").forEach(each -> nodes.stoppedApiServers.add(each.asText()));
    }

    private static void loadWrites(SimulatedData data, String etcd, JsonNode tokens) {
        each(
                tokens,
                (token, keys) -> {
                    // Only the order in which the tokens served matters here, not their volumes.
                    data.serve(etcd, token, List.of("no volume"), false);
                    data.acknowledged(etcd, token).addAll(keys(keys));
                });
    }

    private static void loadDisk(NodesWithDisks nodes, String volume, JsonNode disk) {
        String state = disk.get("state").asText();
        nodes.tokens.compute(volume, (id, old) -> state.isEmpty() ? null : state);
        nodes.data.started(volume).clear();
        disk.get("started").forEach(token -> nodes.data.started(volume).add(token.asText()));
        nodes.data.of(volume).clear();
        each(disk.get("keys"), (token, keys) -> nodes.data.put(volume, token, keys(keys)));
        nodes.statesBefore.keySet().removeIf(place -> place.get(0).equals(volume));
        each(
                disk.path("state_before"),
                (token, old) -> nodes.statesBefore.put(List.of(volume, token), old.asText()));
    }

    private static void loadSnapshot(NodesWithDisks nodes, String id, JsonNode data) {
        nodes.snapshots.put(id, Map.entry(data.get("state").asText(), keys(data.get("keys"))));
    }

    private static void loadRecord(RecordsAndLocks stored, JsonNode record) {
        byte[] file = record.get("file").asText().getBytes(StandardCharsets.UTF_8);
        String encoded = Base64.getEncoder().encodeToString(file);
        record.get("on").forEach(place -> stored.records.put(place.asText(), encoded));
    }

    private static void loadLock(
            RecordsAndLocks stored, String node, JsonNode lock, Duration elapsed) {
        String[] words = lock.asText().split(" ", 2);
        long left = Long.parseLong(words[0]) - elapsed.toSeconds();
        String function = "take_lock " + left + " " + words[1];
        stored.run(List.of("on_nodes", function, node), any -> List.of());
    }

    private static Set<String> keys(JsonNode words) {
        Set<String> keys = new TreeSet<>(List.of(words.asText().split(" ")));
        keys.remove("");
        return keys;
    }

    private static void each(JsonNode object, BiConsumer<String, JsonNode> action) {
        object.properties().forEach(field -> action.accept(field.getKey(), field.getValue()));
    }
}
