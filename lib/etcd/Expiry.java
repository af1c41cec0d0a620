package etcd;

import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Deletes a folder later, by a shell that outlives this process and holds none of its streams. */
public final class Expiry {
    /**
     * The clock covers a suspended machine, and the count a clock that is set back. A logout or a
     * shutdown ends the wait.
     */
    private static final String DELETE_LATER =
            """
            left=$2 end=$(($(date +%s) + $2))
            trap 'left=0' HUP INT TERM
            while [ -d "$1" ] && [ $left -gt 0 ] && [ "$(date +%s)" -lt $end ]; do
                left=$((left - 5))
                sleep 5 &
                wait
            done
            rm -rf "$1"
            """;

    private Expiry() {}

    /** The shell ends early if the folder is gone. */
    public static Process start(Path folder, Duration left) throws IOException {
        List<String> arguments =
                List.of(folder.toAbsolutePath().toString(), Long.toString(left.toSeconds()));
        return DetachedProcess.shell(DELETE_LATER, arguments)
                .directory(new File("/"))
                .redirectInput(new File("/dev/null"))
                .redirectOutput(Redirect.DISCARD)
                .redirectError(Redirect.DISCARD)
                .start();
    }
}
