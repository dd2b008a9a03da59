package dev.redismaintenance.operator.connect;

import dev.redismaintenance.kubernetes.Kubernetes;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Creates a {@link PodPasswordLogins}, which finds the pods' passwords, each time the operator reads the state of a
 * cluster. Between those reads, it keeps only its {@link PodMemory}.
 */
public final class PasswordFinder {
    private final Kubernetes kubernetes;
    private final LongSupplier nanoTime;
    private final PodMemory memory;

    public PasswordFinder(Kubernetes kubernetes, LongSupplier nanoTime) {
        this.kubernetes = kubernetes;
        this.nanoTime = nanoTime;
        this.memory = new PodMemory(nanoTime);
    }

    /** @param requested the connection settings of the NodeMaintenance, if it has any */
    public PodPasswordLogins in(String namespace, Optional<RequestedConnection> requested) {
        return new PodPasswordLogins(kubernetes, namespace, requested, memory, nanoTime);
    }

    /** Forgets the passwords and TLS keys that have not been used for {@link AcceptedCredentials#UNUSED}. */
    public void expire() {
        memory.expire();
    }
}
