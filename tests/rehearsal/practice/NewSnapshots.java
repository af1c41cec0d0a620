package practice;

import java.time.Duration;

/**
 * What happens to a snapshot of any volume. Its progress rises evenly, and stays at 0% if it hangs.
 *
 * @param isDenied whether the EBS direct APIs refuse to read it
 */
public record NewSnapshots(Duration takes, VolumeFailure.Snapshot answer, boolean isDenied) {}
