package dev.redismaintenance.cluster.text;

import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Combines messages. The first sentence of a message gives the cause, and the rest gives the next step. Other ways out
 * are in the manual, under the reason.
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

    /** Replaces the next step of the message, for a caller that knows a better step. */
    public static String withNextStep(String message, String step) {
        return cause(message) + END_OF_SENTENCE + step;
    }

    /** Appends a sentence. The full stop stands apart from a command, so that nobody copies both. */
    public static String followedBy(String message, String sentence) {
        String last = message.substring(message.lastIndexOf(END_OF_SENTENCE) + 1);
        boolean endsWithCommand = last.contains("kubectl ") && !last.endsWith(" ");
        return message + (endsWithCommand ? " " : "") + END_OF_SENTENCE + sentence;
    }

    /** Adds a sentence between the cause and the next step, so that a command stays at the end of the message. */
    public static String withWarning(String message, String warning) {
        String cause = cause(message);
        return cause + END_OF_SENTENCE + warning + message.substring(cause.length());
    }

    /** Names the reason after the cause. A command often ends the message, and must stay fit for copying. */
    public static String withReason(String message, String reason) {
        String cause = cause(message);
        return cause + " (" + reason + ")" + message.substring(cause.length());
    }
}
