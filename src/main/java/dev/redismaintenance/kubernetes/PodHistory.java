package dev.redismaintenance.kubernetes;

import dev.redismaintenance.cluster.pod.PodFacts;
import java.util.Optional;

/** Learns what a server's pod was before a change, and what it is now. It must not block. */
@FunctionalInterface
public interface PodHistory {

    void changed(String namespace, PodFacts before, Optional<PodFacts> after);
}
