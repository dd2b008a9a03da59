package dev.redismaintenance.operator.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.slots.Transfer;
import dev.redismaintenance.memory.InMemoryCluster;
import dev.redismaintenance.memory.Simulation;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.plan.Step;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class StepImpactTest {

    @Test
    void every_pod_that_is_to_receive_slots_is_read_again() {
        Topology topology = Topology.of(15, 0, 0);
        Simulation simulation = new Simulation(topology);
        InMemoryCluster cluster = simulation.cluster();
        List<Transfer> transfers = IntStream.range(1, 15)
                .mapToObj(i -> new Transfer(cluster.id("cache-0"), cluster.id("cache-" + i), SlotRanges.of(i, i)))
                .toList();

        Set<String> read = StepImpact.pods(
                simulation.situation(simulation.ask("patch", "cache-0")),
                StepImpact.nodes(new Step.MoveSlots(transfers)));

        assertEquals(Set.copyOf(topology.pods()), read);
    }
}
