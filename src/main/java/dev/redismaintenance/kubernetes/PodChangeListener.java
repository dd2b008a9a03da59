package dev.redismaintenance.kubernetes;

import dev.redismaintenance.cluster.pod.PodFacts;
import java.util.Optional;

/** Is called for each change of a Redis pod, with the pod's state before and after the change. It must not block. */
@FunctionalInterface
public interface PodChangeListener {

    void changed(String namespace, PodFacts before, Optional<PodFacts> after);
}
