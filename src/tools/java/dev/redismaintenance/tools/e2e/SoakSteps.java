package dev.redismaintenance.tools.e2e;

import static dev.redismaintenance.tools.e2e.Polling.require;

import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import redis.clients.jedis.exceptions.JedisConnectionException;

/**
 * Carries out the {@link SoakEvent}s on the sample cluster. A step returns when a user's command would return, and does
 * not wait for the operator to finish.
 */
record SoakSteps(
        SampleCluster cluster, Evictions evictions, OperatorFaults faults, PodStops stops, List<String> workers) {
    /**
     * The timeout of one disruption, meant only to catch a hang. It exceeds the six minutes after which the operator
     * ends the maintenance of a cancelled drain.
     */
    static final Duration TIMEOUT = Duration.ofMinutes(10);

    void run(SoakEvent event) {
        switch (event.kind()) {
            case DRAIN -> Drain.untilFinished(workers.get(event.target()), TIMEOUT);
            case CANCELLED_DRAIN -> Drain.of(workers.get(event.target()), event.time());
            case UNCORDON -> Kube.typed("uncordon", workers.get(event.target()));
            case EVICTION -> evictions.untilGone(List.of(running(event.target())), TIMEOUT);
            case DELETION -> kubectl("delete", "pod", besideCopy(event.target()));
            case RESIZE -> resize(besideCopy(event.target()));
            case SCALE_DOWN -> scaleDownAndUp(besideCopy(SoakEvent.PODS - 1));
            case ROLLING_UPDATE -> update();
            case KILLED_OPERATOR -> duringHold(event, held -> kill(event, held));
            case FROZEN_OPERATOR ->
                duringHold(
                        event, held -> faults.whileFrozen(event.operatorPod(), () -> keepAsking(held, event.time())));
        }
    }

    /** Returns the name of the pod to delete, resize or scale away, once every shard has a replica in sync. */
    private String besideCopy(int ordinal) {
        servers().awaitContainers();
        servers().settled();
        Pod pod = running(ordinal);
        stops.expect(pod);
        return pod.getMetadata().getName();
    }

    private void resize(String pod) {
        int restarts = cluster.restarts(pod);
        kubectl(cluster.resize(pod));
        Polling.untilNothing(
                "the restart of " + pod,
                TIMEOUT,
                () -> Optional.of("not yet").filter(text -> cluster.restarts(pod) == restarts));
    }

    private void scaleDownAndUp(String last) {
        kubectl("scale", SampleCluster.STATEFUL_SET, "--replicas=" + (SoakEvent.PODS - 1));
        kubectl("wait", "--for=delete", "pod/" + last, "--timeout=" + TIMEOUT.toSeconds() + "s");
        kubectl("scale", SampleCluster.STATEFUL_SET, "--replicas=" + SoakEvent.PODS);
    }

    private static void kubectl(String... arguments) {
        Cli.say("$ kubectl %s", String.join(" ", arguments));
        Kube.in(arguments);
    }

    private ServerPods servers() {
        return cluster.servers();
    }

    private static void update() {
        Kube.typed("--namespace", Kube.NAMESPACE, "rollout", "restart", SampleCluster.STATEFUL_SET);
        Kube.typed(
                "--namespace",
                Kube.NAMESPACE,
                "rollout",
                "status",
                SampleCluster.STATEFUL_SET,
                "--timeout=" + TIMEOUT.toSeconds() + "s");
    }

    /**
     * Runs {@code fault}, such as killing an operator pod, while the webhook refuses an eviction. To get a lasting
     * refusal, the test evicts both pods of a shard: the operator holds the second until the first is back.
     */
    private void duringHold(SoakEvent event, Consumer<List<Pod>> fault) {
        Installation.awaitReady();
        List<Pod> held = List.of();
        // An earlier disruption can have left the pods marked as safe to stop, so that no eviction is refused. The next
        // attempt then evicts the pods that replace them.
        for (int attempt = 0; attempt < 3 && held.isEmpty(); attempt++) {
            Pod first = running(event.target());
            List<Pod> pods = List.of(first, sameShard(first).orElseGet(() -> running(event.other())));
            held = pods.stream()
                    .filter(pod -> evictions.askAndShow(pod).stays())
                    .toList();
        }
        require(!held.isEmpty(), "no eviction was refused");
        Polling.pause(HeldWebhook.DELAY);
        fault.accept(held);
        // Skips the pods that have been replaced meanwhile. Their eviction would fail, but the PodDisruptionBudget
        // would still count it for two minutes (status.disruptedPods) and block other evictions.
        Set<String> running = servers().pods().stream()
                .filter(PodStops::running)
                .map(pod -> pod.getMetadata().getUid())
                .collect(Collectors.toSet());
        evictions.untilGone(
                held.stream()
                        .filter(pod -> running.contains(pod.getMetadata().getUid()))
                        .toList(),
                TIMEOUT);
    }

    /**
     * Returns the other pod of the shard. The result is empty if the pod's server is still starting, or has no
     * replication link yet.
     */
    private Optional<Pod> sameShard(Pod pod) {
        try {
            List<String> words = List.of(
                    DirectCluster.ask(pod, server -> server.info("replication")).split("[\\s,:=]+"));
            return servers().pods().stream()
                    .filter(PodStops::running)
                    .filter(other -> words.contains(other.getStatus().getPodIP()))
                    .findFirst();
        } catch (JedisConnectionException e) {
            Cli.say("# the shard of %s is unknown: %s", pod.getMetadata().getName(), e.getMessage());
            return Optional.empty();
        }
    }

    private void kill(SoakEvent event, List<Pod> held) {
        faults.kill(event.operatorPod());
        keepAsking(held, Evictions.RETRY);
    }

    private void keepAsking(List<Pod> held, Duration time) {
        Instant end = Instant.now().plus(time);
        List<Pod> left = held;
        while (Instant.now().isBefore(end)) {
            left = left.stream()
                    .filter(pod -> evictions.askAndShow(pod).stays())
                    .toList();
            Polling.pause(Duration.ofSeconds(2));
        }
    }

    /** Waits for the pod's container, because the eviction of a pod that has not started would test nothing. */
    private Pod running(int ordinal) {
        String name = servers().name() + "-" + ordinal;
        AtomicReference<Optional<Pod>> found = new AtomicReference<>(Optional.empty());
        Polling.untilNothing("the start of " + name, TIMEOUT, () -> {
            found.set(servers().pods().stream()
                    .filter(pod -> pod.getMetadata().getName().equals(name))
                    .filter(PodStops::running)
                    .findFirst());
            return found.get().isPresent() ? Optional.empty() : Optional.of("it does not run");
        });
        return found.get().orElseThrow();
    }
}
