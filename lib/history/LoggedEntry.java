package history;

import java.util.List;

/**
 * An entry of a WAL.
 *
 * @param request a checksum of the client's request, which has an id of its own. 0 for the entries
 *     of Raft itself, which can repeat in two histories
 * @param writes those that the request asks for. Empty if etcd has refused them
 * @param isConditional whether they are in a transaction that can have failed
 * @param time the one that their values show, in seconds since 1970; otherwise 0
 */
public record LoggedEntry(
        long index, long term, long request, List<Write> writes, boolean isConditional, long time) {

    boolean hasCertainPut() {
        return !isConditional && writes.stream().anyMatch(write -> !write.isDeletion());
    }
}
