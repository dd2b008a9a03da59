package dev.redismaintenance.operator.drains;

import dev.redismaintenance.api.Condition;
import dev.redismaintenance.api.ConditionStatus;
import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.EvictPods;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.api.NodeMaintenanceSpec;
import dev.redismaintenance.api.NodeMaintenanceStatus;
import dev.redismaintenance.api.NodeStatus;
import dev.redismaintenance.cluster.pod.Mark;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.pod.Reach;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.Machine;
import dev.redismaintenance.kubernetes.PodQuery;
import dev.redismaintenance.operator.resource.Automatic;
import dev.redismaintenance.operator.resource.Children;
import dev.redismaintenance.operator.resource.ConditionList;
import dev.redismaintenance.operator.resource.Intent;
import dev.redismaintenance.operator.resource.Reported;
import dev.redismaintenance.plan.machine.DrainAction;
import dev.redismaintenance.plan.machine.DrainPlanner;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One turn of automatic maintenance in a namespace: look, decide ({@link DrainPlanner}), and one change. What it makes is an ordinary
 * NodeMaintenance with {@code nodeName}, which does the rest.
 *
 * <p>Remembered are only times, and each process has seen them itself: whichever acts next decides the same. A new one begins anew.
 */
public final class DrainLoop {
    private static final Logger LOG = LoggerFactory.getLogger(DrainLoop.class);
    private static final Duration NEVER = Duration.ofDays(1);

    private final Kubernetes kubernetes;
    private final DrainSettings settings;
    private final Clock clock;
    private final DrainSignals departures;
    /** When an automatic maintenance of a Kubernetes Node was seen last. */
    private final Map<Place, Instant> turns = new HashMap<>();
    /** Since when all pods of one have been gone from their machine. */
    private final Map<Place, Instant> away = new HashMap<>();

    private final Map<Place, Duration> waiting = new HashMap<>();

    /** A Kubernetes Node, as far as a namespace has to do with it. */
    public record Place(String namespace, String machine) {}

    /**
     * Who asks for automatic maintenance in a namespace.
     *
     * @param pods         by name, those that say so themselves
     * @param statefulSets those that say so for their pods
     */
    public record Asking(Set<String> pods, Set<String> statefulSets) {
        PodQuery query() {
            return PodQuery.named(pods)
                    .and(PodQuery.ownedBy(statefulSets.stream()
                            .map(name -> new Reach.Controller("StatefulSet", name, true))
                            .toList()));
        }

        boolean asks(PodFacts pod) {
            return pods.contains(pod.name())
                    || pod.reach()
                            .controller()
                            .filter(Reach.Controller::statefulSet)
                            .map(Reach.Controller::name)
                            .filter(statefulSets::contains)
                            .isPresent();
        }
    }

    public DrainLoop(Kubernetes kubernetes, DrainSettings settings, Clock clock) {
        this.kubernetes = kubernetes;
        this.settings = settings;
        this.clock = clock;
        this.departures = new DrainSignals(kubernetes, settings.triggers(), clock);
    }

    /** All Kubernetes Nodes, before the namespaces have their turns. */
    public void see(List<Machine> machines) {
        Set<String> leaving = departures.see(machines);
        Stream.of(turns, away).forEach(times -> times.keySet().removeIf(place -> !leaving.contains(place.machine())));
    }

    /** How long Kubernetes Nodes have been about to go from which a pod that serves data cannot be evicted yet. */
    public Map<Place, Duration> waiting() {
        return Map.copyOf(waiting);
    }

    /** @return what was done */
    public Optional<DrainAction> turn(String namespace, Asking asking, List<Machine> machines)
            throws KubernetesException {
        if (next(namespace, asking, machines).isEmpty()) {
            return Optional.empty();
        }
        // nothing is done on the word of what was listed before
        kubernetes.refresh(namespace);
        Optional<DrainAction> drain = next(namespace, asking, machines);
        if (drain.isPresent()) {
            act(namespace, drain.get());
        }
        return drain;
    }

    private Optional<DrainAction> next(String namespace, Asking asking, List<Machine> machines)
            throws KubernetesException {
        waiting.keySet().removeIf(place -> place.namespace().equals(namespace));
        Map<Machine, String> why = new HashMap<>();
        for (Machine m : machines) {
            departures.why(m, namespace).ifPresent(reason -> why.put(m, reason));
        }
        List<NodeMaintenance> all = kubernetes.maintenances(namespace).stream()
                .filter(Intent::hasNodeName)
                .toList();
        List<NodeMaintenance> automatic = all.stream().filter(Automatic::is).toList();
        Set<String> declined = machines.stream()
                .filter(m -> m.declined().contains(namespace))
                .map(Machine::name)
                .collect(Collectors.toSet());
        if (automatic.isEmpty() && why.isEmpty() && declined.isEmpty()) {
            return Optional.empty();
        }
        List<PodFacts> pods = kubernetes.pods(namespace, asking.query());
        List<PodFacts> its = pods.stream().filter(asking::asks).toList();
        // one that is over, was given up or is a dry run drains nothing
        Set<String> taken = all.stream()
                .filter(m -> !Automatic.is(m) && Reported.holds(m))
                .map(m -> m.getSpec().getNodeName())
                .collect(Collectors.toSet());
        automatic.forEach(m -> turns.put(new Place(namespace, m.getSpec().getNodeName()), clock.instant()));
        List<DrainPlanner.Leaving> leaving = new ArrayList<>();
        why.forEach((m, reason) -> {
            Place place = new Place(namespace, m.name());
            tellWaiting(place, m, its);
            leaving.add(new DrainPlanner.Leaving(
                    m.name(),
                    reason,
                    m.removal().isPresent(),
                    departures.since(m),
                    on(m.name(), its).findAny().isPresent(),
                    taken.contains(m.name()),
                    Optional.ofNullable(turns.get(place)).map(this::since).orElse(NEVER)));
        });
        return DrainPlanner.next(
                leaving, automatic.stream().map(m -> running(m, pods)).toList(), declined, settings.cordonFor());
    }

