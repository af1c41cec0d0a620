package report;

import java.io.File;
import java.io.IOException;
import java.util.concurrent.locks.LockSupport;

/**
 * Hands the work of this process over to another. That one has the streams of this one, its signals
 * reach it, and its exit code is that of this one.
 *
 * <p>Each start through JBang waits for this class. So this process meets no lambda here: the first
 * one of a Java takes some 30 ms.
 */
public final class Relay extends Thread {
    /** The property that tells the other Java the id of this process. */
    static final String PROCESS = "etcd-ops.relay";

    private static final long LOOK_EVERY_NS = 20_000_000;

    private final Process process;
    private final File temporary;

    private Relay(Process process, File temporary) {
        this.process = process;
        this.temporary = temporary;
    }

    /**
     * Does not return once the process has started.
     *
     * @param temporary a folder that goes when the process has ended, or null
     */
    public static void run(ProcessBuilder builder, File temporary)
            throws IOException, InterruptedException {
        Process process = builder.inheritIO().start();
        Runtime.getRuntime().addShutdownHook(new Relay(process, temporary));
        System.exit(process.waitFor());
    }

    /**
     * For the other process. Nobody can pass SIGKILL on, and a command that is killed must change
     * nothing more. {@code ProcessHandle.onExit} would tell of it up to five seconds later.
     */
    static void endWith(long relay) {
        ProcessHandle first = ProcessHandle.of(relay).orElse(null);
        Thread watch = new Thread(() -> haltAfter(first), "relay");
        watch.setDaemon(true);
        watch.start();
    }

    private static void haltAfter(ProcessHandle first) {
        while (first != null && first.isAlive()) {
            LockSupport.parkNanos(LOOK_EVERY_NS);
        }
        Runtime.getRuntime().halt(1);
    }

    /**
     * The end of this process. A signal for it is for the other, which ends in its own way and with
     * its own code. Java tells a hook only by the name of a thread which signal came.
     */
    @Override
    public void run() {
        String signal = "TERM";
        for (Thread thread : getAllStackTraces().keySet()) {
            if (thread.getName().matches("SIG[A-Z]+ handler")) {
                signal = thread.getName().substring("SIG".length()).split(" ")[0];
            }
        }
        if (process.isAlive()) {
            String line = "kill -" + signal + " " + process.pid();
            try {
                new ProcessBuilder("sh", "-c", line).start();
            } catch (IOException noShell) {
                process.destroy();
            }
        }
        process.onExit().join();
        if (temporary != null) {
            OwnCache.delete(temporary);
        }
        Runtime.getRuntime().halt(process.exitValue());
    }
}
