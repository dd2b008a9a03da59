package dev.redismaintenance.operator.scenario.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.node.Setting;
import dev.redismaintenance.ground.Placement;
import dev.redismaintenance.ground.RedisCluster;
import dev.redismaintenance.ground.ToolCache;
import dev.redismaintenance.operator.support.Ground;
import dev.redismaintenance.operator.support.Maintenances;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.tools.demo.OperatorProcess;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the packaged operator beside the operator of an earlier commit, as during an upgrade or a rollback. */
class SideBySideIT {
    private static final String WORKER = "worker-2";
    /**
     * A commit of this operator that sets {@code cluster-replica-no-failover yes} on a server in maintenance. Later
     * versions do not.
     */
    private static final String BANS_PROMOTION = "498532b";

    enum Version {
        EARLIER,
        CURRENT,
        BOTH;

        List<Version> each() {
            return this == BOTH ? List.of(EARLIER, CURRENT) : List.of(this);
        }
    }

    private final Map<Version, OperatorProcess> operators = new EnumMap<>(Version.class);

    @AfterEach
    void killOperators() {
        operators.values().forEach(OperatorProcess::close);
    }

    @ParameterizedTest(name = "{0}: {1} begins, both run, {2} ends")
    @CsvSource({
        "498532b, EARLIER, CURRENT",
        "498532b, CURRENT, EARLIER",
        "498532b, BOTH, BOTH",
        "e41ebef5, EARLIER, CURRENT",
        "76956e47, EARLIER, CURRENT",
        "76956e47, CURRENT, EARLIER",
        "ba9cb2e7, EARLIER, CURRENT",
        "ba9cb2e7, CURRENT, EARLIER",
        "ba9cb2e7, BOTH, BOTH"
    })
    void a_maintenance_leaves_no_setting_label_or_snapshot_behind(String commit, Version begins, Version ends)
            throws Exception {
        Path earlier = ToolCache.directory().resolve(Path.of("earlier-operators", commit, "quarkus-run.jar"));
        assumeTrue(
                Files.isRegularFile(earlier),
                "the operator of commit " + commit + " is missing: make earlier-operators builds it");
        assumeTrue(OperatorProcess.available(), "the packaged operator is missing: mvn package builds it");
        try (Ground ground = new Ground();
                RedisCluster cluster = RedisCluster.on(ground.client, ground.kubelet)
                        .namespace(ground.namespace)
                        .primaries(3)
                        .replicasPerPrimary(1)
                        .layout("worker-1", WORKER, "worker-3", "worker-3", "worker-1", WORKER)
                        .create()) {
            Maintenances maintenances = new Maintenances(ground.client, ground.namespace);
            Placement placement = cluster.placement();
            Set<String> before = traces(ground, cluster);

            start(begins, ground, earlier);
            maintenances.on(WORKER, null, spec -> spec.setNodeName(WORKER));
            maintenances.awaitReady(WORKER, Reason.InMaintenance);
            start(Version.BOTH, ground, earlier);
            maintenances.edit(WORKER, spec -> spec.setReason("both versions run"));
            if (commit.equals(BANS_PROMOTION)) {
                awaitBan();
            }
            maintenances.awaitReady(WORKER, Reason.InMaintenance);
            endAllExcept(ends.each());
            maintenances.delete(WORKER);
            maintenances.awaitGone(WORKER);
            endAllExcept(List.of());

            Set<String> after = traces(ground, cluster);
            assertEquals(
                    List.of(),
                    after.stream().filter(line -> !before.contains(line)).toList(),
                    "left behind");
            assertEquals(
                    List.of(),
                    before.stream().filter(line -> !after.contains(line)).toList(),
                    "removed");
            assertEquals(placement, cluster.placement());
        }
    }

    /** Starts each of the given operator versions that is not running yet. */
    private void start(Version which, Ground ground, Path earlier) throws IOException, InterruptedException {
        Map<String, String> environment = Map.of("QUARKUS_OPERATOR_SDK_NAMESPACES", ground.namespace);
        String kubeconfig = ground.api.kubeconfig();
        for (Version version : which.each()) {
            if (!operators.containsKey(version)) {
                operators.put(
                        version,
                        version == Version.EARLIER
                                ? OperatorProcess.start(earlier, kubeconfig, environment)
                                : OperatorProcess.start(kubeconfig, environment));
            }
        }
        for (OperatorProcess operator : operators.values()) {
            assertTrue(operator.awaitStarted(), Files.readString(operator.log()));
        }
    }

    /**
     * Waits until the earlier version logs that it has forbidden the node's promotion. The test reads the log, because
     * the setting may be restored before the test sees it. The log text of a published version cannot change any more.
     */
    private void awaitBan() {
        Path log = operators.get(Version.EARLIER).log();
        Awaitility.await("a step of the earlier version")
                .atMost(Duration.ofMinutes(2))
                .until(() -> Files.readString(log).contains("setting " + Setting.REPLICA_NO_FAILOVER + " to yes"));
    }

    private void endAllExcept(List<Version> staying) throws InterruptedException {
        for (Version version : Version.BOTH.each()) {
            assertTrue(staying.contains(version) || operators.get(version).end(), version + " does not end");
        }
    }

    /** Returns a line for each setting, label, annotation and object that a maintenance could leave behind. */
    private static Set<String> traces(Ground ground, RedisCluster cluster) {
        Set<String> lines = new TreeSet<>();
        cluster.pods()
                .forEach(pod -> cluster.settings(pod, "*")
                        .forEach((name, value) -> lines.add(pod + " has " + name + " " + value)));
        List<HasMetadata> objects = new ArrayList<>(
                ground.client.pods().inNamespace(ground.namespace).list().getItems());
        objects.addAll(ground.client
                .configMaps()
                .inNamespace(ground.namespace)
                .withLabel("redis-maintenance.dev/snapshot")
                .list()
                .getItems());
        objects.addAll(ground.client
                .resources(NodeMaintenance.class)
                .inNamespace(ground.namespace)
                .list()
                .getItems());
        Node worker = ground.client.nodes().withName(WORKER).get();
        objects.add(worker);
        objects.forEach(object ->
                lines.add(object.getKind() + " " + object.getMetadata().getName() + " "
                        + new TreeMap<>(object.getMetadata().getLabels()) + " "
                        + new TreeMap<>(object.getMetadata().getAnnotations())));
        lines.add(
                WORKER + " is cordoned: " + Boolean.TRUE.equals(worker.getSpec().getUnschedulable()));
        return lines;
    }
}
