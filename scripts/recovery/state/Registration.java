package scripts.recovery.state;

import java.util.List;
import java.util.Optional;

/**
 * A Node object.
 *
 * @param names its name and addresses
 */
public record Registration(String providerId, List<String> names) {

    /** An old Node object can have the address of a new instance, so the provider id decides. */
    public boolean isOf(String instance, Optional<String> address) {
        if (!providerId.isEmpty()) {
            return providerId.endsWith("/" + instance);
        }
        return names.contains(instance) || address.filter(names::contains).isPresent();
    }
}
