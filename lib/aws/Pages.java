package aws;

import cluster.Plural;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The way through a list that AWS sends page by page. A page may be empty although the list goes
 * on, so only a missing token is its end.
 *
 * <pre>{@code
 * Pages pages = new Pages("describing volumes");
 * do {
 *     reply = ec2.describeVolumes(r -> r.nextToken(pages.token()));
 * } while (pages.goOn(reply.nextToken()));
 * }</pre>
 */
public final class Pages {
    /** More than a million resources: a region's quotas are far below. */
    private static final int MOST = 2_500;

    private static final long PROGRESS_NANOS = Duration.ofSeconds(5).toNanos();

    private final String doing;
    private final Set<String> tokens = new HashSet<>();
    private String token;

    /**
     * @param doing what is being done, for the message of a list that does not end
     */
    public Pages(String doing) {
        this.doing = doing;
    }

    /** The items of one page, and the token of the next. */
    public record Page<T>(List<T> items, String nextToken) {}

    /**
     * @param isComplete false if the reader stopped before the last page
     */
    public record PagedList<T>(List<T> items, int pages, boolean isComplete) {}

    /**
     * Reads a list, and shows the progress if that takes long.
     *
     * @param isEnough gets the items of each page, and may end the reading
     * @param call requests the page with this token
     */
    public static <T> PagedList<T> read(
            Connection connection,
            String doing,
            Predicate<List<T>> isEnough,
            Function<String, Page<T>> call) {
        List<T> items = new ArrayList<>();
        Pages pages = new Pages(doing);
        long shownAt = connection.stop().nanos();
        for (int count = 1; ; count++) {
            Page<T> page =
                    Retries.unthrottled(
                            connection.stop(),
                            () -> connection.ask(doing, () -> call.apply(pages.token())));
            items.addAll(page.items());
            boolean isComplete = !pages.goOn(page.nextToken());
            if (isComplete || isEnough.test(page.items())) {
                return new PagedList<>(items, count, isComplete);
            }
            long now = connection.stop().nanos();
            if (now - shownAt >= PROGRESS_NANOS) {
                connection.stillWaiting(
                        "%s (%s, %d found)"
                                .formatted(doing, Plural.of(count, "page"), items.size()));
                shownAt = now;
            }
        }
    }

    /** The token to ask for the next page with; null for the first page. */
    public String token() {
        return token;
    }

    /**
     * Whether there is another page.
     *
     * @param next the token that came with the last page
     * @throws AwsFailure when a token comes twice, or too many pages come: nobody knows then what
     *     is missing
     */
    public boolean goOn(String next) {
        if (next == null || next.isEmpty()) {
            return false;
        }
        if (next.isBlank() || !tokens.add(next) || tokens.size() > MOST) {
            throw AwsFailure.garbled(doing, "the paginated response never ends");
        }
        token = next;
        return true;
    }
}
