package dev.redismaintenance.operator.drains;

import dev.redismaintenance.api.Condition;
import dev.redismaintenance.api.ConditionStatus;
import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.EvictPods;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.api.NodeMaintenanceSpec;
import dev.redismaintenance.api.NodeStatus;
import dev.redismaintenance.cluster.pod.Mark;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.pod.Reach;
import dev.redismaintenance.cluster.view.Placement;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.Machine;
import dev.redismaintenance.kubernetes.PodQuery;
import dev.redismaintenance.operator.memory.DrainMemory;
import dev.redismaintenance.operator.memory.NamespaceMemory;
import dev.redismaintenance.operator.memory.OperatorMemory;
import dev.redismaintenance.operator.report.RefusalEvents;
import dev.redismaintenance.operator.resource.Automatic;
import dev.redismaintenance.operator.resource.Children;
import dev.redismaintenance.operator.resource.ConditionList;
import dev.redismaintenance.operator.resource.Intent;
import dev.redismaintenance.operator.resource.Reported;
import dev.redismaintenance.operator.underway.NamespaceLease;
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
 * Makes at most one change for the automatic drains of a namespace: it observes, asks {@link DrainPlanner}, and acts under the Lease. It
 * creates and deletes ordinary NodeMaintenances with {@code nodeName}, which do the rest.
 */
public final class DrainLoop {
    private static final Logger LOG = LoggerFactory.getLogger(DrainLoop.class);
    private static final Duration NEVER = Duration.ofDays(1);
    /** Each attempt takes the Lease, which makes the other operator pod stand by. */
    private static final Duration PAUSE_AFTER_FAILURE = Duration.ofSeconds(10);

    private final Kubernetes kubernetes;
    private final OperatorMemory memory;
    private final DrainSettings settings;
    private final Clock clock;
    private final DrainSignals signals;
    private final Map<Place, Duration> waiting = new HashMap<>();

    /** A Kubernetes Node from the view of one namespace. */
    public record Place(String namespace, String machine) {}

    /** The pods and StatefulSets of a namespace that have opted in to automatic maintenance, by name. */
    public record Asking(Set<String> pods, Set<String> statefulSets) {
        PodQuery query() {
            return PodQuery.named(pods)
                    .and(PodQuery.ownedBy(statefulSets.stream()
                            .map(name -> new Reach.Controller("StatefulSet", name, true))
                            .toList()));
        }

        boolean asks(PodFacts pod) {
            Optional<Reach.Controller> controller = pod.reach().controller();
            return pods.contains(pod.name())
                    || controller
                            .filter(c -> c.statefulSet() && statefulSets.contains(c.name()))
                            .isPresent();
        }
    }

    public DrainLoop(Kubernetes kubernetes, OperatorMemory memory, DrainSettings settings, Clock clock) {
        this.kubernetes = kubernetes;
        this.memory = memory;
        this.settings = settings;
        this.clock = clock;
        this.signals = new DrainSignals(kubernetes, settings.triggers(), clock);
    }

    /** Starts a check with all Kubernetes Nodes, before the namespaces are reconciled. */
    public void see(List<Machine> machines) {
        Set<String> leaving = signals.see(machines);
        waiting.clear();
        for (NamespaceMemory namespace : memory.all()) {
            // a turn is kept until the Node no longer says that it was declined, so the namespace is still checked
            namespace
                    .drains()
                    .lastTurn()
                    .keySet()
                    .removeIf(m -> !leaving.contains(m)
                            && !declined(machines, namespace.name()).contains(m));
            namespace.drains().emptySince().keySet().retainAll(leaving);
        }
    }

    /** Returns how long each drain of this check has waited for a pod that may not be evicted yet. */
    public Map<Place, Duration> waiting() {
        return Map.copyOf(waiting);
    }

    public void reconcile(String name, Asking asking, List<Machine> machines) throws KubernetesException {
        NamespaceMemory namespace = memory.of(name);
        if (!namespace.drains().follows(asking.statefulSets())) {
            // this read makes the cache follow their pods, also those that do not look like servers
            kubernetes.pods(name, asking.query());
            namespace.drains().follow(asking.statefulSets());
        }
        if (next(namespace, asking, machines).isEmpty() || namespace.drains().pausedAt(clock.instant())) {
            return;
        }
        try {
            actUnderLease(namespace, asking, machines);
        } catch (KubernetesException e) {
            namespace.drains().pauseUntil(clock.instant().plus(PAUSE_AFTER_FAILURE));
            if (e.refused()) {
                List<String> pods = kubernetes.pods(name, asking.query()).stream()
                        .filter(asking::asks)
                        .map(PodFacts::name)
                        .toList();
                new RefusalEvents(kubernetes).publish(name, pods, "automatic maintenance cannot start or end", e);
            }
            throw e;
        }
    }

