package dev.redismaintenance.operator.resource;

import dev.redismaintenance.api.Condition;
import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.NodeMaintenance;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;

/**
 * Passes on the status of a NodeMaintenance unchanged. Classes that make decisions must not read a status, so they use
 * this class to quote or copy it.
 */
public final class StatusQuote {

    private StatusQuote() {}

    /**
     * Returns the message of the condition {@code Ready} of a pod's maintenance, which the worker's maintenance quotes.
     */
    public static String message(NodeMaintenance pod) {
        return ConditionList.find(pod, ConditionType.Ready)
                .map(Condition::getMessage)
                .orElse("its maintenance starts");
    }

    /** Returns a copy whose metadata may be modified. The copy shares the spec and the status with the original. */
    static NodeMaintenance copy(NodeMaintenance m) {
        NodeMaintenance copy = ReportedStatus.with(m, m.getStatus());
        copy.setMetadata(new ObjectMetaBuilder(m.getMetadata()).build());
        return copy;
    }
}
