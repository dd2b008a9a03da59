package dev.redismaintenance.operator.protection;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.redismaintenance.kubernetes.pod.PodReader;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ChartAndOperatorWarningsTest {
    @ParameterizedTest
    @CsvSource({"REDIS_NODES, true", "REDIS_PORT_NUMBER, false"})
    void only_pods_that_wait_for_the_names_of_all_others_get_a_warning_about_pending_pods(
            String variable, boolean warned) {
        Pod pod = new PodBuilder()
                .withNewMetadata()
                .withName("cache-0")
                .withNamespace("cache")
                .withUid("uid")
                .endMetadata()
                .withNewSpec()
                .addNewContainer()
                .withName("redis")
                .withImage("bitnami/redis-cluster:8.0")
                .withEnv(new EnvVar(variable, "cache-0.cache-headless cache-1.cache-headless", null))
                .endContainer()
                .endSpec()
                .build();

        assertEquals(
                warned,
                ChartAndOperatorWarnings.ofDrains(List.of(PodReader.read(pod))).isPresent());
    }
}
