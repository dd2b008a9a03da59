package dev.redismaintenance.kubernetes.pod;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.redismaintenance.cluster.pod.UpdatePlan;
import dev.redismaintenance.operator.support.PodsAndSecrets;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetBuilder;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What does a StatefulSet say of how it updates its pods? */
class UpdatePlanReaderTest {
    @Test
    void without_a_word_it_replaces_all_by_itself() {
        assertEquals(Optional.of(new UpdatePlan("cache-7b4", true, 0, 0, 1)), read(new StatefulSetBuilder().withNewSpec().endSpec()
                .withNewStatus().withUpdateRevision("cache-7b4").endStatus().build()));
    }

    @Test
    void the_partition_is_read() {
        assertEquals(Optional.of(new UpdatePlan("cache-7b4", true, 2, 0, 1)), read(new StatefulSetBuilder().withNewSpec()
                .withNewUpdateStrategy().withType("RollingUpdate").withNewRollingUpdate().withPartition(2).endRollingUpdate().endUpdateStrategy().endSpec()
                .withNewStatus().withUpdateRevision("cache-7b4").endStatus().build()));
    }

    @ParameterizedTest
    @CsvSource({"1, 6, 5, 6", "10, 3, 1, 11 12", "0, 12, 9, 9 10 11", "3, 2, 0, 3 4", "1, 6, 6, ''"})
    void the_partition_counts_from_the_first_ordinal_and_pods_of_a_scale_down_are_not_updated(int first, int replicas, int partition,
            String updated) {
        UpdatePlan plan = read(new StatefulSetBuilder().withNewSpec().withReplicas(replicas).withNewOrdinals(first)
                .withNewUpdateStrategy().withNewRollingUpdate().withPartition(partition).endRollingUpdate().endUpdateStrategy().endSpec()
                .withNewStatus().withUpdateRevision("cache-7b4").endStatus().build()).orElseThrow();
        PodsAndSecrets pods = new PodsAndSecrets();
        assertEquals(updated, IntStream.range(0, 20).filter(n -> plan.concerns(pods.add("cache-" + n, "127.0.0.1", "containers: []")))
                .mapToObj(String::valueOf).collect(Collectors.joining(" ")));
    }

    @Test
    void OnDelete_leaves_it_to_others() {
        assertEquals(Optional.of(new UpdatePlan("cache-7b4", false, 0, 0, 1)), read(new StatefulSetBuilder().withNewSpec()
                .withNewUpdateStrategy().withType("OnDelete").endUpdateStrategy().endSpec().withNewStatus().withUpdateRevision("cache-7b4").endStatus().build()));
    }

    @Test
    void one_that_no_controller_has_looked_at_tells_nothing() {
        assertEquals(Optional.empty(), read(new StatefulSetBuilder().withNewSpec().endSpec().build()));
    }

    @ParameterizedTest
    @CsvSource({"Recreate, false", "SomethingNew, true"})
    void a_strategy_that_stops_all_pods_at_once_is_no_rolling_update(String type, boolean rolling) {
        StatefulSet set = new StatefulSetBuilder().withNewMetadata().endMetadata().withNewSpec().withNewUpdateStrategy().withType(type)
                .endUpdateStrategy().endSpec().withNewStatus().withUpdateRevision("v2").endStatus().build();
        assertEquals(rolling, read(set).orElseThrow().rolling());
        assertEquals(!rolling, StatefulSetFacts.of(set).recreates());
    }

    private static Optional<UpdatePlan> read(StatefulSet whole) {
        return UpdatePlanReader.read(whole);
    }
}
