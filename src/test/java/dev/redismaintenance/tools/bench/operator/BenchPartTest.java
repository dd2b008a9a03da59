package dev.redismaintenance.tools.bench.operator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

class BenchPartTest {
    @Test
    void a_part_replaces_its_own_result_and_section_and_keeps_the_others() {
        String webhook = BenchPart.WEBHOOK.replaced("", "Quick.", "answers\n");
        String old = BenchPart.UNRELATED.replaced(webhook, "Old.", "\n### Start\nold\n");
        assertEquals(
                BenchPart.UNRELATED.replaced(webhook, "New.", "new\n"),
                BenchPart.UNRELATED.replaced(old, "New.", "new\n"));
        assertEquals(old, BenchPart.WEBHOOK.replaced(old, "Quick.", "answers\n"));
    }

    @Test
    void the_page_opens_with_the_results_in_the_order_of_the_parts() {
        String page = BenchPart.RESOURCES.replaced(
                BenchPart.WEBHOOK.replaced("", "Quick.", "answers\n"), "Small.", "memory\n");
        assertEquals(
                List.of(
                        "- **[Many maintenances](#many-maintenances).** Small.",
                        "- **[The webhook](#the-webhook).** Quick."),
                page.lines().skip(2).limit(2).toList());
        assertTrue(page.endsWith("\n## Many maintenances\nmemory\n\n## The webhook\nanswers\n"), page);
    }

    @Test
    void no_name_means_all_parts_and_an_unknown_name_is_refused() {
        assertEquals(List.of(BenchPart.values()), BenchPart.of(" "));
        assertEquals(List.of(BenchPart.UNRELATED), BenchPart.of("unrelated"));
        assertThrows(IllegalArgumentException.class, () -> BenchPart.of("unrelated slots"));
    }
}
