package dev.redismaintenance.operator.sdk;

import dev.redismaintenance.kubernetes.watch.InformerState;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The readiness check of the operator. An operator pod becomes ready when its caches are first complete, and then stays
 * ready. An outage of the API server hits all operator pods at once. If they became unready, the webhook's Service
 * would have no endpoints when the API server returns. The log reports such an outage instead.
 */
public final class OperatorReadinessCheck implements HealthCheck {
    private static final Logger LOG = LoggerFactory.getLogger(OperatorReadinessCheck.class);
    /**
     * The time between two warnings about failing watches. The first warning waits this long too, because every watch
     * has a short gap every few minutes.
     */
    private static final Duration WARN_EVERY = Duration.ofMinutes(1);

    private final Supplier<List<InformerState>> informers;
    private final LongSupplier nanoTime;
    private boolean ready;
    private Optional<Long> failingSince = Optional.empty();
    private long warnings;

    public OperatorReadinessCheck(Supplier<List<InformerState>> informers, LongSupplier nanoTime) {
        this.informers = informers;
        this.nanoTime = nanoTime;
    }

    @Override
    public synchronized HealthCheckResponse call() {
        List<InformerState> states = informers.get();
        List<InformerState> lacking = InformerHealth.lacking(states);
        if (lacking.isEmpty()) {
            complete();
        } else if (ready) {
            warn(lacking);
        }
        return InformerHealth.response(states, ready);
    }

    private void complete() {
        if (warnings > 0) {
            LOG.info("the watches work again");
        }
        ready = true;
        failingSince = Optional.empty();
        warnings = 0;
    }

    private void warn(List<InformerState> lacking) {
        long now = nanoTime.getAsLong();
        failingSince = failingSince.or(() -> Optional.of(now));
        Duration outage = Duration.ofNanos(now - failingSince.get());
        long due = outage.dividedBy(WARN_EVERY);
        if (due > warnings) {
            warnings = due;
            String names = lacking.stream()
                    .map(state -> state.name() + " (" + state.phase() + ")")
                    .collect(Collectors.joining(", "));
            LOG.warn("watches have been failing for {} s, so this pod may miss changes: {}", outage.toSeconds(), names);
        }
    }
}
