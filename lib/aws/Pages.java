package aws;

import java.util.HashSet;
import java.util.Set;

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

    private final String doing;
    private final Set<String> tokens = new HashSet<>();
    private String token;

    /**
     * @param doing what is being done, for the message of a list that does not end
     */
    public Pages(String doing) {
        this.doing = doing;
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
