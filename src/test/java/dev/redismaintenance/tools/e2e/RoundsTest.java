package dev.redismaintenance.tools.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RoundsTest {
    @Test
    void the_contenders_take_turns_and_every_second_round_is_reversed() {
        StringBuilder order = new StringBuilder();

        Map<String, Runs<Integer>> runs = Rounds.measure(
                List.of("b", "a", "c"),
                3,
                name -> Optional.of(order.append(name).length()));

        assertEquals("baccabbac", order.toString());
        assertEquals(List.of("b", "a", "c"), List.copyOf(runs.keySet()));
        assertEquals(List.of(1, 6, 7), runs.get("b").finished());
    }

    @Test
    void a_failed_run_is_counted_and_does_not_stop_the_later_runs() {
        List<Optional<Integer>> results = new ArrayList<>(List.of(Optional.of(1), Optional.empty(), Optional.of(3)));

        assertEquals(
                Map.of("a", new Runs<>(List.of(1, 3), 1)), Rounds.measure(List.of("a"), 3, _ -> results.removeFirst()));
    }
}
