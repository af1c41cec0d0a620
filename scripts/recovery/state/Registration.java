package scripts.recovery.state;

import java.util.List;
import java.util.Optional;

/**
 * A Node object.
 *
 * @param names its name and addresses
 */
public record Registration(String providerId, List<String> names) {
    public static Optional<Registration> parse(String line) {
        if (!line.startsWith("node=")) {
            return Optional.empty();
        }
        List<String> words = List.of(line.substring("node=".length()).split(" ", -1));
        return Optional.of(new Registration(words.get(0), words.subList(1, words.size())));
    }

    /** An old Node object can have the address of a new instance, so the provider id decides. */
    public boolean isOf(String instance, Optional<String> address) {
        if (!providerId.isEmpty()) {
            return providerId.endsWith("/" + instance);
        }
        return names.contains(instance) || address.filter(names::contains).isPresent();
    }
}
