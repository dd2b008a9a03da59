package dev.redismaintenance.log;

import io.quarkus.logging.LoggingFilter;
import java.util.Optional;
import java.util.logging.Filter;
import java.util.logging.Formatter;
import java.util.logging.LogRecord;
import org.jboss.logmanager.ExtLogRecord;
import org.jboss.logmanager.formatters.PatternFormatter;

/**
 * Escapes the control characters of every log record, for text and JSON output. Users write reasons, annotations and snapshots, servers
 * write errors, and libraries log these too. With one filter, no caller has to escape anything.
 */
@LoggingFilter(name = "escape-control-characters")
public final class EscapingFilter implements Filter {
    private final Formatter messages = new PatternFormatter("%s");

    @Override
    public boolean isLoggable(LogRecord entry) {
        // the console's handler wraps every record before it asks its filter
        ExtLogRecord line = (ExtLogRecord) entry;
        // harmless text is formatted here too, because a parameter could give another text the next time
        line.setMessage(ControlCharacters.escaped(messages.formatMessage(line)), ExtLogRecord.FormatStyle.NO_FORMAT);
        line.setParameters(null);
        line.setResourceBundle(null);
        line.getMdcCopy().forEach((key, value) -> {
            if (ControlCharacters.in(value)) {
                line.putMdc(key, ControlCharacters.escaped(value));
            }
        });
        line.setNdc(ControlCharacters.escaped(line.getNdc()));
        line.setThreadName(ControlCharacters.escaped(line.getThreadName()));
        Optional.ofNullable(line.getThrown()).map(EscapedException::of).ifPresent(line::setThrown);
        return true;
    }
}
