package dev.redismaintenance.operator.resource;

import dev.redismaintenance.cluster.text.MessageText;
import dev.redismaintenance.cluster.text.ShellText;
import dev.redismaintenance.plan.Decision;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Appends a ready {@code kubectl patch} command to a message that advises setting a field of the spec. Users of
 * automatic maintenance need it, because they do not know the NodeMaintenance that the operator has created for them.
 */
public final class PatchCommandAdvice {
    private static final Pattern FIELD = Pattern.compile(
            "\\b(allowKeyLoss|demoteNode|evictHaReplica|overwriteSnapshot|skipShardsRestore|reason): (true|false|Evict|Drop|paused)\\b");
    private static final String PATCH = "kubectl patch rnm ";

    private PatchCommandAdvice() {}

    /**
     * Appends the command if the decision holds up an automatic maintenance. For a pod of a drained worker, the command
     * patches the worker's NodeMaintenance, which passes its spec on to the maintenances of its pods.
     */
    public static Decision addTo(Decision decision, MaintenanceRequest asked) {
        return decision.holds() && asked.automatic()
                ? decision.saying(addTo(
                        decision.message(), asked.namespace(), asked.root().name()))
                : decision;
    }

    /**
     * Appends the command unless the message already has a patch command. That happens when the message of a worker
     * quotes the message of a pod.
     */
    public static String addTo(String message, String namespace, String name) {
        Matcher field = FIELD.matcher(message);
        if (!field.find() || message.contains(PATCH)) {
            return message;
        }
        String value = field.group(2).matches("true|false") ? field.group(2) : "\"" + field.group(2) + "\"";
        String patch = ShellText.patch(namespace, "rnm", name, "{\"" + field.group(1) + "\":" + value + "}");
        boolean justNamed = field.end() == message.length();
        return MessageText.followedBy(
                message, justNamed ? "Run: " + patch : "To set " + field.group(1) + ", run: " + patch);
    }
}
