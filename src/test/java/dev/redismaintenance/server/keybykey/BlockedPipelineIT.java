package dev.redismaintenance.server.keybykey;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.server.Flavour;
import dev.redismaintenance.server.KeyByKey;
import dev.redismaintenance.server.ServerException;
import dev.redismaintenance.server.Steps;
import dev.redismaintenance.server.ThreePrimaries;
import dev.redismaintenance.server.slots.Owners;
import dev.redismaintenance.server.slots.SlotCommands;
import dev.redismaintenance.server.wire.Exchange;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Valkey 9.1.0 stops answering a pipeline whose end arrives while SETSLOT waits for the replicas (valkey-io/valkey#4531). */
class BlockedPipelineIT {
    private final Exchange exchange = new Exchange(Duration.ofSeconds(2), Duration.ofSeconds(10));
    private final ThreePrimaries cluster = new ThreePrimaries(Flavour.VALKEY_91, "--repl-diskless-sync-delay", "0");

    @BeforeEach
    void addReplica() {
        cluster.addReplica(Flavour.VALKEY_91, cluster.target);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void hundreds_of_leftover_keys_in_a_slot_are_all_deleted() throws ServerException {
        SlotRanges slot = SlotRanges.of(3, 3);
        cluster.fill(slot, 500, 10);
        KeyByKey.open(cluster, 3);
        KeyByKey.carry(cluster, 3, IntStream.range(1, 500).toArray());
        cluster.tell(cluster.target, "CLUSTER", "SETSLOT", "3", "STABLE");
        cluster.tell(cluster.source, "CLUSTER", "SETSLOT", "3", "STABLE");
        assertEquals(499, cluster.held(cluster.target, slot));

        new KeyByKeyMove(exchange).move(cluster.order(slot), new Steps());

        KeyByKey.assertMoved(cluster, slot);
        assertEquals(1, cluster.keys(cluster.target, 3));
    }

    @Test
    void thousands_of_slots_change_their_state_in_one_call() throws ServerException {
        SlotRanges slots = SlotRanges.of(0, 2002);
        NodeId source = cluster.id(cluster.source);
        List<byte[][]> commands = slots.stream()
                .mapToObj(slot -> SlotCommands.setSlot(slot, "IMPORTING", source))
                .toList();

        try (Fan target = Fan.open(exchange, cluster.target.endpoint(), exchange.readTimeout())) {
            assertEquals(slots.count(), target.askAll(commands).size());
        }

        assertEquals(slots, Owners.openSlots(cluster.own(cluster.target)));
    }
}
