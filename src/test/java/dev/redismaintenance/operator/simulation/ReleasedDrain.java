package dev.redismaintenance.operator.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.view.Position;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.Machine;
import dev.redismaintenance.kubernetes.pod.PodReader;
import dev.redismaintenance.memory.Flavour;
import dev.redismaintenance.memory.Timing;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.operator.drains.DrainLoop;
import dev.redismaintenance.operator.drains.DrainSettings;
import dev.redismaintenance.operator.loop.MaintenanceLoop;
import dev.redismaintenance.operator.simulation.world.InMemoryKubernetes;
import dev.redismaintenance.operator.simulation.world.World;
import dev.redismaintenance.snapshot.SnapshotMap;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The automatic maintenance of worker n1 that version 498532b stored in a real cluster, on servers in memory with the same layout. */
final class ReleasedDrain {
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
    /** The node ids and addresses of that cluster, each with its counterpart here. */
    private final Map<String, String> renamed = new TreeMap<>();

    ReleasedDrain() throws IOException {
        world.skip(Duration.between(world.clock().instant(), STORED));
        ConfigMap first = items(read("snapshots.yaml"), ConfigMap.class).get(0);
        for (Position was : SnapshotMap.placement(first).positions().values()) {
            renamed.put(was.id().value(), world.cluster.id(was.podName()).value());
            renamed.put(was.address().host(), world.cluster.ip(was.podName()));
        }
    }

    World world() {
        return world;
    }

    /** Brings the servers and Kubernetes into the stored state. */
    void putBack() throws IOException {
        world.pods.cordon(NODE);
        assertTrue(world.cluster.personFailsOver("cache-4"));
        world.cluster.tick(20);
        for (JsonNode stored : Serialization.unmarshal(read("pod-metadata.json"), JsonNode.class)) {
            putBack((ObjectNode) stored);
        }
        for (String line : read("settings.txt").lines().toList()) {
            String[] words = line.split(" ");
            for (int i = 1; i < words.length; i += 2) {
                world.cluster.personSets(words[0], words[i], words[i + 1]);
            }
        }
        items(read("snapshots.yaml"), ConfigMap.class).forEach(world.kubernetes::put);
        items(read("resources.yaml"), NodeMaintenance.class).forEach(world.kubernetes::put);
        assertRolesAsStored();
    }

    private void putBack(ObjectNode stored) {
        String machine = stored.remove("node").asText();
        ObjectMeta metadata = Serialization.unmarshal(stored.toString(), ObjectMeta.class);
        String pod = metadata.getName();
        if (!machine.equals(world.pods.machineOf(pod))) {
            world.pods.delete(pod);
            world.pods.moveTo(pod, machine);
            world.cluster.tick(20);
        }
        PodReader.read(new PodBuilder()
                        .withMetadata(metadata)
                        .withNewSpec()
                        .endSpec()
                        .build())
                .mark()
                .ifPresent(mark -> world.pods.mark(pod, mark));
    }

    private void assertRolesAsStored() throws IOException {
        Map<String, String> stored = read("cluster-nodes.txt")
                .lines()
                .map(line -> line.split(" "))
                .collect(Collectors.toMap(words -> words[0], words -> words[3]));
        for (String pod : world.topology.pods()) {
            String primary = world.cluster
                    .primaryOf(pod)
                    .map(p -> world.cluster.id(p).value())
                    .orElse("-");
            assertEquals(stored.get(world.cluster.id(pod).value()), primary, pod);
        }
    }

    /** Uncordons the worker, and lets the operator notice it. */
    void uncordon(MaintenanceLoop operator) throws KubernetesException {
        world.pods.uncordon(NODE);
        DrainSettings settings = new DrainSettings(Set.of(DrainSettings.Trigger.Cordon), Duration.ZERO);
        DrainLoop drains = new DrainLoop(world.kubernetes, operator.memory(), settings, world.clock());
        List<Machine> machines = List.of(new Machine(NODE, false, Set.of(), Optional.empty(), Set.of()));
        drains.see(machines);
        drains.reconcile(
                InMemoryKubernetes.NAMESPACE,
                new DrainLoop.Asking(Set.copyOf(world.topology.pods()), Set.of()),
                machines);
    }

    private static <T> List<T> items(String list, Class<T> kind) {
        List<T> items = new ArrayList<>();
        Serialization.unmarshal(list, JsonNode.class)
                .path("items")
                .forEach(item -> items.add(Serialization.unmarshal(item.toString(), kind)));
        return items;
    }

    private String read(String name) throws IOException {
        String text;
        try (InputStream file = ReleasedDrain.class.getResourceAsStream("/released/498532b-automatic-" + name)) {
            text = new String(file.readAllBytes(), StandardCharsets.UTF_8);
        }
        for (Map.Entry<String, String> entry : renamed.entrySet()) {
            text = text.replace(entry.getKey(), entry.getValue());
        }
        // the slot ranges of that cluster end one slot later
        return text.replace("5461-10922", "5461-10921").replace("10923-16383", "10922-16383");
    }
}
