package dev.redismaintenance.operator.loop;

import dev.redismaintenance.api.NodeMaintenanceSpec;
import dev.redismaintenance.gate.GateName;
import dev.redismaintenance.operator.resource.MaintenanceRequest;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Trouble;
import java.util.Optional;

/** Does the request use an option that this operator does not honour? Nothing is silently ignored. */
final class Supported {
    private Supported() {
    }

    /** Options of entering. They may be set after the node was closed, so they do not stand in the way of leaving. */
    static Optional<Trouble> option(MaintenanceRequest request, boolean overrides) {
        NodeMaintenanceSpec spec = request.spec();
        if (!request.wants()) {
            return Optional.empty();
        }
        if (!spec.getOverrideGates().isEmpty() && !overrides) {
            return Optional.of(new Trouble(Reason.OverridesOff, "overrideGates is set, but this operator does not allow overrides. Remove "
                    + "the field, or ask your administrator to set operator.overrideGates=true in the operator's chart"));
        }
        if (spec.getOverrideGates().contains(GateName.CapacityAvailable.name())) {
            return Optional.of(new Trouble(Reason.InsufficientCapacity, "overrideGates names CapacityAvailable, which cannot be "
                    + "overridden: slots cannot move where there is no room for them. Remove it, and do what the message of the check "
                    + "says"));
        }
        return Optional.empty();
    }
}
