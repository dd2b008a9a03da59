package dev.redismaintenance.tools.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class RunsTest {
    @Test
    void a_time_is_shown_as_the_median_with_the_range() {
        assertEquals(
                "70 ms (52 ms to 1.2 s)",
                runs(1200, 52, 70).times(Duration::ofMillis).text());
    }

    @Test
    void the_median_of_two_runs_is_the_higher_value() {
        assertEquals("9 (4 to 9)", runs(9, 4).counts(run -> run).text());
    }

    @Test
    void a_range_whose_ends_look_the_same_is_left_out() {
        assertEquals("9.1 s", runs(9110, 9120, 9130).times(Duration::ofMillis).text());
    }

    @Test
    void a_loss_in_one_of_three_runs_is_shown() {
        assertEquals("716 in 1 of 3 runs", runs(0, 716, 0).total(run -> run));
        assertEquals("0", runs(0, 0, 0).total(run -> run));
        assertEquals("716", runs(716).total(run -> run));
    }

    @Test
    void runs_that_disagree_are_counted() {
        assertEquals("in 2 of 3 runs", runs(1, 0, 1).whether(run -> run > 0));
        assertEquals("yes", runs(1, 1).whether(run -> run > 0));
        assertEquals("no", runs(0, 0).whether(run -> run > 0));
    }

    @Test
    void a_measurement_whose_runs_have_all_failed_claims_nothing() {
        Runs<Integer> runs = new Runs<>(List.of(), 3);

        assertEquals("0, and **3 failed**", runs.number());
        assertEquals("", runs.counts(run -> run).text() + runs.total(run -> run) + runs.whether(run -> run > 0));
    }

    private static Runs<Integer> runs(Integer... results) {
        return new Runs<>(List.of(results), 0);
    }
}
