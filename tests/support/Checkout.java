package support;

import java.nio.file.Files;
import java.nio.file.Path;

/** Where the project lies, from wherever in it the tests are run. */
public final class Checkout {
    private Checkout() {
    }

    public static Path root() {
        Path from = Path.of("").toAbsolutePath();
        for (Path folder = from; folder != null; folder = folder.getParent()) {
            if (Files.exists(folder.resolve("jbang-catalog.json")) && Files.exists(folder.resolve("lib/cluster"))) {
                return folder;
            }
        }
        throw new IllegalStateException("run the tests inside the checkout, not in " + from);
    }
}
