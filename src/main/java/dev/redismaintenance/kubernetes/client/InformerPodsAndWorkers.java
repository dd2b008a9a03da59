package dev.redismaintenance.kubernetes.client;

import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.pod.ScaleDown;
import dev.redismaintenance.cluster.pod.UpdatePlan;
import dev.redismaintenance.kubernetes.ApiCalls;
import dev.redismaintenance.kubernetes.Machines;
import dev.redismaintenance.kubernetes.OptedInWorkload;
import dev.redismaintenance.kubernetes.UncachedWorkerCheck;
import dev.redismaintenance.kubernetes.WatchedPodsAndWorkers;
import dev.redismaintenance.kubernetes.WorkerDrainState;
import dev.redismaintenance.kubernetes.node.NodeReader;
import dev.redismaintenance.kubernetes.node.RemovalTaints;
import dev.redismaintenance.kubernetes.pod.StatefulSetFacts;
import dev.redismaintenance.kubernetes.watch.Informers;
import dev.redismaintenance.kubernetes.watch.OptInResolver;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads the input of automatic maintenance from the informers: the opt-in annotations and the Kubernetes Nodes. */
public record InformerPodsAndWorkers(Informers informers, Set<String> removalTaints) implements WatchedPodsAndWorkers {
    public InformerPodsAndWorkers(Informers informers) {
        this(informers, Set.of());
    }

    @Override
    public Map<String, Set<String>> optedInPods() {
        return informers.optIns().optedInPods();
    }

    @Override
    public Map<String, Set<String>> optedInStatefulSets() {
        return informers.optIns().optedInStatefulSets();
    }

    @Override
    public Map<String, Set<String>> podsAskedToStop() {
        return informers.pods().names(pod -> pod.leave().request().isPresent());
    }

    @Override
    public Map<String, Set<String>> markedPods() {
        return informers.pods().names(pod -> pod.mark().isPresent());
    }

    @Override
    public List<PodFacts> pods(String namespace) {
        return informers.pods().in(namespace);
    }

    /** Returns the protected pods whose spec or connection settings may name a password or certificates, by namespace. */
    public Map<String, List<PodFacts>> podsWithPassword() {
        return Stream.concat(optedInPods().keySet().stream(), optedInStatefulSets().keySet().stream())
                .distinct()
                .collect(Collectors.toMap(
                        namespace -> namespace,
                        namespace -> informers.pods().in(namespace).stream()
                                .filter(pod ->
                                        find(namespace, pod.name()).isPresent() && mayHavePassword(namespace, pod))
                                .toList()));
    }

    private boolean mayHavePassword(String namespace, PodFacts pod) {
        return !pod.reach().passwords().isEmpty()
                || pod.reach().container().mayHaveConfiguration()
                || !pod.reach().container().tls().secrets().isEmpty()
                || pod.connection()
                        .or(() -> statefulSet(namespace, pod).flatMap(StatefulSetFacts::connection))
                        .isPresent();
    }

    @Override
    public Map<String, UpdatePlan> updates(String namespace, Set<String> pods) {
        Map<String, UpdatePlan> plans = new HashMap<>();
        pods.stream()
                .flatMap(name ->
                        informers
                                .pods()
                                .get(namespace, name)
                                .flatMap(pod -> pod.reach().statefulSet())
                                .stream())
                .forEach(set -> informers
                        .statefulSet(namespace, set)
                        .flatMap(StatefulSetFacts::update)
                        .ifPresent(p -> plans.put(set, p)));
        return plans;
    }

    @Override
    public Optional<PodFacts> find(String namespace, String name) {
        return informers
                .pods()
                .get(namespace, name)
                .filter(pod -> informers.optIns().covers(namespace, pod));
    }

    @Override
    public boolean expects(String namespace, String name) {
        int ordinal = name.lastIndexOf('-');
        return ordinal > 0
                && informers.pods().get(namespace, name).isEmpty()
                && informers
                        .statefulSet(namespace, name.substring(0, ordinal))
                        .filter(set -> set.keeps(name))
                        .isPresent()
                && informers.optIns().hasOptedIn(namespace, name.substring(0, ordinal));
    }

