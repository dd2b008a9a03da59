package dev.redismaintenance.plan;

import dev.redismaintenance.cluster.pod.PodFacts;
import java.util.List;

/** Lists the pods of a namespace whose Redis servers are certainly not running, and which might be cluster nodes. */
public record StoppedPods(String namespace, List<PodFacts> all) {
    public static final StoppedPods NONE = new StoppedPods("", List.of());

    public StoppedPods {
        all = List.copyOf(all);
    }

    public boolean contains(PodFacts pod) {
        return all.stream().anyMatch(stopped -> stopped.name().equals(pod.name()));
    }
}
