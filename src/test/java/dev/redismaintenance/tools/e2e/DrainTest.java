package dev.redismaintenance.tools.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class DrainTest {
    private static final String REFUSED =
            "error when evicting pods/\"%s\" -n \"caches\" (will retry after 5s): Cannot evict pod as it "
                    + "would violate the pod's disruption budget.%n";

    @Test
    void a_drain_of_which_nothing_was_refused_took_one_attempt() {
        assertEquals(
                new Drain(true, 1),
                Drain.parse(
                        true,
                        "node/worker-1 cordoned\nevicting pod caches/cache-0\npod/cache-0 evicted\nnode/worker-1 drained\n"));
    }

    @Test
    void each_refusal_of_the_same_pod_is_one_attempt_more() {
        assertEquals(
                new Drain(false, 3),
                Drain.parse(
                        false,
                        REFUSED.formatted("cache-0") + REFUSED.formatted("cache-1") + REFUSED.formatted("cache-0")));
    }
}
