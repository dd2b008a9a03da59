package dev.redismaintenance.tools.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class FailedCallsTest {
    private static final String OPEN =
            "apiserver_admission_webhook_fail_open_count{name=\"%s\",type=\"validating\"} %s\n";
    private static final String REJECTED =
            "apiserver_admission_webhook_rejection_count{error_type=\"%s\",name=\"%s\",operation=\"%s\",type=\"validating\"} %s\n";
    private static final String FIRST = "disruptions.redis-maintenance.dev";
    private static final String HELD = "held.redis-maintenance.dev";

    @Test
    void calls_that_failed_open_and_closed_are_summed() {
        String metrics = "# TYPE apiserver_admission_webhook_fail_open_count counter\n"
                + OPEN.formatted(FIRST, "3")
                + REJECTED.formatted("calling_webhook_error", HELD, "CREATE", "4")
                + REJECTED.formatted("calling_webhook_error", HELD, "DELETE", "1e+06");
        assertEquals(new FailedCalls(3, 1_000_004), FailedCalls.parse(metrics));
    }

    @Test
    void a_refusal_is_no_failed_call() {
        assertEquals(
                0,
                FailedCalls.parse(REJECTED.formatted("no_error", FIRST, "CREATE", "120"))
                        .total());
    }

    @Test
    void the_webhooks_of_other_software_do_not_count() {
        assertEquals(
                0, FailedCalls.parse(OPEN.formatted("policy.example.com", "7")).total());
    }

    @Test
    void earlier_failures_are_subtracted() {
        assertEquals(new FailedCalls(2, 3), new FailedCalls(3, 7).since(new FailedCalls(1, 4)));
    }
}
