package dev.redismaintenance.operator.connect;

import dev.redismaintenance.cluster.pod.PodFacts;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Remembers the login or the certificates that each pod has last accepted, in memory only. A server keeps those with which it was
 * started, so this may be the only way in after its Secret has changed.
 */
final class AcceptedCredentials<T> {
    /** A server logs each refused login, so a changed password is offered only at one of so many questions. */
    static final int RETRY_EVERY = 10;
    /** The password of a deleted pod is not kept for long. That of a protected pod is used every few minutes. */
    static final Duration UNUSED = Duration.ofHours(1);

    private final Map<String, Accepted<T>> byUid = new HashMap<>();
    private final LongSupplier nanoTime;

    /** @param outdatedUses how often the login was wanted although its Secret has changed */
    private record Accepted<T>(T value, long usedAt, int outdatedUses) {}

    AcceptedCredentials(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    synchronized Optional<T> of(PodFacts pod) {
        return Optional.ofNullable(byUid.get(pod.uid())).map(Accepted::value);
    }

    /** Returns whether the changed password should be offered before the remembered one. */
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
