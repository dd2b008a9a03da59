package dev.redismaintenance.kubernetes.client;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.pod.Cordon;
import dev.redismaintenance.cluster.pod.DisruptionBudget;
import dev.redismaintenance.cluster.pod.EvictionResult;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.pod.ReschedulingVerdict;
import dev.redismaintenance.kubernetes.ApiCalls;
import dev.redismaintenance.kubernetes.ApiWrites;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.Machines;
import dev.redismaintenance.kubernetes.PagedList;
import dev.redismaintenance.kubernetes.node.NodeReader;
import dev.redismaintenance.kubernetes.pod.AutomaticOptIn;
import dev.redismaintenance.kubernetes.pod.EvictionClient;
import dev.redismaintenance.kubernetes.pod.PodReader;
import dev.redismaintenance.kubernetes.pod.UnreadyCause;
import dev.redismaintenance.kubernetes.scheduling.NodeReducer;
import dev.redismaintenance.kubernetes.scheduling.ReschedulingCheck;
import dev.redismaintenance.kubernetes.watch.AffinityPodReader;
import dev.redismaintenance.kubernetes.watch.ApiRequest;
import dev.redismaintenance.kubernetes.watch.Informers;
import dev.redismaintenance.kubernetes.watch.MaintenanceCache;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeSpecBuilder;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** {@link Machines} with the fabric8 client. The cordon and for whom it is are changed in one patch: never one without the other. */
class Fabric8Machines implements Machines {

    final KubernetesClient client;
    final ApiWrites writes;
    final Optional<Informers> informers;

    Fabric8Machines(ApiWrites writes, Optional<Informers> informers) {
        this.client = writes.client();
        this.writes = writes;
        this.informers = informers;
    }

    @Override
    public Optional<Cordon> cordon(String kubernetesNode) throws KubernetesException {
        return node(kubernetesNode).map(Fabric8Machines::cordon);
    }

    private Optional<Node> node(String name) throws KubernetesException {
        return ApiCalls.get("nodes", client.nodes().withName(name));
    }

    private static Cordon cordon(Node node) {
        return new Cordon(NodeReader.cordoned(node), words(note(node, CORDONED_FOR)));
    }

    private static String note(Node node, String name) {
        return Optional.ofNullable(node.getMetadata().getAnnotations()).map(a -> a.get(name)).orElse("");
    }

