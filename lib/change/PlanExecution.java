package change;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import aws.AwsFailure;
import cluster.Facts;
import cluster.Plan;
import cluster.PlannedChange;
import output.EtcdReport;
import report.Problem;
import tags.ProblemCode;
import output.ChangeSection.Change;
import output.ChangeSection.Change.Status;
import report.Outcome;
import process.Stop;

/**
 * Carries a plan out: one change after the other, until one fails or Ctrl-C asks to stop. Every change is in the report and,
 * once it is true, a line on stderr. The report also lists the changes that were not reached.
 */
public final class PlanExecution {
    private final EtcdReport report;
    private final Consumer<String> say;
    private final List<PlannedChange> planned;
    /** Of the change at the same place. */
    private final List<Status> statuses = new ArrayList<>();
    /** By target. Pruning can plan tens of thousands of changes. */
    private final Map<String, List<Integer>> placesOf;
    private AwsFailure failure;
    private Optional<ChangeMaker.Workaround> workaround = Optional.empty();

    /**
     * Puts the plan into the report.
     *
     * @param open the changes of the plan that are not so already
     */
    public PlanExecution(EtcdReport report, Plan plan, List<PlannedChange> open, Consumer<String> say) {
        this.report = report;
        this.say = say;
        this.planned = new ArrayList<>(plan.changes());
        this.placesOf = IntStream.range(0, planned.size()).boxed().collect(Collectors.groupingBy(n -> planned.get(n).target()));
        report.changes().plan(plan);
        Set<PlannedChange> toMake = new HashSet<>(open);
        planned.forEach(c -> statuses.add(toMake.contains(c) ? Status.PLANNED : Status.ALREADY));
        show();
    }

    /**
     * Makes the changes in their order. The first failure ends the execution, unless it only keeps one snapshot. No tag is
     * changed before every new volume can be used: a node that finds a volume before it is available runs out of device names.
     */
    public Outcome run(Stop stop, ChangeMaker maker, Guard guard) {
        notReached();
        int made = (int) planned.stream().filter(PlannedChange::isMaking).count();
        steps(0, made, stop, maker, guard);
        for (int n = 0; n < made && !stop.isAsked(); n++) {
            settle(n, maker);
        }
        steps(made, planned.size(), stop, maker, guard);
        if (failure == null && !stop.isAsked()) {
            isStillSo(planned.size(), guard);
        }
        return outcome();
    }

    private void steps(int from, int to, Stop stop, ChangeMaker maker, Guard guard) {
        for (int n = from; n < to && !stop.isAsked() && failure == null; n++) {
            step(n, maker, guard);
        }
    }

    private void step(int n, ChangeMaker maker, Guard guard) {
        if (n > 0 && planned.get(n).isMaking() || isStillSo(n, guard)) {
            make(n, maker, guard);
        }
    }

    private boolean isStillSo(int n, Guard guard) {
        try {
            guard.before(planned.subList(n, planned.size()));
            return true;
        } catch (AwsFailure why) {
            fail(planned.get(Math.min(n, planned.size() - 1)), why);
            return false;
        }
    }

    private void make(int n, ChangeMaker maker, Guard guard) {
        try {
            ChangeMaker.ChangeResult result = maker.make(planned.get(n));
            name(planned.get(n).target(), result.resource());
            set(n, result.already() ? Status.ALREADY : Status.DONE);
            if (!result.already()) {
                say.accept(sentence(planned.get(n)));
                if (planned.get(n).action() == PlannedChange.Action.TAG) {
                    rollBackBeside(guard.duplicateOf(planned.get(n)), n, maker);
                }
            }
        } catch (AwsFailure why) {
            if (statuses.get(n) == Status.NOT_REACHED) {
                set(n, Status.FAILED);
            }
            workaround = maker.workaround(planned.get(n), why);
            fail(planned.get(n), why.ofPlan());
        }
    }

    /** Between our look and our change somebody else may have tagged a volume for the same member. Then ours gives way. */
    private void rollBackBeside(Optional<String> duplicate, int n, ChangeMaker maker) {
        if (duplicate.isPresent()) {
            planned.get(n).undone().forEach(maker::make);
            set(n, Status.UNDONE);
            throw AwsFailure.changedMeanwhile("tagging " + planned.get(n).resource(), duplicate.get()
                    + " was tagged for the same member at the same time, so this change was rolled back");
        }
    }

