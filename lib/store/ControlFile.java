package store;

import tags.ValueForms;

import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * One of etcd-manager's JSON files below {@code control/}.
 *
 * @param values the scalar values, by JSON pointer
 */
record ControlFile(Map<String, String> values) {
    static final ControlFile EMPTY = new ControlFile(Map.of());

    /** Uses the streaming parser, because an ObjectMapper is slow to start. */
    static ControlFile parse(String json) {
        Map<String, String> values = new HashMap<>();
        try (JsonParser parser = new JsonFactory().createParser(ObjectReadContext.empty(), json)) {
            if (parser.nextToken() != JsonToken.START_OBJECT) {
                throw new DamagedFile("is not a JSON object");
            }
            while (parser.nextToken() != null) {
                if (parser.currentToken().isScalarValue()) {
                    values.put(
                            parser.streamReadContext().pathAsPointer().toString(),
                            parser.getString());
                }
            }
        } catch (JacksonException malformed) {
            throw new DamagedFile("is not valid JSON");
        }
        return new ControlFile(Map.copyOf(values));
    }

    int memberCount() {
        return value("/memberCount", "\\d{1,3}").map(Integer::valueOf).orElse(0);
    }

    String etcdVersion() {
        return writtenVersion().filter(ValueForms::isVersion).orElse("");
    }

    Optional<String> ignoredVersion() {
        return writtenVersion().filter(version -> !ValueForms.isVersion(version));
    }

    private Optional<String> writtenVersion() {
        return value("/etcdVersion", "(?s).+");
    }

    /** The form excludes what would overflow a long. */
    Optional<Long> timestamp() {
        return value("/timestamp", "[1-8]?\\d{1,18}").map(Long::valueOf);
    }

    Optional<String> backupToRestore() {
        return value("/restoreBackup/backup", "[\\w.:+-]+");
    }

    private Optional<String> value(String pointer, String form) {
        return Optional.ofNullable(values.get(pointer)).filter(value -> value.matches(form));
    }
}
