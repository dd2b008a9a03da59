package dev.redismaintenance.operator.scenario.matrix;

import dev.redismaintenance.app.RunningOperator;
import dev.redismaintenance.operator.loop.Pace;
import dev.redismaintenance.operator.support.Ground;
import dev.redismaintenance.operator.support.MortalProcess;
import dev.redismaintenance.server.Servers;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;

/** Runs the operator for one {@link ClusterUnderTraffic}. The test can stop the operator and start it again. */
final class OperatorProcess implements AutoCloseable {
    private static final Duration LEASE = Duration.ofSeconds(8);

    private final Ground ground;
    private final ClusterUnderTraffic trial;
    private final UnaryOperator<Servers> servers;
    private Optional<Runnable> stop = Optional.empty();

    OperatorProcess(Ground ground, ClusterUnderTraffic trial, UnaryOperator<Servers> servers) {
        this.ground = ground;
        this.trial = trial;
        this.servers = servers;
    }

    /**
     * Starts the operator in this JVM, unless the operator already runs. Its decisions are written to the trial's
     * timeline.
     */
    void start() {
        if (stop.isPresent()) {
            return;
        }
        RunningOperator operator = RunningOperator.trustingValkey(
                ground.client, trial.cluster.namespace(), k -> k, servers, Pace.DEFAULT, LEASE);
        AtomicReference<String> last = new AtomicReference<>("");
        operator.tell((resource, decision) -> {
            String text = decision.getClass().getSimpleName() + " " + decision.reason() + ": " + decision.message();
            if (!last.getAndSet(text).equals(text)) {
                trial.note("operator: " + text);
            }
        });
        stop = Optional.of(operator::close);
    }

    /**
     * Starts the operator as a separate process, which {@link #close} ends with SIGKILL. An orderly shutdown would not
     * do, because the operator would first complete the half-migrated slots that the test wants to leave behind.
     */
    void startKillable() {
        close();
        try {
            stop = Optional.of(new MortalProcess(ground.api.kubeconfig(), trial.cluster.namespace(), 0)::close);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        stop.ifPresent(running -> {
            running.run();
            trial.note("the operator has stopped");
        });
        stop = Optional.empty();
    }
}
