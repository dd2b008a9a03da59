package dev.redismaintenance.server.keybykey;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.server.Flavour;
import dev.redismaintenance.server.KeyByKey;
import dev.redismaintenance.server.LocalServer;
import dev.redismaintenance.server.ServerException;
import dev.redismaintenance.server.SlotWork.Order;
import dev.redismaintenance.server.Steps;
import dev.redismaintenance.server.ThreePrimaries;
import dev.redismaintenance.server.wire.Exchange;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class TargetReplicationWaitIT {
    private static final SlotRanges SLOTS = SlotRanges.of(0, 199);

    private final KeyByKeyMove mover = new KeyByKeyMove(new Exchange(Duration.ofSeconds(2), Duration.ofSeconds(3)));

    @ParameterizedTest
    @EnumSource(names = {"REDIS_70", "REDIS_88"})
    void a_move_pauses_after_one_group_while_the_replica_of_the_target_lags(Flavour flavour) throws ServerException {
        try (ThreePrimaries cluster = new ThreePrimaries(flavour, "--repl-diskless-sync-delay", "0")) {
            LocalServer replica = cluster.addReplica(flavour, cluster.target);
            cluster.fill(SLOTS, 2, 100);
            Order order = order(cluster, replica);
            // A paused replica does not apply the replication stream.
            cluster.tell(replica, "CLIENT", "PAUSE", "60000", "WRITE");

            ServerException paused = assertThrows(ServerException.class, () -> mover.move(order, new Steps()));

            assertTrue(paused.getMessage().contains("lags behind"), paused.getMessage());
            assertTrue(cluster.held(cluster.target, SLOTS) <= 2L * SlotGroup.WITH_KEYS);
            KeyByKey.assertNothingOpen(cluster);

            cluster.tell(replica, "CLIENT", "UNPAUSE");
            mover.move(order, new Steps());
            KeyByKey.assertMoved(cluster, SLOTS);
            assertEquals("400", cluster.tell(replica, "DBSIZE"));
        }
    }

    @Test
    void a_replica_that_is_down_does_not_hold_a_move_back() throws ServerException {
        try (ThreePrimaries cluster = new ThreePrimaries(Flavour.REDIS_70, "--repl-diskless-sync-delay", "0")) {
            LocalServer replica = cluster.addReplica(Flavour.REDIS_70, cluster.target);
            cluster.fill(SLOTS, 2, 100);
            Order order = order(cluster, replica);
            replica.close();

            mover.move(order, new Steps());

            KeyByKey.assertMoved(cluster, SLOTS);
        }
    }

    private static Order order(ThreePrimaries cluster, LocalServer replica) {
        Order plain = cluster.order(SLOTS);
        return new Order(
                plain.transfer(),
                plain.source(),
                plain.target(),
                plain.witnesses(),
                plain.inventory(),
                plain.allowed(),
                plain.mayFork(),
                Map.of(cluster.id(replica), replica.endpoint()));
    }
}
