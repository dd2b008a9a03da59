package dev.redismaintenance.chart;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.kubernetes.ExtraMetadata;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CreatedObjectsTest {
    @Test
    void the_operator_reads_any_text_back_from_a_variable_in_which_nothing_can_be_expanded() {
        String note = "für ${HOME} and $(HOME), $$ \"quoted\" \\ a=b\nnext line \ud83d\ude00";
        ExtraMetadata wanted = new ExtraMetadata(Map.of("cost", "47", "empty", ""), Map.of("example.com/note", note));
        String values = Serialization.asJson(
                Map.of("createdObjects", Map.of("labels", wanted.labels(), "annotations", wanted.annotations())));

        Map<String, String> environment = Chart.only(Deployment.class, Chart.objects("cache", values))
                .orElseThrow()
                .getSpec()
                .getTemplate()
                .getSpec()
                .getContainers()
                .get(0)
                .getEnv()
                .stream()
                .filter(variable -> variable.getValue() != null)
                .collect(Collectors.toMap(EnvVar::getName, EnvVar::getValue));

        String annotations = environment.get("REDIS_MAINTENANCE_CREATED_ANNOTATIONS");
        assertTrue(annotations.matches("[ -~&&[^$]]+"), annotations);
        assertEquals(
                wanted,
                ExtraMetadata.parse(
                        Optional.of(environment.get("REDIS_MAINTENANCE_CREATED_LABELS")), Optional.of(annotations)));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "labels: { cost: 47 } | at '/createdObjects/labels/cost': got number, want string",
                "labels: { team: two words } | at '/createdObjects/labels/team': 'two words' does not match pattern",
                "annotations: { two words: a } | invalid propertyName 'two words'",
                "labels: { redis-maintenance.dev/snapshot: a } | redis-maintenance.dev/snapshot has the prefix of the operator's own keys",
                "annotations: { redis-maintenance.dev/moves: a } | redis-maintenance.dev/moves has the prefix of the operator's own keys"
            })
    void helm_refuses_what_would_keep_the_operator_from_starting(String values, String problem) {
        Exception e = assertThrows(
                IllegalStateException.class, () -> Chart.objects("cache", "createdObjects: { " + values + " }"));

        assertTrue(e.getMessage().contains(problem), e.getMessage());
    }
}
