package dev.redismaintenance.tools;

import java.util.concurrent.Callable;

/**
 * Runs the work of a tool and then exits the JVM, also after an exception. The threads of the tool's clients would
 * otherwise keep the process running.
 */
public final class ToolProcess {
    private ToolProcess() {}

    /** Exits with 0 if the work returns true, and with 1 otherwise. */
    public static void run(Callable<Boolean> work) {
        try {
            System.exit(work.call() ? 0 : 1);
        } catch (Throwable failure) {
            failure.printStackTrace();
            System.exit(1);
        }
    }
}
