package checks;

import practice.Cloud;
import practice.Fault;
import practice.Fault.Kind;

import support.Harness;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * One way to hide one read from a check.
 *
 * @param kind the action and what happens to it
 * @param calls which of its calls are affected
 * @param account the account in which that happens
 */
record Hiding(String kind, String calls, Account account) {
    private static final String EVERY_CALL = "every call";
    private static final int UNTIL_THE_END = Integer.MAX_VALUE;
    private static final Map<Kind, String> WAYS =
            new TreeMap<>(
                    Map.of(
                            Kind.DENIED, "is denied",
                            Kind.THROTTLED, "fails with 503",
                            Kind.REPLY_CUT, "is truncated"));

    /** Hides each call in the journal of an undisturbed run: alone, and with all of its action. */
    static List<Hiding> ofCalls(Account account, List<Cloud.Request> journal) {
        List<Hiding> all = new ArrayList<>();
        byAction(journal).forEach((action, calls) -> all.addAll(of(account, action, calls)));
        return all;
    }

    private static List<Hiding> of(Account account, String action, List<Cloud.Request> calls) {
        List<Hiding> all = new ArrayList<>();
        for (Kind way : WAYS.keySet()) {
            all.add(of(account, fromCall(1, action, way), EVERY_CALL));
        }
        for (int n = 1; calls.size() > 1 && n <= calls.size(); n++) {
            String call = "call " + n + " " + calls.get(n - 1).parameters().getOrDefault("Key", "");
            all.add(of(account, Fault.nth(n, action, Kind.DENIED), call.strip()));
            // The other faults are retried, so they must last.
            if (n > 1) {
                all.add(of(account, fromCall(n, action, Kind.THROTTLED), "from " + call.strip()));
                all.add(of(account, fromCall(n, action, Kind.REPLY_CUT), "from " + call.strip()));
            }
        }
        return all;
    }

    /** Gives each item a page of its own, so that a listing exceeds any limit on its pages. */
    static Hiding ofLongListings(Account account) {
        return new Hiding("every listing is long", "one item per page", account.withPagesOf(1));
    }

    /** Denies the first and the last request of each action for a listing's next page. */
    static List<Hiding> ofNextPages(Account account, Check check) {
        Account paged = account.withPagesOf(5);
        List<Hiding> all = new ArrayList<>();
        try (Cloud cloud = paged.start()) {
            check.run(paged, cloud);
            byAction(cloud.journal())
                    .forEach((action, calls) -> all.addAll(ofNextPages(paged, action, calls)));
        }
        return all;
    }

    private static List<Hiding> ofNextPages(
            Account paged, String action, List<Cloud.Request> calls) {
        List<Cloud.Request> next = calls.stream().filter(Hiding::isNextPage).toList();
        return next.stream()
                .filter(call -> call == next.get(0) || call == next.get(next.size() - 1))
                .map(call -> calls.indexOf(call) + 1)
                .map(n -> of(paged, Fault.nth(n, action, Kind.DENIED), "next page in call " + n))
                .toList();
    }

    private static boolean isNextPage(Cloud.Request call) {
        return call.parameters().containsKey("NextToken")
                || call.parameters().containsKey("continuation-token");
    }

    private static Map<String, List<Cloud.Request>> byAction(List<Cloud.Request> journal) {
        return new TreeMap<>(
                journal.stream().collect(Collectors.groupingBy(Cloud.Request::action)));
    }

    private static Fault fromCall(int first, String action, Kind way) {
        return new Fault(action, first, UNTIL_THE_END, 0, 0, way, Duration.ZERO);
    }

    private static Hiding of(Account account, Fault fault, String calls) {
        return new Hiding(
                fault.action() + " " + WAYS.get(fault.kind()),
                calls,
                account.withSetUp(account.setUp().andThen(cloud -> cloud.fault(fault))));
    }

    /** Whether it is what a missing IAM permission does. */
    boolean isMissingPermission() {
        return calls.equals(EVERY_CALL) && kind.endsWith(WAYS.get(Kind.DENIED));
    }

    Harness.Ran from(Check check) {
        return check.run(account);
    }
}
