package support;

import support.ClusterWatcher.Access;
import support.ClusterWatcher.Copy;

import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** The part of one run in which the API is down, although a quorum of main has every write. */
final class NeedlessOutage {
    /** Longer than the model takes to replace volumes, and shorter than its snapshots. */
    private static final Duration LONGEST = Duration.ofMinutes(4);

    /** Reasons to stop that have nothing to do with copies. */
    private static final Pattern OTHER_REASON =
            Pattern.compile(
                    "MEMBERS_DISAGREE|DIFFERENT DATA|MARKER_MISSING|COMMAND_WAITING|MEMBER_ABSENT");

    private final Set<Copy> unread = new HashSet<>();
    private Optional<Instant> seenAt = Optional.empty();
    private Duration length = Duration.ZERO;

    void goesOn(Instant now, List<Copy> copies) {
        length = length.plus(Duration.between(seenAt.orElse(now), now));
        seenAt = Optional.of(now);
        copies.stream().filter(copy -> copy.access() != Access.READABLE).forEach(unread::add);
    }

    void pause() {
        seenAt = Optional.empty();
    }

    /** What the run did without naming a copy of main that it could not read. */
    Optional<String> unexplainedBy(Harness.Ran ran, ShownReport report) {
        String waits =
                ran.err().lines().filter(line -> line.matches("(?i).*wait.*")).toList().toString();
        if (length.compareTo(LONGEST) > 0 && !namesUnread(waits)) {
            return Optional.of("waited for " + length.toMinutes() + " minutes");
        }
        boolean hasStopped =
                seenAt.isPresent()
                        && RecoveryRules.hasFinished(ran)
                        && !OTHER_REASON.matcher(ran.shown()).find()
                        && !RecoveryRules.CUT_OFF.matcher(ran.shown()).find();
        return Optional.of("stopped")
                .filter(any -> hasStopped && !namesUnread(report.about(each -> true)));
    }

    private boolean namesUnread(String text) {
        return unread.stream().anyMatch(copy -> copy.isNamedIn(text));
    }
}
