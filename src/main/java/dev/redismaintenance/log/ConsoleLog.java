package dev.redismaintenance.log;

import io.quarkus.bootstrap.logging.InitialConfigurator;
import io.quarkus.runtime.StartupEvent;
import jakarta.annotation.Priority;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import java.nio.charset.StandardCharsets;
import java.util.logging.Handler;
import java.util.stream.Stream;
import org.jboss.logmanager.ExtHandler;
import org.jboss.logmanager.handlers.ConsoleHandler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Configures the log where Quarkus has no setting. This runs first, before any text of a user can be logged. */
@Singleton
final class ConsoleLog {
    private static final Logger LOG = LoggerFactory.getLogger(ConsoleLog.class);

    void start(@Observes @Priority(0) StartupEvent event) {
        writeUtf8(InitialConfigurator.DELAYED_HANDLER);
        // Java would print such an exception to standard error, past the filter and the format
        Thread.setDefaultUncaughtExceptionHandler(
                (thread, thrown) -> LOG.error("thread {} has ended", thread.getName(), thrown));
    }

    /** The console takes its character set from the locale, which is ASCII in a container that has none. */
    private static void writeUtf8(Handler handler) {
        if (handler instanceof ConsoleHandler console) {
            console.setCharset(StandardCharsets.UTF_8);
        } else if (handler instanceof ExtHandler outer) {
            Stream.of(outer.getHandlers()).forEach(ConsoleLog::writeUtf8);
        }
    }
}
