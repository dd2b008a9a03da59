package dev.redismaintenance.operator.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.view.Placement;
import dev.redismaintenance.cluster.view.Position;
import dev.redismaintenance.kubernetes.pod.PodReader;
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
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Loads the objects that an earlier version of the operator stored in a real cluster. This class replaces their node
 * IDs and addresses with those of a simulated cluster that has the same layout.
 */
final class EarlierVersionFiles {
    private final World world;
    private final String prefix;
    private final Map<String, String> renamed = new TreeMap<>();

    /** Advances the world's clock to the time when the files were stored. */
    EarlierVersionFiles(World world, String prefix, Instant stored) throws IOException {
        this.world = world;
        this.prefix = prefix;
        world.skip(Duration.between(world.clock().instant(), stored));
        Placement first = SnapshotMap.placement(snapshots().get(0));
        for (Position was : first.positions().values()) {
            rename(was.id().value(), world.cluster.id(was.podName()).value());
            rename(was.address().host(), world.cluster.ip(was.podName()));
        }
    }

    void rename(String stored, String here) {
        renamed.put(stored, here);
    }

    List<ConfigMap> snapshots() throws IOException {
        return items("snapshots.yaml", ConfigMap.class);
    }

    List<NodeMaintenance> resources() throws IOException {
        return items("resources.yaml", NodeMaintenance.class);
    }

    /**
     * Recreates a pod's state from its recorded metadata: moves the pod to the given worker, and marks it as in
     * maintenance if the metadata says so.
     */
    void putBackPod(JsonNode stored, String worker) {
        ObjectMeta metadata = Serialization.unmarshal(stored.toString(), ObjectMeta.class);
        String pod = metadata.getName();
        if (!worker.equals(world.pods.machineOf(pod))) {
            world.pods.moveTo(pod, worker);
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

    JsonNode pods() throws IOException {
        return Serialization.unmarshal(read("pod-metadata.json"), JsonNode.class);
    }

    /**
     * Creates the recorded snapshot ConfigMaps and NodeMaintenances. Fails unless each simulated server already has the
     * role that it had in the recording.
     */
    void putBackObjects() throws IOException {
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
        snapshots().forEach(world.kubernetes::put);
        resources().forEach(world.kubernetes::put);
    }

    private <T> List<T> items(String name, Class<T> kind) throws IOException {
        List<T> items = new ArrayList<>();
        Serialization.unmarshal(read(name), JsonNode.class)
                .path("items")
                .forEach(item -> items.add(Serialization.unmarshal(item.toString(), kind)));
        return items;
    }

    String read(String name) throws IOException {
        String text;
        try (InputStream file = EarlierVersionFiles.class.getResourceAsStream("/released/" + prefix + "-" + name)) {
            text = new String(file.readAllBytes(), StandardCharsets.UTF_8);
        }
        for (Map.Entry<String, String> entry : renamed.entrySet()) {
            text = text.replace(entry.getKey(), entry.getValue());
        }
        // In the real cluster that the files come from, the slot ranges end one slot later than in the simulation.
        return text.replace("5461-10922", "5461-10921").replace("10923-16383", "10922-16383");
    }
}
