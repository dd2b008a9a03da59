package dev.redismaintenance.operator.simulation.world;

import dev.redismaintenance.memory.CallCounter;
import dev.redismaintenance.operator.drains.Disruption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** The operator's pods in a {@link SharedNamespace}, and the API server's calls of their webhook. A pod that dies is replaced. */
public final class OperatorPods {

    private static final Optional<String> FAILED = Optional.of("failed calling webhook");

    private final SharedNamespace namespace;
    private final List<OperatorProcess> running = new ArrayList<>();
    private Supplier<CallCounter> lives = () -> new CallCounter(0);
    private Duration requestFor = Duration.ofMinutes(6);
    private BooleanSupplier callFails = () -> false;
    private boolean failsOpen;
    private int replicas = 1;
    private int calls;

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

    /** Later processes count an eviction for this time, instead of the chart's default. */
    void requestFor(Duration time) {
        requestFor = time;
    }

    /** From now on the first webhook has the chart's policy Ignore, and calls also fail on their way. */
    public void failOpen(BooleanSupplier fails) {
        failsOpen = true;
        callFails = fails;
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
        while (running.size() < replicas) {
            running.add(new OperatorProcess(namespace, lives.get(), requestFor));
        }
        return List.copyOf(running);
    }

    void replaceDead() {
        running.removeIf(OperatorProcess::isDead);
    }

    /** Returns the API server's refusal of a request. */
    Optional<String> refusal(Disruption request) {
        return call(request).orElse(failsOpen ? Optional.empty() : FAILED);
    }

    private Optional<Optional<String>> call(Disruption request) {
        return callFails.getAsBoolean() ? Optional.empty() : get(calls++ % replicas).call(request);
    }
}
