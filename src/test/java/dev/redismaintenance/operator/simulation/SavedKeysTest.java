package dev.redismaintenance.operator.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.node.Setting;
import dev.redismaintenance.memory.CallCounter;
import dev.redismaintenance.memory.Flavour;
import dev.redismaintenance.memory.InMemoryCluster;
import dev.redismaintenance.memory.Timing;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.operator.simulation.world.Activities;
import dev.redismaintenance.operator.simulation.world.ProtectionReports;
import dev.redismaintenance.operator.simulation.world.SimulatedNamespace;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that moved keys are on a disk before a pod is released or a maintenance ends. The servers have only RDB files. */
class SavedKeysTest {
    private static final String NAME = "patch";
    private static final String SOURCE = "cache-0";
    private static final List<String> TARGETS = List.of("cache-1", "cache-2");

    private final SimulatedNamespace namespace =
            new SimulatedNamespace(List.of(Topology.of(3, 0, 0)), Flavour.VALKEY_9, Timing.PROMPT);
    private final InMemoryCluster servers = namespace.cluster("cache").servers;

    SavedKeysTest() {
        namespace.pods.known().forEach(pod -> servers.configure(pod, Setting.SAVE, "3600 1"));
    }

    private void begin() {
        namespace.kubernetes.apply(NAME, SOURCE, spec -> {});
    }

    private void awaitRelease() {
        namespace.within(300, "the release", () -> namespace.isReleased(NAME));
    }

    private void awaitEnd() {
        namespace.within(300, "the end", () -> namespace.kubernetes.names().isEmpty());
    }

    private void awaitRefusal(String cause) {
        namespace.within(120, "the refusal", () -> namespace.world.ready(NAME).equals("False KeysNotSaved"));
        assertTrue(namespace.world.message(NAME).contains(cause), namespace::toString);
    }

    private void assertSaved(List<String> pods) {
        pods.forEach(pod -> assertEquals(servers.slots(pod), servers.savedSlots(pod), pod));
    }

    private long saves(String pod) {
        return servers.calls().stream()
                .filter(call -> call.what().equals("save") && call.host().equals(servers.ip(pod)))
                .count();
    }

    @Test
    void the_targets_save_once_before_the_source_does_and_before_the_release() {
        begin();
        namespace.within(120, "the save of the source", () -> saves(SOURCE) > 0);
        assertSaved(TARGETS);
        assertFalse(namespace.isReleased(NAME));

        awaitRelease();
        namespace.operators.kill(0);
        namespace.seconds(30);

        assertTrue(namespace.isReleased(NAME));
        namespace.pods.known().forEach(pod -> assertEquals(1, saves(pod), pod));
    }

    static IntStream callsOfOneProcess() {
        return IntStream.iterate(20, calls -> calls < 500, calls -> calls + 17);
    }

    @ParameterizedTest
    @MethodSource("callsOfOneProcess")
    void no_save_is_missed_if_the_operator_is_killed(int calls) {
        AtomicInteger lives = new AtomicInteger();
        namespace.lives(() -> new CallCounter(lives.incrementAndGet() <= 8 ? calls : 0));
        namespace.operators.kill(0);
        begin();
        awaitRelease();
        assertSaved(TARGETS);

        namespace.kubernetes.delete(NAME);
        awaitEnd();
        assertSaved(List.of(SOURCE));
    }

    @Test
    void a_save_that_began_before_the_last_keys_arrived_does_not_count() {
        servers.onCall(call -> {
            if (call.what().equals("migrate")) {
                TARGETS.forEach(servers::personSaves);
            }
        });
        begin();
        awaitRelease();
        assertSaved(TARGETS);
    }

    @Test
    void a_failed_save_holds_the_maintenance_until_a_person_has_saved() {
        servers.savesFail("cache-1", true);
        begin();
        awaitRefusal("cache-1, because its save has failed");
        namespace.operators.kill(0);
        namespace.seconds(100);
        awaitRefusal("run BGSAVE on it");
        assertEquals(1, saves("cache-1"));
        assertEquals(0, saves(SOURCE));

        servers.savesFail("cache-1", false);
        servers.personSaves("cache-1");
        awaitRelease();
        assertSaved(TARGETS);
    }

