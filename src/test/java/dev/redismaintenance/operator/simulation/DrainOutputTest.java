package dev.redismaintenance.operator.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.LeaseState;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.operator.simulation.world.InMemoryKubernetes;
import dev.redismaintenance.operator.simulation.world.SingleCluster;
import dev.redismaintenance.operator.support.LogTape;
import dev.redismaintenance.operator.underway.NamespaceLease;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks what a person reads during a drain: the refusals of the webhook, and the log. */
class DrainOutputTest {
    private static final Pattern JAVA_TEXT = Pattern.compile("\\w\\[(\\w+=|])|Optional[.\\[]|\\w@[0-9a-f]{6}");

    private final SingleCluster k = SingleCluster.ofThreeWorkers();

    @Test
    void two_drains_at_once_print_only_short_waits() {
        List<String> workers = List.of("worker-0", "worker-1");
        workers.forEach(k.world.pods::cordon);
        Set<String> refusals = new TreeSet<>();
        for (int i = 0; i < 40; i++) {
            workers.stream()
                    .flatMap(worker -> k.on(worker).stream())
                    .forEach(pod -> k.evict(pod).ifPresent(refusals::add));
            k.second();
        }
        assertTrue(refusals.stream().anyMatch(text -> text.contains("a failover is under way")), refusals::toString);
        assertTrue(
                refusals.stream().anyMatch(text -> text.contains("another change of its cluster goes first")),
                refusals::toString);
        for (String text : refusals) {
            assertTrue(
                    text.length() <= 200
                            && text.matches("pod cache-\\d waits because [^.]+\\. Wait, or see kubectl .+"),
                    text);
        }
    }

    @Test
    void a_drain_names_the_lease_that_keeps_its_maintenance_from_starting() throws KubernetesException {
        k.world.kubernetes.writeLease(
                InMemoryKubernetes.NAMESPACE,
                NamespaceLease.NAME,
                new LeaseState("alice", Duration.ofHours(1), "", ""));
        k.world.pods.cordon("worker-0");
        String refusal = k.insist("cache-0").orElseThrow();
        assertTrue(
                refusal.matches(
                        "pod cache-0 waits because its maintenance cannot start: .* held by alice.*delete the Lease"),
                refusal);

        String version = k.world
                .kubernetes
                .lease(InMemoryKubernetes.NAMESPACE, NamespaceLease.NAME)
                .orElseThrow()
                .version();
        k.world.kubernetes.writeLease(
                InMemoryKubernetes.NAMESPACE, NamespaceLease.NAME, new LeaseState("", Duration.ZERO, "", version));
        k.seconds(2);
        assertFalse(k.evict("cache-5").orElseThrow().contains("alice"));
    }

    @Test
    void the_log_of_a_drain_has_each_step_once() {
        k.world.pods.cordon("worker-0");
        try (LogTape log = new LogTape()) {
            assertEquals(Optional.empty(), k.insist("cache-0"));
            k.seconds(30);
            assertEquals(
                    List.of(
                            "cache: an automatic maintenance starts, because worker worker-0 is being drained",
                            "EnteringNodes: pod cache-0 (1 of 2): its maintenance starts",
                            "EnteringNodes: pod cache-4 (2 of 2): its maintenance starts",
                            "TakingSnapshot: recording roles, slots and settings in a snapshot",
                            "TakingSnapshot: recording roles, slots and settings in a snapshot",
                            "Closing: labelling pod cache-0 as in maintenance",
                            "Closing: labelling pod cache-4 as in maintenance",
                            "Closing: setting cluster-allow-replica-migration to no on cache-0",
                            "Closing: setting cluster-allow-replica-migration to no on cache-4",
                            "HandingOver: failing over the shard of cache-0 (slots 0-5460) to cache-3",
                            "InMaintenance: pod cache-0 owns no slot and every shard is served elsewhere; the worker may be serviced",
                            "InMaintenance: pod cache-4 owns no slot and every shard is served elsewhere; the worker may be serviced",
                            "InMaintenance: worker worker-0 may be serviced: 2 protected pods cache-0, cache-4 are in maintenance; it "
                                    + "is cordoned"),
                    log.shown());
        }
    }

    @Test
    void the_log_of_a_drain_an_update_and_a_slot_migration_has_no_text_of_java_objects() {
        try (LogTape log = new LogTape()) {
            k.drain("worker-0");
            k.world.pods.uncordon("worker-0");
            k.untilRestored();
            k.world.pods.template("v2");
            k.until("updated", k::updateStep);
            k.untilRestored();
            SingleCluster bare = new SingleCluster(Topology.of(3, 0, 0));
            bare.until("evicted", () -> bare.evict("cache-1").isEmpty());
            bare.untilRestored();

            assertFalse(log.with("TakingSlotsBack").isEmpty());
            assertEquals(
                    List.of(),
                    log.lines().stream().filter(JAVA_TEXT.asPredicate()).toList());
        }
    }
}
