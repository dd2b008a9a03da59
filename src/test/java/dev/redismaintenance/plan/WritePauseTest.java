package dev.redismaintenance.plan;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.redismaintenance.cluster.node.Setting;
import dev.redismaintenance.memory.Flavour;
import dev.redismaintenance.memory.Timing;
import dev.redismaintenance.memory.Topology;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests for how long a Redis source pauses writes while the target of an atomic migration takes over. */
class WritePauseTest {
    private static final List<String> PODS = List.of("cache-0", "cache-1", "cache-2");

    private final Story story = Story.of(Topology.of(3, 0, 0), Flavour.REDIS_8, Timing.PROMPT, "cache-1");

    private List<String> pauses() {
        return PODS.stream()
                .map(pod -> story.cluster().setting(pod, Setting.WRITE_PAUSE))
                .toList();
    }

    @ParameterizedTest
    @CsvSource({"10000, 15000, 30001", "10000, 5000, 10000", "60000, 60000, 60000"})
    void the_pause_of_each_source_outlasts_the_detection_of_a_frozen_target_and_is_restored(
            String own, String nodeTimeout, String during) {
        for (String pod : PODS) {
            story.cluster().configure(pod, Setting.WRITE_PAUSE, own);
            story.cluster().configure(pod, Setting.NODE_TIMEOUT, nodeTimeout);
        }

        story.stopsBefore(Step.MoveSlots.class);
        assertEquals(List.of(own, during, own), pauses());

        story.enters().off().stopsBefore(Step.MoveSlots.class);
        assertEquals(List.of(during, during, during), pauses());

        story.leaves();
        assertEquals(List.of(own, own, own), pauses());
    }
}
