package scripts.volumes;

import picocli.CommandLine.Option;

import restore.RestoreRequest.GuardOverride;

import java.util.EnumSet;
import java.util.Set;

/** The options of restore-volume that disable a safety check. */
public final class OverrideOptions {
    @Option(
            names = "--accept-skew",
            description =
                    "allow --stage all even if a leader election could lose the latest writes")
    private boolean acceptsSkew;

    @Option(
            names = "--into-live-quorum",
            description = "allow restoring snapshot data alongside running members")
    private boolean entersLiveQuorum;

    @Option(
            names = "--discard-survivors",
            description =
                    "go back to an earlier point in time: also retire the surviving volumes, losing their later writes")
    private boolean discardsSurvivors;

    @Option(
            names = "--for-rebuild",
            hidden = true,
            description = "used by recover: create one member's volume without a quorum")
    private boolean isForRebuild;

    public Set<GuardOverride> given() {
        Set<GuardOverride> given = EnumSet.allOf(GuardOverride.class);
        given.removeIf(override -> !isGiven(override));
        return given;
    }

    private boolean isGiven(GuardOverride override) {
        return switch (override) {
            case ACCEPT_SKEW -> acceptsSkew;
            case INTO_LIVE_QUORUM -> entersLiveQuorum;
            case DISCARD_SURVIVORS -> discardsSurvivors;
            case FOR_REBUILD -> isForRebuild;
        };
    }
}
