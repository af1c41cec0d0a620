package scripts.recovery.run;

import process.Clock;
import process.Stop;

import scripts.recovery.plan.PlannedStep;
import scripts.recovery.state.Halt;

import tags.ProblemCode;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Announces each step with its number in the plan and the elapsed time, and records how it ended.
 */
public final class Progress {
    /** A step that was begun. */
    public record Taken(PlannedStep step, Duration took, boolean isDone) {}

    /** The work of a step. */
    interface Work {
        void run() throws Halt;
    }

    private final Consumer<String> screen;
    private final Consumer<String> log;
    private final boolean isVerbose;
    private final Stop stop;
    private final List<Taken> taken = new ArrayList<>();
    private Instant begun;
    private List<PlannedStep> planned = List.of();
    private final Set<Integer> numbered = new HashSet<>();
    private String lastDetail = "";

    /**
     * @param log gets every line, also those that only --verbose shows
     */
    Progress(Consumer<String> screen, Consumer<String> log, boolean isVerbose, Stop stop) {
        this.screen = screen;
        this.log = log;
        this.isVerbose = isVerbose;
        this.stop = stop;
    }

    /** Starts the clock, once the plan is confirmed. */
    void begin(List<PlannedStep> confirmed) {
        planned = confirmed;
        begun = stop.clock().instant();
    }

    /**
     * A step keeps its number from the confirmed plan, also if it turns out to have other details.
     */
    void step(PlannedStep step, Work work) throws Halt {
        OptionalInt index = open().filter(n -> planned.get(n).equals(step)).findFirst();
        if (index.isEmpty()) {
            index = open().filter(n -> planned.get(n).action() == step.action()).findFirst();
        }
        index.ifPresent(numbered::add);
        run(
                index.isEmpty()
                        ? "Extra step"
                        : "Step " + (index.getAsInt() + 1) + "/" + planned.size(),
                step,
                work);
    }

    private IntStream open() {
        return IntStream.range(0, planned.size()).filter(n -> !numbered.contains(n));
    }

    /** The steps of the confirmed plan after the latest one that was begun. */
    List<PlannedStep> left() {
        return planned.subList(
                numbered.stream().mapToInt(n -> n + 1).max().orElse(0), planned.size());
    }

    void run(String label, PlannedStep step, Work work) throws Halt {
        String does = step.does();
        haltIfInterrupted();
        Instant start = stop.clock().instant();
        announce(label, does);
        boolean isDone = false;
        try {
            work.run();
            isDone = true;
        } catch (Halt failed) {
            String message = label + " failed (" + does + "): " + failed.getMessage();
            throw failed.withMessage(message);
        } finally {
            taken.add(new Taken(step, Duration.between(start, stop.clock().instant()), isDone));
        }
    }

    void announce(String label, String text) {
        Duration elapsed = Duration.between(begun, stop.clock().instant());
        lastDetail = "";
        screen.andThen(log)
                .accept(
                        String.format(
                                Locale.ROOT,
                                "%s [%d:%02d] %s",
                                label,
                                elapsed.toMinutes(),
                                elapsed.toSecondsPart(),
                                text));
    }

    Clock clock() {
        return stop.clock();
    }

    /** Returns whether the condition came to hold in time. Throws if the run is interrupted. */
    boolean poll(Duration longest, List<Duration> pauses, Stop.Condition<Halt> condition)
            throws Halt {
        boolean holds = stop.poll(longest, pauses, condition);
        if (!holds) {
            haltIfInterrupted();
        }
        return holds;
    }

    /** The same for a condition on what was last seen, which is refreshed after each pause. */
    boolean await(Duration longest, Duration pause, Work refresh, Stop.Condition<Halt> condition)
            throws Halt {
        if (condition.holds()) {
            return true;
        }
        stop.pause(pause);
        return poll(
                longest.minus(pause),
                List.of(pause),
                () -> {
                    refresh.run();
                    return condition.holds();
                });
    }

    synchronized void detail(String line) {
        String text = "  " + line.replace('\t', ' ');
        log.accept(text);
        // The shell functions indent their lists of nodes, and pass on etcd's JSON.
        boolean isRaw = line.startsWith(" ") || line.contains("{\"");
        if (isVerbose || !isRaw && !line.equals(lastDetail)) {
            screen.accept(text);
            lastDetail = line;
        }
    }

    boolean isInterrupted() {
        return stop.isAsked();
    }

    void haltIfInterrupted() throws Halt {
        if (isInterrupted()) {
            throw new Halt(ProblemCode.STEP_FAILED, "Interrupted.");
        }
    }

    List<Taken> taken() {
        return List.copyOf(taken);
    }
}
