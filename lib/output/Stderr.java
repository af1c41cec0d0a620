package output;

import report.TerminalText;

import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;

/**
 * Whoever prints here, no text moves the cursor, shows a password or continues the line of a
 * progress bar. A stderr that is closed stops nobody.
 */
final class Stderr extends PrintStream {
    private int barWidth;
    private boolean drawsBars = true;

    Stderr(OutputStream out) {
        super(out, true, StandardCharsets.UTF_8);
    }

    @Override
    public void print(String text) {
        // A stack trace has tabs.
        super.print(TerminalText.line(String.valueOf(text).replaceFirst("^\t", "    ")));
    }

    @Override
    public synchronized void write(byte[] bytes, int from, int length) {
        eraseBar();
        super.write(bytes, from, length);
    }

    synchronized void drawBar(String bar) {
        if (drawsBars) {
            send("\r" + bar + " ".repeat(Math.max(0, barWidth - bar.length())));
            barWidth = bar.length();
        }
    }

    synchronized void eraseBar() {
        if (barWidth > 0) {
            send("\r" + " ".repeat(barWidth) + "\r");
            barWidth = 0;
        }
    }

    synchronized void endBars() {
        eraseBar();
        drawsBars = false;
    }

    private void send(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        super.write(bytes, 0, bytes.length);
    }
}
