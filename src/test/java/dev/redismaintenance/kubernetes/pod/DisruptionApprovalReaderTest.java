package dev.redismaintenance.kubernetes.pod;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.cluster.pod.DisruptionApproval;
import dev.redismaintenance.kubernetes.ApiCalls;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DisruptionApprovalReaderTest {

    private static final String OWN = ApiCalls.FIELD_MANAGER;

    private static String manager(String name, String map, String key) {
        return "{manager: %s, fieldsV1: {'f:metadata': {'f:%s': {'f:%s': {}}}}}".formatted(name, map, key);
    }

    @ParameterizedTest
    @CsvSource({
        "operator, operator, MAINTENANCE",
        "kubectl, operator, OVERRIDE",
        "kubectl, kubectl, MAINTENANCE",
        "operator, , UNNEEDED",
        "kubectl, , OVERRIDE"
    })
    void the_label_is_an_override_only_if_the_api_server_shows_that_someone_else_has_set_it(
            String labelBy, String markBy, DisruptionApproval.Label expected) {
        String label = manager(labelBy.equals("operator") ? OWN : labelBy, "labels", MarkText.DRAINABLE);
        String yaml = markBy == null
                ? "labels: {%s: 'true'}\nmanagedFields: [%s]".formatted(MarkText.DRAINABLE, label)
                : "labels: {%s: 'true', %s: 'true'}\nmanagedFields: [%s, %s]"
                        .formatted(
                                MarkText.DRAINABLE,
                                MarkText.LABEL,
                                label,
                                manager(markBy.equals("operator") ? OWN : markBy, "annotations", MarkText.ANNOTATION));

        assertEquals(
                expected,
                DisruptionApprovalReader.read(Serialization.unmarshal(yaml, ObjectMeta.class))
                        .label());
    }

    @ParameterizedTest
    @ValueSource(strings = {"true", "while-unready"})
    void the_annotation_of_any_version_shows_that_the_label_is_the_operators(String value) {
        ObjectMeta pod = new ObjectMetaBuilder()
                .addToLabels(MarkText.DRAINABLE, "true")
                .addToAnnotations(MarkText.UNNEEDED, value)
                .build();
        assertTrue(DisruptionApprovalReader.read(pod).unneeded());
    }

    @Test
    void a_garbled_admission_is_long_over() {
        DisruptionApproval read = DisruptionApprovalReader.read(new ObjectMetaBuilder()
                .addToAnnotations(MarkText.ADMITTED, "soon")
                .build());
        assertTrue(read.admitted().isPresent());
        assertFalse(read.mayBeEvicted(Instant.parse("2026-01-01T00:00:00Z")));
    }
}
