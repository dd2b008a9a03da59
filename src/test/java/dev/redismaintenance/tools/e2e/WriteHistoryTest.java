package dev.redismaintenance.tools.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.redismaintenance.tools.e2e.WriteHistory.Rate;
import dev.redismaintenance.tools.e2e.WriteHistory.Sample;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class WriteHistoryTest {
    private static final Instant DRAIN = Instant.parse("2026-01-01T00:00:00Z");
    private static final WriteHistory HISTORY = new WriteHistory(List.of(
            new Sample(DRAIN.minusMillis(250), 1000), new Sample(DRAIN, 1050), new Sample(DRAIN.plusSeconds(1), 1250)));

    @Test
    void the_history_is_read_from_a_log_with_other_lines() {
        assertEquals(
                HISTORY, WriteHistory.parse("acknowledged 1250\n" + HISTORY.lines() + "report acknowledged=1250\n"));
    }

    @Test
    void a_late_sample_does_not_look_like_a_burst_of_writes() {
        assertEquals(List.of(new Rate(-0.125, 200), new Rate(0.5, 200)), HISTORY.rates(DRAIN));
    }
}