    private void tellWaiting(Place place, Machine m, List<PodFacts> asking) {
        if (on(m.name(), asking).anyMatch(p -> p.mark().filter(Mark::drainable).isEmpty())) {
            waiting.put(place, departures.since(m));
        }
    }

    private static Stream<PodFacts> on(String machine, List<PodFacts> pods) {
        return pods.stream()
                .filter(p -> p.kubernetesNode().filter(machine::equals).isPresent());
    }

    private Duration since(Instant then) {
        return Duration.between(then, clock.instant());
    }

    private DrainPlanner.Running running(NodeMaintenance m, List<PodFacts> pods) {
        String machine = m.getSpec().getNodeName();
        Place place = new Place(m.getMetadata().getNamespace(), machine);
        DrainPlanner.Pods where = where(m, pods);
        if (where == DrainPlanner.Pods.HERE) {
            away.remove(place);
        } else {
            away.putIfAbsent(place, clock.instant());
        }
        boolean ending = m.getMetadata().getDeletionTimestamp() != null;
        return new DrainPlanner.Running(
                m.getMetadata().getName(),
                machine,
                quiet(m),
                where,
                Optional.ofNullable(away.get(place)).map(this::since).orElse(Duration.ZERO),
                ending);
    }

    private static DrainPlanner.Pods where(NodeMaintenance m, List<PodFacts> pods) {
        List<NodeStatus> its = Optional.ofNullable(m.getStatus())
                .map(NodeMaintenanceStatus::getNodes)
                .orElse(List.of());
        List<PodFacts> there = its.stream()
                .flatMap(n -> Children.podOf(n.getMaintenance(), n.getPodName(), pods).stream())
                .toList();
        if (its.isEmpty() || on(m.getSpec().getNodeName(), there).findAny().isPresent()) {
            return DrainPlanner.Pods.HERE;
        }
        if (there.size() < its.size()
                || there.stream().anyMatch(p -> p.kubernetesNode().isEmpty())) {
            return DrainPlanner.Pods.UNPLACED;
        }
        return there.stream().allMatch(PodFacts::ready) ? DrainPlanner.Pods.ELSEWHERE : DrainPlanner.Pods.ARRIVING;
    }

    /** Since when it has been in maintenance, or has waited for a person, as its conditions say. */
    private Duration quiet(NodeMaintenance m) {
        return ConditionList.find(m, ConditionType.Ready)
                .filter(c -> c.getStatus() == ConditionStatus.True)
                .or(() -> ConditionList.find(m, ConditionType.Stalled))
                .map(Condition::getLastTransitionTime)
                .map(Instant::parse)
                .map(this::since)
                .orElse(Duration.ZERO);
    }

    private void act(String namespace, DrainAction drain) throws KubernetesException {
        LOG.info("{}: {}", namespace, drain);
        if (drain instanceof DrainAction.Begin begin) {
            kubernetes.createMaintenance(maintenance(namespace, begin));
        } else if (drain instanceof DrainAction.End end) {
            NodeMaintenance m = kubernetes.maintenances(namespace).stream()
                    .filter(one -> one.getMetadata().getName().equals(end.maintenance()))
                    .findFirst()
                    .orElseThrow();
            if (end.stay()) {
                m.getSpec().setEvictPods(EvictPods.Never);
                kubernetes.changeMaintenance(m);
            }
            kubernetes.annotateMaintenance(m, Automatic.ENDED, end.why());
            kubernetes.deleteMaintenance(m);
        } else if (drain instanceof DrainAction.Forget forget) {
            kubernetes.noteDeclined(forget.machine(), namespace, false);
        } else {
            throw new IllegalStateException("no way to carry out " + drain);
        }
    }

    /** Its pods are moved only where their shards cannot leave otherwise: the drain itself evicts them. */
    private NodeMaintenance maintenance(String namespace, DrainAction.Begin begin) throws KubernetesException {
        NodeMaintenance m = new NodeMaintenance();
        m.setMetadata(new ObjectMetaBuilder()
                .withNamespace(namespace)
                .withName(freeName(namespace, begin.machine()))
                .withLabels(Map.of(Automatic.LABEL, "true"))
                .build());
        NodeMaintenanceSpec spec = new NodeMaintenanceSpec();
        spec.setNodeName(begin.machine());
        spec.setReason(begin.why());
        m.setSpec(spec);
        return m;
    }

    /**
     * That of the Kubernetes Node, unless a person has kept an old one of this name. The name of an automatic one for this Node counts as
     * free: another operator pod has just created it, and only under the same name does the API server refuse a second.
     */
    private String freeName(String namespace, String machine) throws KubernetesException {
        Set<String> names = kubernetes.maintenances(namespace).stream()
                .filter(m -> !(Automatic.is(m)
                        && Intent.hasNodeName(m)
                        && machine.equals(m.getSpec().getNodeName())))
                .map(m -> m.getMetadata().getName())
                .collect(Collectors.toSet());
        return Stream.concat(
                        Stream.of(machine, machine + "-automatic"),
                        IntStream.iterate(2, i -> i + 1).mapToObj(i -> machine + "-automatic-" + i))
                .filter(name -> !names.contains(name))
                .findFirst()
                .orElseThrow();
    }
}
