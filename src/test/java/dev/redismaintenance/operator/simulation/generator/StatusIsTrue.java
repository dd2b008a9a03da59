package dev.redismaintenance.operator.simulation.generator;

import dev.redismaintenance.api.Condition;
import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.api.NodeRole;
import dev.redismaintenance.api.NodeStatus;
import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.memory.InMemoryCluster;
import dev.redismaintenance.operator.simulation.world.InMemoryKubernetes;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Checks {@link Rule#STATUS_IS_TRUE}, for manual and automatic maintenances alike. */
final class StatusIsTrue implements Oracle {
    /**
     * The seconds in which the operator must notice a change of the cluster. An election, its gossip and the lag of the
     * operator's caches take up to 13 seconds.
     */
    private static final int NOTICED_WITHIN = 15;

    private static final int ARRIVAL_NOTICED_WITHIN = 5;

    /**
     * The seconds for which a status may be outdated. The operator writes a new state only after it has lasted ten
     * seconds, and then in the next reconciliation. A drain has this delay twice: in the status of the pod's
     * maintenance, and in that of the worker's maintenance.
     */
    private static final int REPORTED_WITHIN = 2 * (10 + CaseRun.STRIDE);

    private final CaseRun run;
    private final Map<String, Integer> arrivedAt = new HashMap<>();
    private Map<String, Integer> outdatedFor = Map.of();

    StatusIsTrue(CaseRun run) {
        this.run = run;
    }

    @Override
    public void afterStep() {
        Set<String> workers = run.releasedWorkers();
        Map<String, String> released = new TreeMap<>();
        workers.forEach(worker -> run.namespace.on(worker).forEach(pod -> released.put(pod, "its worker is Ready")));
        run.personsMaintenances.forEach((name, spec) -> {
            if (spec.getPodName() != null && run.namespace.isReleased(name)) {
                released.put(spec.getPodName(), name + " is Ready");
            }
        });
        run.namespace.pods.labelled().stream()
                .filter(pod -> run.clusterOf(pod).servers.up(pod))
                .forEach(pod -> released.putIfAbsent(pod, "it is drainable"));
        released.forEach((pod, claim) -> {
            TrueCluster cluster = run.clusterOf(pod);
            if (isNeeded(cluster, pod, released.keySet()) && !isExempt(cluster, pod)) {
                run.findings.violated(Rule.STATUS_IS_TRUE, pod + " is needed, but " + claim);
            }
        });
    }

    private static boolean isNeeded(TrueCluster cluster, String pod, Set<String> released) {
        if (!cluster.servers.up(pod)) {
            return cluster.hasLastFiles(pod);
        }
        return cluster.ownsSlots(pod)
                || (cluster.primaryFor(pod).isPresent()
                        && cluster.servers.holdsKeys(pod)
                        && released.containsAll(cluster.otherCopies(pod)));
    }

    private boolean isExempt(TrueCluster cluster, String pod) {
        int age = run.story.now() - arrivedAt.getOrDefault(uid(pod), run.story.now());
        return isLate(cluster) || run.findings.exempts(Exemption.POD_JUST_ARRIVED, age <= ARRIVAL_NOTICED_WITHIN);
    }

    private boolean isLate(TrueCluster cluster) {
        return run.findings.exempts(Exemption.CLUSTER_JUST_CHANGED, cluster.changedWithin(NOTICED_WITHIN))
                || run.findings.exempts(
                        Exemption.OPERATOR_JUST_HINDERED, run.operatorWasHinderedWithin(NOTICED_WITHIN));
    }

    private String uid(String pod) {
        return run.namespace.pods.find(pod).map(PodFacts::uid).orElse("");
    }

    @Override
    public void afterSecond() {
        run.namespace.pods.all().stream()
                .filter(pod -> pod.ip().isPresent())
                .forEach(pod -> arrivedAt.putIfAbsent(pod.uid(), run.story.now()));
        Map<String, Integer> outdated = new HashMap<>();
        for (NodeMaintenance m : run.maintenances()) {
            String name = m.getMetadata().getName();
            run.namespace.condition(name, ConditionType.Ready).ifPresent(ready -> {
                run.story.tellChange(
                        "rnm/" + name, ready.getStatus() + " " + ready.getReason() + ", " + ready.getMessage());
                checkRefusal(m, ready);
                m.getStatus()
                        .getNodes()
                        .forEach(node -> difference(node)
                                .map(text -> name + " says that " + text)
                                .ifPresent(text -> outdated.put(text, outdatedFor.getOrDefault(text, 0) + 1)));
            });
        }
        outdatedFor = outdated;
        outdated.forEach((text, seconds) -> {
            if (seconds > REPORTED_WITHIN) {
                run.findings.violated(Rule.STATUS_IS_TRUE, text);
            }
        });
    }

    /** Checks that a maintenance has not cordoned its worker if its status says that nothing was changed. */
    private void checkRefusal(NodeMaintenance m, Condition ready) {
        String worker = m.getSpec().getNodeName();
        String self = InMemoryKubernetes.NAMESPACE + "/" + m.getMetadata().getName();
        if (worker != null
                && ready.getMessage().endsWith("nothing was changed")
                && run.namespace.kubernetes.cordon(worker).orElseThrow().heldFor(self)) {
            run.findings.violated(
                    Rule.STATUS_IS_TRUE, self + " has cordoned its worker, and says that nothing was changed");
        }
    }

    /**
     * Compares what a maintenance's status says about a running server with its true state, and describes the mismatch,
     * if any.
     */
    private Optional<String> difference(NodeStatus node) {
        String pod = node.getPodName();
        TrueCluster cluster = run.clusterOf(pod);
        InMemoryCluster servers = cluster.servers;
        if (!servers.up(pod) || node.getRole() == null || node.getRole() == NodeRole.UNKNOWN) {
            return Optional.empty();
        }
        boolean right = (node.getRole() == NodeRole.PRIMARY) == (servers.role(pod) == Role.PRIMARY)
                && (node.getSlots() == null
                        || node.getSlots() == servers.slots(pod).count());
        return right || isLate(cluster)
                ? Optional.empty()
                : Optional.of(pod + " is a " + node.getRole() + " with " + node.getSlots() + " slots");
    }
}
