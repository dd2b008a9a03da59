package dev.redismaintenance.operator.connect;

import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.server.LoginAddressCheck;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Checks that a pod still has its IP address before the operator sends credentials to that address. Two instances for
 * the same pod are equal, so that their endpoints are equal too and the server is queried only once.
 */
final class PodAddressCheck implements LoginAddressCheck {
    /**
     * How long the operator trusts that the pod still has its IP address. One read of the cluster's state opens several
     * connections to each server, and they should not each need a new check.
     */
    static final Duration CONFIRMED = Duration.ofSeconds(1);

    private final Kubernetes kubernetes;
    private final String namespace;
    private final PodFacts pod;
    private final LongSupplier nanoTime;
    private volatile long confirmedAt;
    private volatile Optional<Object> confirmedVersion = Optional.empty();

    /** @param readAt when the pod was read, by {@code nanoTime} */
    PodAddressCheck(Kubernetes kubernetes, String namespace, PodFacts pod, LongSupplier nanoTime, long readAt) {
        this.kubernetes = kubernetes;
        this.namespace = namespace;
        this.pod = pod;
        this.nanoTime = nanoTime;
        this.confirmedAt = readAt;
    }

    @Override
    public Optional<String> objection(String host) {
        long now = nanoTime.getAsLong();
        if (now - confirmedAt < CONFIRMED.toNanos()) {
            return Optional.empty();
        }
        Optional<Object> version = kubernetes.version(namespace);
        boolean unchanged = version.isPresent() && version.equals(confirmedVersion);
        try {
            if (!unchanged && !runsAt(host)) {
                return Optional.of("pod " + pod.name() + " no longer runs there");
            }
        } catch (KubernetesException e) {
            return Optional.of("pod " + pod.name() + " cannot be read: " + e.getMessage());
        }
        confirmedAt = now;
        confirmedVersion = version;
        return Optional.empty();
    }

    private boolean runsAt(String host) throws KubernetesException {
        Predicate<PodFacts> same = p -> p.uid().equals(pod.uid()) && p.running() && p.at(host);
        // The cache can lag behind. So if it does not show the pod at this address, the API server is asked too.
        return kubernetes.pods(namespace).stream().anyMatch(same)
                || kubernetes.pod(namespace, pod.name()).filter(same).isPresent();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof PodAddressCheck that && pod.uid().equals(that.pod.uid());
    }

    @Override
    public int hashCode() {
        return pod.uid().hashCode();
    }
}
