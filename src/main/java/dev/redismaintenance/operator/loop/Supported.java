package dev.redismaintenance.operator.loop;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.api.NodeMaintenanceSpec;
import dev.redismaintenance.gate.GateName;
import dev.redismaintenance.operator.resource.Intent;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Trouble;
import java.util.Optional;

/** Does the request use an option that this operator does not honour? Nothing is silently ignored. */
final class Supported {
    private Supported() {
    }

    /** Options of entering. They may be set after the node was closed, so they do not stand in the way of leaving. */
    static Optional<Trouble> option(NodeMaintenance resource, boolean overrides) {
        NodeMaintenanceSpec spec = resource.getSpec();
        if (!Intent.wants(resource)) {
            return Optional.empty();
        }
        if (!spec.getOverrideGates().isEmpty() && !overrides) {
            return Optional.of(new Trouble(Reason.OverridesOff, "overrideGates is set, but this operator does not allow overrides. Remove "
                    + "it, and do what the message of the failed check says. Or ask your administrator to install the policy "
                    + "redis-maintenance-override, which limits who may set it, and to set redis-maintenance.override-gates=true"));
        }
        if (spec.getOverrideGates().contains(GateName.CapacityAvailable.name())) {
            return Optional.of(new Trouble(Reason.InsufficientCapacity, "overrideGates names CapacityAvailable, which cannot be "
                    + "overridden: slots cannot move where there is no room for them. Remove it, and do what the message of the check "
                    + "says"));
        }
        return Optional.empty();
    }
}
