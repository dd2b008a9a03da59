package dev.redismaintenance.tools.bench.operator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.tools.bench.Bar;
import dev.redismaintenance.tools.bench.operator.Findings.Load;
import dev.redismaintenance.tools.bench.operator.Findings.Start;
import dev.redismaintenance.tools.bench.operator.PlanCost.Figures;
import dev.redismaintenance.tools.bench.operator.Requests.Request;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class FindingsTest {
    private static final Request READ = new Request(Instant.EPOCH, "list", "pods", "a", "");
    private static final Request WRITE = new Request(Instant.EPOCH, "patch", "pods", "a", "");

    @Test
    void the_peak_of_memory_must_leave_a_third_of_the_limit_free() {
        assertEquals(List.of("held", "MISSED"), List.of(memory(200), memory(201)));
    }

    private static String memory(long peak) {
        return told(new Findings(List.of(load(100, peak, List.of(READ)))), "memory");
    }

    @Test
    void one_write_is_too_many() {
        assertEquals("held", told(new Findings(List.of(load(1, 1, List.of(READ, READ)))), "writes"));
        assertEquals("MISSED", told(new Findings(List.of(load(1, 1, List.of(READ, WRITE)))), "writes"));
    }

    @Test
    void what_was_not_measured_is_missed() {
        List<Bar> bars = new Findings(List.of()).bars(new MemoryLimit(300));
        assertTrue(!bars.isEmpty() && bars.stream().noneMatch(Bar::held), bars::toString);
    }

    @Test
    void the_figures_of_another_process_are_read_as_they_are_written() {
        Figures figures = new Figures(12.5, 1.25, 3, 30, 0.5);
        assertEquals(figures, Figures.parse(figures.line()));
    }

    private static String told(Findings findings, String what) {
        return findings.bars(new MemoryLimit(300)).stream().map(Bar::toString)
                .filter(line -> line.contains(what)).findFirst().orElseThrow().split(" ")[0];
    }

    private static Load load(int resources, long peak, List<Request> requests) {
        return new Load(resources, "some", List.of(), List.of(new Start(1, 1, 1)), List.of(1L), peak, 1, 20, 30,
                new Requests(requests), 0.5);
    }

    @Test
    void numbers_of_resources_that_cannot_be_measured_are_refused_before_anything_is_started() {
        assertEquals(List.of(1, 100), OperatorBench.resources(" 1  100 "));
        assertEquals(List.of(1, 100, 1000), OperatorBench.resources("1 100 1000"));
        for (String wrong : List.of("", "100", "1 10", "1 1000", "1,100")) {
            String told = assertThrows(IllegalArgumentException.class, () -> OperatorBench.resources(wrong)).getMessage();
            assertTrue(told.contains("\"1 100\""), told);
        }
    }
}
