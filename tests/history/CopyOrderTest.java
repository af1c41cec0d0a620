package history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

import java.util.Optional;
import java.util.OptionalLong;

/** Single histories. {@code inspect.CopyOrderKeysTest} compares the copies of a real etcd. */
class CopyOrderTest {
    private final WrittenCopy copy = new WrittenCopy().write("/registry/secrets/a").renewLeases(9);

    @Test
    void a_later_copy_includes_an_earlier_one_and_not_the_reverse() {
        Position earlier = copy.backup();
        Position later = copy.write("/registry/secrets/b").backup();

        assertEquals(CopyOrder.INCLUDES, CopyOrder.of(later, earlier));
        assertEquals(CopyOrder.LACKS, CopyOrder.of(earlier, later));
    }

    @Test
    void a_compacted_update_is_probably_included() {
        Position earlier = copy.write("/registry/pods/web").backup();
        Position later = copy.write("/registry/pods/web").renewLeases(9).compact().backup();

        assertEquals(CopyOrder.PROBABLY, CopyOrder.of(later, earlier));
    }

    @Test
    void a_discarded_history_that_has_compacted_the_evidence_does_not_include_a_later_one() {
        WrittenCopy restored = copy.restoredAfter(9000).write("/registry/secrets/late");
        Position later = restored.renewLeases(9).backup();
        Position discarded = copy.renewLeases(900).compact().backup();

        assertEquals(CopyOrder.CANNOT_TELL, CopyOrder.of(discarded, later));
        assertTrue(CopyOrder.isPreferred(later, discarded));
    }

    @Test
    void events_that_have_all_expired_are_no_other_history() {
        WrittenCopy events = new WrittenCopy().write("/registry/events/1");
        Position night = events.backup();
        events.delete("/registry/events/1").compact();

        Position day = events.restoredAfter(3600).write("/registry/events/2").backup();

        assertEquals(CopyOrder.PROBABLY, CopyOrder.of(day, night));
    }

    @Test
    void a_key_that_is_created_again_with_the_same_bytes_is_no_anchor() {
        Position earlier = copy.writeUndated("ip", "same").writeUndated("id", "1").backup();
        Position later = copy.delete("ip").writeUndated("ip", "same").withWalOf(2);

        assertEquals(CopyOrder.INCLUDES, CopyOrder.of(later, earlier));
    }

    @Test
    void an_update_that_repeats_an_earlier_one_is_a_further_write() {
        copy.writeUndated("flag", "on").writeUndated("flag", "off");
        Position earlier = copy.writeUndated("flag", "on").backup();
        Position later = copy.writeUndated("flag", "off").withWalOf(4);
        Writes wal = Writes.ofWal(later.writes().wal());

        assertFalse(
                CopyOrder.includes(
                        earlier,
                        new Position(later.end(), later.commit(), OptionalLong.empty(), wal)));
    }

    @Test
    void without_a_lease_an_object_does_not_date_the_undated_writes_after_it() {
        WrittenCopy undated = new WrittenCopy().write("/registry/pods/web");
        assertTrue(undated.backup().lastWriteAt().isPresent());

        undated.writeUndated("/registry/example.com/widgets/a", "{}");

        assertEquals(Optional.empty(), undated.backup().lastWriteAt());
    }

    @Test
    void records_that_cannot_be_read_are_neither_ahead_nor_behind() {
        Position read = copy.backup();
        Writes unreadable = read.writes().readFrom(RecordSource.NONE);
        Position unread = new Position(read.end(), read.commit(), read.revision(), unreadable);

        assertEquals(CopyOrder.CANNOT_TELL, CopyOrder.of(read, unread));
        assertEquals(CopyOrder.CANNOT_TELL, CopyOrder.of(unread, read));
    }
}
