package output;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;

import cluster.Plural;
import account.Snapshot;
import process.Stop;

/** A line on a terminal's stderr that says how far something is; in a pipe it says nothing. */
public final class ProgressBar {
    private static final int CELLS = 30;

    private final Console console;
    private final String what;
    /** A line that wraps cannot be drawn over. 0 if no bar is shown, or no longer. */
    private int room;

    public ProgressBar(Console console, String what) {
        this.console = console;
        this.what = what;
        room = console.errIsTerminal() && !console.isQuiet() ? console.width(true) - 1 : 0;
    }

    /** Looks until no snapshot is pending. Ctrl-C and the timeout end the wait, not the snapshots. */
    public void await(Stop stop, Instant since, Duration timeout, Supplier<List<Snapshot>> looks) {
        List<Duration> pauses = new ArrayList<>(Collections.nCopies(30, Duration.ofSeconds(1)));
        pauses.add(Duration.ofSeconds(5));
        Supplier<Duration> waited = () -> Duration.between(since, console.time().instant());
        try {
            stop.poll(timeout.minus(waited.get()), pauses, () -> !show(looks.get(), waited.get()));
        } finally {
            done();
        }
    }

    /** Draws it over what it said before; returns whether any snapshot is still pending. */
    private boolean show(List<Snapshot> snapshots, Duration since) {
        long open = snapshots.stream().filter(s -> s.state().equals("pending")).count();
        int percent = (int) snapshots.stream().mapToInt(s -> s.isCompleted() ? 100 : s.progress()).average().orElse(0);
        show(percent, (snapshots.size() - open) + " of " + Plural.of(snapshots.size(), "snapshot") + "  " + since.toSeconds() + "s");
        return open > 0;
    }

    /** The same for anything else that takes long. */
    public synchronized void show(int percent, String more) {
        if (room > 0) {
            String end = "] " + percent + "%  " + more;
            int cells = Math.max(0, Math.min(CELLS, room - (what + " [" + end).length()));
            int full = percent * cells / 100;
            String line = what + " [" + "#".repeat(full) + "-".repeat(cells - full) + end;
            console.stderr().drawBar(line.substring(0, Math.min(room, line.length())));
        }
    }

    /** Takes the line away for good, even if a thread still reports progress. */
    public synchronized void done() {
        if (room > 0) {
            console.stderr().eraseBar();
            room = 0;
        }
    }
}
