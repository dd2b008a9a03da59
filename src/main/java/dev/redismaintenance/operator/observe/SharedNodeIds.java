package dev.redismaintenance.operator.observe;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.node.NodeRow;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.view.Probe;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Finds the pods that answer with the node ID of another pod. The server's {@code run_id} distinguishes two cases:
 *
 * <ul>
 * <li>The same process answers at both pods, so one pod only forwards. That pod is a TCP proxy, or shares its worker's
 *     address with the server.</li>
 * <li>Two processes have the same node ID, because a volume was copied. The real cluster node is the process whose
 *     address the other nodes list.</li>
 * </ul>
 *
 * <p>If nothing shows which pod is the real node, the answers of both pods are left to {@link UnlistedPods}.
 */
final class SharedNodeIds {
    private final List<Probe> answered;
    private final Map<NodeId, List<Probe>> byId;

    private SharedNodeIds(List<Probe> probes) {
        this.answered = probes.stream().filter(p -> p.report().isPresent()).toList();
        this.byId =
                answered.stream().collect(Collectors.groupingBy(p -> report(p).id()));
    }

    /** Returns the pods that are not the real node, each with the reason as a sentence. */
    static Map<String, String> among(List<Probe> probes) {
        SharedNodeIds ids = new SharedNodeIds(probes);
        Map<String, String> causes = new TreeMap<>();
        ids.byId.values().stream()
                .filter(same -> same.size() > 1)
                .forEach(same -> same.forEach(one -> ids.cause(one, same)
                        .ifPresent(why -> causes.put(one.pod().name(), why))));
        return causes;
    }

    /**
     * Returns whether this line of {@code CLUSTER NODES} has the pod's address or hostname. For a pod with hostNetwork,
     * the port has to match as well as the address.
     */
    static boolean names(NodeRow row, PodFacts pod) {
        boolean ownPort = !pod.reach().ofMachine() || listensAtPortOf(row, pod);
        return (pod.at(row.address().host()) && ownPort) || row.podByHostname().equals(Optional.of(pod.name()));
    }

    private static boolean listensAtPortOf(NodeRow row, PodFacts pod) {
        return pod.reach().listening().port().equals(Optional.of(row.address().port()));
    }

    private Optional<String> cause(Probe one, List<Probe> same) {
        Comparator<Probe> evidence = Comparator.comparing(
                        (Probe p) -> p.pod().reach().listening().server())
                .thenComparing(this::isListed)
                .thenComparing(this::hasMemberAsSibling)
                .thenComparing(p -> names(report(p).own(), p.pod()));
        // A pod that looks like a server is never taken for a proxy. If it shares its worker's address, it may run a
        // server of its own on another port.
        boolean server = one.pod().reach().listening().server() || hasMemberAsSibling(one);
        String pod = "pod " + one.pod().name();
        return same.stream()
                .filter(other -> !server && isSameProcess(one, other) && evidence.compare(other, one) > 0)
                .max(evidence)
                .map(node -> pod + " only forwards to the server of pod "
                        + node.pod().name())
                .or(() -> same.stream()
                        .filter(other -> !isSameProcess(one, other) && isListed(other) && !isListed(one))
                        .findFirst()
                        .map(node -> pod + " runs a copy of the node that the cluster knows in pod "
                                + node.pod().name()));
    }

    private static boolean isSameProcess(Probe one, Probe other) {
        return report(one).runId().equals(report(other).runId());
    }

    private boolean isListed(Probe probe) {
        NodeId id = report(probe).id();
        // A pod could list itself in a second line.
        return answered.stream()
                .filter(other -> !report(other).id().equals(id))
                .flatMap(other -> report(other).row(id).stream())
                .anyMatch(row -> names(row, probe.pod()));
    }

    private boolean hasMemberAsSibling(Probe probe) {
        return answered.stream()
                .filter(other -> byId.get(report(other).id()).size() == 1)
                .anyMatch(other -> other.pod().hasControllerOf(probe.pod()));
    }

    private static NodeReport report(Probe probe) {
        return probe.report().orElseThrow();
    }
}
