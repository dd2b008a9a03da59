package dev.redismaintenance.tools.bench.operator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import org.junit.jupiter.api.Test;

class BenchPartTest {
    private static final String OLD = BenchPart.UNRELATED_HEADING + "old";
    private static final String NEW = BenchPart.UNRELATED_HEADING + "new";

    @Test
    void a_part_replaces_its_own_text_and_keeps_the_other() {
        assertEquals("second" + OLD, BenchPart.RESOURCES.replaced("first" + OLD, "second"));
        assertEquals("first" + NEW, BenchPart.UNRELATED.replaced("first" + OLD, NEW));
        assertEquals("first" + NEW, BenchPart.UNRELATED.replaced("first", NEW));
    }

    @Test
    void the_part_of_the_webhook_comes_last_and_outlasts_the_others() {
        String webhook = BenchPart.WEBHOOK_HEADING + "answers";
        assertEquals(
                "first" + OLD + webhook,
                BenchPart.WEBHOOK.replaced("first" + OLD + BenchPart.WEBHOOK_HEADING, webhook));
        assertEquals("first" + NEW + webhook, BenchPart.UNRELATED.replaced("first" + OLD + webhook, NEW));
        assertEquals("second" + webhook, BenchPart.RESOURCES.replaced("first" + webhook, "second"));
    }

    @Test
    void no_name_means_all_parts_and_an_unknown_name_is_refused() {
        assertEquals(List.of(BenchPart.RESOURCES, BenchPart.UNRELATED, BenchPart.WEBHOOK), BenchPart.of(" "));
        assertEquals(List.of(BenchPart.UNRELATED), BenchPart.of("unrelated"));
        assertThrows(IllegalArgumentException.class, () -> BenchPart.of("unrelated slots"));
    }
}
