package dev.redismaintenance.log;

import io.quarkus.logging.LoggingFilter;
import java.util.Optional;
import java.util.logging.Filter;
import java.util.logging.Formatter;
import java.util.logging.LogRecord;
import org.jboss.logmanager.ExtLogRecord;
import org.jboss.logmanager.formatters.PatternFormatter;

/**
 * Escapes the control characters of every record on its way to the console, as text or as JSON. Users write reasons, annotations and
 * snapshots, servers write errors, and libraries log them too: no call has to know whose text it has.
 */
@LoggingFilter(name = "escape-control-characters")
public final class EscapingFilter implements Filter {
    private final Formatter messages = new PatternFormatter("%s");

    @Override
    public boolean isLoggable(LogRecord entry) {
        // the console's handler wraps every record before it asks its filter
        ExtLogRecord line = (ExtLogRecord) entry;
        // the text is fixed here even where it is harmless: a parameter may say something else when it is asked again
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
