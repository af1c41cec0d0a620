package scripts.recovery.state;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The run that holds, or last held, the lock on a node.
 *
 * @param left until the lock expires, unless it is renewed
 * @param machine a random name of the machine on which it runs
 */
public record LockHolder(
        Duration left, String run, String machine, Instant since, String operator) {
    private static final Pattern LINE =
            Pattern.compile("(-?\\d{1,12}) (\\S+) (\\S+) (\\d{1,12}) (\\S+)");

    /**
     * @param line from {@code lock_holder} in {@code runbooks/on-a-node.sh}
     */
    static Optional<LockHolder> parse(String line) {
        Matcher words = LINE.matcher(line);
        if (!words.matches()) {
            return Optional.empty();
        }
        return Optional.of(
                new LockHolder(
                        Duration.ofSeconds(Long.parseLong(words.group(1))),
                        words.group(2),
                        words.group(3),
                        Instant.ofEpochSecond(Long.parseLong(words.group(4))),
                        words.group(5)));
    }

    public boolean isLive() {
        return left.compareTo(Duration.ZERO) > 0;
    }
}
