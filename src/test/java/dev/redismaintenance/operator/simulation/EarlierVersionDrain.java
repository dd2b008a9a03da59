package dev.redismaintenance.operator.simulation;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.WorkerDrainState;
import dev.redismaintenance.memory.Flavour;
import dev.redismaintenance.memory.Timing;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.operator.drains.AutomaticMaintenanceReconciler;
import dev.redismaintenance.operator.drains.DrainSettings;
import dev.redismaintenance.operator.loop.MaintenanceLoop;
import dev.redismaintenance.operator.simulation.world.InMemoryKubernetes;
import dev.redismaintenance.operator.simulation.world.World;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Recreates the automatic maintenance of worker n1 that version 498532b stored in a real cluster. The simulated cluster
 * has the same layout as that real cluster.
 */
final class EarlierVersionDrain {
    static final String NODE = "n1";

    private static final Instant STORED = Instant.parse("2026-12-25T04:55:00Z");

    private final World world = new World(
            new Topology(
                    List.of(
                            List.of("cache-0", "cache-4"),
                            List.of("cache-1", "cache-3"),
                            List.of("cache-2", "cache-5")),
                    List.of(),
                    Map.of(
                            "cache-0", NODE, "cache-5", NODE, "cache-1", "n2", "cache-4", "n2", "cache-2", "n3",
                            "cache-3", "n3"),
                    Map.of()),
            Flavour.VALKEY_9,
            Timing.PROMPT);
    private final EarlierVersionFiles files;

    EarlierVersionDrain() throws IOException {
        files = new EarlierVersionFiles(world, "498532b-automatic", STORED);
    }

    World world() {
        return world;
    }

    /**
     * Sets the simulated servers, pods and resources to the state that the files recorded in the middle of a real
     * drain.
     */
    void putBack() throws IOException {
        world.pods.cordon(NODE);
        assertTrue(world.cluster.personFailsOver("cache-4"));
        world.cluster.tick(20);
        for (JsonNode stored : files.pods()) {
            String worker = ((ObjectNode) stored).remove("node").asText();
            files.putBackPod(stored, worker);
        }
        for (String line : files.read("settings.txt").lines().toList()) {
            String[] words = line.split(" ");
            for (int i = 1; i < words.length; i += 2) {
                world.cluster.personSets(words[0], words[i], words[i + 1]);
            }
        }
        files.putBackObjects();
    }

    /** Uncordons the worker, and lets the operator notice it. */
    void uncordon(MaintenanceLoop operator) throws KubernetesException {
        world.pods.uncordon(NODE);
        DrainSettings settings =
                new DrainSettings(Set.of(DrainSettings.Trigger.Cordon), Duration.ZERO, Optional.empty());
        AutomaticMaintenanceReconciler drains =
                new AutomaticMaintenanceReconciler(world.kubernetes, operator.memory(), settings, world.clock());
        List<WorkerDrainState> machines =
                List.of(new WorkerDrainState(NODE, false, Set.of(), Optional.empty(), Set.of()));
        drains.see(machines);
        drains.reconcile(
                InMemoryKubernetes.NAMESPACE,
                new AutomaticMaintenanceReconciler.Asking(Set.copyOf(world.topology.pods()), Set.of()),
                machines);
    }
}