    private void actUnderLease(NamespaceMemory namespace, Asking asking, List<Machine> machines)
            throws KubernetesException {
        String name = namespace.name();
        NamespaceLease lease = namespace.lease();
        Optional<NamespaceLease.Holder> other = lease.take(NamespaceLease.DRAINS);
        if (namespace.drains().waitsForNew(other.map(NamespaceLease.Holder::name))
                && !other.get().operator()) {
            LOG.warn(
                    "automatic maintenance in namespace {} waits: {}",
                    name,
                    other.get().message());
        }
        if (other.isPresent()) {
            return;
        }
        try {
            // another operator pod may have acted since the lists were cached
            kubernetes.refresh(name);
            Optional<DrainAction> action = next(namespace, asking, machines);
            if (action.isPresent() && lease.holdsFor(NamespaceLease.DRAINS)) {
                act(name, action.get());
            }
        } finally {
            lease.leave(NamespaceLease.DRAINS);
        }
    }

    private Optional<DrainAction> next(NamespaceMemory known, Asking asking, List<Machine> machines)
            throws KubernetesException {
        String namespace = known.name();
        Map<Machine, String> reasons = new HashMap<>();
        for (Machine m : machines) {
            signals.why(m, namespace).ifPresent(reason -> reasons.put(m, reason));
        }
        List<NodeMaintenance> all = kubernetes.maintenances(namespace).stream()
                .filter(Intent::hasNodeName)
                .toList();
        List<NodeMaintenance> automatic = all.stream().filter(Automatic::is).toList();
        Set<String> declined = declined(machines, namespace);
        if (automatic.isEmpty() && reasons.isEmpty() && declined.isEmpty()) {
            return Optional.empty();
        }
        List<PodFacts> pods = kubernetes.pods(namespace, asking.query());
        List<PodFacts> optedIn = pods.stream().filter(asking::asks).toList();
        // a maintenance that is over, given up or a dry run drains nothing
        Set<String> manual = all.stream()
                .filter(m -> !Automatic.is(m) && Reported.holds(m))
                .map(m -> m.getSpec().getNodeName())
                .collect(Collectors.toSet());
        Map<String, Instant> lastTurn = known.drains().lastTurn();
        automatic.forEach(m -> lastTurn.put(m.getSpec().getNodeName(), clock.instant()));
        List<DrainPlanner.Leaving> leaving = new ArrayList<>();
        reasons.forEach((m, reason) -> {
            if (on(m.name(), optedIn)
                    .anyMatch(p -> p.mark().filter(Mark::drainable).isEmpty())) {
                waiting.put(new Place(namespace, m.name()), signals.since(m));
            }
            leaving.add(new DrainPlanner.Leaving(
                    m.name(),
                    reason,
                    m.removal().isPresent(),
                    signals.since(m),
                    on(m.name(), optedIn).findAny().isPresent(),
                    manual.contains(m.name()),
                    Optional.ofNullable(lastTurn.get(m.name())).map(this::since).orElse(NEVER)));
        });
        Set<String> down = automatic.isEmpty() ? Set.of() : downAtStart(namespace);
        List<DrainPlanner.Running> running = automatic.stream()
                .map(m -> running(m, pods, down, known.drains()))
                .toList();
        return DrainPlanner.next(leaving, running, declined, settings.cordonFor());
    }

    /** Returns the snapshots of pods that were down when their maintenance began. Such a pod may never be ready on another worker. */
    private Set<String> downAtStart(String namespace) throws KubernetesException {
        return kubernetes.snapshots(namespace).stream()
                .filter(s -> s.placement().filter(Placement::wasDown).isPresent())
                .map(snapshot -> snapshot.name())
                .collect(Collectors.toSet());
    }

    private static Set<String> declined(List<Machine> machines, String namespace) {
        return machines.stream()
                .filter(m -> m.declined().contains(namespace))
                .map(Machine::name)
                .collect(Collectors.toSet());
    }

