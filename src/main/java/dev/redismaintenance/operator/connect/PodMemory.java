package dev.redismaintenance.operator.connect;

import dev.redismaintenance.cluster.pod.Listener;
import dev.redismaintenance.server.ConnectionSettings;
import io.fabric8.kubernetes.api.model.PodSpec;
import java.util.List;
import java.util.function.LongSupplier;

/** What is kept between observations about the way to each pod's server. All of it is safe to forget. */
record PodMemory(
        AcceptedCredentials<Login> logins,
        AcceptedCredentials<ConnectionSettings.Tls> certificates,
        AcceptedCredentials<Listener> listeners,
        AcceptedCredentials<PodSpec> specs) {

    PodMemory(LongSupplier nanoTime) {
        this(
                new AcceptedCredentials<>(nanoTime),
                new AcceptedCredentials<>(nanoTime),
                new AcceptedCredentials<>(nanoTime),
                new AcceptedCredentials<>(nanoTime));
    }

    void expire() {
        List.of(logins, certificates, listeners, specs).forEach(AcceptedCredentials::expire);
    }
}
