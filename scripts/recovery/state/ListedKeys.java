package scripts.recovery.state;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import image.KeyCopy;
import image.Revisions.Revision;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The keys of a serving member, without their values.
 *
 * @param writes the last write to each key, oldest first
 */
public record ListedKeys(List<Revision> writes, long revision) {
    private static final ObjectMapper JSON = new ObjectMapper();

    /** From the output of list_keys. Empty if that is incomplete. */
    public static Optional<ListedKeys> parse(List<String> lines) {
        List<Revision> writes = new ArrayList<>();
        try {
            for (String line : lines) {
                if (line.startsWith("\"key\":")) {
                    writes.add(parse(JSON.readTree("{" + line + "}")));
                } else if (line.matches("revision=\\d{1,18}")) {
                    writes.sort(Comparator.comparingLong(Revision::number));
                    return Optional.of(new ListedKeys(writes, Long.parseLong(line.split("=")[1])));
                }
            }
            return Optional.empty();
        } catch (JsonProcessingException garbled) {
            return Optional.empty();
        }
    }

    /** One of the kvs that etcdctl prints. */
    static Revision parse(JsonNode pair) {
        Base64.Decoder base64 = Base64.getDecoder();
        return new Revision(
                pair.path("mod_revision").asLong(),
                new String(base64.decode(pair.path("key").asText()), StandardCharsets.ISO_8859_1),
                pair.path("create_revision").asLong(),
                pair.path("version").asLong(),
                base64.decode(pair.path("value").asText()),
                false);
    }

    /** 0 if the key is not listed. */
    public long versionOf(String key) {
        return writes.stream()
                .filter(write -> write.key().equals(key))
                .mapToLong(Revision::version)
                .sum();
    }

    public KeyCopy toCopy() {
        KeyCopy copy = new KeyCopy();
        writes.forEach(copy);
        return copy.endingAt(revision);
    }
}
