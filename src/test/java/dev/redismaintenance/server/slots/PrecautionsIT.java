package dev.redismaintenance.server.slots;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.slots.Inventory;
import dev.redismaintenance.server.ConnectionSettings;
import dev.redismaintenance.server.Flavour;
import dev.redismaintenance.server.KeyByKey;
import dev.redismaintenance.server.ServerException;
import dev.redismaintenance.server.SlotWork.Order;
import dev.redismaintenance.server.Steps;
import dev.redismaintenance.server.ThreePrimaries;
import dev.redismaintenance.server.client.JedisSlotWork;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests what the worker refuses by itself, because the planner cannot know it when it orders the move. */
class PrecautionsIT {
    private static final SlotRanges SLOTS = SlotRanges.of(0, 9);

    private final JedisSlotWork work = new JedisSlotWork();

    private String refusal(Order order) {
        return assertThrows(ServerException.class, () -> work.move(order, new Steps()))
                .getMessage();
    }

    @Test
    void a_redis_target_with_too_few_replicas_costs_no_key() throws Exception {
        try (ThreePrimaries cluster = new ThreePrimaries(Flavour.REDIS_88)) {
            cluster.fill(SLOTS, 5, 10);
            cluster.tell(cluster.target, "CONFIG", "SET", "min-replicas-to-write", "1");
            assertTrue(refusal(cluster.order(SLOTS)).contains("NOREPLICAS"));
            assertEquals(50, cluster.held(cluster.source, SLOTS));

            cluster.tell(cluster.target, "CONFIG", "SET", "min-replicas-to-write", "0");
            work.move(cluster.order(SLOTS), new Steps());
            assertEquals(50, cluster.held(cluster.target, SLOTS));
        }
    }

    @Test
    void a_big_key_that_was_counted_for_an_atomic_move_does_not_move_key_by_key() throws Exception {
        try (ThreePrimaries cluster = new ThreePrimaries(Flavour.REDIS_88)) {
            cluster.tell(cluster.source, "SETRANGE", ThreePrimaries.key(3, 0), "110000000", "x");
            Inventory inventory = work.count(cluster.source.endpoint(), cluster.id(cluster.source), SLOTS, new Steps());
            assertFalse(inventory.exact());
            cluster.tell(cluster.source, "CONFIG", "SET", "cluster-node-timeout", "2000");
            cluster.tell(cluster.target, "CONFIG", "SET", "min-replicas-to-write", "1");

            String why =
                    refusal(cluster.order(cluster.source, SLOTS, ConnectionSettings.PLAIN, Optional.of(inventory)));
            assertTrue(why.contains("slot 3"), why);
            KeyByKey.assertNothingOpen(cluster);
        }
    }

    @Test
    void no_slot_is_opened_after_the_source_has_received_msetex() throws Exception {
        try (ThreePrimaries cluster = new ThreePrimaries(Flavour.VALKEY_91)) {
            cluster.tell(cluster.source, "MSETEX", "1", ThreePrimaries.key(3, 0), "value");
            assertTrue(refusal(cluster.order(SLOTS)).contains("MSETEX"));
            assertEquals(ThreePrimaries.OF_SOURCE, cluster.own(cluster.source).slots());
            KeyByKey.assertNothingOpen(cluster);
        }
    }

    @Test
    void keys_that_msetex_has_written_to_the_target_are_not_deleted_as_leftovers() throws Exception {
        try (ThreePrimaries cluster = new ThreePrimaries(Flavour.VALKEY_91)) {
            cluster.tell(cluster.target, "MSETEX", "1", ThreePrimaries.key(3, 0), "value");
            cluster.tell(cluster.target, "CONFIG", "RESETSTAT");
            assertTrue(refusal(cluster.order(SLOTS)).contains("slot 3"));
            assertEquals(1, cluster.keys(cluster.target, 3));

            cluster.tell(cluster.target, "CLUSTER", "FLUSHSLOT", "3");
            work.move(cluster.order(SLOTS), new Steps());
            assertEquals(SLOTS, cluster.own(cluster.target).slots().common(SLOTS));
        }
    }
}
