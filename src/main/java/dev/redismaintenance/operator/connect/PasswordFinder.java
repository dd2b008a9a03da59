package dev.redismaintenance.operator.connect;

import dev.redismaintenance.kubernetes.Kubernetes;
import java.util.function.LongSupplier;

/** Gives each observation its {@link FoundPasswords}. They share only which login each pod has accepted. */
public final class PasswordFinder {
    private final Kubernetes kubernetes;
    private final LongSupplier nanoTime;
    private final AcceptedLogins accepted;

    public PasswordFinder(Kubernetes kubernetes) {
        this(kubernetes, System::nanoTime);
    }

    PasswordFinder(Kubernetes kubernetes, LongSupplier nanoTime) {
        this.kubernetes = kubernetes;
        this.nanoTime = nanoTime;
        this.accepted = new AcceptedLogins(nanoTime);
    }

    public FoundPasswords in(String namespace) {
        return new FoundPasswords(kubernetes, namespace, accepted, nanoTime);
    }

    /** Forgets the passwords that were not used for long. */
    public void expire() {
        accepted.expire();
    }
}
