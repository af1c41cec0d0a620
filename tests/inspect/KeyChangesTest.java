package inspect;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import data.KeyChanges;
import data.KeyChanges.Change;
import data.KeyChanges.Writer;
import data.KeyDigest;
import data.KubernetesObject;

import image.Revisions.Revision;

import org.junit.jupiter.api.Test;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;

/** The list of what differs between two copies, against histories whose writes are known. */
class KeyChangesTest {
    private static final String LEASE = "/registry/leases/kube-system/scheduler";

    /** etcd's key-value store. Each value is new, like an object with its UID. */
    private static final class Store {
        final List<Revision> records = new ArrayList<>();
        final Map<String, Revision> live = new TreeMap<>();

        long revision = 1;

        Store put(String... keys) {
            for (String key : keys) {
                put(key, UUID.randomUUID().toString().getBytes(StandardCharsets.UTF_8));
            }
            return this;
        }

        void put(String key, byte[] value) {
            revision++;
            long createdAt = live.containsKey(key) ? live.get(key).createdAt() : revision;
            live.put(key, new Revision(revision, key, createdAt, 1, value, false));
            records.add(live.get(key));
        }

        Store delete(String key) {
            if (live.remove(key) != null) {
                records.add(new Revision(++revision, key, 0, 0, new byte[0], true));
            }
            return this;
        }

        Store compacted() {
            records.removeIf(record -> live.get(record.key()) != record);
            return this;
        }

        Store copy() {
            Store copy = new Store();
            copy.records.addAll(records);
            copy.live.putAll(live);
            copy.revision = revision;
            return copy;
        }

        Store bumped() {
            Store copy = copy();
            copy.revision += 1_000_000;
            return copy;
        }

        Store afterRestoreBackup() {
            Store copy = new Store();
            live.forEach((key, record) -> copy.put(key, record.value()));
            return copy;
        }

        Store used(Random random, int most) {
            for (int n = random.nextInt(most); n > 0; n--) {
                String key = "k" + random.nextInt(40);
                switch (random.nextInt(10)) {
                    case 0, 1 -> delete(key);
                    case 2, 3, 4 -> put(LEASE);
                    default -> put(key);
                }
            }
            return random.nextBoolean() ? compacted() : this;
        }

        boolean hasSame(String key, Store other) {
            return Arrays.equals(valueOf(key), other.valueOf(key));
        }

        byte[] valueOf(String key) {
            return live.containsKey(key) ? live.get(key).value() : null;
        }

        KeyDigest digest() {
            KeyDigest.Builder builder = new KeyDigest.Builder();
            records.forEach(builder);
            return builder.endingAt(revision);
        }
    }

    private static String changes(Store kept, Store other) {
        return KeyChanges.between(kept.digest(), other.digest()).stream()
                .map(change -> change.key() + " " + change.type() + " " + change.writer())
                .collect(Collectors.joining(", "));
    }

    @Test
    void a_later_copy_has_created_changed_and_deleted_keys_also_after_a_compaction() {
        Store earlier = new Store().put("changed", "deleted", "same");
        Store later =
                earlier.copy().put("changed", "new", "brief").delete("brief").delete("deleted");
        String expected = "changed CHANGED OTHER, deleted DELETED OTHER, new CREATED OTHER";

        assertEquals(expected, changes(earlier, later));
        assertEquals(expected, changes(earlier, later.compacted()));
    }

    @Test
    void heartbeats_and_a_value_that_was_written_again_do_not_count() {
        Store earlier = new Store().put("same", LEASE);
        Store later =
                earlier.copy().put(LEASE, "/registry/masterleases/10.0.0.1", "compact_rev_key");
        later.put("same", earlier.valueOf("same"));

        assertEquals("", changes(earlier, later));
    }

    @Test
    void two_histories_each_have_their_own_writes() {
        Store common = new Store().put("a", "b", "c", "d", "e", "same");
        Store kept = common.copy().put("a", "c", "f").delete("e");
        Store other = common.copy().put("b", "c", "g").delete("d");

        assertEquals(
                "a CHANGED KEPT, b CHANGED OTHER, c CHANGED BOTH, d DELETED OTHER, e CREATED KEPT,"
                        + " f DELETED KEPT, g CREATED OTHER",
                changes(kept, other));
    }

    @Test
    void different_values_at_the_same_revision_are_a_change() {
        Store common = new Store().put("a", "same");

        assertEquals("a CHANGED BOTH", changes(common.copy().put("a"), common.copy().put("a")));
    }

    @Test
    void a_master_lease_that_both_histories_repeat_hides_no_earlier_write() {
        Store common = new Store().put("a", "same");
        Store kept = common.copy().put(LEASE, LEASE);
        Store other = common.copy().put("b", "b").delete("b").put("c");
        kept.put(LEASE, LEASE);
        for (Store each : List.of(kept, other)) {
            each.put("/registry/masterleases/10.0.0.1", new byte[1]);
            each.put(LEASE);
        }

        assertEquals("c CREATED OTHER", changes(kept.compacted(), other.compacted()));
    }

    @Test
    void across_restore_backup_only_the_values_count() {
        Store old = new Store().put("d", "c", "b", "a", "same");
        Store restored = old.afterRestoreBackup().put("c", "own");
        old.put("a", "late").delete("b");

        assertEquals(
                "a CHANGED OTHER, b DELETED OTHER, c CHANGED UNKNOWN, late CREATED OTHER, own DELETED UNKNOWN",
                changes(restored, old));
    }

    @Test
    void a_key_that_is_no_object_has_no_kind() {
        assertEquals(Optional.empty(), KubernetesObject.of("/registry/health"));
        assertEquals("", KubernetesObject.of("/registry//").orElseThrow().kind());
    }

    @Test
    void every_difference_is_listed_and_no_lost_write_is_ascribed_to_the_kept_copy() {
        for (int seed = 0; seed < 5000; seed++) {
            Random random = new Random(seed);
            Store common = new Store().used(random, 200);
            Store restored =
                    List.of(common.copy(), common.bumped(), common.afterRestoreBackup())
                            .get(seed % 3)
                            .used(random, 30);
            Store old = common.copy().used(random, 30);

            assertListsLosses(restored, old, common, "seed " + seed);
            assertListsLosses(old, restored, common, "seed " + seed + ", keeping the old data");
        }
    }

    private static void assertListsLosses(Store kept, Store other, Store common, String seed) {
        Set<String> differing = new HashSet<>(kept.live.keySet());
        differing.addAll(other.live.keySet());
        differing.removeIf(key -> key.equals(LEASE) || kept.hasSame(key, other));
        List<Change> changes = KeyChanges.between(kept.digest(), other.digest());

        assertEquals(
                differing, changes.stream().map(Change::key).collect(Collectors.toSet()), seed);
        for (Change change : changes) {
            String key = change.key();
            boolean isRecreated =
                    !other.live.containsKey(key)
                            && kept.live.get(key).createdAt() > common.revision;
            boolean isLost = !other.hasSame(key, common) && !isRecreated;
            assertTrue(!isLost || change.writer() != Writer.KEPT, seed + ": " + change);
        }
    }
}
