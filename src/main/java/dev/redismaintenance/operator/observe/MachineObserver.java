package dev.redismaintenance.operator.observe;

import dev.redismaintenance.api.Condition;
import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.pod.Cordon;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.PodQuery;
import dev.redismaintenance.operator.resource.Automatic;
import dev.redismaintenance.operator.resource.Children;
import dev.redismaintenance.operator.resource.ConditionList;
import dev.redismaintenance.operator.resource.Finding;
import dev.redismaintenance.operator.resource.Intent;
import dev.redismaintenance.operator.resource.Reported;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Scope;
import dev.redismaintenance.plan.machine.EvictionPolicy;
import dev.redismaintenance.plan.machine.EvictionSettings;
import dev.redismaintenance.plan.machine.MachineSituation;
import dev.redismaintenance.plan.machine.Part;
import dev.redismaintenance.plan.machine.PodLocation;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Observes the maintenance of a Kubernetes Node: the NodeMaintenances that were created for its pods, and where those pods run. The servers
 * are asked ({@link Ahead}) only when the next pod may begin, when all have begun, or for a dry run of the end.
 */
public final class MachineObserver {
    private final Kubernetes kubernetes;
    private final Ahead ahead;
    private final PodLocations locations;
    private final Duration tooLong;
    private final EvictionSettings settings;

    /** @param tooLong the time after which a pod that makes no progress counts as overdue */
    public MachineObserver(
            Kubernetes kubernetes, Observer observer, Census census, Duration tooLong, EvictionSettings settings) {
        this.kubernetes = kubernetes;
        this.ahead = new Ahead(kubernetes, observer, census, settings);
        this.locations = new PodLocations(kubernetes);
        this.tooLong = tooLong;
        this.settings = settings;
    }

    /** Returns what the resources alone show, for a status that says why nothing else could be read. */
    public static MachineObservation fromResources(NodeMaintenance resource, List<NodeMaintenance> all) {
        List<NodeMaintenance> children = Children.of(resource, all);
        List<Part> parts =
                children.stream().map(child -> part(child, resource, Map.of())).toList();
        return new MachineObservation(
                MachineSituation.unknown(resource.getSpec().getNodeName(), parts, Automatic.is(resource)),
                all,
                children,
                Map.of());
    }

    public MachineObservation look(
            NodeMaintenance resource, List<NodeMaintenance> all, Optional<Cordon> cordon, Instant now)
            throws KubernetesException {
        String machine = resource.getSpec().getNodeName();
        List<NodeMaintenance> children = Children.of(resource, all);
        Map<String, PodLocation> located = locations.of(children);
        List<Part> parts =
                children.stream().map(child -> part(child, resource, located)).toList();
        EvictionPolicy evictions = locations.evicting(resource, children, located, settings, now);
        Ahead.Coming coming;
        if (!Intent.wants(resource)) {
            coming = Intent.dryRun(resource) ? ahead.back(resource, all, parts, now) : Ahead.Coming.NONE;
        } else if (cordon.isPresent() && parts.stream().allMatch(p -> p.state().out() || p.hasLeft(machine))) {
            coming = ahead.in(resource, all, parts, evictions, now);
        } else {
            coming = Ahead.Coming.known(resource, parts);
        }
        boolean closed = Reported.closed(resource);
        boolean over = ConditionList.find(resource, ConditionType.Ready)
                .filter(ConditionList::tellsTheEnd)
                .isPresent();
        boolean uncordoned = cordon.filter(c -> !c.unschedulable()).isPresent()
                && ConditionList.find(resource, ConditionType.Closed)
                        .map(Condition::getReason)
                        .equals(Optional.of(Finding.Uncordoned.name()));
        MachineSituation situation = new MachineSituation(
                machine,
                resource.getMetadata().getNamespace() + "/"
                        + resource.getMetadata().getName(),
                cordon,
                Stream.concat(parts.stream(), coming.pods().stream().map(Part::ahead))
                        .toList(),
                coming.ignored(),
                coming.troubles(),
                coming.rehearsal(),
                closed,
                closed || over,
                ConditionList.find(resource, ConditionType.Restored).isPresent(),
                uncordoned,
                Intent.wants(resource) || over || !children.isEmpty() ? List.of() : labelledPods(resource),
                sinceLastPod(children, now).compareTo(tooLong) >= 0,
                evictions,
                Automatic.is(resource));
        return new MachineObservation(situation, all, children, coming.looks());
    }

    private List<String> labelledPods(NodeMaintenance resource) throws KubernetesException {
        String machine = resource.getSpec().getNodeName();
        return kubernetes.pods(resource.getMetadata().getNamespace(), PodQuery.on(machine)).stream()
                .filter(pod -> pod.closed() && pod.kubernetesNode().equals(Optional.of(machine)))
                .map(PodFacts::name)
                .toList();
    }

    /** Returns the time since the last NodeMaintenance of a pod was created or deleted. */
    public static Duration sinceLastPod(List<NodeMaintenance> children, Instant now) {
        return children.stream()
                .map(NodeMaintenance::getMetadata)
                .flatMap(m -> Stream.of(m.getCreationTimestamp(), m.getDeletionTimestamp()))
                .filter(Objects::nonNull)
                .map(time -> Duration.between(Instant.parse(time), now))
                .min(Comparator.naturalOrder())
                .filter(age -> !age.isNegative())
                .orElse(Duration.ZERO);
    }

    private static Part part(NodeMaintenance child, NodeMaintenance owner, Map<String, PodLocation> located) {
        String pod = child.getSpec().getPodName();
        Optional<Condition> ready = ConditionList.find(child, ConditionType.Ready);
        Optional<Reason> reason = Stream.of(Reason.values())
                .filter(r -> ready.isPresent() && r.name().equals(ready.get().getReason()))
                .findFirst();
        Part.State state = state(child, reason);
        boolean entering = state == Part.State.ENTERING || state == Part.State.STALLED;
        boolean toStop = entering
                && !Intent.wants(owner)
                && Intent.dryRun(owner)
                && !child.getSpec().isDryRun();
        return new Part(
                pod,
                state,
                Children.knows(child, owner) && !toStop,
                reason,
                ready.map(Condition::getMessage).orElse("it has just been created"),
                Children.scope(child) == Scope.MOVE,
                Optional.ofNullable(located.get(pod)));
    }

    private static Part.State state(NodeMaintenance child, Optional<Reason> reason) {
        boolean answered = Reported.answered(child);
        boolean stalled =
                answered && ConditionList.find(child, ConditionType.Stalled).isPresent();
        if (child.getMetadata().getDeletionTimestamp() != null) {
            return stalled ? Part.State.ENDING_STALLED : Part.State.ENDING;
        }
        if (!Intent.wants(child)) {
            return Part.State.OFF;
        }
        if (stalled) {
            return Part.State.STALLED;
        }
        if (answered && Reported.is(child, ConditionType.Ready) && reason.equals(Optional.of(Reason.InMaintenance))) {
            return Part.State.IN;
        }
        if (Reported.hasLeft(child)) {
            return Part.State.LEFT;
        }
        return answered && reason.equals(Optional.of(Reason.Planned)) ? Part.State.PLANNED : Part.State.ENTERING;
    }
}
