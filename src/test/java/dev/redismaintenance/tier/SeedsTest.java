package dev.redismaintenance.tier;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SeedsTest {
    private final Seeds seeds = Seeds.from(100, 40, 7L);

    @Test
    void the_short_tier_takes_a_twentieth_and_every_seed_that_once_failed() {
        assertEquals(List.of(7L, 100L, 101L), seeds.selected(Tier.SHORT, name -> null));
        assertEquals(41, seeds.selected(Tier.ALL, name -> null).size());
    }

    @Test
    void one_seed_or_another_start_can_be_chosen() {
        assertEquals(List.of(5L), seeds.selected(Tier.ALL, Map.of("properties.seed", "5")::get));
        assertEquals(
                List.of(7L, 500L),
                seeds.selected(Tier.ALL, Map.of("properties.first", "500", "properties.cases", "1")::get));
    }

    @Test
    void a_failure_names_its_seed() {
        AssertionError failure = assertThrows(AssertionError.class, () -> seeds.forAll(seed -> assertTrue(seed != 7)));
        assertTrue(failure.getMessage().contains("-Dproperties.seed=7"), failure::getMessage);
    }

    @Test
    void a_property_that_no_case_reaches_fails() {
        assertThrows(AssertionError.class, () -> Seeds.from(0, 2000).forAllReaching(0.2, seed -> false));
    }
}
