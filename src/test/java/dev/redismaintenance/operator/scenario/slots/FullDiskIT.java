package dev.redismaintenance.operator.scenario.slots;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.ground.OwnNetwork;
import dev.redismaintenance.ground.Program;
import dev.redismaintenance.operator.support.Scene;
import dev.redismaintenance.plan.Reason;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisDataException;

/**
 * Tests maintenances of the primary cache-0 while its disk is full. The operator hands over to a replica if there is
 * one. Otherwise it leaves the server untouched, and reports the full disk.
 */
class FullDiskIT {
    private static final String KEY = "{06S}full";

    private Path disk;
    private Scene scene;

    @BeforeEach
    void mount() throws Exception {
        List<String> lacking = OwnNetwork.lacking();
        Assumptions.assumeTrue(lacking.isEmpty(), () -> "a file system cannot be mounted without " + lacking);
        disk = Files.createTempDirectory("redis-maintenance-disk-");
        Program.run("", List.of("mount", "-t", "tmpfs", "-o", "size=24m", "tmpfs", disk.toString()));
    }

    @AfterEach
    void stop() throws Exception {
        try {
            if (scene != null) {
                scene.close();
            }
        } finally {
            if (disk != null) {
                Program.run("", List.of("umount", "--lazy", disk.toString()));
                Files.delete(disk);
            }
        }
    }

    private void start(int replicas) {
        scene = new Scene(
                "redis:8.0",
                spec -> spec.replicasPerPrimary(replicas)
                        .args("--appendonly", "yes")
                        .pods(this::withDisk));
    }

    private Pod withDisk(Pod pod) {
        if (pod.getMetadata().getName().equals("cache-0")) {
            List<String> args = pod.getSpec().getContainers().get(0).getArgs();
            args.addAll(List.of("--dir", disk.toString()));
        }
        return pod;
    }

    /** Fills the disk, and waits until cache-0 refuses writes. {@code KEY} is in slot 0, which cache-0 owns. */
    private void fill() throws IOException {
        try (OutputStream file = Files.newOutputStream(disk.resolve("filler"))) {
            byte[] block = new byte[4096];
            while (true) {
                file.write(block);
            }
        } catch (IOException full) {
            assertTrue(full.getMessage().contains("No space left"), full::getMessage);
        }
        scene.awaitThat("writes are refused", () -> {
            try (Jedis jedis = scene.cluster.jedis("cache-0")) {
                jedis.set(KEY, "x".repeat(10_000));
                return false;
            } catch (JedisDataException e) {
                return e.getMessage().startsWith("MISCONF");
            }
        });
    }

    @Test
    void with_a_replica_it_hands_over_first() throws Exception {
        start(1);
        fill();
        scene.maintenances.on("patch", "cache-0");
        scene.maintenances.awaitReady("patch", Reason.InMaintenance);
        assertTrue(scene.servesSlots("cache-3"));
        Files.delete(disk.resolve("filler"));
        scene.awaitThat("it runs again", () -> scene.cluster.isReady("cache-0"));
        scene.maintenances.delete("patch");
        scene.maintenances.awaitGone("patch");
        assertTrue(scene.servesSlots("cache-0"));
    }

    @Test
    void without_one_it_is_not_touched_and_the_disk_is_named() throws Exception {
        start(0);
        fill();
        long pid = scene.ground.kubelet.pid(scene.ground.namespace + "/cache-0").orElseThrow();
        scene.maintenances.on("patch", "cache-0");
        scene.maintenances.awaitStalled("patch", Reason.DiskFull);
        String why = scene.maintenances
                .condition("patch", ConditionType.Ready)
                .orElseThrow()
                .getMessage();
        assertTrue(why.contains("cannot write to the disk of pod cache-0 (aof_last_write_status:err)"), why);
        scene.awaitLooks();
        assertEquals(
                pid,
                scene.ground.kubelet.pid(scene.ground.namespace + "/cache-0").orElseThrow());
        assertFalse(scene.closed("cache-0"));
    }
}
