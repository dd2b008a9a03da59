package dev.redismaintenance.tools.bench.operator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.tools.bench.Bar;
import dev.redismaintenance.tools.bench.operator.Requests.Request;
import dev.redismaintenance.tools.bench.operator.WorkerFindings.Run;
import dev.redismaintenance.tools.bench.operator.WorkerMaintenance.Cost;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class WorkerFindingsTest {
    @Test
    void each_bar_holds_at_its_bound_and_is_missed_beyond_it() {
        assertEquals(
                List.of(true, true),
                findings(750, 200, OptionalLong.empty()).bars().stream()
                        .map(Bar::held)
                        .toList());
        assertEquals(
                List.of(false, false),
                findings(751, 201, OptionalLong.empty()).bars().stream()
                        .map(Bar::held)
                        .toList());
    }

    @Test
    void the_page_says_whether_a_cgroup_enforced_the_limit() {
        String enforced = WorkerPage.text(findings(750, 200, OptionalLong.of(180)));
        assertTrue(enforced.contains("limit of 300 MiB. It was charged at most 180 MiB"), enforced);
        String told = WorkerPage.text(findings(750, 200, OptionalLong.empty()));
        assertTrue(told.contains("No cgroup enforced it"), told);
    }

    private static WorkerFindings findings(int requestsOfLarge, long peakOfMany, OptionalLong charged) {
        return new WorkerFindings(
                run(WorkerLayout.SMALL, 100, 100, charged),
                run(new WorkerLayout(1, 120, 10), requestsOfLarge, 100, charged),
                run(new WorkerLayout(20, 6, 1), 5000, peakOfMany, charged),
                new MemoryLimit(300),
                Duration.ZERO);
    }

    private static Run run(WorkerLayout layout, int requests, long peak, OptionalLong charged) {
        Requests all =
                new Requests(Collections.nCopies(requests, new Request(Instant.EPOCH, "get", "pods", "cache", "")));
        return new Run(new Cost(layout, 1, 2, all, 3), peak, charged, 1, "a jar", "an API server");
    }
}
