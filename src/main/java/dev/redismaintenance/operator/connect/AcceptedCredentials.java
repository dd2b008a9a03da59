package dev.redismaintenance.operator.connect;

import dev.redismaintenance.cluster.pod.PodFacts;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Remembers the login or the certificates that the server of each pod has last accepted, in memory only. A server keeps
 * the credentials with which it was started. After their Secret has changed, the remembered credentials may therefore
 * be the only way to connect.
 */
final class AcceptedCredentials<T> {
    /**
     * After a password has changed in its Secret, a running server usually still expects the old one, and logs each
     * refused login. So the operator tries the new value first on only one in this many queries.
     */
    static final int RETRY_EVERY = 10;
    /**
     * Credentials are forgotten after this time without use, so the password of a deleted pod is not kept for long. The
     * password of a protected pod stays, because the operator uses it every few minutes.
     */
    static final Duration UNUSED = Duration.ofHours(1);

    private final Map<String, Accepted<T>> byUid = new HashMap<>();
    private final LongSupplier nanoTime;

    /** @param outdatedUses how often these credentials were needed while their Secret already had another value */
    private record Accepted<T>(T value, long usedAt, int outdatedUses) {}

    AcceptedCredentials(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    synchronized Optional<T> of(PodFacts pod) {
        return Optional.ofNullable(byUid.get(pod.uid())).map(Accepted::value);
    }

    /** Counts a use of outdated credentials, and returns whether the Secret's new value is to be tried first. */
    synchronized boolean isRetryDue(PodFacts pod) {
        Accepted<T> counted = byUid.computeIfPresent(
                pod.uid(), (uid, last) -> new Accepted<>(last.value(), last.usedAt(), last.outdatedUses() + 1));
        return counted == null || counted.outdatedUses() % RETRY_EVERY == 1;
    }

    synchronized void remember(PodFacts pod, T value) {
        int uses = Optional.ofNullable(byUid.get(pod.uid()))
                .filter(last -> last.value().equals(value))
                .map(Accepted::outdatedUses)
                .orElse(0);
        if (byUid.put(pod.uid(), new Accepted<>(value, nanoTime.getAsLong(), uses)) == null) {
            expire();
        }
    }

    synchronized void forget(PodFacts pod, Predicate<T> refused) {
        byUid.computeIfPresent(pod.uid(), (uid, last) -> refused.test(last.value()) ? null : last);
    }

    synchronized void expire() {
        long now = nanoTime.getAsLong();
        byUid.values().removeIf(last -> now - last.usedAt() > UNUSED.toNanos());
    }
}
