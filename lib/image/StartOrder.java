package image;

import java.util.Comparator;
import java.util.List;

import history.RaftPosition;
import tags.Worded;

/**
 * Whether the logs of an etcd cluster's members can be started in any order, and which come first.
 *
 * <p>A member wins an election only if its log is as new as that of each voter that elects it (Raft, 5.4.1). So the log of the
 * member that wins is at least the q-th smallest, with q a quorum of all voters. If a log knows of a commit behind that, a
 * member without this commit could win, and acknowledged writes would be lost.
 *
 * @param first  exactly a quorum, with the newest log among them; fewer where there are fewer
 * @param atRisk how many entries a wrong order could lose. Acknowledged entries can be among them in any order, since what is on
 *               disk lags behind
 * @param shared up to here, some member of any quorum has the log; 0 where there is no quorum
 */
public record StartOrder(Verdict verdict, int quorum, List<String> first, long atRisk, long shared, String because) {

    /** From best to worst. */
    public enum Verdict implements Worded {
        ANY_ORDER, ORDERED,
        /** There are too few logs for a quorum. */
        SINGLE,
        NOT_RESTORABLE
    }

    /** The log of a member, as it is on disk. */
    public record Log(String member, long lastTerm, long lastIndex, long commit) {
        private RaftPosition end() {
            return new RaftPosition(lastTerm, lastIndex);
        }
    }

    private static Comparator<Log> byAge(List<Log> logs) {
        return Comparator.comparing(Log::end, RaftPosition.orderOf(logs.stream().map(Log::end).toList()));
    }

    private static Comparator<Log> byWorth(List<Log> logs) {
        return byAge(logs).thenComparingLong(Log::commit).reversed().thenComparing(Log::member);
    }

    /** The members of the logs, those of the newest in front. */
    public static List<String> newestFirst(List<Log> logs) {
        return logs.stream().sorted(byWorth(logs)).map(Log::member).toList();
    }

    /**
     * @param logs   of the voters whose data can be started; learners have no vote
     * @param voters how many voters the cluster has
     */
    public static StartOrder of(List<Log> logs, int voters) {
        int quorum = voters / 2 + 1;
        if (logs.isEmpty()) {
            return notRestorable(quorum, "no member can start from its data");
        }
        List<Log> best = logs.stream().sorted(byWorth(logs)).toList();
        Log newest = best.get(0);
        List<String> first = best.stream().limit(quorum).map(Log::member).toList();
        if (logs.size() < quorum) {
            return new StartOrder(Verdict.SINGLE, quorum, first.subList(0, 1), 0, 0, logs.size() + "/" + voters
                    + " members can start (" + quorum + " needed); " + newest.member + " has the newest WAL");
        }
        Log weakest = logs.stream().sorted(byAge(logs)).toList().get(quorum - 1);
        long commit = logs.stream().mapToLong(Log::commit).max().orElse(0);
        long atRisk = Math.max(newest.lastIndex - weakest.lastIndex, newest.lastTerm == weakest.lastTerm ? 0 : 1);
        String leader = "any quorum elects a leader whose WAL reaches index " + weakest.lastIndex + " or later";
        if (commit <= weakest.lastIndex) {
            return new StartOrder(Verdict.ANY_ORDER, quorum, first, atRisk, weakest.lastIndex, leader
                    + ", and the highest known commit is " + commit);
        }
        return new StartOrder(Verdict.ORDERED, quorum, first, atRisk, weakest.lastIndex,
                "another start order could lose the committed entries after index " + weakest.lastIndex + ", up to " + commit);
    }

    public static StartOrder notRestorable(int quorum, String because) {
        return new StartOrder(Verdict.NOT_RESTORABLE, quorum, List.of(), 0, 0, because);
    }
}
