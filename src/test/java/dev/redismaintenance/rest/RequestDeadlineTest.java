package dev.redismaintenance.rest;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.vertx.core.Vertx;
import java.lang.reflect.Proxy;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RequestDeadlineTest {
    private final Set<Object> timers = new HashSet<>();
    private long lastTimer;

    /**
     * After a request, only a caller that has not logged in gets a timer that closes its connection. This must hold in
     * both orders of events, because a Vert.x worker thread can send the answer before the event loop reports the end
     * of the request.
     */
    @ParameterizedTest
    @CsvSource({"true, false, 0", "true, true, 0", "false, false, 1", "false, true, 1"})
    void only_a_caller_that_has_logged_in_may_stay_idle_whichever_thread_reports_first(
            boolean loggedIn, boolean answeredFirst, int running) {
        RequestDeadline deadline = new RequestDeadline(vertxThatNotesTimers(), null);
        deadline.start();

        if (answeredFirst) {
            deadline.answered(loggedIn);
            deadline.received();
        } else {
            deadline.received();
            deadline.answered(loggedIn);
        }

        assertEquals(running, timers.size());
    }

    private Vertx vertxThatNotesTimers() {
        return (Vertx) Proxy.newProxyInstance(
                Vertx.class.getClassLoader(), new Class<?>[] {Vertx.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("cancelTimer")) {
                        return timers.remove(arguments[0]);
                    }
                    assertEquals("setTimer", method.getName());
                    timers.add(++lastTimer);
                    return lastTimer;
                });
    }
}
