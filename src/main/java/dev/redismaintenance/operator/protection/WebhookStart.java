package dev.redismaintenance.operator.protection;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Tells a webhook that is still starting from one that the API server cannot reach. A pod is an endpoint of the webhook's
 * Service only once it is ready, and that can take a minute on a busy worker. The class is thread-safe.
 */
final class WebhookStart {
    /** The time in which the kubelet probes a ready pod, and the pod's address reaches the API server or kube-proxy. */
    static final Duration UNTIL_ENDPOINT = Duration.ofSeconds(30);

    /** A pod that is not ready after this time has a fault of its own, such as a missing certificate. */
    static final Duration LONGEST_START = Duration.ofMinutes(3);

    private final Supplier<Optional<String>> whyNotReady;
    private final Instant began;
    private Optional<Instant> readySince = Optional.empty();
    private Optional<String> obstacle = Optional.empty();

    /** @param whyNotReady says in a sentence why this operator pod fails its readiness probe */
    WebhookStart(Supplier<Optional<String>> whyNotReady, Instant now) {
        this.whyNotReady = whyNotReady;
        this.began = now;
    }

    /** Notes whether the pod has become ready. A pod that was ready stays ready. */
    synchronized void observe(Instant now) {
        if (readySince.isEmpty()) {
            obstacle = whyNotReady.get();
            readySince = Optional.of(now).filter(at -> obstacle.isEmpty());
        }
    }

    /** Returns the result of a dry-run eviction, or the state of this pod if that explains why the eviction was not held. */
    synchronized ConditionResult explain(ConditionResult hold, Instant now) {
        boolean missing = hold.is(ProtectionReason.WebhookMissing);
        if (!missing
                && Stream.of(ProtectionReason.WebhookUnreachable, ProtectionReason.WebhookNotCalled)
                        .noneMatch(hold::is)) {
            return hold;
        }
        if (now.isBefore(readySince.map(at -> at.plus(UNTIL_ENDPOINT)).orElse(began.plus(LONGEST_START)))) {
            return ConditionResult.of(ProtectionReason.WebhookStarting);
        }
        return obstacle.filter(why -> !missing)
                .map(why -> ConditionResult.of(ProtectionReason.WebhookNotReady, why))
                .orElse(hold);
    }
}
