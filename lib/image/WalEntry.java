package image;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * An entry of the Raft log. The field numbers are those of etcd 3.5.35 (raft/raftpb/raft.proto, and
 * raft_internal.proto and rpc.proto in api/etcdserverpb).
 */
public record WalEntry(long term, long index, Message request) {
    private static final int TARGET_MOD_REVISION = 2;
    private static final int ALARM_GET = 0;
    private static final int ALARM_ACTIVATE = 1;
    private static final int ALARM_NOSPACE = 1;

    /**
     * A put or a deletion that a client has asked for.
     *
     * @param condition whether it certainly takes effect, given the revision of each key
     */
    public record Write(
            String key, Optional<byte[]> value, Predicate<Map<String, Long>> condition) {
        public boolean changes(Map<String, Long> revisions) {
            return condition.test(revisions) && (value.isPresent() || revisions.containsKey(key));
        }
    }

    public static WalEntry parse(byte[] record) {
        Message entry = new Message(record);
        boolean isNormal = entry.number(1) == 0;
        return new WalEntry(
                entry.number(2),
                entry.number(3),
                new Message(isNormal ? entry.bytes(4) : new byte[0]));
    }

    /** Whether it raises or disarms the alarm NOSPACE. Empty if it does neither. */
    public Optional<Boolean> quotaAlarm() {
        Message alarm = new Message(isV2() ? new byte[0] : request.bytes(10));
        return Optional.of(alarm.number(1) == ALARM_ACTIVATE)
                .filter(any -> alarm.number(1) != ALARM_GET && alarm.number(3) == ALARM_NOSPACE);
    }

    private boolean isV2() {
        return !request.all(2).isEmpty();
    }

    /** Whether its writes depend on a comparison. */
    boolean isConditional() {
        return !isV2() && !new Message(request.bytes(6)).all(1).isEmpty();
    }

    public List<Write> writes() {
        List<Write> writes = new ArrayList<>();
        if (isV2()) {
            return writes;
        }
        add(request, 4, any -> true, writes);
        Message transaction = new Message(request.bytes(6));
        List<Message> comparisons = transaction.all(1).stream().map(Message::new).toList();
        Predicate<Map<String, Long>> succeeds =
                revisions -> comparisons.stream().allMatch(each -> holds(each, revisions));
        transaction.all(2).forEach(operation -> add(new Message(operation), 2, succeeds, writes));
        transaction
                .all(3)
                .forEach(operation -> add(new Message(operation), 2, any -> false, writes));
        return writes;
    }

    /** The field of a deletion follows that of a put. */
    private static void add(
            Message parent,
            int putField,
            Predicate<Map<String, Long>> condition,
            List<Write> writes) {
        for (byte[] bytes : parent.all(putField)) {
            Message put = new Message(bytes);
            writes.add(new Write(text(put.bytes(1)), Optional.of(put.bytes(2)), condition));
        }
        for (byte[] deletion : parent.all(putField + 1)) {
            writes.add(
                    new Write(text(new Message(deletion).bytes(1)), Optional.empty(), condition));
        }
    }

    /** Only the comparison with which Kubernetes guards its objects is evaluated. */
    private static boolean holds(Message comparison, Map<String, Long> revisions) {
        boolean isEquality = comparison.number(1) == 0;
        return isEquality
                && comparison.number(2) == TARGET_MOD_REVISION
                && comparison.number(6) == revisions.getOrDefault(text(comparison.bytes(3)), 0L);
    }

    private static String text(byte[] key) {
        return new String(key, StandardCharsets.ISO_8859_1);
    }
}
