package dev.redismaintenance.log;

import io.quarkus.logging.LoggingFilter;
import java.util.Optional;
import java.util.logging.Filter;
import java.util.logging.Formatter;
import java.util.logging.LogRecord;
import org.jboss.logmanager.ExtLogRecord;
import org.jboss.logmanager.formatters.PatternFormatter;

/**
 * Escapes the control characters of every log record, for text and JSON output. Untrusted text reaches the log from
 * users (reasons, annotations and snapshots) and from Redis servers (errors), also through libraries. With this one
 * filter, no code that logs has to escape anything.
 */
@LoggingFilter(name = "escape-control-characters")
public final class EscapingFilter implements Filter {
    private final Formatter messages = new PatternFormatter("%s");

    @Override
    public boolean isLoggable(LogRecord entry) {
        // The cast is safe, because the console handler wraps every record before it calls its filter.
        ExtLogRecord line = (ExtLogRecord) entry;
        // Even a message without control characters is formatted here and stored, because a parameter could give a
        // different text if it were formatted again later.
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
