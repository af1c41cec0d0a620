package scripts.recovery.nodes;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What etcdctl printed when a read failed. Its last line says "context deadline exceeded" both
 * without a quorum and for a bad certificate. Only the warning before it has the cause.
 */
record EtcdctlError(String text) {
    private static final Pattern CONNECTION_ERROR =
            Pattern.compile("latest (?:balancer|connection) error: (.*?)(?:\"}|$)");

    /** A member that started without a quorum accepts connections, but answers no handshake. */
    private static final Pattern NOT_LISTENING =
            Pattern.compile("connection refused|handshake failed: context deadline exceeded");

    private static final Pattern NO_QUORUM =
            Pattern.compile(
                    "deadline exceeded|etcdserver: (request timed out|no leader|leader changed)");

    /** Whether it shows that the member is not serving, and not just that it could not be asked. */
    boolean meansNotServing() {
        Matcher connection = CONNECTION_ERROR.matcher(text);
        return connection.find()
                ? NOT_LISTENING.matcher(connection.group(1)).find()
                : NO_QUORUM.matcher(text).find();
    }

    String cause() {
        Matcher connection = CONNECTION_ERROR.matcher(text);
        String cause = connection.find() ? connection.group(1) : text;
        return cause.replaceFirst(".*(desc = |Error: )", "").replace("\\\"", "").strip();
    }
}
