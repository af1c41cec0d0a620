package scripts.recovery.observe;

import process.Daemon;

import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Says every five seconds how far a file has arrived, in the words of {@code metered} in {@code
 * runbooks/on-a-node.sh}.
 */
final class Download implements AutoCloseable {
    private static final long PAUSE_SECONDS = 5;

    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(task -> Daemon.of("download", task));
    private long seconds;

    Download(String source, Path file, long bytes, Consumer<String> progress) {
        timer.scheduleAtFixedRate(
                () -> line(source, file.toFile().length(), bytes).ifPresent(progress),
                PAUSE_SECONDS,
                PAUSE_SECONDS,
                TimeUnit.SECONDS);
    }

    private Optional<String> line(String source, long arrived, long bytes) {
        if (arrived == 0 || arrived >= bytes) {
            return Optional.empty();
        }
        seconds += PAUSE_SECONDS;
        return Optional.of(
                "  From %s: %d of %d MiB, %d s left"
                        .formatted(
                                source,
                                arrived >> 20,
                                bytes >> 20,
                                (bytes - arrived) * seconds / arrived));
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
