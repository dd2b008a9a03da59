package dev.redismaintenance.tools.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class SoakEventTest {
    @Test
    void the_same_seed_gives_the_same_events() {
        assertEquals(SoakEvent.sequence(7, 20), SoakEvent.sequence(7, 20));
        assertNotEquals(SoakEvent.sequence(7, 20), SoakEvent.sequence(8, 20));
    }

    @Test
    void a_shorter_run_is_the_beginning_of_a_longer_one() {
        assertEquals(SoakEvent.sequence(7, 20).subList(0, 4), SoakEvent.sequence(7, 4));
    }

    @Test
    void the_first_three_seeds_have_every_kind_of_event() {
        Set<SoakEvent.Kind> kinds = LongStream.rangeClosed(1, 3)
                .boxed()
                .flatMap(seed -> SoakEvent.sequence(seed, 20).stream())
                .map(SoakEvent::kind)
                .collect(Collectors.toSet());
        assertEquals(EnumSet.allOf(SoakEvent.Kind.class), kinds);
    }

    @Test
    void a_worker_is_uncordoned_before_the_next_drain() {
        List<SoakEvent> events = SoakEvent.sequence(1, 1000).stream()
                .filter(event -> event.kind().cordons() || event.kind() == SoakEvent.Kind.UNCORDON)
                .toList();
        assertTrue(events.size() > 100);
        for (int i = 0; i + 1 < events.size(); i += 2) {
            assertTrue(events.get(i).kind().cordons());
            assertEquals(SoakEvent.Kind.UNCORDON, events.get(i + 1).kind());
            assertEquals(events.get(i).target(), events.get(i + 1).target());
        }
    }

    @Test
    void an_operator_pod_is_frozen_during_the_evictions_of_two_different_pods() {
        assertEquals(
                Set.of(true),
                SoakEvent.sequence(1, 1000).stream()
                        .filter(event -> event.kind() == SoakEvent.Kind.FROZEN_OPERATOR)
                        .map(event -> event.target() != event.other())
                        .collect(Collectors.toSet()));
    }
}
