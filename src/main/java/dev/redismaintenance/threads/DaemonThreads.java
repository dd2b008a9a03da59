package dev.redismaintenance.threads;

import java.util.concurrent.ThreadFactory;

/**
 * Creates named daemon threads. They may end abruptly with the process, because the next operator process continues any
 * unfinished work.
 */
public final class DaemonThreads {
    private DaemonThreads() {}

    public static ThreadFactory named(String name) {
        return task -> {
            Thread thread = new Thread(task, name);
            thread.setDaemon(true);
            return thread;
        };
    }
}
