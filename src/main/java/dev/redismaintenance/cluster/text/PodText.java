package dev.redismaintenance.cluster.text;

/** Formats a message about a pod, so that it begins with the name of the pod and has it there only once. */
public final class PodText {
    private PodText() {}

    public static String about(String pod, String message) {
        return about(pod, "", message);
    }

    /** @param remark follows the name, such as {@code " (1 of 2)"} */
    public static String about(String pod, String remark, String message) {
        String subject = "pod " + pod;
        boolean named = message.startsWith(subject + ":") || message.startsWith(subject + " ");
        return subject + remark + (named ? message.substring(subject.length()) : ": " + message);
    }
}
