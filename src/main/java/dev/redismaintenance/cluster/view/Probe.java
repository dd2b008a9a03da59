package dev.redismaintenance.cluster.view;

import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.pod.PodFacts;
import java.util.Optional;

/**
 * One pod that was asked, and what came of it: a report, or the reason why there is none.
 *
 * @param problem why the server did not answer, in words for a person; empty when there is a report
 */
public record Probe(PodFacts pod, Optional<NodeReport> report, Optional<String> problem) {
    /** Is part of the problem of a server that answers nothing but INFO while it loads. */
    public static final String LOADING = "is loading its data";

    public static Probe answered(PodFacts pod, NodeReport report) {
        return new Probe(pod, Optional.of(report), Optional.empty());
    }

    public static Probe silent(PodFacts pod, String problem) {
        return new Probe(pod, Optional.empty(), Optional.of(problem));
    }
}
