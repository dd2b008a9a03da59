package dev.redismaintenance.operator.resource;

import dev.redismaintenance.api.Condition;
import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.NodeMaintenance;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;

/** Passes the status of a NodeMaintenance on as it is, for classes that must not read it. */
public final class StatusQuote {

    private StatusQuote() {}

    /** Returns the message of {@code Ready}, for the message of the worker's maintenance. */
    public static String message(NodeMaintenance pod) {
        return ConditionList.find(pod, ConditionType.Ready)
                .map(Condition::getMessage)
                .orElse("its maintenance starts");
    }

    /** Returns a copy with metadata of its own. It shares the spec and the status. */
    static NodeMaintenance copy(NodeMaintenance m) {
        NodeMaintenance copy = Reported.with(m, m.getStatus());
        copy.setMetadata(new ObjectMetaBuilder(m.getMetadata()).build());
        return copy;
    }
}
