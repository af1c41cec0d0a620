package recovery;

import nodes.Member;

import support.Harness;

import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** An operator in the model, who does what recover prints, and confirms each plan. */
final class AdviceFollower {
    private static final int MOST_RUNS = 16;

    final Session session;

    /** Happens after each confirmed run that has stopped. */
    Runnable betweenRuns = () -> {};

    private final ModelOutage outage;

    AdviceFollower(ModelOutage outage) {
        this.outage = outage;
        session = new Session(outage::recover);
    }

    /** Ends when recover has succeeded, or has no advice that a command can follow. */
    Harness.Ran follow() throws Exception {
        String[] options = {};
        for (int left = MOST_RUNS; left > 0; left--) {
            Harness.Ran ran = session.run(options);
            if (ran.outcome().equals("partial")) {
                betweenRuns.run();
            }
            Optional<String[]> next =
                    removeCause(ran) ? Optional.of(new String[0]) : nextCommand(ran);
            if (next.isEmpty()) {
                return ran;
            }
            options = next.get();
        }
        throw new AssertionError("Promise 4: the advice does not end");
    }

    private boolean removeCause(Harness.Ran ran) {
        if (outage.enableIo(ran)) {
            return true;
        }
        for (Member member : outage.nodes.members("events")) {
            if (ran.next().toString().contains("4242 (bash) on " + member.node())) {
                member.host().busy.clear();
                return true;
            }
        }
        if (ran.next().toString().contains("A pod does not start")) {
            outage.nodes.members("main").forEach(member -> member.pod().isStopped = false);
            return true;
        }
        return false;
    }

    private static Optional<String[]> nextCommand(Harness.Ran ran) {
        if (ran.outcome().equals("done") || ran.errors().contains("MEMBER_ABSENT")) {
            return Optional.empty();
        }
        return commandsIn(ran).findFirst();
    }

    /** The options of each printed command that goes on with the recovery. */
    static Stream<String[]> commandsIn(Harness.Ran ran) {
        return ran.next().stream()
                .filter(line -> line.matches("\\S*jbang recover.*") && !line.contains("--abort"))
                .map(AdviceFollower::optionsIn);
    }

    private static String[] optionsIn(String command) {
        return Pattern.compile("--yes|--(plan|to|stop-node)[ =]\\S+")
                .matcher(command)
                .results()
                .flatMap(match -> Stream.of(match.group().split("[ =]")))
                .toArray(String[]::new);
    }
}
