package dev.redismaintenance.operator.observe;

import dev.redismaintenance.api.Mode;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.api.NodeMaintenanceStatus;
import dev.redismaintenance.api.NodeStatus;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.PodQuery;
import dev.redismaintenance.operator.resource.Automatic;
import dev.redismaintenance.operator.resource.Children;
import dev.redismaintenance.operator.resource.Reported;
import dev.redismaintenance.plan.Request;
import dev.redismaintenance.plan.Trouble;
import dev.redismaintenance.plan.machine.EvictionPolicy;
import dev.redismaintenance.plan.machine.EvictionSettings;
import dev.redismaintenance.plan.machine.MachineRehearsal;
import dev.redismaintenance.plan.machine.MachineReturn;
import dev.redismaintenance.plan.machine.Part;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Whose turn on a Kubernetes Node has not come, and what would be done for each? Each is looked at as its own NodeMaintenance would look at it.
 * On the way in those are the cluster nodes ({@link Census}) that have none yet; for a dry run of the way out, those whose has not ended.
 */
public final class Ahead {
    private final Kubernetes kubernetes;
    private final Observer observer;
    private final Census census;
    private final EvictionCandidates movers;

    /** @param maintenance the resource that would be made, or as it would be when it is ended */
    public record Look(NodeMaintenance maintenance, Observation observation) {
    }

    /** @param pods that have no NodeMaintenance of their own yet, in the order of the rehearsal */
    public record Coming(List<String> pods, List<String> ignored, Map<String, Trouble> troubles, Map<String, Look> looks,
            Optional<MachineRehearsal> rehearsal) {
        public static final Coming NONE = new Coming(List.of(), List.of(), Map.of(), Map.of(), Optional.empty());

        /** While one is at work, or was stopped there, the others are not looked at; they were named at the last look. */
        public static Coming known(NodeMaintenance resource, List<Part> begun) {
            Set<String> names = begun.stream().map(Part::pod).collect(Collectors.toSet());
            return new Coming(Optional.ofNullable(resource.getStatus()).map(NodeMaintenanceStatus::getNodes).orElse(List.of()).stream().map(NodeStatus::getPodName)
                    .filter(pod -> !names.contains(pod)).toList(), List.of(), Map.of(), Map.of(), Optional.empty());
        }
    }

    public Ahead(Kubernetes kubernetes, Observer observer, Census census, EvictionSettings settings) {
        this.kubernetes = kubernetes;
        this.observer = observer;
        this.census = census;
        this.movers = new EvictionCandidates(kubernetes, settings);
    }

    /**
     * Those that go into maintenance.
     *
     * @param evicting whether pods may move to another machine, where the others cannot leave without
     */
    public Coming in(NodeMaintenance resource, List<NodeMaintenance> all, List<Part> begun, EvictionPolicy evicting, Instant now)
            throws KubernetesException {
        Set<String> known = begun.stream().map(Part::pod).collect(Collectors.toSet());
        List<NodeMaintenance> children = Children.of(resource, all);
        List<PodFacts> pods = kubernetes.pods(resource.getMetadata().getNamespace(), PodQuery.on(resource.getSpec().getNodeName()))
                .stream().filter(p -> !known.contains(p.name())
                && children.stream().noneMatch(c -> Children.isMarkedBy(c.getMetadata().getName(), p))).toList();
        SilentAddresses silent = new SilentAddresses();
        Census.Found found = census.on(resource, Automatic.is(resource) ? asking(resource, pods) : pods, silent);
        Map<String, Trouble> troubles = new LinkedHashMap<>(found.troubles());
        Map<String, Look> looks = new LinkedHashMap<>();
        List<String> ignored = new ArrayList<>(found.ignored());
        for (String pod : Stream.concat(found.nodes().stream(), found.suspects().stream()).toList()) {
            NodeMaintenance child = virtual(resource, pod, all);
            Look look = new Look(child, observer.look(child, all, true, now, silent));
            if (found.suspects().contains(pod) && look.observation().situation().target().isEmpty()) {
                ignored.add(pod);
            } else {
                looks.put(pod, look);
                look.observation().blocked().ifPresent(t -> troubles.put(pod, t));
            }
        }
        List<MachineRehearsal.Candidate> candidates = looks.values().stream()
                .map(l -> new MachineRehearsal.Candidate(l.observation().situation(), Reported.request(l.maintenance(), now)))
                .toList();
        Optional<MachineRehearsal> plain = looks.isEmpty() || !troubles.isEmpty() ? Optional.empty()
                : Optional.of(MachineRehearsal.of(candidates));
        Optional<MachineRehearsal> rehearsal = plain;
        if (evicting.whenNeeded() && rehearsal.filter(MachineRehearsal::movesSlotsOrFails).isPresent()) {
            boolean refused = rehearsal.filter(MachineRehearsal::refused).isPresent();
            EvictionCandidates.Choices choices = movers(resource, candidates, evicting, refused);
            EvictionCandidates.Choice choice = choices.present();
            // a new Kubernetes Node may never come, so it counts only where nothing else helps
            Optional<MachineRehearsal> moving = moving(candidates, choice, refused)
                    .or(() -> refused ? moving(candidates, choices.withNewNodes(), true).filter(r -> !r.refused()) : Optional.empty());
            rehearsal = moving.or(() -> plain);
            troubles.putAll(refused && moving.isEmpty() ? choice.troubles() : Map.of());
        }
        List<String> order = Stream.concat(rehearsal.stream().flatMap(r -> r.parts().stream()).map(MachineRehearsal.One::pod),
                looks.keySet().stream()).distinct().toList();
        return new Coming(order, ignored, troubles, looks, rehearsal);
    }

