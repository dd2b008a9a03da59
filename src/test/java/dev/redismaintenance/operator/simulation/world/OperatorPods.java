package dev.redismaintenance.operator.simulation.world;

import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.memory.CallCounter;
import dev.redismaintenance.operator.drains.Disruption;
import dev.redismaintenance.operator.drains.FailClosedWorkload;
import dev.redismaintenance.operator.drains.FailClosedWorkloads;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Simulates the operator's pods in a {@link SimulatedNamespace}, and the API server's calls of their webhook. A pod that
 * dies is replaced.
 *
 * <p>There are two webhook configurations. The first is the main webhook. The second fails closed, and selects only the
 * pods that must not stop while no operator pod answers.
 */
public final class OperatorPods {

    public static final Optional<String> FAILED = Optional.of("failed calling webhook");

    private static final Duration SELECTION_TIME = Duration.ofSeconds(5);

    private final SimulatedNamespace namespace;
    private final Map<String, Instant> firstAsked = new HashMap<>();
    private final List<OperatorProcess> running = new ArrayList<>();
    private Supplier<CallCounter> lives = () -> new CallCounter(0);
    private Duration requestFor = Duration.ofMinutes(6);
    private BooleanSupplier callFails = () -> false;
    private Set<FailClosedWorkload> failingClosed = Set.of();
    private Predicate<String> guaranteed = this::isHeld;
    private Optional<ProtectionReports> reports = Optional.empty();
    private boolean down;
    private boolean failsOpen;
    private int replicas = 1;
    private int calls;
    private int decidedBySecond;

    OperatorPods(SimulatedNamespace namespace) {
        this.namespace = namespace;
    }

    public void replicas(int count) {
        replicas = count;
    }

    /**
     * Sets when future operator processes are killed. Each new process gets a counter from this supplier, and dies
     * after the counter's number of calls to Kubernetes or the servers.
     */
    void lives(Supplier<CallCounter> counters) {
        lives = counters;
    }

    void reportTo(ProtectionReports all) {
        reports = Optional.of(all);
    }

    Optional<ProtectionReports> reports() {
        return reports;
    }

    /**
     * Sets how long the operator remembers an eviction request that nobody repeats, in place of the chart's default.
     * Only processes that start later use the new value.
     */
    public void requestFor(Duration time) {
        requestFor = time;
    }

    /**
     * Gives the main webhook the chart's {@code failurePolicy: Ignore}, and lets a call fail whenever {@code fails}
     * says so. In production, a failed call lets a pod stop that the operator does not protect yet. That known limit
     * must not fail the tests, so the simulation treats such a call as a refusal.
     */
    public void failOpen(BooleanSupplier fails) {
        failsOpen = true;
        callFails = fails;
    }

    /**
     * Sets which pods the operator must protect even if a call of its main webhook fails. The simulation then lets
     * these pods stop, unless the operator's second webhook configuration, which fails closed, refuses.
     */
    public void guarantee(Predicate<String> pods) {
        guaranteed = pods;
    }

    /**
     * With true, ends all operator processes, and starts no new process until a call with false. The fail-closed
     * webhook configuration stays as it is.
     */
    public void down(boolean isSo) {
        down = isSo;
        running.removeIf(process -> isSo);
    }

    /** Returns whether all processes run, and none is frozen or has just died. */
    public boolean allRun() {
        return running.size() == replicas && running.stream().allMatch(OperatorProcess::runs);
    }

    public OperatorProcess get(int index) {
        return all().get(index);
    }

    /** Kills the process without an orderly shutdown. A new process replaces it. */
    public void kill(int index) {
        all();
        running.remove(index);
    }

    List<OperatorProcess> all() {
        while (!down && running.size() < replicas) {
            running.add(new OperatorProcess(namespace, lives.get(), requestFor));
        }
        return List.copyOf(running);
    }

    /** Removes the dead processes, so that new processes start. This runs at the end of each simulated second. */
    void replaceDead() {
        if (failsOpen) {
            Set<String> asked = namespace.pods.all().stream()
                    .filter(pod -> pod.leave().request().isPresent())
                    .map(PodFacts::uid)
                    .collect(Collectors.toSet());
            firstAsked.keySet().retainAll(asked);
            asked.forEach(
                    uid -> firstAsked.putIfAbsent(uid, namespace.world.clock().instant()));
        }
        running.removeIf(OperatorProcess::isDead);
    }

    void failClosed(FailClosedWorkloads source) {
        if (failsOpen) {
            failingClosed = source.next(failingClosed);
        }
    }

    /**
     * Returns how often a call of the main webhook has failed, so that only the second webhook configuration, which
     * fails closed, could still keep the pod from stopping.
     */
    public int decidedBySecondConfiguration() {
        return decidedBySecond;
    }

    public Set<FailClosedWorkload> failingClosed() {
        return failingClosed;
    }

    /**
     * Returns the API server's refusal of a request, or empty if the request passes. The API server calls the webhooks
     * of both configurations, and a refusal by either webhook counts.
     */
    Optional<String> refusal(Disruption request) {
        if (!failsOpen) {
            return call(request).orElse(FAILED);
        }
        boolean selected = failingClosed.stream().anyMatch(workload -> workload.has(request.pod()));
        Optional<String> second = selected ? call(request).orElse(FAILED) : Optional.empty();
        Optional<Optional<String>> first = call(request);
        if (first.isEmpty() && !selected && !guaranteed.test(request.pod())) {
            return FAILED;
        }
        decidedBySecond += first.isEmpty() ? 1 : 0;
        return first.orElse(Optional.empty()).or(() -> second);
    }

    /**
     * Returns whether the first request to stop this pod is so old that the operator must have added the pod to the
     * webhook configuration that fails closed. The operator needs the lag of its caches plus one periodic check.
     */
    private boolean isHeld(String name) {
        Instant now = namespace.world.clock().instant();
        Optional<PodFacts> held =
                namespace.pods.find(name).filter(pod -> pod.leave().request().isPresent());
        return held.filter(pod -> !firstAsked
                        .getOrDefault(pod.uid(), now)
                        .plus(SELECTION_TIME)
                        .isAfter(now))
                .isPresent();
    }

    private Optional<Optional<String>> call(Disruption request) {
        return receiver().flatMap(process -> process.call(request));
    }

    /** Returns the operator process that gets the next webhook call, or empty if the call fails on its way. */
    Optional<OperatorProcess> receiver() {
        return down || callFails.getAsBoolean() ? Optional.empty() : Optional.of(get(calls++ % replicas));
    }
}
