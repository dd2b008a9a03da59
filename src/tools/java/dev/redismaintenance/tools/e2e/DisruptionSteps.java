package dev.redismaintenance.tools.e2e;

import dev.redismaintenance.ground.Waiting;
import io.fabric8.kubernetes.client.readiness.Readiness;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * What each {@link DisruptionCase} does to a cluster under traffic. A step throws if Kubernetes does not behave as the
 * case requires.
 */
final class DisruptionSteps {
    private static final Duration RETRY = Duration.ofSeconds(5);
    private static final Duration PROBE = Duration.ofSeconds(3);
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Duration UPDATE_TIMEOUT = Duration.ofMinutes(7);
    private static final Duration LARGE_UPDATE_TIMEOUT = Duration.ofMinutes(15);
    /**
     * How long a test watches to confirm that the operator does nothing. It is four times the default of
     * {@code automatic.cordonSeconds}.
     */
    private static final Duration QUIET = Duration.ofSeconds(20);

    private final SampleCluster cluster;
    private final ClusterWatch watch;
    private final OperatorPods operator;
    private final Installation installation;
    private final OperatorFaults faults;
    private final List<String> workers;
    private final String first;
    private final List<DisruptionResult.Timed> timed = new ArrayList<>();

    DisruptionSteps(
            SampleCluster cluster,
            ClusterWatch watch,
            OperatorPods operator,
            Installation installation,
            Optional<String> power) {
        this.cluster = cluster;
        this.watch = watch;
        this.operator = operator;
        this.installation = installation;
        this.faults = new OperatorFaults(operator, power);
        this.workers = operator.workers();
        this.first = workers.get(0);
    }

    List<DisruptionResult.Timed> timed() {
        return List.copyOf(timed);
    }

    /** The drained worker has an operator pod, which must not need the flag for local data. */
    void drainUpdateAndDelete() {
        drain(operatorWorkers().getFirst(), "--delete-emptydir-data=false");
        awaitRest();
        restart();
        awaitRest();
        deletePrimary();
        awaitRest();
        // The events of earlier stories last for an hour.
        String created = Kube.in("get", SampleCluster.STATEFUL_SET, "-o", "jsonpath={.metadata.creationTimestamp}");
        List<String> warnings = operator.warnings(Instant.parse(created.strip()));
        require(warnings.isEmpty(), "the operator has warned: " + warnings);
    }

    /** The drained worker has no operator pod, because the successor of an evicted one would answer. */
    void disruptWhileFrozen() {
        List<String> taken = operatorWorkers();
        String worker =
                workers.stream().filter(one -> !taken.contains(one)).findFirst().orElseThrow();
        String primary = cluster.primaryOn(worker);
        String other = "other-application";
        kubectl(
                "run",
                other,
                "--image=localhost/pause:1",
                "--overrides={\"spec\":{\"nodeName\":\"%s\",\"terminationGracePeriodSeconds\":1}}".formatted(worker));
        kubectl("wait", "--for=condition=Ready", "pod/" + other, "--timeout=60s");
        faults.whileBothFrozen(() -> {
            // The other application's pod has no controller, so kubectl evicts it only with --force.
            HeldWebhook.requireFailure("drain", worker, "--ignore-daemonsets", "--force", "--timeout=60s");
            require(Kube.in("get", "pod", other, "--ignore-not-found").isBlank(), "the drain has left " + other);
            HeldWebhook.requireFailure("delete", "pod", primary, "--wait=false");
            kubectl("rollout", "restart", SampleCluster.STATEFUL_SET);
            await(
                    "a failed call of the StatefulSet controller",
                    () -> Kube.in("get", "events", "--field-selector=reason=FailedDelete")
                            .contains(HeldWebhook.FAILED_CALL));
            require(
                    watch.restarts() == 0 && cluster.servers().pods().stream().allMatch(PodStops::running),
                    "a protected pod has stopped while the operator was frozen");
        });
        await("an answer of the webhook", () -> operator.pods().stream().allMatch(Readiness::isPodReady));
        Drain.untilFinished(worker, Drain.LONG);
        Kube.typed("uncordon", worker);
        kubectl("rollout", "status", SampleCluster.STATEFUL_SET, "--timeout=" + UPDATE_TIMEOUT.toSeconds() + "s");
    }

