package dev.redismaintenance.server.client;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.slots.MoveWay;
import dev.redismaintenance.cluster.slots.Transfer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class WaysInUseTest {
    private final WaysInUse ways = new WaysInUse();

    @ParameterizedTest
    @EnumSource(MoveWay.class)
    void of_two_orders_for_the_same_slot_the_second_waits_until_the_first_has_ended(MoveWay way) {
        Transfer first = transfer('a', 'b', 1, 7);
        assertTrue(ways.begins(first, way));
        assertFalse(ways.begins(first, way), "two maintenances finish the same slots");
        assertFalse(ways.begins(transfer('b', 'c', 7, 9), way));
        ways.ended(first);
        assertTrue(ways.begins(first, way));
    }

    @Test
    void a_source_gives_other_slots_at_the_same_time_but_not_both_key_by_key_and_atomically() {
        assertTrue(ways.begins(transfer('a', 'b', 1, 7), MoveWay.ATOMIC_FROM_SOURCE));
        assertTrue(ways.begins(transfer('a', 'c', 8, 9), MoveWay.ATOMIC_FROM_SOURCE));
        assertFalse(ways.begins(transfer('a', 'd', 10, 11), MoveWay.KEY_BY_KEY));
        assertTrue(ways.begins(transfer('e', 'f', 10, 11), MoveWay.KEY_BY_KEY), "two others");
    }

    @Test
    void key_by_key_a_source_gives_to_one_target_at_a_time_and_a_target_takes_from_several() {
        Transfer first = transfer('a', 'b', 1, 7);
        Transfer second = transfer('a', 'c', 8, 9);
        assertTrue(ways.begins(first, MoveWay.KEY_BY_KEY));
        assertFalse(ways.begins(second, MoveWay.KEY_BY_KEY), "the epochs of b and c could collide");
        ways.ended(first);
        assertTrue(ways.begins(second, MoveWay.KEY_BY_KEY));
        assertTrue(ways.begins(transfer('b', 'c', 1, 7), MoveWay.KEY_BY_KEY));
    }

    private static Transfer transfer(char from, char to, int first, int last) {
        return new Transfer(new NodeId(String.valueOf(from).repeat(40)), new NodeId(String.valueOf(to).repeat(40)), SlotRanges.of(first, last));
    }
}
