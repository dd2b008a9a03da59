package dev.redismaintenance.tools.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

class ShardWatchTest {
    private final ShardWatch watch =
            new ShardWatch(Shard.ring(List.of(List.of("a1", "a2"), List.of("b1", "b2"), List.of("c1", "c2"))));

    @Test
    void podsThatLeaveInTurnKeepTheirShard() {
        watch.note("a1", false);
        watch.note("a2", false);
        watch.note("a1", true);
        watch.note("b2", false);

        assertEquals(0, watch.shardsGone());
    }

    @Test
    void aShardWhosePodsWereGoneTogetherCountsAfterTheirReturn() {
        watch.note("a1", false);
        watch.note("b2", false);
        watch.note("a1", true);
        watch.note("b2", true);

        assertEquals(1, watch.shardsGone());
    }
}
