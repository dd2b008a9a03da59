package dev.redismaintenance.kubernetes.scheduling;

import dev.redismaintenance.cluster.pod.ReschedulingVerdict;
import dev.redismaintenance.cluster.pod.ReschedulingVerdict.Kind;
import dev.redismaintenance.kubernetes.ManagingOperator;
import dev.redismaintenance.kubernetes.pod.PodReader;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Finds the other Kubernetes Nodes that could take a pod if it were recreated now, or explains why there is none. */
public final class ReschedulingCheck {
    private static final int MAX_NAMES = 5;

    private final Pod pod;
    private final List<Node> nodes;
    private final List<Pod> pods;
    private final List<Node> others;
    private final Map<String, PersistentVolume> volumes;
    private final SchedulingPredicates filter;

    /**
     * @param nodes   all Kubernetes Nodes
     * @param pods    the pods of the namespace that can affect the placement
     * @param volumes the volumes of the pod, by the name of their claim
     */
    public ReschedulingCheck(Pod pod, List<Node> nodes, List<Pod> pods, Map<String, PersistentVolume> volumes) {
        this.pod = pod;
        this.nodes = nodes;
        this.pods = pods;
        this.others = nodes.stream()
                .filter(n -> PodReader.machine(pod).filter(name(n)::equals).isEmpty())
                .sorted(Comparator.comparing(ReschedulingCheck::name))
                .toList();
        this.volumes = volumes;
        this.filter = new SchedulingPredicates(
                pod, nodes.stream().map(n -> asInDrain(pod, n)).toList(), pods, volumes.values());
    }

    /**
     * Treats the pod's own worker as cordoned, as it will be when the pod is evicted. A spread constraint with
     * {@code nodeTaintsPolicy: Honor} then does not count that worker.
     */
    private static Node asInDrain(Pod pod, Node node) {
        return PodReader.machine(pod).equals(Optional.of(name(node)))
                ? new NodeBuilder(node)
                        .editOrNewSpec()
                        .withUnschedulable(true)
                        .endSpec()
                        .build()
                : node;
    }

    /**
     * Returns whether the pod fits on an existing worker, and also whether it would fit on a worker that an autoscaler
     * adds.
     */
    public ReschedulingVerdict verdictWithNewNodes() {
        ReschedulingVerdict present = verdict();
        boolean fits = !present.possible()
                && ManagingOperator.controller(pod).isPresent()
                && AutoscaledWorkerCheck.replacementFits(pod, nodes, pods, volumes.values());
        return new ReschedulingVerdict(
                present.kind(), present.message(), fits, AutoscaledWorkerCheck.showAutoscaler(nodes));
    }

    public ReschedulingVerdict verdict() {
        if (ManagingOperator.controller(pod).isEmpty()) {
            return new ReschedulingVerdict(
                    Kind.NO_MACHINE,
                    "pod " + name(pod)
                            + " has no controller that would recreate it on another worker; move it by hand");
        }
        Optional<String> claim = volumes.keySet().stream()
                .sorted()
                .filter(c -> pinsPod(volumes.get(c)))
                .findFirst();
        if (claim.isPresent()) {
            return new ReschedulingVerdict(
                    Kind.VOLUME_BOUND,
                    "pod " + name(pod) + " is bound to its worker by the volume "
                            + name(volumes.get(claim.get())) + " of its claim " + claim.get()
                            + "; add a replica or an empty node on another worker");
        }
        List<String> free = new ArrayList<>();
        Map<SchedulingObstacle, List<String>> excluded = new EnumMap<>(SchedulingObstacle.class);
        others.forEach(n -> filter.obstacle(n)
                .map(o -> excluded.computeIfAbsent(o, none -> new ArrayList<>()))
                .orElse(free)
                .add(name(n)));
        return free.isEmpty()
                ? new ReschedulingVerdict(Kind.NO_MACHINE, explain(excluded))
                : new ReschedulingVerdict(Kind.POSSIBLE, "pod " + name(pod) + " can run on " + abbreviated(free));
    }

    /**
     * Returns the cordoned workers on which an unscheduled pod could run once they are uncordoned. Returns an empty
     * list if the pod is scheduled, or if some worker can take the pod now.
     */
    public List<String> awaitedWorkers() {
        boolean waits = PodReader.machine(pod).isEmpty()
                && others.stream().allMatch(n -> filter.obstacle(n).isPresent());
        return others.stream()
                .filter(n -> waits && filter.fitsAfterMaintenance(n))
                .map(ReschedulingCheck::name)
                .toList();
    }

    /** Returns whether the volume's node affinity allows this worker and no other worker. */
    public static boolean isOnlyOn(PersistentVolume volume, String machine, List<Node> nodes) {
        return nodes.stream()
                .filter(n -> SchedulingPredicates.reaches(volume, n))
                .map(ReschedulingCheck::name)
                .toList()
                .equals(List.of(machine));
    }

    private boolean pinsPod(PersistentVolume volume) {
        return !others.isEmpty() && others.stream().noneMatch(n -> SchedulingPredicates.reaches(volume, n));
    }

    private String explain(Map<SchedulingObstacle, List<String>> excluded) {
        Optional<List<String>> cordoned = Optional.ofNullable(excluded.get(SchedulingObstacle.CORDONED));
        if (excluded.isEmpty()) {
            return "there is no other worker that pod " + name(pod) + " could run on; add one";
        }
        if (cordoned.isPresent() && excluded.size() == 1) {
            return "pod " + name(pod)
                    + " can run on no other worker, because every other worker is cordoned: "
                    + abbreviated(cordoned.get()) + "; uncordon one of them";
        }
        return "no other worker can take pod " + name(pod) + ": "
                + excluded.entrySet().stream()
                        .map(e -> abbreviated(e.getValue()) + " (" + e.getKey().text + ")")
                        .collect(Collectors.joining(", "))
                + cordoned.map(names -> "; uncordon " + names.get(0)).orElse("; add one that can");
    }

    private static String abbreviated(List<String> names) {
        String first = String.join(", ", names.subList(0, Math.min(MAX_NAMES, names.size())));
        return names.size() > MAX_NAMES ? first + " and " + (names.size() - MAX_NAMES) + " more" : first;
    }

    private static String name(HasMetadata object) {
        return object.getMetadata().getName();
    }
}