    /** A shard that cannot move may give its slots to one that can. */
    private static Optional<MachineRehearsal> moving(List<MachineRehearsal.Candidate> candidates, EvictionCandidates.Choice choice,
            boolean refused) {
        return choice.pods().isEmpty() ? Optional.empty()
                : Optional.of(MachineRehearsal.moving(candidates, choice.pods()))
                .filter(r -> refused && (choice.troubles().isEmpty() || !r.refused()) || !r.movesSlotsOrFails());
    }

    /** Of those on the machine: nobody has asked for the maintenance of the others. */
    private List<PodFacts> asking(NodeMaintenance resource, List<PodFacts> pods) throws KubernetesException {
        String machine = resource.getSpec().getNodeName();
        Map<Boolean, List<PodFacts>> here = pods.stream().collect(Collectors.partitioningBy(p -> p.kubernetesNode().filter(machine::equals)
                .isPresent()));
        return Stream.concat(kubernetes.asking(resource.getMetadata().getNamespace(), here.get(true)).stream(), here.get(false).stream())
                .toList();
    }

    /** Who may not look whether pods can run elsewhere moves none, where the slots can move instead. */
    private EvictionCandidates.Choices movers(NodeMaintenance resource, List<MachineRehearsal.Candidate> candidates,
            EvictionPolicy evicting, boolean refused) throws KubernetesException {
        try {
            return movers.of(resource, candidates.stream().map(MachineRehearsal.Candidate::situation).toList(), evicting.asked());
        } catch (KubernetesException e) {
            if (refused || !e.forbidden()) {
                throw e;
            }
            return EvictionCandidates.Choices.NONE;
        }
    }

    /** Those that come back, as a dry run of that has it. */
    public Coming back(NodeMaintenance resource, List<NodeMaintenance> all, List<Part> begun, Instant now) throws KubernetesException {
        Map<String, Look> looks = new LinkedHashMap<>();
        List<MachineReturn.Candidate> order = new ArrayList<>();
        for (String pod : MachineReturn.order(begun)) {
            NodeMaintenance ending = ending(Children.ofPod(pod, Children.of(resource, all)), resource);
            Look look = new Look(ending, observer.look(ending, all, true, now));
            Request request = Reported.request(ending, now);
            looks.put(pod, look);
            order.add(new MachineReturn.Candidate(look.observation().situation(), request, look.observation().hindrance(ending, request,
                    false)));
        }
        return new Coming(List.of(), List.of(), Map.of(), looks, Optional.of(MachineReturn.of(order)));
    }

    /** The resource that would be made, as old as the one that would make it: so that it is reckoned with as that one is. */
    private static NodeMaintenance virtual(NodeMaintenance resource, String pod, List<NodeMaintenance> all) {
        NodeMaintenance child = Children.make(resource, pod, false, all);
        child.getMetadata().setUid(resource.getMetadata().getUid() + "/" + pod);
        child.getMetadata().setCreationTimestamp(resource.getMetadata().getCreationTimestamp());
        child.getMetadata().setGeneration(1L);
        return child;
    }

    /** As it will say when it has been told all and is ended; a dry run, for nothing is asked only because of it. */
    private static NodeMaintenance ending(NodeMaintenance child, NodeMaintenance owner) {
        NodeMaintenance ending = Children.knows(child, owner) ? Serialization.clone(child) : Children.told(child, owner);
        ending.getMetadata().setDeletionTimestamp(null);
        ending.getSpec().setMode(Mode.Off);
        ending.getSpec().setDryRun(true);
        return ending;
    }
}
