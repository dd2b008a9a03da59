package dev.redismaintenance.tools.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class CostReportTest {
    private final Map<CostCase, Runs<CostResult>> cases = new EnumMap<>(CostCase.class);
    private final CostReport report = new CostReport(cases);

    @Test
    void the_default_cases_need_no_earlier_version() {
        assertTrue(
                CostCase.withBaselines(List.of(CostCase.byDefault())).stream().noneMatch(CostCase::earlier));
    }

    @Test
    void the_case_with_a_cpu_limit_is_always_measured_beside_the_case_without() {
        assertEquals(
                List.of(CostCase.PRESENT, CostCase.PRESENT_LIMITED),
                CostCase.withBaselines(List.of(CostCase.PRESENT_LIMITED)));
    }

    @Test
    void the_ratios_to_the_earlier_version_and_to_no_limit_are_reported_and_do_not_fail() {
        put(CostCase.PRESENT, run(10, 168, 0), run(12, 168, 0), run(30, 168, 0));
        put(CostCase.EARLIER, run(17, 133, 0));
        put(CostCase.PRESENT_LIMITED, run(54, 168, 0));

        assertEquals(List.of(), report.violations());
        assertTrue(
                report.line(CostCase.PRESENT).endsWith("| 1.0 times the CPU time of the earlier version |"),
                report.table());
        assertTrue(
                report.line(CostCase.PRESENT_LIMITED).endsWith("| 4.5 times the drain without a limit |"),
                report.table());
    }

    @Test
    void twice_the_measured_writes_are_a_regression() {
        put(CostCase.PRESENT, run(10, 341, 0));

        assertEquals(List.of("PRESENT: the median is 341 writes, and the limit is 340"), report.violations());
    }

    @Test
    void a_loss_in_one_run_of_three_fails() {
        put(CostCase.PRESENT_LOOP, run(60, 224, 0), run(60, 224, 1), run(60, 224, 0));

        assertEquals(List.of("PRESENT_LOOP: data is lost"), report.violations());
    }

    private void put(CostCase costCase, CostResult... runs) {
        cases.put(costCase, new Runs<>(List.of(runs), 0));
    }

    private static CostResult run(int drainSeconds, int writes, long lost) {
        OperatorCost cost = new OperatorCost(Duration.ofSeconds(22), 6, writes, 0);
        return new CostResult(Duration.ofSeconds(drainSeconds), Duration.ofSeconds(16), lost, 0, true, cost);
    }
}
