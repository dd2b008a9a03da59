package dev.redismaintenance.tools.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class WorkloadResultTest {
    private static final List<String> LINES = List.of(
            "500 write error before the run",
            "1000 write ok 0",
            "a line of the library",
            "1200 write error timeout",
            "3500 write ok 2",
            "3600 script ok 0",
            "6000 write ok 3");

    private static WorkloadResult until(long millis, String workload) {
        return WorkloadResult.of(LINES, workload, Instant.ofEpochMilli(900), Instant.ofEpochMilli(millis));
    }

    @Test
    void errors_and_the_longest_gap_count_only_within_the_run() {
        assertEquals("2.5 s, 1 failed", until(7000, "write").text());
        assertEquals(List.of("0", "2", "3"), WorkloadResult.acknowledged(LINES));
    }

    @Test
    void a_workload_without_a_recent_success_has_stopped() {
        assertEquals("**stopped**", until(7000, "script").text());
        assertEquals("**stopped**", until(7000, "message").text());
    }

    @Test
    void node_redis_may_reject_one_write_at_each_of_the_two_handovers() {
        assertEquals(0, violationsOfNodeRedis(2));
        assertEquals(1, violationsOfNodeRedis(3));
    }

    private static int violationsOfNodeRedis(long errors) {
        Map<String, WorkloadResult> writes = Map.of("write", new WorkloadResult(errors, Duration.ZERO, true));
        ClientResult.Program program = new ClientResult.Program("node-redis 6.4.0", true, writes, 0);
        return new ClientResult(ClientCase.HANDOVER, List.of(program), Optional.empty())
                .violations()
                .size();
    }

    @Test
    void a_failed_write_is_a_violation_only_with_the_operator_and_the_recommended_settings() {
        Map<String, WorkloadResult> failed = Map.of("write", until(7000, "write"));
        List<ClientResult.Program> programs = List.of(
                new ClientResult.Program("a", false, failed, 0), new ClientResult.Program("a", true, failed, 0));

        assertEquals(
                1,
                new ClientResult(ClientCase.HANDOVER, programs, Optional.empty())
                        .violations()
                        .size());
        assertEquals(List.of(), new ClientResult(ClientCase.DELETION, programs, Optional.empty()).violations());
    }
}
