package dev.redismaintenance.plan.client;

import static dev.redismaintenance.plan.client.Reports.subscriber;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.cluster.client.ClientConnection;
import dev.redismaintenance.operator.resource.ShardSubscribersAnnotation;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ShardSubscribersTest {
    private final Reports reports = new Reports();

    private ShardSubscribers noted(List<ClientConnection> connections) {
        return ShardSubscribers.of(reports.asPrimary, connections);
    }

    @Test
    void only_a_connection_that_has_lost_a_channel_and_still_listens_is_closed() {
        ShardSubscribers before = noted(LongStream.rangeClosed(1, 6)
                .mapToObj(id -> subscriber(id, "ssubscribe", 2))
                .toList());

        assertEquals(
                List.of(1L, 2L),
                before.ended(List.of(
                        subscriber(1, "ssubscribe", 0),
                        subscriber(2, "ping", 1),
                        subscriber(3, "ssubscribe", 2),
                        subscriber(4, "sunsubscribe", 0),
                        subscriber(5, "set", 0),
                        subscriber(7, "ssubscribe", 0))));
    }

    @Test
    void nothing_has_ended_while_the_shard_is_the_same_or_after_a_restart() {
        ShardSubscribers before = noted(List.of(subscriber(1, "ssubscribe", 1)));

        assertTrue(before.shardChanged(reports.asReplica));
        assertFalse(before.shardChanged(reports.asPrimary));
        assertFalse(new ShardSubscribers(before.node(), "another", before.shard(), before.channels())
                .shardChanged(reports.asReplica));
    }

    @Test
    void the_annotation_holds_ten_thousand_subscribers_and_a_garbled_line_is_skipped() {
        ShardSubscribers many = noted(LongStream.range(0, 10_000)
                .mapToObj(n -> subscriber(9_000_000_000L + n * 1000, "ping", (int) n % 3 + 1))
                .toList());

        String text = ShardSubscribersAnnotation.limited(ShardSubscribersAnnotation.write(List.of(many)));

        assertEquals(List.of(many), ShardSubscribersAnnotation.parse("by hand\n" + text));
    }

    @Test
    void an_annotation_that_is_too_long_keeps_the_subscribers_that_fit() {
        ShardSubscribers many = noted(LongStream.range(0, 30_000)
                .mapToObj(n -> subscriber(n * 100_000, "ping", 12))
                .toList());

        String text = ShardSubscribersAnnotation.limited(ShardSubscribersAnnotation.write(List.of(many)));

        Map<Long, Integer> kept = ShardSubscribersAnnotation.parse(text).get(0).channels();
        assertTrue(text.length() <= ShardSubscribersAnnotation.LONGEST && kept.size() > 10_000);
        assertTrue(many.channels().entrySet().containsAll(kept.entrySet()));
    }
}
