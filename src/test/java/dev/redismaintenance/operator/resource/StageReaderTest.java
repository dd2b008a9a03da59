package dev.redismaintenance.operator.resource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.redismaintenance.api.Mode;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.operator.loop.MaintenanceLoop;
import dev.redismaintenance.operator.simulation.world.World;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Stage;
import org.junit.jupiter.api.Test;

class StageReaderTest {
    private final World world = new World(Topology.of(3, 1, 0));
    private final MaintenanceLoop operator = world.operator();

    private NodeMaintenance resource() {
        return world.kubernetes.get("patch").orElseThrow();
    }

    private void enter() {
        world.kubernetes.apply("patch", "cache-0", spec -> {});
        world.untilReady(operator, "patch", Reason.InMaintenance);
    }

    @Test
    void a_status_of_an_earlier_generation_does_not_give_the_stage() {
        enter();
        assertEquals(Stage.RELEASED, StageReader.of(resource()));
        world.kubernetes.change("patch", spec -> spec.setMode(Mode.Off));
        assertEquals(Stage.RETURNING, StageReader.of(resource()));
        world.untilReady(operator, "patch", Reason.Restored);
        assertEquals(Stage.ENDED, StageReader.of(resource()));
    }

    @Test
    void the_wording_of_messages_does_not_matter() {
        enter();
        NodeMaintenance reworded = resource();
        reworded.getStatus().getConditions().forEach(condition -> condition.setMessage("waiting"));
        assertEquals(Stage.RELEASED, StageReader.of(reworded));
    }

    @Test
    void a_reason_of_a_later_version_releases_nothing() {
        enter();
        NodeMaintenance later = resource();
        later.getStatus().getConditions().forEach(condition -> condition.setReason("Unheard"));
        assertEquals(Stage.ENTERING, StageReader.of(later));
        assertFalse(StageReader.releases(later));
    }
}
