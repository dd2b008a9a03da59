package dev.redismaintenance.operator.connect;

import dev.redismaintenance.cluster.pod.PasswordSource;
import dev.redismaintenance.cluster.pod.PodFacts;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** Remembers which key of which Secret each pod has accepted. It keeps no password, and forgetting costs one refused question. */
final class AcceptedSources {
    /** The map is cleared at this size, because deleted pods are never removed. */
    private static final int MAX_PODS = 10_000;

    private final Map<String, PasswordSource> byUid = new ConcurrentHashMap<>();

    Optional<PasswordSource> of(PodFacts pod) {
        return Optional.ofNullable(byUid.get(pod.uid())).filter(pod.reach().passwords()::contains);
    }

    void remember(PodFacts pod, PasswordSource source) {
        if (byUid.size() >= MAX_PODS) {
            byUid.clear();
        }
        byUid.put(pod.uid(), source);
    }

    void forget(PodFacts pod) {
        byUid.remove(pod.uid());
    }
}
