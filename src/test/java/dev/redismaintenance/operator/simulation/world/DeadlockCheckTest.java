package dev.redismaintenance.operator.simulation.world;

import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.redismaintenance.api.Condition;
import dev.redismaintenance.api.ConditionStatus;
import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.api.NodeMaintenanceStatus;
import dev.redismaintenance.cluster.pod.Mark;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DeadlockCheckTest {
    private final DeadlockCheck circles = new DeadlockCheck();

    private static NodeMaintenance saying(String name, String message) {
        NodeMaintenance m = new NodeMaintenance();
        m.setMetadata(new ObjectMetaBuilder().withName(name).build());
        m.setStatus(new NodeMaintenanceStatus());
        m.getStatus()
                .setConditions(
                        List.of(new Condition(ConditionType.Ready, ConditionStatus.False, 1L, "", "Any", message)));
        return m;
    }

    @ParameterizedTest
    @ValueSource(strings = {" (pod cache-3)", ""})
    void a_primary_that_waits_for_a_closed_replica_which_waits_for_it_is_a_circle(String pod) {
        List<NodeMaintenance> all = List.of(
                saying("n2-cache-3", "cache-0 cannot take over from cache-3 yet: it is in maintenance"),
                saying(
                        "n2-cache-0",
                        "NodeMaintenance n2-cache-3" + pod + " goes first, because it changes this cluster too"));
        Map<String, Mark> marks = Map.of("cache-0", new Mark("n2-cache-0", "", "", "snapshot", false));

        for (int pass = 0; pass < 10; pass++) {
            circles.check(all, pass < 7 ? Map.of() : marks);
            all.forEach(m -> circles.planned(
                    m.getMetadata().getName(),
                    m.getStatus().getConditions().get(0).getMessage()));
        }

        assertThrows(AssertionError.class, () -> circles.check(all, marks));
    }
}
