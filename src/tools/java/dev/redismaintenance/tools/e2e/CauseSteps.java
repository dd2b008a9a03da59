package dev.redismaintenance.tools.e2e;

import static dev.redismaintenance.tools.e2e.Polling.require;

import io.fabric8.kubernetes.api.model.Pod;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * End-to-end cases in which a fault of the cluster blocks a drain. The operator must name the fault at once, and must
 * allow the eviction when the fault is repaired.
 */
final class CauseSteps {
    private static final String COMMAND = "kubectl exec ";

    private final RestraintRun run;
    private final RestraintCluster cluster;

    CauseSteps(RestraintRun run) {
        this.run = run;
        this.cluster = run.cluster();
    }

    void emptyReplica() {
        cluster.withoutVolumes().create();
        Shard shard = cluster.shard(0);
        String deadId = cluster.id(shard.replica());
        Kube.typed("--namespace", Kube.NAMESPACE, "delete", "pod", shard.replica());
        cluster.awaitPods();
        RestraintRun.awaitMessage(
                "the nodes",
                RestraintRun.AT_ONCE,
                () -> cluster.nodes(shard.primary()).lines(),
                deadId,
                ",fail");
        run.protect();
        run.awaitNotDrainable(shard.replica(), COMMAND, "MEET");
        String worker = cluster.workerOf(shard.primary());
        Advice.follow(run.beginDrain(worker).awaitRefusal(shard.replica(), COMMAND, "MEET"));
        run.drain(worker);
        require(!cluster.slots(shard.replica()).isEmpty(), shard.replica() + " has not taken over");
        Kube.typed("uncordon", worker);
        run.awaitNoMaintenance();
        cluster.awaitPods();
        cluster.running().stream()
                .filter(pod -> cluster.nodes(pod).contains(deadId))
                .forEach(pod -> cluster.ask(pod, server -> server.clusterForget(deadId)));
        run.finish();
        cluster.requireNoMigration();
    }

    void tlsRollback() {
        cluster.create();
        run.protect();
        String updated = cluster.shard(0).primary();
        List<Pod> others = cluster.pods().stream()
                .filter(pod -> !pod.getMetadata().getName().equals(updated))
                .toList();
        cluster.withTls().apply(6);
        Advice.follow(RestraintRun.awaitMessage(
                "the hold of the update", RestraintRun.TIMEOUT, run::readyMessages, updated, "TLS", "rollout undo"));
        awaitUpdate();
        run.finish();
        cluster.requireRunning(others, "was replaced, although the update had to stop at the first pod");
        cluster.requireNoMigration();
    }

    void neverStarted() {
        cluster.withoutVolumes().with("OPTIONS", "--apendonly yes").apply(6);
        Polling.untilNothing("six crashed servers", RestraintRun.TIMEOUT, () -> {
            long crashed = cluster.pods().stream()
                    .flatMap(pod -> pod.getStatus().getContainerStatuses().stream())
                    .filter(container -> container.getRestartCount() > 0)
                    .count();
            return crashed == 6 ? Optional.empty() : Optional.of(crashed + " have crashed");
        });
        run.protect();
        for (String worker : RollingScenario.machines(run.client())) {
            run.drain(worker, RestraintRun.AT_ONCE);
            require(cluster.servers().on(worker).isEmpty(), worker + " still has pods");
            Kube.typed("uncordon", worker);
        }
        run.awaitNoMaintenance();
    }

    void onlyPod() {
        cluster.with("OPTIONS", "--appendonly yes").createWithoutReplicas(1);
        run.protect();
        List<Pod> old = cluster.pods();
        Kube.typed("--namespace", Kube.NAMESPACE, "rollout", "restart", "statefulset/" + cluster.name);
        String hold = RestraintRun.awaitMessage(
                "the hold of the update", RestraintRun.AT_ONCE, run::readyMessages, "take over", "kubectl ");
        require(
                Stream.of("maxmemory", "allowKeyLoss").noneMatch(hold::contains),
                "the hold has advice that cannot help: " + hold);
        run.awaitNotDrainable("take over");
        cluster.requireRunning(old, "was not held");
        Advice.follow(hold);
        awaitUpdate();
        run.finish();
    }

    void failedBudget() {
        cluster.create();
        cluster.budget(1);
        Kube.in("wait", "--for=condition=DisruptionAllowed", "pdb/" + cluster.name, "--timeout=60s");
        runJob();
        drainAgainstFailedBudget();
    }

