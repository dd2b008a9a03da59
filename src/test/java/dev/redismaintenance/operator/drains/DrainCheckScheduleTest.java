package dev.redismaintenance.operator.drains;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class DrainCheckScheduleTest {
    private final DrainCheckSchedule schedule = new DrainCheckSchedule();

    private List<Integer> dueWithin(int ticks) {
        return IntStream.rangeClosed(1, ticks)
                .filter(tick -> schedule.tick())
                .boxed()
                .toList();
    }

    @Test
    void without_requests_the_check_runs_once_a_second() {
        assertEquals(List.of(10, 20), dueWithin(25));
    }

    @Test
    void many_requests_share_one_check_that_leaves_the_cache_a_whole_tick() {
        IntStream.range(0, 1000).forEach(request -> schedule.checkSoon());
        assertEquals(List.of(2, 12), dueWithin(15));
    }

    @Test
    void a_request_just_before_a_periodic_check_gets_its_own() {
        dueWithin(9);
        schedule.checkSoon();
        assertEquals(List.of(1, 2), dueWithin(5));
    }
}
