package dev.redismaintenance.operator.simulation.world;

import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.memory.CallCounter;
import dev.redismaintenance.operator.drains.Disruption;
import dev.redismaintenance.operator.drains.FailClosedWorkloads;
import dev.redismaintenance.operator.drains.Workload;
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

/** The operator's pods in a {@link SharedNamespace}, and the API server's calls of their webhook. A pod that dies is replaced. */
public final class OperatorPods {

    public static final Optional<String> FAILED = Optional.of("failed calling webhook");

    private static final Duration SELECTION_TIME = Duration.ofSeconds(5);

    private final SharedNamespace namespace;
    private final Map<String, Instant> firstAsked = new HashMap<>();
    private final List<OperatorProcess> running = new ArrayList<>();
    private Supplier<CallCounter> lives = () -> new CallCounter(0);
    private Duration requestFor = Duration.ofMinutes(6);
    private BooleanSupplier callFails = () -> false;
    private Set<Workload> failingClosed = Set.of();
    private Predicate<String> guaranteed = this::isHeld;
    private Optional<ProtectionReports> reports = Optional.empty();
    private boolean down;
    private boolean failsOpen;
    private int replicas = 1;
    private int calls;
    private int decidedBySecond;

    OperatorPods(SharedNamespace namespace) {
        this.namespace = namespace;
    }

    public void replicas(int count) {
        replicas = count;
    }

    /** Each process from now on gets the next counter, which says at which call it dies. */
    void lives(Supplier<CallCounter> counters) {
        lives = counters;
    }

    void reportTo(ProtectionReports all) {
        reports = Optional.of(all);
    }

    Optional<ProtectionReports> reports() {
        return reports;
    }

    /** Later processes count an eviction for this time, instead of the chart's default. */
    public void requestFor(Duration time) {
        requestFor = time;
    }

    /**
     * From now on the first webhook has the chart's policy Ignore, and calls also fail on their way. A failed call for a pod that is
     * not held yet is outside the guarantee, so it counts as a refusal.
     */
    public void failOpen(BooleanSupplier fails) {
        failsOpen = true;
        callFails = fails;
    }

    /** Says for which pods a failed call is within the guarantee, so that the second configuration alone decides. */
    public void guarantee(Predicate<String> pods) {
        guaranteed = pods;
    }

    /** Ends all processes, and starts none until this is undone. The second configuration stays as it is. */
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

    /** Ends the process without a last word. Another one starts. */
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

    /** Runs at the end of each second. */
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

    /** Returns how often the first webhook has failed within the guarantee. */
    public int decidedBySecondConfiguration() {
        return decidedBySecond;
    }

    public Set<Workload> failingClosed() {
        return failingClosed;
    }

    /** Returns the API server's refusal of a request. It calls both webhooks, and any refusal counts. */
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

    /** The operator needs a moment to select a pod whose first request it has recorded: here its caches' lag, and one check. */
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

    /** Returns the process that gets the next call, or empty if the call fails on its way. */
    Optional<OperatorProcess> receiver() {
        return down || callFails.getAsBoolean() ? Optional.empty() : Optional.of(get(calls++ % replicas));
    }
}
