package dev.redismaintenance.plan;

import dev.redismaintenance.cluster.pod.PodFacts;
import java.util.List;

/** The pods around a cluster in which certainly no server runs. */
public record StoppedPods(String namespace, List<PodFacts> all) {
    public static final StoppedPods NONE = new StoppedPods("", List.of());

    public StoppedPods {
        all = List.copyOf(all);
    }

    public boolean contains(PodFacts pod) {
        return all.stream().anyMatch(stopped -> stopped.name().equals(pod.name()));
    }
}
