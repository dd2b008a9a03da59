package dev.redismaintenance.cluster.view;

import dev.redismaintenance.cluster.Address;
import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.SlotRanges;
import java.util.Optional;

/** Where one node stood when a snapshot was taken. */
public record Position(NodeId id, String podName, Optional<String> kubernetesNode, Address address, Role role,
                       Optional<NodeId> primary, SlotRanges slots, long configEpoch) {

    Position succeeded(NodeId old, NodeId successor) {
        return new Position(id.equals(old) ? successor : id, podName, kubernetesNode, address, role, primary.map(p -> p.equals(old) ? successor : p), slots, configEpoch);
    }

    Position inPod(String name) {
        return new Position(id, name, kubernetesNode, address, role, primary, slots, configEpoch);
    }

    /** Returns this position on the Kubernetes Node of an earlier one of the same node, if that is known. */
    Position onMachineOf(Optional<Position> earlier) {
        Optional<String> machine = earlier.flatMap(Position::kubernetesNode).or(this::kubernetesNode);
        return new Position(id, podName, machine, address, role, primary, slots, configEpoch);
    }

    /** @param newPrimary empty: it is an empty primary itself */
    Position following(Optional<NodeId> newPrimary) {
        return new Position(id, podName, kubernetesNode, address, newPrimary.isPresent() ? Role.REPLICA : Role.PRIMARY, newPrimary, slots, configEpoch);
    }

    Position with(SlotRanges others) {
        return new Position(id, podName, kubernetesNode, address, role, primary, others, configEpoch);
    }
}
