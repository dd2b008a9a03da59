package dev.redismaintenance.kubernetes.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ExpiringValuesTest {
    private final AtomicLong now = new AtomicLong();
    private final ExpiringValues<String, Integer> values = new ExpiringValues<>(Duration.ofNanos(10), now::get);

    @Test
    void a_value_is_kept_for_its_lifetime_however_often_it_is_read() {
        values.put("a", 1);
        now.set(9);
        assertEquals(Optional.of(1), values.get("a"));
        now.set(10);
        assertEquals(Optional.empty(), values.get("a"));
    }

    @Test
    void a_write_renews_its_own_key_and_drops_no_valid_value() {
        values.put("a", 1);
        values.put("b", 2);
        now.set(5);
        values.put("a", 3);
        now.set(12);
        values.put("c", 4);
        assertEquals(
                List.of(Optional.of(3), Optional.empty(), Optional.of(4)),
                Stream.of("a", "b", "c").map(values::get).toList());
    }
}
