package dev.redismaintenance.cluster.text;

/**
 * Formats a message about a pod, so that the message begins with the name of the pod, and does not begin with that name
 * twice.
 */
public final class PodText {
    private PodText() {}

    public static String about(String pod, String message) {
        return about(pod, "", message);
    }

    /**
     * Returns the message with the name of the pod in front.
     *
     * @param remark a text that follows the name of the pod, such as {@code " (1 of 2)"}
     */
    public static String about(String pod, String remark, String message) {
        String subject = "pod " + pod;
        boolean named = message.startsWith(subject + ":") || message.startsWith(subject + " ");
        return subject + remark + (named ? message.substring(subject.length()) : ": " + message);
    }
}
