package dev.redismaintenance.operator.scenario.matrix;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ComparisonTest {
    private static final Cell FROZEN_TARGET = Cell.parse("ready slots target frozen running aof 1 3 redis:8.0 1");
    private static final Outcome UNHARMED = new Outcome(Set.of(), Set.of(), List.of(), List.of(), true, true);
    private static final String VOTERS =
            "Only 2 of 3 primaries vote: if one of them fails, no replica is promoted, so its slots are gone";

    @Test
    void a_key_that_the_control_has_kept_makes_a_cell_worse_even_if_the_control_loses_more() {
        assertEquals("**worse**: keys", verdict(losingKeys("a"), losingKeys("b", "c"), true, Set.of()));
        assertEquals("not worse", verdict(losingKeys("b"), losingKeys("b", "c"), true, Set.of()));
    }

    @Test
    void last_writes_count_only_if_the_control_has_no_failover() {
        Outcome losing = new Outcome(Set.of(), Set.of(), List.of(), List.of("list"), true, true);

        assertEquals("not worse", verdict(losing, UNHARMED, true, Set.of()));
        assertEquals("**worse**: last-writes", verdict(losing, UNHARMED, false, Set.of()));
    }

    @Test
    void an_older_write_counts_whatever_last_writes_the_control_has_lost() {
        Outcome control = new Outcome(Set.of(), Set.of(), List.of(), List.of("list", "list"), true, true);

        assertEquals(
                "**worse**: writes",
                verdict(
                        new Outcome(Set.of(), Set.of(), List.of("list"), List.of(), true, true),
                        control,
                        true,
                        Set.of()));
    }

    @Test
    void a_cost_excuses_only_the_harm_that_it_names() {
        Set<AnnouncedRisk> voters = Set.of(AnnouncedRisk.FEWER_VOTERS);

        assertEquals(
                "announced: fewer-voters",
                verdict(new Outcome(Set.of(), Set.of(), List.of(), List.of(), false, true), UNHARMED, true, voters));
        assertEquals(
                "**worse**: down-after",
                verdict(new Outcome(Set.of(), Set.of(), List.of(), List.of(), false, false), UNHARMED, true, voters));
        assertEquals("**worse**: keys", verdict(losingKeys("a"), UNHARMED, true, Set.of(AnnouncedRisk.values())));
    }

    @Test
    void an_unknown_move_excuses_keys_that_appear_again_but_none_that_are_gone() {
        Cell cell = Cell.parse("key-by-key slots source back-with-data stopped aof 1 3 redis:7.0 1");
        Outcome hidden = new Outcome(Set.of("a"), Set.of(), List.of(), List.of(), true, true);

        assertEquals(Set.of(Outcome.Harm.HIDDEN_KEYS), hidden.worseThan(UNHARMED, true));
        assertTrue(AnnouncedRisk.MOVE_UNKNOWN.excuses(Outcome.Harm.HIDDEN_KEYS, cell, UNHARMED));
        assertFalse(AnnouncedRisk.MOVE_UNKNOWN.excuses(Outcome.Harm.KEYS, cell, UNHARMED));
    }

    @Test
    void a_cost_must_be_in_the_dry_run_and_in_the_status() {
        AnnouncedRisk.Exposure voter = new AnnouncedRisk.Exposure("cache-0", true, true, false);

        assertEquals(Set.of(AnnouncedRisk.FEWER_VOTERS), AnnouncedRisk.namedIn(List.of(VOTERS, VOTERS), voter));
        assertEquals(Set.of(), AnnouncedRisk.namedIn(List.of("", VOTERS), voter));
    }

    @Test
    void a_cost_must_name_the_victim_and_apply_at_that_moment() {
        List<String> said =
                List.of("While the worker is down, cache-10 has no replica: if it fails, its slots are unavailable");

        assertEquals(
                Set.of(AnnouncedRisk.NO_REPLICA),
                AnnouncedRisk.namedIn(said, new AnnouncedRisk.Exposure("cache-10", true, true, true)));
        assertEquals(Set.of(), AnnouncedRisk.namedIn(said, new AnnouncedRisk.Exposure("cache-1", true, true, true)));
        assertEquals(Set.of(), AnnouncedRisk.namedIn(said, new AnnouncedRisk.Exposure("cache-10", true, true, false)));
    }

    @Test
    void a_maintenance_that_does_not_end_by_itself_fails_its_cell() {
        assertFalse(compare(UNHARMED, UNHARMED, true, Set.of(), Optional.of("WaitingForReplica"))
                .passes());
    }

    @Test
    void a_refused_return_passes_only_if_it_was_announced() {
        Control same = new Control(FROZEN_TARGET.setup(), FROZEN_TARGET.failure(), List.of(), Optional.empty());
        for (AnnouncedRisk cost : AnnouncedRisk.values()) {
            CellRun.Result refused = new CellRun.Result(UNHARMED, same, Set.of(cost), Optional.empty(), true);
            assertEquals(
                    cost == AnnouncedRisk.NO_ROOM_TO_RETURN
                            ? "announced: no-room-to-return"
                            : "**worse**: return-refused",
                    new Comparison(FROZEN_TARGET, refused, new Control.Result(UNHARMED, false)).verdict());
        }
    }

    private static Outcome losingKeys(String... keys) {
        return new Outcome(Set.of(keys), Set.of(keys), List.of(), List.of(), true, true);
    }

    private static String verdict(
            Outcome maintained, Outcome control, boolean failsOver, Set<AnnouncedRisk> announced) {
        return compare(maintained, control, failsOver, announced, Optional.empty())
                .verdict();
    }

    private static Comparison compare(
            Outcome maintained,
            Outcome control,
            boolean failsOver,
            Set<AnnouncedRisk> announced,
            Optional<String> unfinished) {
        Control same = new Control(FROZEN_TARGET.setup(), FROZEN_TARGET.failure(), List.of(), Optional.empty());
        return new Comparison(
                FROZEN_TARGET,
                new CellRun.Result(maintained, same, announced, unfinished, false),
                new Control.Result(control, failsOver));
    }
}
