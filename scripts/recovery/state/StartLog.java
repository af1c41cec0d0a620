package scripts.recovery.state;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.ObjectReader;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The warnings and errors since a member's latest start, oldest first, from {@code latest_start} in
 * {@code runbooks/on-a-node.sh}.
 */
public final class StartLog {
    static final StartLog EMPTY = new StartLog(List.of());

    private static final ObjectReader JSON =
            new ObjectMapper().reader().without(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

    /** etcd-manager reports that etcd has exited, and that there is no quorum, but never why. */
    private static final Pattern CONSEQUENCE =
            Pattern.compile(
                    "etcd process exited|unable to reach member|0 members registered"
                            + "|\"logger\":\"etcd-client\"");

    private static final Pattern FATAL =
            Pattern.compile(
                    "^(panic|fatal error|flag provided|F\\d{4} )|error running etcd:|\"level\":\"(fatal|panic)\"");
    private static final Pattern SEVERE = Pattern.compile("^E\\d{4} |\"level\":\"error\"");
    private static final Pattern UNUSUAL =
            Pattern.compile(
                    "^(?!.*(?i:unrecognized environment variable|not recommended|deprecated|file permission|not cryptographically signed)).");
    private static final Pattern KLOG_HEADER =
            Pattern.compile("^[IWEF]\\d{4} [^]]*] (error running etcd: )?");

    private static final Pattern PEER = Pattern.compile("\"remote-(?:peer|member)-id\":\"(\\w+)");

    private final List<String> lines;

    /** One plan asks for a member's health hundreds of times. */
    private final Map<Pattern, Optional<String>> matches = new ConcurrentHashMap<>();

    public StartLog(List<String> lines) {
        this.lines = lines;
    }

    public Optional<String> lastMatch(Pattern pattern) {
        return matches.computeIfAbsent(pattern, this::search);
    }

    private Optional<String> search(Pattern pattern) {
        return lines.stream()
                .filter(line -> pattern.matcher(line).find())
                .reduce((earlier, later) -> later)
                .map(StartLog::message);
    }

    /**
     * The error that ended the start, or else the last error, or else the last warning that a
     * healthy start lacks.
     */
    Optional<String> lastError() {
        StartLog causes =
                new StartLog(lines.stream().filter(CONSEQUENCE.asPredicate().negate()).toList());
        return causes.lastMatch(FATAL)
                .or(() -> causes.lastMatch(SEVERE))
                .or(() -> causes.lastMatch(UNUSUAL));
    }

    /** How many different peers the latest of its messages about peers name. */
    long peersInLast(int messages) {
        List<String> peers =
                lines.stream()
                        .flatMap(line -> PEER.matcher(line).results().limit(1))
                        .map(match -> match.group(1))
                        .toList();
        return peers.stream().skip(Math.max(0, peers.size() - messages)).distinct().count();
    }

    boolean hasExited() {
        return lines.stream().anyMatch(line -> line.contains("etcd process exited"));
    }

    /** Without the time, the level and the source file. */
    private static String message(String line) {
        return line.startsWith("{")
                ? messageInJson(line).orElseGet(() -> line.replaceFirst("^.*?\"msg\":", ""))
                : KLOG_HEADER.matcher(line).replaceFirst("");
    }

    /** The message and the error of a line that etcd has logged. Empty if the line is cut off. */
    public static Optional<String> messageInJson(String line) {
        try {
            JsonNode entry = JSON.readTree(line);
            return Stream.of("msg", "error")
                    .map(field -> entry.path(field).asString(""))
                    .filter(text -> !text.isEmpty())
                    .reduce((message, error) -> message + ": " + error);
        } catch (JacksonException cutOff) {
            return Optional.empty();
        }
    }
}
