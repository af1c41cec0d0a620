package checks;

import java.nio.charset.StandardCharsets;
import java.util.UUID;

/**
 * A fixed share of anything that has a name. A new name does not change the choice of the others.
 */
record Sample(int oneIn) {
    static final Sample ALL = new Sample(1);

    boolean has(String name) {
        UUID hash = UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8));
        return Math.floorMod(hash.getLeastSignificantBits(), oneIn) == 0;
    }
}
