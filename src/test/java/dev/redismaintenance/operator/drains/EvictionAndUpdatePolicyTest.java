package dev.redismaintenance.operator.drains;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.cluster.pod.DisruptionApproval;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.pod.ScaleDown;
import dev.redismaintenance.kubernetes.ProtectedPods;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.operator.simulation.world.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Before the webhook lets a pod in maintenance stop, it asks the Redis servers once more whether that is safe. This
 * class tests the webhook's answers when that check is slow or fails.
 */
class EvictionAndUpdatePolicyTest {

    private static final String POD = "cache-3";
    private static final Duration PATIENCE = Duration.ofMillis(200);

    private final World world = new World(Topology.of(3, 1, 0));
    private final List<Runnable> queued = new ArrayList<>();
    private final AtomicInteger checks = new AtomicInteger();

    private final ProtectedPods pods = new ProtectedPods() {
        @Override
        public Optional<PodFacts> find(String namespace, String name) {
            return world.pods.find(name);
        }

        @Override
        public boolean expects(String namespace, String name) {
            return false;
        }

        @Override
        public boolean isKept(String namespace, PodFacts pod) {
            return true;
        }

        @Override
        public Optional<ScaleDown> scaleDown(String namespace, String pod) {
            return Optional.empty();
        }

        @Override
        public Optional<String> whyNotDrainable(String namespace, PodFacts pod) {
            return Optional.empty();
        }

        @Override
        public boolean isLeaving(String kubernetesNode) {
            return false;
        }
    };

    private EvictionAndUpdatePolicy protection(Executor executor, EvictionAndUpdatePolicy.Confirmation check) {
        return new EvictionAndUpdatePolicy(
                pods,
                world.kubernetes,
                world.operator().memory(),
                new StopRequestRecorder(world.kubernetes, pods::isLeaving, Runnable::run, world.clock()),
                check,
                new AdmissionCheckRunner(executor, world.clock()),
                world.clock());
    }

    private EvictionAndUpdatePolicy withChecksOf(int seconds) {
        world.pods.template("v1");
        world.pods.release(POD);
        return protection(Runnable::run, (namespace, pod, kind, deadline) -> {
            checks.incrementAndGet();
            world.skip(Duration.ofSeconds(seconds));
            return Optional.empty();
        });
    }

    private EvictionAndUpdatePolicy withQueuedChecks() {
        world.pods.release(POD);
        return protection(queued::add, (namespace, pod, kind, deadline) -> {
            checks.incrementAndGet();
            return Optional.empty();
        });
    }

    private static Optional<String> ask(EvictionAndUpdatePolicy protection, Disruption.Kind kind) {
        return protection
                .answer(new Disruption("cache", POD, Optional.empty(), kind, false, false), PATIENCE)
                .join()
                .refusal();
    }

    private DisruptionApproval approval() {
        return world.pods.find(POD).orElseThrow().leave();
    }

    @Test
    void a_check_that_does_not_end_in_time_is_a_refusal() {
        world.pods.release(POD);
        assertTrue(ask(
                        protection(queued::add, (namespace, pod, kind, deadline) -> Optional.empty()),
                        Disruption.Kind.EVICTION)
                .isPresent());
        assertEquals(1, queued.size());
    }

    @Test
    void an_error_of_the_check_is_a_refusal_and_no_failed_call() {
        world.pods.release(POD);
        EvictionAndUpdatePolicy broken = protection(Runnable::run, (namespace, pod, kind, deadline) -> {
            throw new IllegalStateException("a fault that the test wants");
        });
        assertTrue(ask(broken, Disruption.Kind.EVICTION).isPresent());
    }

    @Test
    void a_late_confirmation_lets_no_pod_go_that_was_promoted_since() {
        world.pods.release(POD);
        EvictionAndUpdatePolicy protection = protection(Runnable::run, (namespace, pod, kind, deadline) -> {
            if (checks.getAndIncrement() > 0) {
                return Optional.of("it is a primary");
            }
            world.skip(Duration.ofSeconds(3));
            return Optional.empty();
        });

        assertTrue(ask(protection, Disruption.Kind.EVICTION).isPresent());
        assertTrue(ask(protection, Disruption.Kind.EVICTION).isPresent());
        assertEquals(2, checks.get());
        assertEquals(Optional.empty(), approval().admitted());
    }

    @Test
    void the_calls_of_both_webhooks_share_a_check_and_the_next_attempt_has_its_own() {
        EvictionAndUpdatePolicy protection = withQueuedChecks();
        Disruption eviction = new Disruption("cache", POD, Optional.empty(), Disruption.Kind.EVICTION, false, false);

        for (int attempt = 1; attempt <= 2; attempt++) {
            var first = protection.answer(eviction, Duration.ofMinutes(1));
            var second = protection.answer(eviction, Duration.ofMinutes(1));
            queued.forEach(Runnable::run);
            queued.clear();

            assertEquals(Optional.empty(), first.join().refusal().or(second.join()::refusal));
            assertEquals(attempt, checks.get());
        }
    }

    @Test
    void a_check_whose_call_has_been_refused_meanwhile_asks_no_server() {
        ask(withQueuedChecks(), Disruption.Kind.EVICTION);
        queued.get(0).run();

        assertEquals(0, checks.get());
    }

    @ParameterizedTest
    @CsvSource({"0, false", "3, true"})
    void a_late_result_wakes_the_statefulset_controller(int takes, boolean wakes) {
        ask(withChecksOf(takes), Disruption.Kind.CONTROLLER_DELETION);
        assertEquals(wakes, approval().request().isPresent());
    }

    @Test
    void a_label_that_is_withdrawn_during_the_check_lets_no_pod_go() {
        world.pods.release(POD);
        EvictionAndUpdatePolicy protection = protection(Runnable::run, (namespace, pod, kind, deadline) -> {
            world.pods.label(POD, false);
            return Optional.empty();
        });
        assertTrue(ask(protection, Disruption.Kind.EVICTION).isPresent());
    }

    @Test
    void a_call_that_only_checks_holds_a_pod_and_records_no_request() {
        Disruption eviction =
                new Disruption("cache", "cache-1", Optional.empty(), Disruption.Kind.EVICTION, false, false);

        assertTrue(withChecksOf(0)
                .answer(eviction.asCheckOnly(), PATIENCE)
                .join()
                .refusal()
                .isPresent());
        assertEquals(0, world.kubernetes.writes());

        assertTrue(withChecksOf(0).answer(eviction, PATIENCE).join().refusal().isPresent());
        assertEquals(1, world.kubernetes.writes());
    }

    @Test
    void a_dry_run_of_a_released_pod_passes_and_writes_nothing() {
        Disruption dryRun = new Disruption("cache", POD, Optional.empty(), Disruption.Kind.EVICTION, true, false);
        assertEquals(
                Optional.empty(),
                withChecksOf(0).answer(dryRun, PATIENCE).join().refusal());
        assertEquals(0, world.kubernetes.writes());
    }
}
