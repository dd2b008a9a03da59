package dev.redismaintenance.operator.loop;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.operator.resource.Intent;
import dev.redismaintenance.operator.resource.Reported;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Reason;
import java.util.Optional;

/**
 * Who asked and was told "refused" may have gone home: with {@code giveUpWhenRefused} nothing begins behind their back when what spoke
 * against it has passed. Once something was changed there is no giving up, only the way on and the way back.
 */
final class GiveUpPolicy {
    private GiveUpPolicy() {}

    /**
     * What is decided in place of a refusal.
     *
     * @param stuck it has waited for longer than waiting should take, which is told as a refusal is
     * @param begun something was changed for it
     */
    static Optional<Decision> instead(NodeMaintenance resource, Decision told, boolean stuck, boolean begun) {
        boolean refused = stuck || told instanceof Decision.Refuse;
        boolean asked = resource.getSpec().isGiveUpWhenRefused() && Intent.wants(resource) && !Intent.dryRun(resource);
        boolean touched = begun || Reported.notedBegun(resource) || Reported.closed(resource);
        return refused && asked && !touched && told.reason() != Reason.GivenUp
                ? Optional.of(new Decision.Refuse(
                        Reason.GivenUp,
                        "given up before anything was changed: " + told.message() + " (" + told.reason()
                                + "). To try again, change this NodeMaintenance, for example its reason",
                        told.gates()))
                : Optional.empty();
    }
}