    private static Stream<PodFacts> on(String machine, List<PodFacts> pods) {
        return pods.stream().filter(p -> p.kubernetesNode().equals(Optional.of(machine)));
    }

    private Duration since(Instant then) {
        return Duration.between(then, clock.instant());
    }

    private DrainPlanner.Running running(NodeMaintenance m, List<PodFacts> pods, Set<String> down, DrainMemory known) {
        String machine = m.getSpec().getNodeName();
        DrainPlanner.Pods where = where(m, pods, down);
        Duration away = Duration.ZERO;
        if (where == DrainPlanner.Pods.HERE) {
            known.emptySince().remove(machine);
        } else {
            away = since(known.emptySince().computeIfAbsent(machine, name -> clock.instant()));
        }
        boolean ending = m.getMetadata().getDeletionTimestamp() != null;
        return new DrainPlanner.Running(m.getMetadata().getName(), machine, quiet(m), where, away, ending);
    }

    private static DrainPlanner.Pods where(NodeMaintenance m, List<PodFacts> pods, Set<String> down) {
        List<NodeStatus> nodes =
                m.getStatus() == null ? List.of() : m.getStatus().getNodes();
        List<PodFacts> found = nodes.stream()
                .flatMap(n -> Children.podOf(n.getMaintenance(), n.getPodName(), pods).stream())
                .toList();
        if (nodes.isEmpty() || on(m.getSpec().getNodeName(), found).findAny().isPresent()) {
            return DrainPlanner.Pods.HERE;
        }
        if (found.size() < nodes.size()
                || found.stream().anyMatch(p -> p.kubernetesNode().isEmpty())) {
            return DrainPlanner.Pods.UNPLACED;
        }
        boolean arrived = found.stream()
                .allMatch(p -> p.ready()
                        || p.mark().map(Mark::snapshot).filter(down::contains).isPresent());
        return arrived ? DrainPlanner.Pods.ELSEWHERE : DrainPlanner.Pods.ARRIVING;
    }

    /** Returns for how long the maintenance has been Ready or Stalled. */
    private Duration quiet(NodeMaintenance m) {
        return ConditionList.find(m, ConditionType.Ready)
                .filter(c -> c.getStatus() == ConditionStatus.True)
                .or(() -> ConditionList.find(m, ConditionType.Stalled))
                .map(Condition::getLastTransitionTime)
                .map(time -> since(Instant.parse(time)))
                .orElse(Duration.ZERO);
    }

    private void act(String namespace, DrainAction action) throws KubernetesException {
        LOG.info("{}: {}", namespace, action);
        if (action instanceof DrainAction.Begin begin) {
            kubernetes.createMaintenance(maintenance(namespace, begin));
        } else if (action instanceof DrainAction.End end) {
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
        } else if (action instanceof DrainAction.Forget forget) {
            kubernetes.noteDeclined(forget.machine(), namespace, false);
        } else {
            throw new IllegalStateException("no way to carry out " + action);
        }
    }

    /** The drain evicts the pods. The maintenance evicts one only if its shard cannot leave otherwise. */
    private NodeMaintenance maintenance(String namespace, DrainAction.Begin begin) throws KubernetesException {
        NodeMaintenance m = new NodeMaintenance();
        m.setMetadata(new ObjectMetaBuilder()
                .withNamespace(namespace)
                .withName(freeName(namespace, begin.machine()))
                .withLabels(Map.of(Automatic.LABEL, "true"))
                .build());
        m.setSpec(new NodeMaintenanceSpec());
        m.getSpec().setNodeName(begin.machine());
        m.getSpec().setReason(begin.why());
        return m;
    }

    /**
     * Returns the Node's name, unless a person's maintenance has it. The name of an automatic one for this Node counts as free, so that
     * the API server refuses a second one during an upgrade from a version that creates them without the Lease.
     */
    private String freeName(String namespace, String machine) throws KubernetesException {
        Set<String> names = kubernetes.maintenances(namespace).stream()
                .filter(m -> !(Automatic.is(m) && machine.equals(m.getSpec().getNodeName())))
                .map(m -> m.getMetadata().getName())
                .collect(Collectors.toSet());
        Stream<String> numbered = IntStream.iterate(2, i -> i + 1).mapToObj(i -> machine + "-automatic-" + i);
        return Stream.concat(Stream.of(machine, machine + "-automatic"), numbered)
                .filter(name -> !names.contains(name))
                .findFirst()
                .orElseThrow();
    }
}
