package dev.redismaintenance.threads;

import java.util.concurrent.ThreadFactory;

/** Threads that end with the process: what they leave half-way, the next process goes on with. */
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