    private List<String> operatorWorkers() {
        return operator.pods().stream()
                .map(pod -> pod.getSpec().getNodeName())
                .filter(workers::contains)
                .toList();
    }

    private void awaitRest() {
        watch.awaitNoMaintenance();
        cluster.servers().awaitContainers();
        cluster.servers().settled();
        Installation.awaitReady();
    }

    void drainInTurn() {
        for (String worker : workers) {
            drain(worker);
            awaitRest();
        }
    }

    void drainOne() {
        drain(first);
    }

    void drainWhileReplicaCopies() {
        String replica = cluster.replicaOf(cluster.primaryOn(first));
        kubectl("delete", "pod", replica);
        // The drain must begin while the replica still copies. The test cannot wait for the pod to be ready, because
        // one of the compared readiness probes passes only after the copy. So it waits for the start and one probe.
        await("the start of " + replica, () -> cluster.isRunning(replica));
        Polling.pause(PROBE);
        require(!SampleCluster.inSync(replica), replica + " is in sync before the drain has begun");
        drain(first);
    }

    void restart() {
        rollOut("rollout", "restart", SampleCluster.STATEFUL_SET);
    }

    void restartLargeShards() {
        rollOut(LARGE_UPDATE_TIMEOUT, "rollout", "restart", SampleCluster.STATEFUL_SET);
    }

    void upgrade() {
        rollOut("set", "image", SampleCluster.STATEFUL_SET, "server=valkey/valkey:9.1");
        String version = cluster.servers().version().orElseThrow();
        require(version.startsWith("valkey 9.1"), "the servers still run " + version);
    }

    void rollBackBadUpdate() {
        kubectl(
                "patch",
                SampleCluster.STATEFUL_SET,
                "--type=json",
                "-p",
                "[{\"op\":\"add\",\"path\":\"/spec/template/spec/containers/0/args/-\",\"value\":\"--no-such-setting\"}]");
        await("the first pod of the update", () -> watch.restarts() > 0);
        Polling.pause(QUIET);
        require(watch.restarts() == 1, "the bad update has replaced " + watch.restarts() + " pods");
        rollOut("rollout", "undo", SampleCluster.STATEFUL_SET);
        require(
                watch.restarts() == 2,
                "the update and its rollback have replaced " + watch.restarts() + " pods instead of one twice");
    }

    void evictRepeatedly() {
        String pod = cluster.primaryOn(first);
        long began = System.nanoTime();
        int attempts = 1;
        while (Eviction.REAL.refusal(pod).isPresent()) {
            require(since(began).compareTo(TIMEOUT) < 0, "the eviction of " + pod + " is still refused");
            Polling.pause(RETRY);
            attempts++;
        }
        require(attempts > 1, "the primary " + pod + " was evicted at once");
        timed.add(new DisruptionResult.Timed(since(began), Optional.of(attempts)));
        await("the successor of " + pod, () -> watch.restarts() > 0);
    }

    void evictOnce() {
        String pod = cluster.primaryOn(first);
        require(Eviction.REAL.refusal(pod).isPresent(), "the primary " + pod + " was evicted at once");
        await("the handover of " + pod, () -> !SampleCluster.isPrimary(pod));
    }

    void evictAsDryRun() {
        String pod = cluster.primaryOn(first);
        Eviction.DRY_RUN_IN_QUERY.refusal(pod);
        Eviction.DRY_RUN_IN_OPTIONS.refusal(pod);
        Polling.pause(QUIET);
        require(watch.markedPods().isEmpty(), "a dry run has marked " + watch.markedPods());
    }

