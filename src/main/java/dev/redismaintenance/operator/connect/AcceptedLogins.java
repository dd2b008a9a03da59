package dev.redismaintenance.operator.connect;

import dev.redismaintenance.cluster.pod.PodFacts;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Remembers the login that each pod has last accepted, in memory only. A server keeps the password with which it was started, so this may
 * be the only way in after its Secret has changed.
 */
final class AcceptedLogins {
    /** A server logs each refused login, so a changed password is offered only at one of so many questions. */
    static final int RETRY_EVERY = 10;
    /** The password of a deleted pod is not kept for long. That of a protected pod is used every few minutes. */
    static final Duration UNUSED = Duration.ofHours(1);

    private final Map<String, Accepted> byUid = new HashMap<>();
    private final LongSupplier nanoTime;

    /** @param outdatedUses how often the login was wanted although its Secret has changed */
    private record Accepted(Login login, long usedAt, int outdatedUses) {}

    AcceptedLogins(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    synchronized Optional<Login> of(PodFacts pod) {
        return Optional.ofNullable(byUid.get(pod.uid())).map(Accepted::login);
    }

    /** Returns whether the changed password should be offered before the remembered one. */
    synchronized boolean isRetryDue(PodFacts pod) {
        Accepted counted = byUid.computeIfPresent(
                pod.uid(), (uid, last) -> new Accepted(last.login(), last.usedAt(), last.outdatedUses() + 1));
        return counted == null || counted.outdatedUses() % RETRY_EVERY == 1;
    }

    synchronized void remember(PodFacts pod, Login login) {
        int uses = Optional.ofNullable(byUid.get(pod.uid()))
                .filter(last -> last.login().equals(login))
                .map(Accepted::outdatedUses)
                .orElse(0);
        if (byUid.put(pod.uid(), new Accepted(login, nanoTime.getAsLong(), uses)) == null) {
            expire();
        }
    }

    synchronized void forget(PodFacts pod, Login refused) {
        byUid.computeIfPresent(pod.uid(), (uid, last) -> last.login().isSameAs(refused) ? null : last);
    }

    synchronized void expire() {
        long now = nanoTime.getAsLong();
        byUid.values().removeIf(last -> now - last.usedAt() > UNUSED.toNanos());
    }
}
