package dev.redismaintenance.server.keybykey;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.cluster.slots.BigKey;
import dev.redismaintenance.server.slots.BlockingEstimate;
import dev.redismaintenance.server.wire.Line;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class KeyCarrierTest {

    private static List<byte[]> keys(int count) {
        return IntStream.range(0, count).mapToObj(i -> Line.bytes("key" + i)).toList();
    }

    private static List<Integer> sizes(List<KeyCarrier.Batch> batches) {
        return batches.stream().map(b -> b.keys().size()).toList();
    }

    @Test
    void a_call_takes_what_fits_and_a_big_key_goes_alone() {
        assertEquals(List.of(2, 1, 1, 1), sizes(KeyCarrier.Batch.of(keys(5), List.of(40L, 60L, 70L, 1_000_000L, 5L), 100)));
        assertEquals(List.of(3), sizes(KeyCarrier.Batch.of(keys(3), List.of(1L, 0L, 2L), 100)));
        assertEquals(List.of(0), sizes(KeyCarrier.Batch.of(List.of(), List.of(), 100)));
    }

    @Test
    void a_key_that_is_not_asked_for_its_type_is_within_the_bound_whatever_that_is() {
        assertTrue(BlockingEstimate.of("a module's", BlockingEstimate.HARMLESS).compareTo(BigKey.BOUND) <= 0);
        assertTrue(BlockingEstimate.of("hash", 153 << 20).toMillis() > 2893);
        assertTrue(BlockingEstimate.of("list", 206 << 20).toMillis() > 680);
    }
}
