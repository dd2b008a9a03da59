package dev.redismaintenance.kubernetes;

import io.fabric8.kubernetes.api.model.Status;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Extracts the API server's error message from an exception of the client. The exception's own message is too noisy for
 * users, because it adds the URL and a dump of the Status object.
 */
public final class ApiErrorMessage {
    /** The message of a Kubernetes event is limited to 1000 characters, and must also hold the operator's advice. */
    static final int LONGEST = 600;

    /** Matches white space and control characters. The error of a webhook can have several lines and any characters. */
    private static final Pattern GAPS = Pattern.compile("[\\s\\p{Cc}\\p{Cf}\\p{Z}]+");

    private ApiErrorMessage() {}

    /** Returns the whole message as one line. */
    static String whole(KubernetesClientException e) {
        String text = Optional.ofNullable(e.getStatus())
                .map(ApiErrorMessage::message)
                .orElseGet(() -> String.valueOf(e.getMessage()));
        return GAPS.matcher(text).replaceAll(" ").strip();
    }

    /**
     * Returns the message as one line. A message that exceeds {@link #LONGEST} characters is cut, and ends with "...".
     */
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
