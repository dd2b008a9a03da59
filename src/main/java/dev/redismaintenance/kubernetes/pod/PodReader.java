package dev.redismaintenance.kubernetes.pod;

import dev.redismaintenance.cluster.pod.InServiceGate;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.pod.Reach;
import dev.redismaintenance.cluster.pod.Revision;
import dev.redismaintenance.kubernetes.ManagingOperator;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodIP;
import io.fabric8.kubernetes.api.model.PodReadinessGate;
import io.fabric8.kubernetes.api.model.Volume;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Reads from a pod what matters for maintenance. */
public final class PodReader {
    /** How the servers of the pod's cluster are reached, for all maintenances that do not say it themselves. */
    public static final String CONNECTION = "redis-maintenance.dev/connection";
    /** With the value {@code "true"}, a pod whose server cannot be read does not stop the maintenance of its Kubernetes Node. */
    public static final String IGNORE = "redis-maintenance.dev/ignore";
    /** The condition type of the readiness gate that a pod declares to leave its Services while its node is in maintenance. */
    public static final String IN_SERVICE = "redis-maintenance.dev/in-service";
    private static final String REVISION = "controller-revision-hash";
    private static final String INSTANCE = "app.kubernetes.io/instance";
    private static final String TEMPLATE = "pod-template-hash";

    private PodReader() {
    }

    /** Returns empty for a pod without a spec. */
    public static Optional<PodFacts> readIfComplete(Pod pod) {
        return pod.getSpec() == null ? Optional.empty() : Optional.of(read(pod));
    }

    /** Leaves out zone and cordon, which {@link PodFacts#onNode} adds. */
    public static PodFacts read(Pod pod) {
        var meta = pod.getMetadata();
        var status = Optional.ofNullable(pod.getStatus());
        ServerContainerStatus server = ServerContainerStatus.of(pod);
        return new PodFacts(meta.getName(), Optional.ofNullable(meta.getUid()).orElse(""),
                status.map(s -> s.getPodIP()).filter(ip -> !ip.isEmpty()), machine(pod), Optional.empty(), false,
                server.started(), ready(pod, server), meta.getDeletionTimestamp() != null, claims(pod),
                MarkText.read(orEmpty(meta.getLabels()), orEmpty(meta.getAnnotations())), MemoryLimitReader.read(pod),
                Optional.ofNullable(orEmpty(meta.getAnnotations()).get(CONNECTION)), inService(pod), reach(pod, server), revision(pod),
                server.sideCars(), DisruptionApprovalReader.read(pod.getMetadata()));
    }

    /** The name of the Kubernetes Node that it is bound to. */
    public static Optional<String> machine(Pod pod) {
        return Optional.ofNullable(pod.getSpec().getNodeName()).filter(n -> !n.isEmpty());
    }

    private static Reach reach(Pod pod, ServerContainerStatus server) {
        return new Reach(Optional.ofNullable(pod.getStatus()).stream().flatMap(s -> s.getPodIPs().stream()).map(PodIP::getIp).toList(),
                controller(pod), ListeningReader.read(pod.getSpec().getContainers()),
                Boolean.TRUE.equals(pod.getSpec().getHostNetwork()), server.runningSince(), Optional.empty(), label(pod, INSTANCE),
                server.started() ? Optional.empty() : UnreadyCause.of(pod), AutomaticOptIn.of(pod.getMetadata().getAnnotations()),
                "true".equals(orEmpty(pod.getMetadata().getAnnotations()).get(IGNORE)), PasswordReader.read(pod.getSpec()),
                server.restartsWithData(), ServerContainerReader.read(pod, server),
                PlacementAnnotation.value(pod.getMetadata()), ImmutablePodSpecReader.read(pod.getSpec()));
    }

    public static Optional<Reach.Controller> controller(Pod pod) {
        return ManagingOperator.controller(pod).map(owner -> keeper(pod, owner));
    }

    /** A Deployment has another ReplicaSet for each version of its template, and is what stays. */
    private static Reach.Controller keeper(Pod pod, OwnerReference owner) {
        Optional<String> deployment = label(pod, TEMPLATE).map(hash -> "-" + hash)
                .filter(end -> owner.getKind().equals("ReplicaSet") && owner.getName().endsWith(end))
                .map(end -> owner.getName().substring(0, owner.getName().length() - end.length()));
        return deployment.map(name -> new Reach.Controller("Deployment", name, false)).orElseGet(() -> new Reach.Controller(owner.getKind(),
                owner.getName(), owner.getKind().equals("StatefulSet") && owner.getApiVersion().startsWith("apps/")));
    }

    private static Optional<String> label(Pod pod, String name) {
        return Optional.ofNullable(orEmpty(pod.getMetadata().getLabels()).get(name)).filter(value -> !value.isEmpty());
    }

    private static Optional<Revision> revision(Pod pod) {
        return label(pod, REVISION)
                .flatMap(h -> ManagingOperator.controller(pod).map(o -> new Revision(o.getKind() + " " + o.getName(), h)));
    }

    public static boolean declaresGate(Pod pod) {
        return gates(pod).contains(IN_SERVICE);
    }

    private static List<String> gates(Pod pod) {
        return Optional.ofNullable(pod.getSpec()).stream().flatMap(s -> s.getReadinessGates().stream()).map(PodReadinessGate::getConditionType).toList();
    }

    /** What the condition Ready says, and would say without our gate and without side-cars that are not ready. */
    private static boolean ready(Pod pod, ServerContainerStatus server) {
        boolean registered = gates(pod).stream().filter(g -> !g.equals(IN_SERVICE)).allMatch(g -> is(pod, g));
        boolean whole = declaresGate(pod) ? is(pod, "ContainersReady") && registered : is(pod, "Ready");
        return whole || registered && !server.sideCars().isEmpty();
    }

    private static InServiceGate inService(Pod pod) {
        if (!declaresGate(pod)) {
            return InServiceGate.NOT_DECLARED;
        }
        return condition(pod, IN_SERVICE).map(value -> value.equals("True") ? InServiceGate.IN_SERVICE : InServiceGate.OUT_OF_SERVICE)
                .orElse(InServiceGate.NOT_SET);
    }

    private static boolean is(Pod pod, String type) {
        return condition(pod, type).filter("True"::equals).isPresent();
    }

    private static Optional<String> condition(Pod pod, String type) {
        return Optional.ofNullable(pod.getStatus()).stream().flatMap(s -> s.getConditions().stream()).filter(c -> type.equals(c.getType()))
                .map(c -> Optional.ofNullable(c.getStatus()).orElse("")).findFirst();
    }

    public static List<String> claims(Pod pod) {
        return pod.getSpec().getVolumes().stream().map(Volume::getPersistentVolumeClaim).filter(Objects::nonNull)
                .map(c -> c.getClaimName()).sorted().toList();
    }

    private static Map<String, String> orEmpty(Map<String, String> map) {
        return map == null ? Map.of() : map;
    }
}