    /**
     * The operator must report a PodDisruptionBudget that Kubernetes has never been able to evaluate, although such a
     * budget has no {@code observedGeneration} (measured on Kubernetes 1.34).
     */
    void failedNewBudget() {
        cluster.create();
        runJob();
        cluster.budget(1);
        drainAgainstFailedBudget();
    }

    /**
     * Runs a Job to break the PodDisruptionBudget that selects its pod. Kubernetes cannot tell how many pods a Job
     * should have, so that budget allows no eviction.
     */
    private void runJob() {
        Kube.apply("""
                apiVersion: batch/v1
                kind: Job
                metadata: { name: %1$s-init, labels: { case: %1$s } }
                spec:
                  template:
                    metadata: { labels: { case: %1$s } }
                    spec:
                      restartPolicy: Never
                      containers: [{ name: init, image: "localhost/pause:1", command: ["true"] }]
                """.formatted(cluster.name));
        Kube.in("wait", "--for=condition=Complete", "job/" + cluster.name + "-init", "--timeout=60s");
    }

    private void drainAgainstFailedBudget() {
        String cause = RestraintRun.awaitMessage(
                "the budget",
                RestraintRun.AT_ONCE,
                () -> Kube.in(
                                "get",
                                "pdb",
                                cluster.name,
                                "-o",
                                "jsonpath={.status.conditions[?(@.reason=='SyncFailed')].message}")
                        .lines());
        run.protect();
        run.awaitNotDrainable(cause);
        String worker = cluster.workerOf(cluster.shard(0).primary());
        List<Pod> pods = cluster.pods();
        HeldDrain drain = run.beginDrain(worker);
        RestraintRun.awaitMessage(
                "the maintenance",
                RestraintRun.AT_ONCE,
                () -> {
                    drain.attemptAfterPause();
                    return run.readyMessages();
                },
                cause);
        cluster.requireRunning(pods, "was evicted against the budget");
        // The message advises editing the budget by hand, so the test narrows the selector with a patch instead.
        Kube.typed(
                "--namespace",
                Kube.NAMESPACE,
                "patch",
                "pdb",
                cluster.name,
                "--type=merge",
                "-p",
                "{\"spec\":{\"selector\":{\"matchLabels\":{\"app\":\"" + cluster.name + "\"}}}}");
        run.drain(worker);
        Kube.typed("uncordon", worker);
        run.finish();
        cluster.requireNoMigration();
        run.awaitDrainable();
    }

    /**
     * The replicas lack {@code masterauth}, so they cannot sync. The operator recommends a command that sets it only on
     * the running servers. Each recreated pod lacks it again, so the operator must repeat the advice.
     */
    void noMasterauth() {
        cluster.with("IMAGE", "redis:7.0")
                .with("PROGRAM", "redis-server")
                .withRequirepass("of-the-clients")
                .createUnchecked();
        run.protect();
        run.awaitNotDrainable("masterauth", COMMAND);
        for (String worker : List.of(
                cluster.workerOf(cluster.shard(0).primary()),
                cluster.workerOf(cluster.shard(0).replica()))) {
            HeldDrain drain = run.beginDrain(worker);
            Advice.follow(drain.awaitRefusal("masterauth", COMMAND));
            followAdviceUntil(
                    "the drain of " + worker, () -> drain.attemptAfterPause().findFirst());
            run.drain(worker);
            cluster.awaitPods();
            cluster.requireNoMigration();
            Kube.typed("uncordon", worker);
        }
        followAdviceUntil("the end of all maintenances", run::remaining);
        cluster.awaitPods();
        cluster.requireNoMigration();
        cluster.requireAllKeys();
    }

    private void followAdviceUntil(String what, Supplier<Optional<String>> missing) {
        Polling.untilNothing(what, RestraintRun.TIMEOUT, () -> {
            run.readyMessages()
                    .filter(message -> message.contains("masterauth") && message.contains(COMMAND))
                    .findFirst()
                    .ifPresent(message -> {
                        Advice.follow(message);
                        Polling.pause(Evictions.RETRY);
                    });
            return missing.get();
        });
    }

    private void awaitUpdate() {
        Kube.typed("--namespace", Kube.NAMESPACE, "rollout", "status", "statefulset/" + cluster.name, "--timeout=180s");
    }
}
