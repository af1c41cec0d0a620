package process;

/** Threads that end with the process. */
public final class Daemon {
    private Daemon() {}

    public static Thread of(String name, Runnable task) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        return thread;
    }
}
