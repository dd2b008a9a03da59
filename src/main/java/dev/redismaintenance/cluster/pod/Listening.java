package dev.redismaintenance.cluster.pod;

import java.util.Optional;

/**
 * At which port a pod's server listens and whether it speaks TLS there, as far as the pod's spec says so plainly.
 *
 * @param port   empty where the spec does not say, or leaves a doubt
 * @param why    what says so; without a port, why it is not plain
 * @param server whether its command plainly runs a Redis or Valkey server that keeps data
 */
public record Listening(Optional<Integer> port, boolean tls, String why, boolean server) {
    public static final Listening UNSAID = new Listening(Optional.empty(), false, "no pod says anything of its port");

    public Listening(Optional<Integer> port, boolean tls, String why) {
        this(port, tls, why, false);
    }
}
