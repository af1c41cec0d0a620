package tags;

import java.util.Map;
import java.util.Optional;

/** A volume, snapshot or instance, of which the tag conventions need only the tags. */
public interface Tagged {
    Map<String, String> tags();

    default Optional<String> tag(String key) {
        return Optional.ofNullable(tags().get(key));
    }

    default boolean hasTag(String key, String value) {
        return value.equals(tags().get(key));
    }
}
