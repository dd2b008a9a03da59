package dev.redismaintenance.tools.bench.operator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.tools.bench.Bar;
import dev.redismaintenance.tools.bench.operator.KubernetesCluster.Maintenance;
import dev.redismaintenance.tools.bench.operator.ScaleFindings.Round;
import dev.redismaintenance.tools.bench.operator.ScaleFindings.Setup;
import dev.redismaintenance.tools.bench.operator.ScaleFindings.Start;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class ScaleFindingsTest {
    @Test
    void each_bar_holds_at_its_bound_and_is_missed_beyond_it() {
        assertEquals(
                List.of(true, true, true),
                findings(90, 3, 200).bars(new MemoryLimit(300)).stream()
                        .map(Bar::held)
                        .toList());
        assertEquals(
                List.of(false, false, false),
                findings(91, 3.1, 201).bars(new MemoryLimit(300)).stream()
                        .map(Bar::held)
                        .toList());
    }

    @Test
    void the_heap_for_the_largest_cluster_is_extrapolated_from_two_starts() {
        String page = ScalePage.text(findings(30, 2, 200));
        assertTrue(page.contains("150,000 pods would need 45 MiB of heap"), page);
    }

    /** One round is an outlier, which the median leaves out. */
    private static ScaleFindings findings(double ready, double secondsBeside, long peak) {
        return new ScaleFindings(
                new Setup("an image", "an API server", 10_000, 5_000, Duration.ZERO),
                start(0, 3, 25),
                start(3_000, 6, 30.3),
                start(30_000, ready, 33),
                start(35_000, ready, 34),
                List.of(round(secondsBeside), round(60), round(secondsBeside)),
                peak,
                peak);
    }

    private static Start start(int pods, double ready, double heap) {
        return new Start(pods, 3, ready, ready, 1, 0, heap, 100, 1);
    }

    private static Round round(double secondsBeside) {
        return new Round(new Maintenance(2, 1, 1), new Maintenance(secondsBeside, 1, 1), 10, 1);
    }
}
