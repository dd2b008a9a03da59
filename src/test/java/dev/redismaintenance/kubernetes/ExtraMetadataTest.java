package dev.redismaintenance.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ExtraMetadataTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "{team: caches, example.com/cost: \"47\"}",
                "{\"team\":\"caches\",\"example.com/cost\":\"47\"}",
                "team: caches\nexample.com/cost: '47'\n"
            })
    void a_map_is_read_from_yaml_or_json(String text) {
        Map<String, String> expected = Map.of("team", "caches", "example.com/cost", "47");

        assertEquals(new ExtraMetadata(expected, expected), ExtraMetadata.parse(Optional.of(text), Optional.of(text)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"{}", " "})
    void an_empty_setting_adds_nothing(String text) {
        assertEquals(ExtraMetadata.NONE, ExtraMetadata.parse(Optional.of(text), Optional.empty()));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "team=caches | this is not a map in YAML or JSON. Write it as {team: caches",
                "[team] | this is not a map",
                "{team: caches | this is not a map",
                "{team: a, team: b} | Duplicate field 'team'",
                "{cost: 47} | the value of cost is not a string",
                "{team: } | the value of team is not a string",
                "{team: two words} | the value of team is not valid for a label",
                "{two words: a} | 'two words' is not a valid key",
                "{Example.com/team: a} | is not a valid key",
                "{a/b/c: a} | is not a valid key",
                "{redis-maintenance.dev/automatic: 'true'} | has the prefix of the operator's own keys"
            })
    void bad_labels_are_refused_with_the_name_of_the_variable(String text, String problem) {
        String message = assertThrows(
                        IllegalArgumentException.class, () -> ExtraMetadata.parse(Optional.of(text), Optional.empty()))
                .getMessage();

        assertTrue(message.startsWith("REDIS_MAINTENANCE_CREATED_LABELS: ") && message.contains(problem), message);
    }

    @Test
    void annotations_leave_the_operator_its_keys_and_room_for_its_notes() {
        for (Map<String, String> annotations :
                List.of(Map.of("redis-maintenance.dev/loans", ""), Map.of("note", "x".repeat(70_000)))) {
            String message = assertThrows(
                            IllegalArgumentException.class, () -> new ExtraMetadata(Map.of(), annotations))
                    .getMessage();

            assertTrue(message.startsWith("REDIS_MAINTENANCE_CREATED_ANNOTATIONS: "), message);
        }
    }
}
