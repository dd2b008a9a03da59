package dev.redismaintenance.server.atomic;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.slots.SlotJob;
import dev.redismaintenance.cluster.slots.Transfer;
import dev.redismaintenance.memory.Values;
import dev.redismaintenance.server.ConnectionSettings;
import dev.redismaintenance.server.Endpoint;
import dev.redismaintenance.server.SlotWork.Order;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class UnderWayTest {
    private static final NodeId X = new NodeId("1".repeat(40));
    private static final NodeId A = new NodeId("2".repeat(40));
    private static final NodeId B = new NodeId("3".repeat(40));
    private static final Endpoint SOMEWHERE = new Endpoint("10.0.0.1", 6379, ConnectionSettings.PLAIN);
    private final UnderWay underWay = new UnderWay();

    private static Order order(NodeId from, NodeId to, int first) {
        return Values.order(new Transfer(from, to, SlotRanges.of(first, first + 9)), SOMEWHERE, SOMEWHERE, List.of(), Optional.empty());
    }

    @Test
    void who_copies_to_a_target_is_told_what_others_copy_there_meanwhile() {
        Order one = order(A, X, 0);
        Order other = order(B, X, 10);
        Order elsewhere = order(X, A, 20);
        Stream.of(one, other, elsewhere).forEach(underWay::begins);
        underWay.copies(elsewhere, 1);
        assertEquals(0, underWay.copies(one, 5));
        assertEquals(5, underWay.copies(other, 7));
        assertEquals(7, underWay.copies(one, 5));
        underWay.copied(other);
        assertEquals(0, underWay.copies(one, 5));
    }

    @Test
    void a_job_is_of_another_order_where_its_target_and_its_slots_are() {
        Order one = order(X, A, 0);
        Order other = order(X, B, 10);
        underWay.begins(one);
        underWay.begins(other);
        SlotJob job = job(X, B, SlotRanges.of(12, 14));
        assertTrue(underWay.ofAnother(job, one));
        assertFalse(underWay.ofAnother(job, other));
        assertFalse(underWay.ofAnother(job(X, A, SlotRanges.of(12, 14)), one));
        underWay.ended(other);
        assertFalse(underWay.ofAnother(job, one));
    }

    private static SlotJob job(NodeId from, NodeId to, SlotRanges slots) {
        return new SlotJob("4".repeat(40), true, slots, from, to, "snapshotting", true, "");
    }
}
