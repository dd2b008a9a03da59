package dev.redismaintenance.operator.resource;

import dev.redismaintenance.cluster.text.ShellText;
import dev.redismaintenance.plan.Decision;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Completes advice that names a field of the spec with the command that sets it. Users of the annotation have written no spec, and do not
 * know the NodeMaintenance that the operator has created for them. Only the text changes.
 */
public final class FieldAdvice {
    private static final Pattern FIELD = Pattern.compile(
            "\\b(allowKeyLoss|demoteNode|evictHaReplica|overwriteSnapshot|skipShardsRestore|reason): (true|false|Evict|Drop|paused)\\b");
    private static final String PATCH = "kubectl patch rnm ";

    private FieldAdvice() {}

    /** The advice names the maintenance of the worker, which hands its spec on. */
    public static Decision addTo(Decision decision, MaintenanceRequest asked) {
        return decision.holds() && asked.automatic()
                ? decision.saying(addTo(
                        decision.message(), asked.namespace(), asked.root().name()))
                : decision;
    }

    /** The message of a worker may quote that of a pod, which has the command already. */
    public static String addTo(String message, String namespace, String name) {
        Matcher field = FIELD.matcher(message);
        if (!field.find() || message.contains(PATCH)) {
            return message;
        }
        String value = field.group(2).matches("true|false") ? field.group(2) : "\"" + field.group(2) + "\"";
        return message + ". To set " + field.group(1) + " while the pod is held: "
                + ShellText.patch(namespace, "rnm", name, "{\"" + field.group(1) + "\":" + value + "}");
    }
}
