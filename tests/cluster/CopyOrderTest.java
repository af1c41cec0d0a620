package cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.OptionalLong;

/** The rules, one by one. {@code inspect.CopyOrderKeysTest} checks them against a real etcd. */
class CopyOrderTest {
    /**
     * Parses "TERM INDEX COMMIT REVISION APPLIED SIGN". The revision 0 means an unread database.
     */
    private static Position position(String text) {
        String[] words = text.split(" +");
        RaftPosition end = new RaftPosition(Long.parseLong(words[0]), Long.parseLong(words[1]));
        Position.Sign sign =
                words.length > 5 ? Position.Sign.valueOf(words[5]) : Position.Sign.NONE;
        OptionalLong unread = OptionalLong.empty();
        Position wal = new Position(end, Long.parseLong(words[2]), unread, unread, sign);
        long revision = Long.parseLong(words[3]);
        return revision == 0 ? wal : wal.with(revision, Long.parseLong(words[4]));
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            a longer WAL                | 2 200 199 90 100          | 2 150 150 140 150         | INCLUDES    | true
            a shorter WAL               | 2 150 150 140 150         | 2 200 199 90 100          | IS_INCLUDED | false
            the same writes             | 2 100 100 90 100          | 2 105 105 90 105          | INCLUDES    | false
            a later term                | 3 104 104 92 104          | 2 110 100 90 100          | INCLUDES    | true
            a deposed leader, no term   | 0 104 104 92 104          | 2 110 100 90 100          | CANNOT_TELL | true
            a database ahead of its WAL | 0 200 200 190 200 DAMAGED | 2 170 169 160 170         | INCLUDES    | true
            a gap in the WAL            | 2 150 149 80 90           | 2 200 100 90 100 DAMAGED  | CANNOT_TELL | true
            the entries of an export    | 0 104 104 92 104 EXPORTED | 2 103 102 90 100          | CANNOT_TELL | true
            a restore of the last state | 2 19 19 12010 19          | 2 12027 12027 12000 12027 | CANNOT_TELL | true
            a restore of an older state | 2 19 19 5010 19           | 2 12027 12027 12000 12027 | CANNOT_TELL | false
            a restore that a WAL shows  | 2 19 19 0 0 RESTORED      | 2 12027 12027 12000 12027 | CANNOT_TELL | false
            the same with a longer WAL  | 2 900 900 0 0 RESTORED    | 2 120 120 100 120         | CANNOT_TELL | true
            a second restore            | 2 19 19 9010 19           | 2 5000 5000 9100 5000     | CANNOT_TELL | false
            its WAL alone               | 2 19 19 0 0 RESTORED      | 2 5000 5000 13900 5000    | CANNOT_TELL | false
            one restored history        | 2 19 19 9010 19           | 2 5000 5000 13900 5000    | IS_INCLUDED | false
            a commit that is missing    | 3 104 104 92 104          | 2 110 110 98 110          | CANNOT_TELL | false
            """)
    void the_revision_the_index_and_the_term_decide_together(
            String name, String one, String other, CopyOrder order, boolean isPreferred) {
        assertEquals(order, CopyOrder.of(position(one), position(other)));
        assertEquals(isPreferred, CopyOrder.isPreferred(position(one), position(other)));
    }

    @Test
    void a_member_does_not_include_a_higher_revision_at_a_lower_index() {
        Position status = new Position(new RaftPosition(2, 600), 600, OptionalLong.of(9500));
        assertEquals(CopyOrder.CANNOT_TELL, CopyOrder.of(status, position("2 25 25 9520 25")));
        assertEquals(CopyOrder.CANNOT_TELL, CopyOrder.of(status, position("2 400 400 9520 400")));
        assertEquals(CopyOrder.CANNOT_TELL, CopyOrder.of(status, position("2 590 590 9900 590")));
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            a restore of older data  | 2 19 19 5010 19          | 2 12027 12027 9000 12027 | true
            it never had a leader    | 1 3 3 5000 3             | 2 12027 12027 9000 12027 | false
            a stale member, NOSPACE  | 2 500 500 90000 500      | 2 3500 3500 90200 3500   | false
            a second restore         | 2 19 19 90000 19 RESTORED | 2 3500 3500 90200 3500  | true
            """)
    void only_a_restore_that_has_served_replaces_a_higher_revision(
            String name, String one, String other, boolean hasServed) {
        assertEquals(hasServed, CopyOrder.hasServedSinceRestore(position(one), position(other)));
    }

    @Test
    void a_status_that_is_a_moment_older_than_its_WAL_is_no_other_history() {
        Position member = new Position(new RaftPosition(2, 5020), 5020, OptionalLong.of(94900));
        assertEquals(CopyOrder.INCLUDES, CopyOrder.of(member, position("2 5010 5010 94901 5010")));
    }

    @Test
    void a_member_includes_its_earlier_status_with_writes_that_were_not_yet_applied() {
        Position status = new Position(new RaftPosition(0, 12500), 12500, OptionalLong.of(99300));
        assertEquals(
                CopyOrder.INCLUDES, CopyOrder.of(position("2 12600 12600 99540 12600"), status));
    }

    @Test
    void restored_volumes_have_replaced_the_old_ones_once_they_have_a_later_term() {
        Position old = position("2 12000 12000 9000 12000");
        assertTrue(CopyOrder.hasServedSinceGoBack(position("3 5400 5400 4300 5400"), old));
        assertFalse(CopyOrder.hasServedSinceGoBack(position("2 5400 5400 4300 5400"), old));
    }

    @Test
    void a_member_with_a_few_more_entries_may_have_made_the_backup_alone() {
        Position backup = position("0 12000 12000 9000 12000");
        assertTrue(CopyOrder.mayHaveSameWrites(position("2 12003 12003 9000 12000"), backup));
        assertFalse(CopyOrder.mayHaveSameWrites(position("2 12003 12003 9001 12001"), backup));
        assertFalse(CopyOrder.mayHaveSameWrites(position("2 19000 19000 0 0"), backup));
    }

    @Test
    void a_member_that_has_refused_many_writes_may_have_made_the_backup_alone() {
        Position status = new Position(new RaftPosition(0, 19000), 19000, OptionalLong.of(9000));
        assertTrue(CopyOrder.mayHaveSameWrites(status, position("0 12000 12000 9000 12000")));
    }
}
