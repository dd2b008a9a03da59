package dev.redismaintenance.cluster.text;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Formats a message about a pod, so that the message begins with the name of the pod and does not repeat the name. */
public final class PodText {

    /** Matches the start of a message about a pod, such as "pod cache-1: " or "pod cache-1 (1 of 2) ". */
    private static final Pattern SUBJECT = Pattern.compile("pod ([^\\s:]+)(?: \\(\\d+ of \\d+\\))?(: | )");

    private PodText() {}

    public static String about(String pod, String message) {
        return about(pod, "", message);
    }

    /** @param remark follows the name, such as {@code " (1 of 2)"} */
    public static String about(String pod, String remark, String message) {
        String subject = "pod " + pod;
        String named = message.startsWith(pod + " ") ? "pod " + message : message;
        boolean hasSubject = named.startsWith(subject + ":") || named.startsWith(subject + " ");
        return subject + remark + (hasSubject ? named.substring(subject.length()) : ": " + message);
    }

    /** Returns the pod with whose name the message begins. */
    public static Optional<String> subject(String message) {
        return Optional.of(SUBJECT.matcher(message)).filter(Matcher::lookingAt).map(found -> found.group(1));
    }

    /**
     * Removes the pod's name from the start of the message, for use in a sentence that has named the pod already. For
     * example, "pod cache-1 is not ready" becomes "it is not ready".
     */
    public static String continuing(String pod, String message) {
        Matcher found = SUBJECT.matcher(message.startsWith(pod + " ") ? "pod " + message : message);
        if (!found.lookingAt() || !found.group(1).equals(pod)) {
            return message;
        }
        return found.replaceFirst(found.group(2).equals(" ") ? "it " : "");
    }
}