    /** New volumes become ready side by side. One that failed is in the report as such, and may have another in its place. */
    private void settle(int n, ChangeMaker maker) {
        if (statuses.get(n) == Status.DONE || statuses.get(n) == Status.ALREADY) {
            try {
                String first = planned.get(n).resource();
                name(planned.get(n).target(), maker.settled(planned.get(n)));
                if (!planned.get(n).resource().equals(first)) {
                    report.add(Problem.warning(ProblemCode.VOLUME_FAILED, first, first + " failed, and "
                            + planned.get(n).resource() + " was created to replace it"));
                }
            } catch (AwsFailure why) {
                if (why.is(ProblemCode.VOLUME_FAILED)) {
                    set(n, Status.FAILED);
                    workaround = failure == null ? maker.workaround(planned.get(n), why) : workaround;
                }
                fail(planned.get(n), why);
            }
        }
    }

    private void fail(PlannedChange change, AwsFailure why) {
        Problem.Severity severity = Problem.Severity.ERROR;
        String hint = failure == null ? workaround.map(ChangeMaker.Workaround::advice).orElse("") : "";
        if (why.isOfSnapshotInUse()) { // repeating the command never helps, and the other sets are deleted all the same
            severity = Problem.Severity.WARNING;
            hint = "an AMI uses the snapshot. Deregister the AMI when it is no longer needed; the next run then deletes the snapshot";
        } else {
            failure = failure == null ? why : failure;
        }
        report.add(new Problem(why.code(), severity, change.resource(), who(change) + ": " + why.getMessage(), hint));
        say.accept("Failed " + why.getMessage());
    }

    private Outcome outcome() {
        if (done().isEmpty()) {
            return failure == null ? Outcome.UNCHANGED
                    : failure.is(ProblemCode.CHANGED_MEANWHILE) ? Outcome.REFUSED : Outcome.UNKNOWN;
        }
        return failure == null && !statuses.contains(Status.FAILED) ? Outcome.DONE : Outcome.PARTIAL;
    }

    /** The changes that this run made, in their order. */
    List<PlannedChange> done() {
        List<PlannedChange> done = new ArrayList<>();
        for (int n = 0; n < planned.size(); n++) {
            if (statuses.get(n) == Status.DONE) {
                done.add(planned.get(n));
            }
        }
        return done;
    }

    Optional<AwsFailure> failure() {
        return Optional.ofNullable(failure);
    }

    /** The command that avoids the failure, if repeating this one may not. */
    Optional<String> workaround() {
        return workaround.map(ChangeMaker.Workaround::command);
    }

    /** A new resource has an id from now on, for this change and for those that follow. */
    private void name(String target, String resource) {
        for (int n : placesOf.get(target)) {
            planned.set(n, planned.get(n).on(resource));
            report.changes().set(n, shown(n));
        }
    }

    /** No further change is made yet, and none will be if a guard refuses. */
    void notReached() {
        statuses.replaceAll(status -> status == Status.ALREADY ? status : Status.NOT_REACHED);
        show();
    }

    private void set(int n, Status status) {
        statuses.set(n, status);
        report.changes().set(n, shown(n));
    }

    private void show() {
        report.changes().replace(IntStream.range(0, planned.size()).mapToObj(this::shown).toList());
    }

    private Change shown(int n) {
        PlannedChange c = planned.get(n);
        return new Change(c.action().word(), c.resource(), c.etcd(), c.member(), c.reason(), c.before(), c.after(), statuses.get(n));
    }

    private static String who(PlannedChange change) {
        return (change.etcd() + " " + change.member()).strip();
    }

    private static String sentence(PlannedChange change) {
        String resource = change.resource() + " (" + who(change) + ")";
        return switch (change.action()) {
            case CREATE_VOLUME -> "Created " + resource;
            case COPY_SNAPSHOT -> "Copied " + change.target() + " as " + resource;
            case PUT_OBJECT -> "Wrote " + resource;
            case TAG -> "Tagged " + resource + ": " + String.join(", ", new TreeSet<>(change.after().keySet()));
            case DELETE_SNAPSHOT -> "Deleted " + resource;
            case UNTAG -> "Untagged " + resource + ": " + String.join(", ", new TreeSet<>(change.before().keySet()));
        };
    }

    /**
     * Looks at AWS again while a plan is carried out, and stops the plan where it does not hold any
     * more.
     */
    public interface Guard {
        /**
         * Is asked before each change.
         *
         * @param left the changes that are not made yet; none after the last one
         * @throws aws.AwsFailure when they must not be made any more
         */
        void before(List<PlannedChange> left);

        /** The plan that the same command will show after this run has stopped. It does not call AWS. */
        default Plan resumed(Plan begun, Facts now) {
            return begun;
        }

        /** Another volume that was tagged for the same member beside this change. */
        default Optional<String> duplicateOf(PlannedChange made) {
            return Optional.empty();
        }
    }
}
