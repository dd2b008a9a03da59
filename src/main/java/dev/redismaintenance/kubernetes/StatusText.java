package dev.redismaintenance.kubernetes;

import io.fabric8.kubernetes.api.model.Status;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.Optional;
import java.util.regex.Pattern;

/** Reads the API server's own sentence from a failure. The exception's message adds the URL and the Java object of the status. */
public final class StatusText {
    /** An event has 1000 characters, and the advice has to fit as well. */
    static final int LONGEST = 600;

    /** Webhooks answer with several lines, and their authors choose the characters. */
    private static final Pattern GAPS = Pattern.compile("[\\s\\p{Cc}\\p{Cf}\\p{Z}]+");

    private StatusText() {}

    /** Returns one line of any length. */
    static String whole(KubernetesClientException e) {
        String text = Optional.ofNullable(e.getStatus())
                .map(StatusText::message)
                .orElseGet(() -> String.valueOf(e.getMessage()));
        return GAPS.matcher(text).replaceAll(" ").strip();
    }

    /** Returns one line of at most {@link #LONGEST} characters, and a mark if it was cut. */
    public static String of(KubernetesClientException e) {
        String text = whole(e);
        if (text.length() <= LONGEST) {
            return text;
        }
        return text.substring(0, Character.isLowSurrogate(text.charAt(LONGEST)) ? LONGEST - 1 : LONGEST) + "...";
    }

    private static String message(Status status) {
        return status.getMessage() == null || status.getMessage().isBlank()
                ? "status code " + status.getCode() + ", without a message"
                : status.getMessage();
    }
}
