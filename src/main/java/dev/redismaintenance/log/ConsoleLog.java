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

/**
 * Makes the console log UTF-8, and sends uncaught exceptions to the log. Quarkus has no settings for these. This
 * observer runs first at startup, before any text from a user can be logged.
 */
@Singleton
final class ConsoleLog {
    private static final Logger LOG = LoggerFactory.getLogger(ConsoleLog.class);

    void start(@Observes @Priority(0) StartupEvent event) {
        writeUtf8(InitialConfigurator.DELAYED_HANDLER);
        // By default, Java prints an uncaught exception to standard error, bypassing the log's filter and format.
        Thread.setDefaultUncaughtExceptionHandler(
                (thread, thrown) -> LOG.error("thread {} has ended", thread.getName(), thrown));
    }

    /**
     * By default the console handler uses the locale's character set, which is ASCII in a container without a locale.
     */
    private static void writeUtf8(Handler handler) {
        if (handler instanceof ConsoleHandler console) {
            console.setCharset(StandardCharsets.UTF_8);
        } else if (handler instanceof ExtHandler outer) {
            Stream.of(outer.getHandlers()).forEach(ConsoleLog::writeUtf8);
        }
    }
}
