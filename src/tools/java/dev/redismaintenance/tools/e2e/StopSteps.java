package dev.redismaintenance.tools.e2e;

import static dev.redismaintenance.tools.e2e.Polling.require;

import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.PodResource;
import io.fabric8.kubernetes.client.informers.ResourceEventHandler;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;

/**
 * Carries out each {@link StopCase}, such as a deletion or a scale-down. A step throws if Kubernetes does not behave as
 * the case requires.
 *
 * @param power the script that sends signals to containers on a worker; {@code E2E_POWER} names it
 */
record StopSteps(
        KubernetesClient client,
        SampleCluster cluster,
        ClusterWatch watch,
        OperatorPods operator,
        Optional<String> power) {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Duration LONGEST_DELAY = Duration.ofSeconds(10);
    private static final String PREEMPTOR = """
            {apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: redis-maintenance-e2e}, value: 1000}
            ---
            {apiVersion: v1, kind: Pod, metadata: {name: preemptor}, spec: {priorityClassName: redis-maintenance-e2e,
            terminationGracePeriodSeconds: 0, nodeSelector: {kubernetes.io/hostname: %s},
            containers: [{name: main, image: "valkey/valkey:9.1", command: [sleep, "600"]}],
            affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [
            {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {statefulset.kubernetes.io/pod-name: %s}}}]}}}}
            """;

    /** @param what a description of what was timed, for the table */
    record Outcome(String what, Duration took) {}

    Outcome deletePrimary() {
        Outcome outcome = delayed("`kubectl delete pod --wait=false`", "delete", "pod", primary(), "--wait=false");
        awaitRestarts(1);
        return outcome;
    }

    Outcome resizePrimary() {
        String pod = primary();
        int restarts = cluster.restarts(pod);
        Outcome outcome = delayed("`kubectl patch --subresource resize`", cluster.resize(pod));
        await("the restart of " + pod, () -> cluster.restarts(pod) > restarts);
        return outcome;
    }

    /**
     * Tests a scale-down that removes a primary. The last pod starts as a replica, so the test first drains its
     * primary's worker, which makes the operator promote it.
     */
    Outcome scaleDownAfterDrain() {
        String worker =
                pod(cluster.primaryOf(SampleCluster.LAST_POD)).get().getSpec().getNodeName();
        Drain.untilFinished(worker, Drain.LONG, "--pod-selector=app=cache");
        cluster.servers().awaitContainers();
        cluster.servers().settled();
        require(
                SampleCluster.isPrimary(SampleCluster.LAST_POD),
                "the drain has not promoted " + SampleCluster.LAST_POD);
        Duration took = time(() -> {
            kubectl("scale", SampleCluster.STATEFUL_SET, "--replicas=5");
            kubectl("wait", "--for=delete", "pod/" + SampleCluster.LAST_POD, "--timeout=60s");
        });
        Kube.typed("uncordon", worker);
        kubectl("scale", SampleCluster.STATEFUL_SET, "--replicas=6");
        return new Outcome("until the pod is gone", took);
    }

    Outcome updateWithoutAnnotation() {
        Instant began = Instant.now();
        kubectl("patch", SampleCluster.STATEFUL_SET, "-p", """
                {"metadata": {"annotations": {"redis-maintenance.dev/automatic": null}},
                "spec": {"template": {"metadata": {"annotations": {"deployed": "%s"}}}}}""".formatted(began));
        kubectl("rollout", "status", SampleCluster.STATEFUL_SET, "--timeout=420s");
        Duration took = Duration.between(began, Instant.now());
        Cli.say("# %s", awaitEvent("AnnotationMissing", "AnnotationRemoved"));
        return new Outcome("the rolling update", took);
    }

    Outcome updateLongAfterAnnotation() {
        kubectl("annotate", SampleCluster.STATEFUL_SET, "redis-maintenance.dev/automatic-");
        Polling.pause(Duration.ofMinutes(1));
        Duration took = time(() -> {
            kubectl("rollout", "restart", SampleCluster.STATEFUL_SET);
            kubectl("rollout", "status", SampleCluster.STATEFUL_SET, "--timeout=420s");
        });
        Cli.say("# %s", awaitEvent("AnnotationMissing", "AnnotationRemoved"));
        await(
                "the end of the maintenances",
                () -> Kube.in("get", "rnm", "-o", "name").isBlank());
        kubectl("annotate", SampleCluster.STATEFUL_SET, "redis-maintenance.dev/automatic=false");
        Polling.untilNothing(
                "the end of the protection",
                Duration.ofSeconds(10),
                () -> Optional.of(Kube.in("get", "protectedclusters", "-o", "name")
                                + Kube.ctl("get", "validatingwebhookconfigurations", "-o", "yaml"))
                        .filter(text -> text.startsWith("protectedcluster") || text.contains(Kube.NAMESPACE + "/"))
                        .map(_ -> "the cluster has its verdict, or fails closed"));
        return new Outcome("the rolling update", took);
    }

    Outcome evictOnce() {
        return timeRelease((evictions, pod) -> require(
                evictions.askLikeClientGo(pod).outcome() == Evictions.Outcome.EVICTED,
                "the first call has not evicted the pod"));
    }

    /** A throttled operator that has just started can need longer than one call waits (measured with 200m). */
    Outcome evictRepeatedly() {
        return timeRelease((evictions, pod) -> {
            if (evictions.askLikeClientGo(pod).stays()) {
                evictions.untilGone(List.of(pod), Duration.ofMinutes(1));
            }
        });
    }

    private Outcome timeRelease(BiConsumer<Evictions, Pod> evict) {
        PodResource resource = pod(primary());
        Pod pod = resource.get();
        Evictions evictions = new Evictions(client);
        try (var informer = resource.inform()) {
            CompletableFuture<Instant> released = new CompletableFuture<>();
            informer.addEventHandler(new ReleaseTime(released));
            Instant began = Instant.now();
            evict.accept(evictions, pod);
            awaitRestarts(1);
            require(released.isDone(), "the pod was evicted without a release");
            return new Outcome("from the first request to the release", Duration.between(began, released.join()));
        }
    }

    private record ReleaseTime(CompletableFuture<Instant> released) implements ResourceEventHandler<Pod> {
        @Override
        public void onAdd(Pod pod) {
            // A new pod is not yet marked as safe to stop.
        }

        @Override
        public void onUpdate(Pod before, Pod pod) {
            if (PodStops.released(pod)) {
                released.complete(Instant.now());
            }
        }

        @Override
        public void onDelete(Pod pod, boolean finalStateUnknown) {
            // The operator marks the pod as safe to stop before it is deleted, so onUpdate has seen that already.
        }
    }

    Outcome drainAsDryRun() {
        Duration took = time(() -> Drain.untilFinished(first(), Duration.ofSeconds(30), "--dry-run=server"));
        Polling.pause(Duration.ofSeconds(3));
        require(
                watch.maintenancesSeen() == 0 && watch.markedPods().isEmpty() && watch.restarts() == 0,
                "the dry run has had an effect");
        return new Outcome("`kubectl drain --dry-run=server`", took);
    }

    Outcome drainWithoutEvictions() {
        Duration took = time(() -> Drain.untilFinished(first(), TIMEOUT, "--disable-eviction"));
        Kube.typed("uncordon", first());
        return new Outcome("`kubectl drain --disable-eviction`", took);
    }

    Outcome preemptPrimary() {
        return new Outcome("until the preemptor runs", preempt(first(), primary()));
    }

    /** Returns the time until a pod runs that needs the victim's place on this worker. */
    static Duration preempt(String worker, String victim) {
        try {
            return time(() -> {
                Kube.apply(PREEMPTOR.formatted(worker, victim));
                kubectl("wait", "--for=condition=Ready", "pod/preemptor", "--timeout=120s");
            });
        } finally {
            kubectl("delete", "pod/preemptor", "priorityclass/redis-maintenance-e2e", "--ignore-not-found");
            // Also deletes the pod that replaced the preempted one. It would otherwise stay pending for minutes after
            // the preempting pod and its anti-affinity are gone (measured with Kubernetes 1.34).
            kubectl("delete", "pod", victim, "--ignore-not-found");
        }
    }

    /** Taints a worker that also runs an operator pod, so that the taint evicts that pod together with the servers. */
    Outcome taintWorker() {
        String worker = operator.pods().get(0).getSpec().getNodeName();
        int pods = cluster.servers().on(worker).size();
        try {
            return new Outcome("until the pods are replaced", time(() -> {
                Kube.typed("taint", "node", worker, "example.com/service=true:NoExecute");
                awaitRestarts(pods);
            }));
        } finally {
            Kube.typed("taint", "node", worker, "example.com/service-");
        }
    }

    /** The deletion fails closed until the pod has the label. It is a replica, because a primary would get no handover. */
    Outcome deleteWhileFrozen() {
        String replica = cluster.replicaOf(primary());
        AtomicReference<Outcome> outcome = new AtomicReference<>();
        new OperatorFaults(operator, power).whileBothFrozen(() -> {
            HeldWebhook.requireFailure("delete", "pod", replica, "--wait=false");
            kubectl("label", "pod", replica, "redis-maintenance.dev/drainable=true");
            outcome.set(delayed("`kubectl delete pod --wait=false`", "delete", "pod", replica, "--wait=false"));
        });
        awaitRestarts(1);
        return outcome.get();
    }

    Outcome deleteOtherPods() {
        return new OtherPodDeletions(client).measure();
    }

    /** Scales down to two pods, which cannot keep three shards. The operator has to hold the last copy of a shard. */
    Outcome scaleShardAway() {
        long keys = cluster.loadedKeys();
        kubectl("scale", SampleCluster.STATEFUL_SET, "--replicas=2");
        String message = awaitEvent("ScaleDownHeld", "--cluster rebalance");
        Cli.say("# %s", message);
        await(
                "the end of the other deletions",
                () -> cluster.servers().pods().stream().allMatch(PodStops::running));
        Duration took = time(() -> {
            Cli.shown(
                    "sh",
                    "-ec",
                    message.substring(message.lastIndexOf("kubectl exec")).replaceFirst("kubectl", Kube.PROGRAM));
            await("the end of the scale-down", () -> cluster.servers().pods().size() == 2);
        });
        require(cluster.loadedKeys() == keys, "the scale-down has lost keys");
        return new Outcome("from the message's command to the end of the scale-down", took);
    }

    Outcome deleteReplica() {
        String replica = cluster.replicaOf(primary());
        Outcome outcome = delayed("`kubectl delete pod --wait=false`", "delete", "pod", replica, "--wait=false");
        awaitRestarts(1);
        return outcome;
    }

    Outcome deleteAllPods() {
        Duration took = time(() -> kubectl("delete", "pods", "-l", "app=cache"));
        awaitRestarts(cluster.servers().count());
        return new Outcome("`kubectl delete pods -l app=cache`", took);
    }

    Outcome deleteAllPodsAtOnce() {
        List<Pod> pods = cluster.servers().pods();
        Duration took = time(() -> pods.stream()
                .map(pod -> CompletableFuture.runAsync(
                        () -> kubectl("delete", "pod", pod.getMetadata().getName()), task -> new Thread(task).start()))
                .toList()
                .forEach(CompletableFuture::join));
        awaitRestarts(pods.size());
        return new Outcome("the slowest deletion", took);
    }

    Outcome deleteNamespace() {
        Outcome outcome = new Outcome("until all servers are terminating", time(() -> {
            Kube.typed("delete", "namespace", Kube.NAMESPACE, "--wait=false");
            await(
                    "the deletion of the pods",
                    () -> cluster.servers().pods().stream().noneMatch(PodStops::running));
        }));
        Kube.typed("wait", "--for=delete", "namespace/" + Kube.NAMESPACE, "--timeout=120s");
        return inTime(outcome);
    }

    private String awaitEvent(String reason, String text) {
        AtomicReference<Optional<String>> found = new AtomicReference<>();
        await("the event " + reason, () -> {
            found.set(
                    client
                            .v1()
                            .events()
                            .inNamespace(Kube.NAMESPACE)
                            .withField("reason", reason)
                            .list()
                            .getItems()
                            .stream()
                            .map(Event::getMessage)
                            .filter(message -> message.contains(text))
                            .findFirst());
            return found.get().isPresent();
        });
        return found.get().orElseThrow();
    }

    private Outcome delayed(String what, String... command) {
        return inTime(new Outcome(what, time(() -> kubectl(command))));
    }

    private static Outcome inTime(Outcome outcome) {
        require(
                outcome.took().compareTo(LONGEST_DELAY) <= 0,
                outcome.what() + " has taken " + Table.text(outcome.took()));
        return outcome;
    }

    private void awaitRestarts(int pods) {
        await(pods + " new pods", () -> watch.restarts() >= pods);
    }

    private String first() {
        return operator.workers().get(0);
    }

    private String primary() {
        return cluster.primaryOn(first());
    }

    private PodResource pod(String name) {
        return client.pods().inNamespace(Kube.NAMESPACE).withName(name);
    }

    static Duration time(Runnable work) {
        long began = System.nanoTime();
        work.run();
        return Duration.ofNanos(System.nanoTime() - began);
    }

    private static void kubectl(String... arguments) {
        Cli.say("$ kubectl %s", String.join(" ", arguments));
        Kube.in(arguments);
    }

    private static void await(String what, BooleanSupplier happened) {
        Polling.untilNothing(what, TIMEOUT, () -> happened.getAsBoolean() ? Optional.empty() : Optional.of("not yet"));
    }
}