    @Test
    void a_drain_is_held_while_the_operator_may_not_save_and_passes_after_a_save_point() {
        servers.deny("cache-1", "bgsave");
        namespace.start(new Activities(namespace).drain("worker-0"));
        namespace.seconds(200);
        assertEquals(SlotRanges.NONE, servers.slots(SOURCE));
        String refusal = namespace.takeRefusals().getOrDefault(SOURCE, "not held");
        assertTrue(refusal.contains("KeysNotSaved"), refusal);

        servers.personSaves("cache-1");
        namespace.within(60, "the eviction", () -> namespace.wasEvicted(SOURCE));
        assertSaved(TARGETS);
    }

    private String awaitDrainable(ProtectionReports reports, String verdict) {
        namespace.within(
                200, verdict, () -> reports.verdict("cache", "Drainable").startsWith(verdict));
        return reports.condition("cache", "Drainable").message();
    }

    @Test
    void the_verdict_foresees_a_target_that_the_operator_may_not_ask_to_save() {
        servers.deny("cache-1", "bgsave");
        ProtectionReports reports = new ProtectionReports(namespace).monitor(true);

        String message = awaitDrainable(reports, "False KeysNotSaved");

        assertTrue(message.contains("cache-1") && message.contains("+bgsave"), message);
        servers.allowAll("cache-1");
        awaitDrainable(reports, "True");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_dry_run_foresees_a_target_that_the_operator_may_not_ask_to_save(boolean ofWorker) {
        servers.deny("cache-1", "bgsave");
        namespace.kubernetes.apply(NAME, ofWorker ? null : SOURCE, spec -> {
            spec.setNodeName(ofWorker ? "worker-0" : null);
            spec.setDryRun(true);
        });

        awaitRefusal("+bgsave");
        assertEquals(List.of(), servers.changes());

        servers.allowAll("cache-1");
        namespace.within(120, "the plan", () -> namespace.world.ready(NAME).equals("False Planned"));
    }

    @Test
    void the_verdict_foresees_a_target_that_has_room_for_a_fork_only_until_the_keys_arrive() {
        servers.memory("cache-1", 64 << 20, 0);
        namespace.pods.memoryLimit("cache-1", 112 << 20);

        String message = awaitDrainable(new ProtectionReports(namespace).monitor(true), "False KeysNotSaved");

        assertTrue(message.contains("container memory limit"), message);
    }

    @Test
    void the_verdict_ignores_a_target_that_cannot_save_if_the_keys_were_on_no_volume() {
        namespace.pods.known().forEach(namespace.pods::withoutVolume);
        servers.deny("cache-1", "bgsave");

        String message = awaitDrainable(new ProtectionReports(namespace).monitor(true), "True");

        assertFalse(message.contains("+bgsave"), message);
    }

    @Test
    void a_second_maintenance_of_the_pod_waits_for_the_same_save() {
        servers.deny("cache-1", "bgsave");
        begin();
        awaitRefusal("+bgsave");
        namespace.kubernetes.apply("second", SOURCE, spec -> {});
        namespace.seconds(20);
        namespace.kubernetes.delete(NAME);
        namespace.seconds(30);
        assertEquals("False KeysNotSaved", namespace.world.ready("second"));

        servers.personSaves("cache-1");
        namespace.within(60, "the release", () -> namespace.isReleased("second"));
    }

    @Test
    void a_maintenance_ends_without_the_save_of_the_returned_keys_only_if_a_person_says_so() {
        begin();
        awaitRelease();
        servers.savesFail(SOURCE, true);
        namespace.kubernetes.delete(NAME);
        awaitRefusal("cache-0, because its save has failed");

        namespace.kubernetes.change(NAME, spec -> spec.setSkipShardsRestore(true));
        awaitEnd();
        assertFalse(servers.slots(SOURCE).isEmpty());
    }

    @Test
    void a_source_that_cannot_save_holds_nothing() {
        servers.deny(SOURCE, "bgsave");
        begin();
        awaitRelease();
        assertSaved(TARGETS);
    }

    @Test
    void a_target_that_cannot_save_holds_nothing_if_the_keys_were_on_no_volume() {
        namespace.pods.known().forEach(namespace.pods::withoutVolume);
        servers.deny("cache-1", "bgsave");
        servers.savesFail("cache-2", true);
        begin();
        awaitRelease();
        assertEquals(1, saves("cache-2"));
    }

    @Test
    void servers_with_an_append_only_file_are_not_asked_to_save() {
        namespace.pods.known().forEach(pod -> servers.configure(pod, Setting.APPEND_ONLY, "yes"));
        begin();
        awaitRelease();
        namespace.pods.known().forEach(pod -> assertEquals(0, saves(pod), pod));
    }
}
