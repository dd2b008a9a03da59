package dev.redismaintenance.tools.bench.operator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import org.junit.jupiter.api.Test;

class PartTest {
    private static final String OLD = Part.UNRELATED_HEADING + "old";
    private static final String NEW = Part.UNRELATED_HEADING + "new";

    @Test
    void a_part_replaces_its_own_text_and_keeps_the_other() {
        assertEquals("second" + OLD, Part.RESOURCES.replaced("first" + OLD, "second"));
        assertEquals("first" + NEW, Part.UNRELATED.replaced("first" + OLD, NEW));
        assertEquals("first" + NEW, Part.UNRELATED.replaced("first", NEW));
    }

    @Test
    void no_name_means_all_parts_and_an_unknown_name_is_refused() {
        assertEquals(List.of(Part.RESOURCES, Part.UNRELATED), Part.of(" "));
        assertEquals(List.of(Part.UNRELATED), Part.of("unrelated"));
        assertThrows(IllegalArgumentException.class, () -> Part.of("unrelated slots"));
    }
}
