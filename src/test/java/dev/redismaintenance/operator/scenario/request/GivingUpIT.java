package dev.redismaintenance.operator.scenario.request;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.docs.ShownOutput;
import dev.redismaintenance.operator.support.Scene;
import dev.redismaintenance.plan.Reason;
import org.junit.jupiter.api.Test;

/**
 * Tests on real servers that a refused maintenance with {@code giveUpWhenRefused} does not begin later, when it would
 * be safe. {@link GivingUpTest} has more cases.
 */
class GivingUpIT {

    @Test
    void what_was_refused_does_not_begin_when_the_cluster_is_in_order_again() throws Exception {
        try (Scene scene = new Scene("valkey:9.1")) {
            scene.maintenances.on("patch", "cache-0");
            scene.maintenances.awaitReady("patch", Reason.InMaintenance);
            scene.maintenances.on("firmware", "cache-3", spec -> spec.setGiveUpWhenRefused(true));
            scene.maintenances.awaitStalled("firmware", Reason.GivenUp);
            new ShownOutput("docs/usage.md", scene.ground.api, scene.ground.namespace)
                    .check("GivingUpIT refused", "kubectl get rnm firmware");
            scene.maintenances.delete("patch");
            scene.maintenances.awaitGone("patch");
            // Other maintenances still work while the refused maintenance exists.
            scene.maintenances.on("other", "cache-1");
            scene.maintenances.awaitReady("other", Reason.InMaintenance);
            scene.maintenances.delete("other");
            scene.maintenances.awaitGone("other");
            assertEquals(
                    Reason.GivenUp.name(),
                    scene.maintenances
                            .condition("firmware", ConditionType.Ready)
                            .orElseThrow()
                            .getReason());
            scene.assertRestored();
            scene.maintenances.delete("firmware");
            scene.maintenances.awaitGone("firmware");
        }
    }
}
