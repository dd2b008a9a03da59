package dev.redismaintenance.operator.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.redismaintenance.cluster.SlotRanges;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GivenSlotsTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a view that lags behind a migration       | 0-49 |       | 0-39 | 0-99 |
            the same after the migration has ended    | 0-49 | 50-99 | 0-49 | 0-99 |
            a source that learns of the end last      | 0-99 | 50-99 | 0-99 | 0-49 |
            a promotion                               |      |       | 0-99 | 0-99 | 0-99
            slots that are back before the next look  | 0-99 | 50-99 | 0-99 | 0-99 | 50-99
            """)
    void a_node_was_given_slots_only_if_it_claims_them_again(
            String what, String before, String away, String claimed, String inView, String given) {
        assertEquals(
                slots(given),
                RevertedChangeCounter.given(slots(before), slots(away), slots(claimed), slots(inView)),
                what);
    }

    private static SlotRanges slots(String text) {
        return text == null ? SlotRanges.NONE : SlotRanges.parse(text);
    }
}
