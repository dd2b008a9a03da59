package dev.redismaintenance.tools.e2e;

import static dev.redismaintenance.tools.e2e.Polling.require;

import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import redis.clients.jedis.Jedis;

/** End-to-end cases in which pods are removed for good: by a scale-down, or with their StatefulSet. */
final class ScaleDownSteps {
    private static final Duration HOLD = Duration.ofSeconds(10);

    private final RestraintRun run;
    private final RestraintCluster cluster;

    ScaleDownSteps(RestraintRun run) {
        this.run = run;
        this.cluster = run.cluster();
    }

    void slotsOnVolume() {
        cluster.with("OPTIONS", "--appendonly yes").createWithoutReplicas(4);
        run.protect();
        List<Pod> pods = cluster.pods();
        String last = cluster.name + "-3";
        String id = cluster.id(last);
        cluster.apply(3);
        String message = awaitHold("--cluster rebalance");
        DeletionSteps.requireRefusal(last, "--cluster rebalance");
        cluster.requireRunning(pods, "was not held");
        require(
                cluster.ask(cluster.name + "-0", Jedis::clusterInfo).contains("cluster_state:ok"),
                "the cluster does not serve");
        Cli.shown(
                "sh",
                "-ec",
                message.substring(message.lastIndexOf("kubectl exec")).replaceFirst("kubectl", Kube.PROGRAM));
        forget(id);
        run.finish();
    }

    void missingSecret() {
        cluster.create();
        run.protect();
        List<Pod> pods = cluster.pods();
        annotate("redis-maintenance.dev/connection={auth: {secretName: missing}}");
        cluster.apply(2);
        awaitHold("cannot read its server", "missing");
        RestraintRun.during(HOLD, () -> cluster.requireRunning(pods, "was not held"));
        DeletionSteps.requireRefusal(cluster.name + "-0", "cannot read its server");
        cluster.apply(6);
        annotate("redis-maintenance.dev/connection-");
        run.finish();
    }

    /** The last pod hands over and goes. Its successor as the primary then has no replica, and moves its slots. */
    void scaleDownWithUpdate() {
        cluster.create();
        run.protect();
        String id = cluster.id(cluster.name + "-5");
        cluster.with("OPTIONS", "--hz 11").apply(5);
        Kube.typed("--namespace", Kube.NAMESPACE, "rollout", "status", "statefulset/" + cluster.name, "--timeout=240s");
        require(
                run.history()
                        .of(cluster.name)
                        .noneMatch(entry -> entry.reason().equals("WaitingForReplica")
                                && entry.message().contains(id.substring(0, 8))),
                "a maintenance has waited for the removed replica");
        run.awaitNoMaintenance();
        forget(id);
        run.finish();
    }

    void deletedStatefulSet() {
        cluster.createWithoutReplicas(3);
        run.protect();
        Kube.typed(
                "--namespace",
                Kube.NAMESPACE,
                "delete",
                "statefulset",
                cluster.name,
                "--cascade=foreground",
                "--timeout=30s");
        awaitNoPod();
    }

    void scaleToZero() {
        cluster.create();
        run.protect();
        Kube.typed("--namespace", Kube.NAMESPACE, "scale", "statefulset", cluster.name, "--replicas=0");
        awaitNoPod();
    }

    void uninstalledRelease() {
        try {
            Path chart = Files.createDirectories(Path.of("target", "e2e-chart", "templates"))
                    .getParent();
            Files.writeString(chart.resolve("Chart.yaml"), "{apiVersion: v2, name: cache, version: 1.0.0}");
            Files.writeString(chart.resolve("templates/servers.yaml"), cluster.manifest(3));
            Cli.shown("helm", "install", cluster.name, chart.toString(), "--namespace", Kube.NAMESPACE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        cluster.createWithoutReplicas(3);
        run.protect();
        Cli.shown("helm", "uninstall", cluster.name, "--namespace", Kube.NAMESPACE, "--wait");
        awaitNoPod();
    }

    private void awaitNoPod() {
        Polling.untilNothing(
                "the end of all pods",
                Duration.ofSeconds(30),
                () -> Optional.of(cluster.pods().size() + " remain")
                        .filter(text -> !cluster.pods().isEmpty()));
        run.awaitNoMaintenance();
    }

    private String awaitHold(String... words) {
        return RestraintRun.awaitMessage(
                "ScaleDownHeld", RestraintRun.AT_ONCE, () -> run.events("ScaleDownHeld"), words);
    }

    private void annotate(String annotation) {
        Kube.typed("--namespace", Kube.NAMESPACE, "annotate", "statefulset", cluster.name, annotation);
    }

    /** The operator leaves it to the owner to remove a node from the cluster. */
    private void forget(String id) {
        cluster.awaitPods();
        cluster.running().stream()
                .filter(pod -> cluster.nodes(pod).contains(id))
                .forEach(pod -> cluster.ask(pod, server -> server.clusterForget(id)));
    }
}
