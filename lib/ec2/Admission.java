package ec2;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

import sets.SnapshotPlan;
import aws.AwsFailure;

/**
 * Lets one cluster after another through to EC2, and each as a whole: EC2 refuses more than 100 pending snapshots in a region,
 * and would cut a cluster in half. Snapshots of other tools count too.
 *
 * @param told is told when a cluster must wait
 */
public record Admission(Ec2Queries queries, BooleanSupplier isLate, Consumer<String> told) {
    public static final Duration PAUSE = Duration.ofSeconds(2);

    /**
     * Waits until EC2 takes the whole plan.
     *
     * @param plan is made anew at each look, since another run may work on the same set
     * @throws AwsFailure when the time is over, or when the plan cannot be made
     */
    public SnapshotPlan await(String cluster, Supplier<SnapshotPlan> plan) {
        for (boolean hasWaited = false;; hasWaited = true) {
            SnapshotPlan now = plan.get();
            int pending = now.calls().isEmpty() ? 0 : pending();
            if (now.fits(pending) || queries.stop().isAsked()) {
                return now;
            }
            if (isLate.getAsBoolean()) {
                throw AwsFailure.tooManyPending("snapshotting " + cluster, pending);
            }
            if (!hasWaited) {
                told.accept("Still waiting to snapshot " + cluster + ": the region has " + pending
                        + " pending snapshots, and EC2 allows " + SnapshotPlan.MOST_PENDING);
            }
            queries.stop().pause(PAUSE);
        }
    }

    /** Who may not count goes on: what EC2 refuses for this reason is taken later. */
    private int pending() {
        try {
            return queries.pendingSnapshots();
        } catch (AwsFailure failure) {
            if (failure.kind() != AwsFailure.Kind.DENIED) {
                throw failure;
            }
            return 0;
        }
    }
}
