package change;

import java.util.Optional;

import aws.AwsFailure;
import cluster.PlannedChange;

/** Makes the changes of a plan in AWS, one by one. */
public interface ChangeMaker {
    /**
     * Makes a change, or finds that it is made already. A new volume is not waited for.
     *
     * @throws AwsFailure when the change is not made
     */
    ChangeResult make(PlannedChange change);

    /**
     * Waits until the volume that a change made can be used, and returns its id. The id is another one when the first volume
     * failed.
     *
     * @throws AwsFailure of code VOLUME_FAILED when there is none
     */
    default String settled(PlannedChange creation) {
        return creation.resource();
    }

    /** Present if another command avoids the failure, and repeating this one may not. */
    default Optional<Workaround> workaround(PlannedChange change, AwsFailure failure) {
        return Optional.empty();
    }

    /** A command, and the sentences that explain it. */
    record Workaround(String advice, String command) {
    }

    /**
     * What came of one planned change that did not fail.
     *
     * @param resource the id of what was changed or made
     * @param already  whether it was so before, so that nothing was called
     */
    record ChangeResult(String resource, boolean already) {
    }
}
