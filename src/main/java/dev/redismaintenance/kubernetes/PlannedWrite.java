package dev.redismaintenance.kubernetes;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.pod.Cordon;
import dev.redismaintenance.cluster.pod.Mark;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.view.Placement;

/**
 * A write to Kubernetes that a maintenance will need later. The operator first sends it as a server-side dry run, to
 * learn whether the API server would refuse it.
 */
public sealed interface PlannedWrite {
    record CreateSnapshot(String name, Placement placement) implements PlannedWrite {}

    record MarkPod(String pod, Mark mark) implements PlannedWrite {}

    record CloseReadinessGate(PodFacts pod) implements PlannedWrite {}

    record CreateMaintenance(NodeMaintenance maintenance) implements PlannedWrite {}

    record ChangeCordon(String kubernetesNode, Cordon seen, Cordon wanted) implements PlannedWrite {}

    record TakeLease(String name) implements PlannedWrite {}

    record CreateEvent() implements PlannedWrite {}

    record WriteStatus(NodeMaintenance resource) implements PlannedWrite {}
}