    void evictWithoutRoom() {
        cluster.limitMemory();
        String pod = cluster.primaryOn(first);
        long began = System.nanoTime();
        while (!Eviction.REAL
                .refusal(pod)
                .orElseThrow(() -> new IllegalStateException("the only copy of a shard was evicted"))
                .toLowerCase(Locale.ROOT)
                .contains("memory")) {
            require(since(began).compareTo(TIMEOUT) < 0, "no refusal has named the lack of memory");
            Polling.pause(RETRY);
        }
    }

    void cordonTwo() {
        workers.subList(0, 2).forEach(worker -> Kube.typed("cordon", worker));
        Polling.pause(QUIET.multipliedBy(2));
        workers.subList(0, 2).forEach(worker -> Kube.typed("uncordon", worker));
    }

    /**
     * Drains the workers in an order that differs from the order of their cordons and of their names. No drain waits
     * for the cluster to recover from the previous drain.
     */
    void cordonAllAndDrain() {
        workers.forEach(worker -> Kube.typed("cordon", worker));
        List.of(2, 0, 1).forEach(index -> drain(workers.get(index)));
    }

    void drainBothOperatorPods() {
        operator.gatherOn(first);
        drain(first);
    }

    void drainWithoutOperator() {
        OperatorPods.stop();
        try {
            require(drain(first).attempts() == 1, "an eviction was refused while no operator ran");
            cluster.servers().awaitContainers();
            cluster.servers().settled();
        } finally {
            operator.spread();
        }
    }

    void deletePrimary() {
        String pod = cluster.primaryOn(first);
        long began = System.nanoTime();
        kubectl("delete", "pod", pod, "--timeout=60s");
        timed.add(new DisruptionResult.Timed(since(began), Optional.empty()));
    }

    void scaleDownAndUp() {
        kubectl("scale", SampleCluster.STATEFUL_SET, "--replicas=5");
        kubectl("wait", "--for=delete", "pod/" + SampleCluster.LAST_POD, "--timeout=60s");
        kubectl("scale", SampleCluster.STATEFUL_SET, "--replicas=6");
    }

    void deleteOperatorNamespace() {
        await("pods that fail closed", () -> HeldWebhook.selects(operator.client()));
        installation.deleteNamespace();
        HeldWebhook.requireFailure("drain", first, "--ignore-daemonsets", "--timeout=60s");
        HeldWebhook.deleteBoth();
        require(drain(first).attempts() == 1, "an eviction was refused without the webhook");
        cluster.servers().awaitContainers();
        cluster.servers().settled();
        // Only a release can remove the cluster-wide objects that are left.
        installation.use(Installation.DEFAULTS);
    }

    void uninstall() {
        await("pods that fail closed", () -> HeldWebhook.selects(operator.client()));
        installation.uninstall();
        require(Installation.webhooks().isBlank(), "uninstalling has left " + Installation.webhooks());
        require(drain(first).attempts() == 1, "an eviction was refused after uninstalling");
    }

    private Drain drain(String worker, String... options) {
        long began = System.nanoTime();
        Drain drain = Drain.of(worker, Drain.LONG, options);
        timed.add(new DisruptionResult.Timed(since(began), Optional.of(drain.attempts())));
        require(drain.finished(), "the drain of " + worker + " has timed out");
        Kube.typed("uncordon", worker);
        return drain;
    }

    private void rollOut(String... change) {
        rollOut(UPDATE_TIMEOUT, change);
    }

    private void rollOut(Duration timeout, String... change) {
        long began = System.nanoTime();
        kubectl(change);
        kubectl("rollout", "status", SampleCluster.STATEFUL_SET, "--timeout=" + timeout.toSeconds() + "s");
        timed.add(new DisruptionResult.Timed(since(began), Optional.empty()));
    }

    private static void kubectl(String... arguments) {
        Cli.say("$ kubectl %s", String.join(" ", arguments));
        Kube.in(arguments);
    }

    private static void await(String what, BooleanSupplier happened) {
        Waiting.untilNothing(what, TIMEOUT, () -> happened.getAsBoolean() ? Optional.empty() : Optional.of("not yet"));
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new IllegalStateException(otherwise);
        }
    }

    private static Duration since(long nanos) {
        return Duration.ofNanos(System.nanoTime() - nanos);
    }
}
