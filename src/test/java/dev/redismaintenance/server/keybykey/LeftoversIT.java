package dev.redismaintenance.server.keybykey;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.server.Flavour;
import dev.redismaintenance.server.KeyByKey;
import dev.redismaintenance.server.ServerException;
import dev.redismaintenance.server.Steps;
import dev.redismaintenance.server.ThreePrimaries;
import dev.redismaintenance.server.wire.Exchange;
import dev.redismaintenance.server.wire.Line;
import dev.redismaintenance.tier.Variants;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;

/**
 * An aborted slot migration has left keys on the target, which the operator must delete before it moves the slot again.
 * The tests interrupt that clean-up by denying one of its commands in the ACL.
 */
@ParameterizedClass
@Variants({"VALKEY_91", "VALKEY_81", "REDIS_70", "REDIS_88"})
class LeftoversIT {
    private static final int SLOT = 3;
    private static final SlotRanges SLOTS = SlotRanges.of(SLOT, SLOT);
    private static final int LEFT = 20;

    @Parameter
    Flavour flavour;

    private final Exchange exchange = new Exchange(Duration.ofSeconds(2), Duration.ofSeconds(10));
    private ThreePrimaries cluster;

    @BeforeEach
    void abortAMigration() throws ServerException {
        cluster = new ThreePrimaries(flavour);
        cluster.fill(SLOTS, LEFT + 1, 10);
        KeyByKey.open(cluster, SLOT);
        KeyByKey.carry(cluster, SLOT, IntStream.rangeClosed(1, LEFT).toArray());
        cluster.tell(cluster.target, "CLUSTER", "SETSLOT", String.valueOf(SLOT), "STABLE");
        cluster.tell(cluster.source, "CLUSTER", "SETSLOT", String.valueOf(SLOT), "STABLE");
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void the_next_move_completes_an_interrupted_deletion() throws ServerException {
        failToMoveWithout("unlink");
        assertEquals(LEFT + 1, cluster.held(cluster.target, SLOTS), "the copies and the marker");

        assertOnlyTheSourcesKeyArrives();
    }

    @Test
    void a_slot_that_cannot_be_marked_is_closed_again() throws ServerException {
        failToMoveWithout("restore");
        KeyByKey.assertNothingOpen(cluster);

        assertOnlyTheSourcesKeyArrives();
    }

    @Test
    void a_full_target_deletes_them_too() throws ServerException {
        cluster.tell(cluster.target, "CONFIG", "SET", "maxmemory", "1");

        try (Line target = exchange.open(cluster.target.endpoint())) {
            new Leftovers(target, cluster.id(cluster.source), SLOTS).clear(SLOTS);
        }

        assertEquals(0, cluster.held(cluster.target, SLOTS));
    }

    @Test
    void the_keys_of_an_importing_slot_without_a_marker_stay() throws ServerException {
        KeyByKey.setSlot(
                cluster,
                cluster.target,
                SLOT,
                "IMPORTING",
                cluster.id(cluster.source).value());

        move();

        assertEquals(LEFT + 1, cluster.keys(cluster.target, SLOT));
    }

    private void failToMoveWithout(String command) {
        cluster.tell(cluster.target, "ACL", "SETUSER", "default", "-" + command);
        assertThrows(ServerException.class, this::move);
        cluster.tell(cluster.target, "ACL", "SETUSER", "default", "+" + command);
    }

    private void assertOnlyTheSourcesKeyArrives() throws ServerException {
        move();
        assertEquals(1, cluster.keys(cluster.target, SLOT));
        assertEquals("1", cluster.tell(cluster.target, "EXISTS", ThreePrimaries.key(SLOT, 0)));
    }

    private void move() throws ServerException {
        new KeyByKeyMove(exchange).move(cluster.order(SLOTS), new Steps());
        KeyByKey.assertMoved(cluster, SLOTS);
    }
}
