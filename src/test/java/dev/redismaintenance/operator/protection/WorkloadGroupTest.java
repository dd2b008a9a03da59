package dev.redismaintenance.operator.protection;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.kubernetes.OptedInWorkload;
import dev.redismaintenance.kubernetes.pod.PodReader;
import dev.redismaintenance.plan.Situation;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WorkloadGroupTest {
    private static final ClusterView UNREAD = Situation.NOTHING_SEEN.view();

    private static OptedInWorkload workload(String name, Optional<String> annotatedUid, PodFacts... pods) {
        return new OptedInWorkload(name, annotatedUid, false, Optional.empty(), List.of(pods));
    }

    private static WorkloadGroup group(String... names) {
        return new WorkloadGroup(
                Optional.empty(),
                Stream.of(names).map(name -> workload(name, Optional.empty())).toList());
    }

    @Test
    void a_pod_with_the_annotation_ignore_gets_no_login_unless_its_workload_has_opted_in() {
        PodFacts ignored = PodReader.read(new PodBuilder()
                .withNewMetadata()
                .withName("single-0")
                .addToAnnotations(PodReader.IGNORE, "true")
                .endMetadata()
                .withNewSpec()
                .addNewContainer()
                .withName("server")
                .endContainer()
                .endSpec()
                .build());

        assertEquals(
                List.of(),
                new WorkloadGroup(Optional.empty(), List.of(workload("single", Optional.empty(), ignored))).seeds());
        assertEquals(
                List.of(ignored),
                new WorkloadGroup(Optional.empty(), List.of(workload("single", Optional.of("uid"), ignored))).seeds());
    }

    @ParameterizedTest
    @CsvSource({
        "cache, other, cache",
        "cache-follower cache-leader, other, cache",
        "cache-follower cache-leader, cache, cache-follower",
        "cache-1-0 cache-1-1 cache-10-0, other, cache",
        "east west, other, east"
    })
    void a_report_is_named_after_what_its_workloads_have_in_common_unless_that_is_taken(
            String own, String other, String expected) {
        WorkloadGroup group = group(own.split(" "));

        assertEquals(expected, group.freeName(UNREAD, List.of(group, group(other))));
    }
}
