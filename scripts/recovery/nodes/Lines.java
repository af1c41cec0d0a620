package scripts.recovery.nodes;

import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;

/** A stream that passes on each complete line. */
public final class Lines extends OutputStream {
    private final ByteArrayOutputStream line = new ByteArrayOutputStream();
    private final Consumer<String> reader;

    public Lines(Consumer<String> reader) {
        this.reader = reader;
    }

    @Override
    public void write(int next) {
        if (next == '\n') {
            close();
        } else {
            line.write(next);
        }
    }

    @Override
    public void close() {
        if (line.size() > 0) {
            reader.accept(line.toString(StandardCharsets.UTF_8).stripTrailing());
            line.reset();
        }
    }
}
