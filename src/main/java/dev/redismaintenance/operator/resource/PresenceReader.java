package dev.redismaintenance.operator.resource;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.operator.resource.ProgressRecord.Fact;
import dev.redismaintenance.plan.Presence;
import dev.redismaintenance.plan.Scope;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Derives the {@link Presence} of a pod for its NodeMaintenance. */
public final class PresenceReader {
    /** On the maintenance of a worker, the UIDs of the pods that it wants to evict for their return. Their own maintenances close them. */
    public static final String GOING_HOME = "redis-maintenance.dev/going-home";

    private PresenceReader() {}

    public static Set<String> goingHome(NodeMaintenance worker) {
        return Intent.annotation(worker, GOING_HOME).stream()
                .flatMap(uids -> Stream.of(uids.split(",")))
                .filter(uid -> !uid.isEmpty())
                .collect(Collectors.toSet());
    }

    /**
     * A pod whose slots have moved stays closed, because they would have to move twice more if it went home. So does one that has another
     * name now, because only its label tells whose it is.
     *
     * @param pod the one with the name in the spec
     */
    public static Presence of(
            NodeMaintenance m, List<NodeMaintenance> all, Optional<PodFacts> pod, boolean slotsMoved) {
        Optional<NodeMaintenance> owner =
                Children.owner(m, all).filter(worker -> Children.scope(m) == Scope.PART && !slotsMoved);
        if (owner.isEmpty()) {
            return Presence.HERE;
        }
        Optional<String> worker = pod.flatMap(PodFacts::kubernetesNode);
        boolean elsewhere = worker.filter(
                        name -> !name.equals(owner.get().getSpec().getNodeName()))
                .isPresent();
        boolean ends = !Intent.wants(owner.get());
        if (elsewhere
                && Intent.wants(m)
                && goingHome(owner.get()).contains(pod.orElseThrow().uid())) {
            return Presence.GOING_HOME;
        }
        // a pod that is evicted again, or has come home to a worker in service, need not be closed on the way
        boolean stillAway = ProgressReader.is(m, Fact.LEFT) && (worker.isEmpty() || (ends && Intent.wants(m)));
        return elsewhere || stillAway ? Presence.AWAY : Presence.HERE;
    }

    /** Returns whether the pod was an ordinary node on another worker at the last observation. */
    public static boolean serves(NodeMaintenance m) {
        return ProgressReader.is(m, Fact.SERVES);
    }
}
