package dev.redismaintenance.tier;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SeedsTest {
    private final Seeds seeds = Seeds.from(100, 40, 7L);

    @Test
    void each_tier_takes_its_share_and_every_seed_that_once_failed() {
        assertEquals(List.of(7L, 100L), seeds.selected(Tier.SHORT, name -> null));
        assertEquals(List.of(100L, 101L), new Seeds(100, 40, List.of(), 2).selected(Tier.SHORT, name -> null));
        assertEquals(List.of(7L, 100L, 101L, 102L, 103L), seeds.selected(Tier.LONG, name -> null));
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
        AssertionError failure = assertThrows(AssertionError.class, () -> seeds.forAll(seed -> fail("case " + seed)));
        assertTrue(failure.getMessage().matches("-Dproperties.seed=(\\d+): case \\1"), failure::getMessage);
    }

    @Test
    void a_failure_does_not_hide_the_later_ones() {
        Seeds three = new Seeds(1, 3, List.of(), 3);
        assertEquals(
                2,
                assertThrows(AssertionError.class, () -> three.forAll(seed -> fail()))
                        .getSuppressed()
                        .length);
    }

    @Test
    void a_property_that_no_case_reaches_fails() {
        assertThrows(AssertionError.class, () -> Seeds.from(0, 6000).forAllReaching(0.2, seed -> false));
    }
}