    /**
     * Finds the pod's StatefulSet by the pod's name if the pod has no owner reference. If the StatefulSet is not
     * cached, the pod is expected to return if a deleted StatefulSet of that name had opted in. Both cases occur
     * because a recreated StatefulSet can adopt a pod and delete it within milliseconds, before the caches are updated.
     */
    @Override
    public boolean isKept(String namespace, PodFacts pod) {
        String name = OptedInWorkload.nameOf(pod);
        return informers
                .statefulSet(namespace, name)
                .map(set -> set.keeps(pod.name()) && !set.recreates())
                .orElseGet(() -> informers.optIns().hasOptedIn(namespace, name));
    }

    @Override
    public boolean wouldHold(String namespace, PodFacts pod) {
        boolean wanted = pod.reach().statefulSet().isEmpty()
                || statefulSet(namespace, pod)
                        .filter(set -> set.keeps(pod.name()) && !set.deleted())
                        .isPresent();
        OptInResolver optIns = informers.optIns();
        // A namespace's annotation also covers Sentinel and standalone servers, which have nothing to hand over. They
        // are recognised by having no ProtectedCluster.
        boolean ofCluster =
                optIns.isReported(namespace, pod) || !informers.watching(Informers.Kind.PROTECTED_CLUSTERS, namespace);
        return wanted && (optIns.byWorkload(namespace, pod) || (ofCluster && optIns.byNamespace(namespace, pod)));
    }

    @Override
    public Optional<ScaleDown> scaleDown(String namespace, String pod) {
        return informers
                .pods()
                .get(namespace, pod)
                .flatMap(found -> statefulSet(namespace, found))
                .filter(set -> !set.keeps(pod) && !set.deleted())
                .map(set -> new ScaleDown(set.replicas() == 0));
    }

    @Override
    public Optional<String> whyNotDrainable(String namespace, PodFacts pod) {
        return informers
                .optIns()
                .reportOf(namespace, pod)
                .flatMap(report -> pod.kubernetesNode().flatMap(report::whyNotDrainable));
    }

    @Override
    public boolean isScaledAway(String namespace, String pod) {
        int ordinal = pod.lastIndexOf('-');
        return ordinal > 0
                && informers
                        .statefulSet(namespace, pod.substring(0, ordinal))
                        .filter(set -> set.replicas() > 0 && !set.keeps(pod))
                        .isPresent();
    }

    @Override
    public boolean lacksStatefulSet(String namespace, String pod) {
        return UpdatePlan.ordinal(pod).isPresent()
                && informers
                        .statefulSet(namespace, pod.substring(0, Math.max(0, pod.lastIndexOf('-'))))
                        .isEmpty();
    }

    @Override
    public boolean isLeaving(String kubernetesNode) {
        return informers
                .node(kubernetesNode)
                .map(this::machine)
                .filter(WorkerDrainState::isLeaving)
                .isPresent();
    }

    private Optional<StatefulSetFacts> statefulSet(String namespace, PodFacts pod) {
        return pod.reach().statefulSet().flatMap(name -> informers.statefulSet(namespace, name));
    }

    @Override
    public boolean knows(String namespace) {
        return informers.knowsOptIns(namespace);
    }

    @Override
    public Optional<List<WorkerDrainState>> machines() {
        return informers.nodes().map(nodes -> nodes.stream().map(this::machine).toList());
    }

    /** Returns a reader that answers the question of {@link #isLeaving} from the API server instead of the cache. */
    public UncachedWorkerCheck freshWorkers(KubernetesClient client) {
        return name -> ApiCalls.get("nodes", client.nodes().withName(name))
                .map(this::machine)
                .filter(WorkerDrainState::isLeaving)
                .isPresent();
    }

    private WorkerDrainState machine(Node node) {
        Map<String, String> notes =
                Optional.ofNullable(node.getMetadata().getAnnotations()).orElse(Map.of());
        return new WorkerDrainState(
                node.getMetadata().getName(),
                NodeReader.cordoned(node),
                Fabric8Machines.words(notes.get(Machines.CORDONED_FOR)),
                RemovalTaints.of(node, removalTaints),
                Fabric8Machines.words(notes.get(Machines.DECLINED)),
                RemovalTaints.hasDeadline(node, removalTaints),
                RemovalTaints.isForced(node, removalTaints));
    }
}
