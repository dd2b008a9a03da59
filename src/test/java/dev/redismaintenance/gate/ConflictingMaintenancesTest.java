package dev.redismaintenance.gate;

import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.operator.observe.MaintenanceOrder;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ConflictingMaintenancesTest {
    private final Gate gate = new NoOtherOperation();

    /**
     * Returns another, earlier maintenance of this pod and its worker. It has begun, but no failover has happened yet.
     */
    private static Peer begun(Asking asking, String pod) {
        return new Peer(
                "other",
                pod,
                Optional.of(asking.cluster().id(pod)),
                Optional.empty(),
                MaintenanceOrder.withPrecedence(Set.of(Peer.Is.WANTING, Peer.Is.EARLIER, Peer.Is.BEGUN), false, true));
    }

    private Verdict answer(Topology topology, String own, String other) {
        Asking asking = Asking.of(topology).gone(own).touched(own);
        return asking.peers(begun(asking, other)).answerOf(gate);
    }

    @Test
    void a_maintenance_of_another_shard_on_another_worker_is_not_waited_for() {
        Says.passes(GateName.NoOtherOperation, answer(Topology.of(5, 1, 0), "cache-0", "cache-1"));
    }

    @Test
    void the_wait_names_the_shard_that_both_workers_have() {
        Topology topology = Topology.of(5, 1, 0).onMachine("shared", "cache-1", "cache-5");
        Says.waits(
                GateName.NoOtherOperation,
                answer(topology, "cache-0", "cache-1"),
                "NodeMaintenance other",
                "the shard of cache-0 too few copies");
    }

    @Test
    void the_wait_names_the_majority_if_the_other_worker_has_primaries_without_a_maintenance() {
        Topology topology = Topology.of(3, 2, 0).onMachine("shared", "cache-1", "cache-2", "cache-3");
        Says.waits(
                GateName.NoOtherOperation,
                answer(topology, "cache-4", "cache-3"),
                "the majority of the voting primaries");
    }
}
