package dev.redismaintenance.cluster.text;

import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Edits the messages that users read in a status or an event. The first sentence of such a message gives the cause of a
 * problem, and the rest tells the user what to do next.
 */
public final class MessageText {

    private static final String END_OF_SENTENCE = ". ";

    private MessageText() {}

    /** Returns the first sentence of the message, without its full stop. */
    public static String cause(String message) {
        int end = message.indexOf(END_OF_SENTENCE);
        return end < 0 ? message : message.substring(0, end);
    }

    /** Returns the sentences of the message, without the full stops between them. */
    public static Stream<String> sentences(String message) {
        return Stream.of(message.split(Pattern.quote(END_OF_SENTENCE)));
    }

    /** Keeps the first sentence of the message (the cause), and replaces the advice after it with {@code step}. */
    public static String withNextStep(String message, String step) {
        return cause(message) + END_OF_SENTENCE + step;
    }

    /**
     * Appends a sentence to the message. If the message ends with a kubectl command, a space is put before the full
     * stop, so that a user does not copy the full stop with the command.
     */
    public static String followedBy(String message, String sentence) {
        String last = message.substring(message.lastIndexOf(END_OF_SENTENCE) + 1);
        boolean endsWithCommand = last.contains("kubectl ") && !last.endsWith(" ");
        return message + (endsWithCommand ? " " : "") + END_OF_SENTENCE + sentence;
    }

    /** Inserts the warning after the first sentence, so that a command at the end of the message stays easy to copy. */
    public static String withWarning(String message, String warning) {
        String cause = cause(message);
        return cause + END_OF_SENTENCE + warning + message.substring(cause.length());
    }

    /**
     * Adds the reason in parentheses to the first sentence, so that a command at the end of the message stays easy to
     * copy.
     */
    public static String withReason(String message, String reason) {
        String cause = cause(message);
        return cause + " (" + reason + ")" + message.substring(cause.length());
    }
}
