package dev.redismaintenance.tools.bench.operator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.tools.bench.Bar;
import dev.redismaintenance.tools.bench.operator.PlanCost.Figures;
import dev.redismaintenance.tools.bench.operator.PlanCost.Question;
import dev.redismaintenance.tools.bench.operator.PlannerFindings.Size;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PlannerFindingsTest {
    @Test
    void a_planner_may_grow_as_fast_as_the_answers_but_no_faster() {
        assertEquals(
                List.of(true),
                findings(32).bars().stream().map(Bar::held).distinct().toList());
        assertEquals(
                List.of(false),
                findings(33).bars().stream().map(Bar::held).distinct().toList());
    }

    @Test
    void the_times_stand_beside_the_size_of_the_answers() {
        String page = findings(8).text();
        assertTrue(page.contains("| **the answers, lines** | 62,500 | 1,000,000 | 16.0 |\n"), page);
        assertTrue(page.contains("| dry run of a handover, ms | 2.0 | 8.0 | 4.0 |\n"), page);
    }

    private static PlannerFindings findings(double millisOfLarge) {
        return new PlannerFindings(size(250, 2), size(1000, millisOfLarge), Duration.ZERO);
    }

    private static Size size(int nodes, double millis) {
        return new Size(
                nodes,
                120L * nodes * nodes,
                Stream.of(Question.values())
                        .collect(Collectors.toMap(
                                question -> question, question -> new Figures(100, millis, 50, 30, 1))));
    }
}
