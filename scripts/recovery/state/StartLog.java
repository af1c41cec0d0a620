package scripts.recovery.state;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The warnings and errors since a member's latest start, oldest first.
 *
 * @param lines from {@code latest_start} in {@code runbooks/on-a-node.sh}
 */
record StartLog(List<String> lines) {
    private static final ObjectMapper JSON = new ObjectMapper();

    /** etcd-manager reports that etcd has exited, and that there is no quorum, but never why. */
    private static final Pattern CONSEQUENCE =
            Pattern.compile(
                    "etcd process exited|unable to reach member|0 members registered"
                            + "|\"logger\":\"etcd-client\"");

    private static final Pattern SEVERE =
            Pattern.compile(
                    "^(panic|fatal error|flag provided|[EF]\\d{4} )|error running etcd:"
                            + "|\"level\":\"(error|fatal|panic)\"");

    private static final Pattern KLOG_HEADER =
            Pattern.compile("^[IWEF]\\d{4} [^]]*] (error running etcd: )?");

    Optional<String> lastMatch(Pattern pattern) {
        return lines.stream()
                .filter(line -> pattern.matcher(line).find())
                .reduce((earlier, later) -> later)
                .map(StartLog::message);
    }

    /** The last error, or else the last warning. */
    Optional<String> lastError() {
        StartLog causes =
                new StartLog(lines.stream().filter(CONSEQUENCE.asPredicate().negate()).toList());
        return causes.lastMatch(SEVERE).or(() -> causes.lastMatch(Pattern.compile(".")));
    }

    boolean hasExited() {
        return lines.stream().anyMatch(line -> line.contains("etcd process exited"));
    }

    /** Without the time, the level and the source file. */
    private static String message(String line) {
        if (!line.startsWith("{")) {
            return KLOG_HEADER.matcher(line).replaceFirst("");
        }
        try {
            JsonNode entry = JSON.readTree(line);
            String error = entry.has("error") ? ": " + entry.get("error").asText() : "";
            return entry.path("msg").asText() + error;
        } catch (JsonProcessingException cut) {
            return line.replaceFirst("^.*?\"msg\":", "");
        }
    }
}