    /** Of an annotation, which may be null: they are parted by commas. */
    static Set<String> words(String text) {
        return text == null ? Set.of() : Arrays.stream(text.split(",")).map(String::strip).filter(word -> !word.isEmpty())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    @Override
    public void changeCordon(String kubernetesNode, Cordon seen, Cordon wanted) throws KubernetesException {
        Optional<Node> node = node(kubernetesNode);
        if (node.isEmpty()) {
            return;
        }
        if (!cordon(node.get()).equals(seen)) {
            throw new KubernetesException("worker " + kubernetesNode + " has changed meanwhile", false, null);
        }
        Node patch = new Node();
        if (wanted.unschedulable() != seen.unschedulable()) {
            patch.setSpec(new NodeSpecBuilder().withUnschedulable(wanted.unschedulable()).build());
        }
        writes.patch(patch, annotated(node.get(), CORDONED_FOR, wanted.holders()));
    }

    /** Returns metadata that sets the annotation to these words, or removes it. The patch fails if the Node has changed since its read. */
    private static ObjectMetaBuilder annotated(Node node, String annotation, Set<String> words) {
        return new ObjectMetaBuilder().withName(node.getMetadata().getName()).withResourceVersion(node.getMetadata().getResourceVersion())
                .withAnnotations(Collections.singletonMap(annotation, words.isEmpty() ? null : String.join(",", new TreeSet<>(words))));
    }

    @Override
    public void noteDeclined(String kubernetesNode, String namespace, boolean declined) throws KubernetesException {
        Optional<Node> node = node(kubernetesNode);
        Set<String> namespaces = new TreeSet<>(node.map(n -> words(note(n, DECLINED))).orElse(Set.of()));
        boolean news = declined ? namespaces.add(namespace) : namespaces.remove(namespace);
        if (node.isPresent() && news) {
            // another namespace's may be noted at the same time
            writes.patch(new Node(), annotated(node.get(), DECLINED, namespaces));
        }
    }

    @Override
    public List<PodFacts> asking(String namespace, List<PodFacts> pods) throws KubernetesException {
        return optedIn(namespace, pods);
    }

    @Override
    public boolean hasOptedIn(String namespace, PodFacts pod) throws KubernetesException {
        return !optedIn(namespace, List.of(pod)).isEmpty();
    }

    private List<PodFacts> optedIn(String namespace, List<PodFacts> pods) throws KubernetesException {
        Optional<Informers> watching = informers.filter(all -> all.watching(Informers.Kind.STATEFUL_SETS, namespace));
        if (watching.isPresent()) {
            return pods.stream().filter(pod -> watching.get().optIns().byWorkload(namespace, pod)).toList();
        }
        Map<String, Boolean> sets = new HashMap<>();
        for (PodFacts pod : pods) {
            Optional<String> set = pod.reach().statefulSet();
            if (set.isPresent() && !sets.containsKey(set.get())) {
                sets.put(set.get(), asks(namespace, set.get()));
            }
        }
        return pods.stream().filter(p -> p.reach().automatic() || p.reach().statefulSet().filter(sets::get).isPresent()).toList();
    }

    /** Who may only watch them has seen one that asks, and cannot tell which here. */
    private boolean asks(String namespace, String set) throws KubernetesException {
        try {
            return statefulSet(namespace, set).filter(s -> AutomaticOptIn.of(s.getMetadata().getAnnotations())).isPresent();
        } catch (KubernetesException e) {
            e.unlessForbidden();
            return true;
        }
    }

    @Override
    public void createMaintenance(NodeMaintenance maintenance) throws KubernetesException {
        remember(maintenance, () -> writes.createIfAbsent(maintenance).orElse(null));
    }

    /** The spec as a whole: what is not in it any more goes. */
    @Override
    public void changeMaintenance(NodeMaintenance maintenance) throws KubernetesException {
        var meta = maintenance.getMetadata();
        remember(maintenance, () -> writes.call("patch", "nodemaintenances", c -> c.resources(NodeMaintenance.class).inNamespace(meta.getNamespace())
                .withName(meta.getName())
                .edit(m -> {
                    m.setSpec(maintenance.getSpec());
                    // the pass of the pod's cluster may have stored more progress since the caller read the resource
                    Map<String, String> annotations = new HashMap<>(meta.getAnnotations());
                    annotations.compute(NodeMaintenance.PROGRESS, (name, read) -> m.getMetadata().getAnnotations().get(name));
                    m.getMetadata().setAnnotations(annotations);
                    return m;
                })));
    }

    @Override
    public void annotateMaintenance(NodeMaintenance maintenance, String name, String value) throws KubernetesException {
        var meta = maintenance.getMetadata();
        remember(maintenance, () -> writes.patch(new NodeMaintenance(),
                ApiCalls.named(meta.getNamespace(), meta.getName()).addToAnnotations(name, value)));
    }

    @Override
    public void removeAnnotation(NodeMaintenance maintenance, String name) throws KubernetesException {
        var meta = maintenance.getMetadata();
        remember(maintenance, () -> writes.patch(new NodeMaintenance(),
                ApiCalls.named(meta.getNamespace(), meta.getName()).withAnnotations(Collections.singletonMap(name, null))));
    }

    @Override
    public void deleteMaintenance(NodeMaintenance maintenance) throws KubernetesException {
        var meta = maintenance.getMetadata();
        remember(maintenance, () -> writes.delete(NodeMaintenance.class, meta.getNamespace(), meta.getName()).orElse(null));
    }

    /** Keeps the answer to a write for the next read. Without an answer, the result is not known, so that read goes to the API server. */
    void remember(NodeMaintenance about, ApiRequest<HasMetadata> write) throws KubernetesException {
        Optional<MaintenanceCache> cache = informers.map(Informers::maintenances);
        boolean kept = false;
        try {
            if (write.send() instanceof NodeMaintenance answer) {
                cache.ifPresent(all -> all.put(answer));
                kept = true;
            }
        } finally {
            if (!kept) {
                cache.ifPresent(all -> all.outdate(about.getMetadata().getNamespace()));
            }
        }
    }

    @Override
    public ReschedulingVerdict elsewhere(String namespace, String pod) throws KubernetesException {
        Pod found = wholePod(namespace, pod)
                .orElseThrow(() -> new KubernetesException("there is no pod " + pod + " any more", false, null));
        return scheduling(namespace, found).verdictWithNewNodes();
    }

    @Override
    public List<String> awaitedWorkers(String namespace, String pod) throws KubernetesException {
        Optional<Pod> found = wholePod(namespace, pod);
        return found.isPresent() ? scheduling(namespace, found.get()).awaitedWorkers() : List.of();
    }

    private ReschedulingCheck scheduling(String namespace, Pod found) throws KubernetesException {
        Map<String, PersistentVolume> volumes = new HashMap<>();
        for (String claim : PodReader.claims(found)) {
            volume(namespace, claim).ifPresent(volume -> volumes.put(claim, volume));
        }
        return new ReschedulingCheck(found, allNodes(), new AffinityPodReader(client, informers).of(found), volumes);
    }

    @Override
    public List<DisruptionBudget> budgets(String namespace) throws KubernetesException {
        Map<String, Map<String, String>> labels = informers.map(all -> all.pods().labels(namespace)).orElse(Map.of());
        return PagedList.list("poddisruptionbudgets", client.policy().v1().podDisruptionBudget().inNamespace(namespace),
                budget -> PodDisruptionBudgetParser.read(budget, labels));
    }

    @Override
    public boolean hasVolumeOn(String namespace, PodFacts pod, String machine) throws KubernetesException {
        List<Node> nodes = allNodes();
        for (String claim : pod.volumes()) {
            if (volume(namespace, claim).filter(volume -> ReschedulingCheck.isOnlyOn(volume, machine, nodes)).isPresent()) {
                return true;
            }
        }
        return false;
    }

    private List<Node> allNodes() throws KubernetesException {
        Optional<List<Node>> watched = informers.flatMap(Informers::nodes);
        return watched.isPresent() ? watched.get() : PagedList.list("nodes", client.nodes(), node -> Optional.of(NodeReducer.of(node)));
    }

    Optional<Pod> wholePod(String namespace, String name) throws KubernetesException {
        return ApiCalls.get("pods", client.pods().inNamespace(namespace).withName(name));
    }

    Optional<StatefulSet> statefulSet(String namespace, String name) throws KubernetesException {
        return ApiCalls.get("statefulsets", client.apps().statefulSets().inNamespace(namespace).withName(name));
    }

    @Override
    public Optional<String> whyClaimLosesFiles(String namespace, String claim) throws KubernetesException {
        if (ApiCalls.get("persistentvolumeclaims", client.persistentVolumeClaims().inNamespace(namespace).withName(claim))
                .filter(found -> !found.isMarkedForDeletion()).isEmpty()) {
            return Optional.of("its volume claim is being deleted");
        }
        return volume(namespace, claim).map(PersistentVolume::getSpec).filter(spec -> spec.getHostPath() != null && spec.getNodeAffinity() == null)
                .map(spec -> "its hostPath volume does not follow it to another worker");
    }

    private Optional<PersistentVolume> volume(String namespace, String claim) throws KubernetesException {
        Optional<String> name = ApiCalls.get("persistentvolumeclaims",
                        client.persistentVolumeClaims().inNamespace(namespace).withName(claim))
                .map(found -> found.getSpec().getVolumeName()).filter(volume -> !volume.isEmpty());
        return name.isEmpty() ? Optional.empty() : ApiCalls.get("persistentvolumes", client.persistentVolumes().withName(name.get()));
    }

    @Override
    public EvictionResult evict(String namespace, String pod, String uid) throws KubernetesException {
        return new EvictionClient(writes).evict(namespace, pod, uid);
    }

    @Override
    public void deletePod(String namespace, String pod, String uid) throws KubernetesException {
        new EvictionClient(writes).delete(namespace, pod, uid);
    }

    @Override
    public Optional<String> standstill(String namespace, String pod) throws KubernetesException {
        return wholePod(namespace, pod).flatMap(UnreadyCause::of);
    }
}
