package dev.redismaintenance.operator.simulation.generator;

import dev.redismaintenance.cluster.pod.PodFacts;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Checks that no pod stops while its shard needs it. That a majority of the primaries stays up needs no check of its
 * own, because this class already forbids the stop of any running primary with slots.
 */
final class NeededPodStays implements Oracle {
    /**
     * The seconds that the operator needs to add a pod to the webhook configuration that fails closed, which protects
     * the pod even if no operator answers. In the simulation, this is the lag of the operator's caches plus one
     * periodic check.
     */
    private static final int SELECTION_TIME = 5;

    private final CaseRun run;
    private final WebhookAnswerLog refusals;

    /**
     * Counts the seconds for which a running operator has known of a request for a pod, or of a maintenance in a
     * cluster. The key is the name of the pod or of the cluster.
     */
    private final Map<String, Integer> known = new HashMap<>();

    NeededPodStays(CaseRun run, WebhookAnswerLog refusals) {
        this.run = run;
        this.refusals = refusals;
        run.namespace.operators.guarantee(this::isGuaranteed);
    }

    private boolean isGuaranteed(String pod) {
        return !run.findings.exempts(
                Exemption.WEBHOOK_FAILS_AT_REST, !isKnown(pod) && !isKnown(run.clusterOf(pod).name));
    }

    private boolean isKnown(String podOrCluster) {
        return known.getOrDefault(podOrCluster, 0) > SELECTION_TIME;
    }

    @Override
    public void afterSecond() {
        Set<String> now = new HashSet<>();
        for (PodFacts pod : run.namespace.pods.all()) {
            pod.leave().request().ifPresent(request -> now.add(pod.name()));
            pod.mark().ifPresent(mark -> now.add(run.clusterOf(pod.name()).name));
        }
        run.maintenances().stream()
                .filter(m -> run.namespace.isReleased(m.getMetadata().getName()))
                .flatMap(m -> m.getStatus().getNodes().stream())
                .forEach(node -> now.add(run.clusterOf(node.getPodName()).name));
        known.keySet().retainAll(now);
        if (!run.operatorWasHinderedWithin(1)) {
            now.forEach(name -> known.merge(name, 1, Integer::sum));
        }
        run.findings.reach(
                CoverageGoal.SECOND_CONFIGURATION_DECIDES, run.namespace.operators.decidedBySecondConfiguration() > 0);
    }

    @Override
    public void beforeStop(TrueCluster cluster, String pod) {
        if (!cluster.servers.up(pod)) {
            boolean repair = refusals.isUpdated(pod) && cluster.volumes != Volumes.NONE;
            if (cluster.hasLastFiles(pod)
                    && !run.findings.exempts(Exemption.UPDATE_OF_CRASHED_POD_WITH_CLAIM, repair)) {
                violated(pod + " stops with the last files of its shard");
            }
        } else if (cluster.ownsSlots(pod)) {
            violated("the primary " + pod + " stops");
        } else if (cluster.primaryFor(pod).isPresent()
                && cluster.servers.holdsKeys(pod)
                && cluster.otherCopies(pod).isEmpty()) {
            violated(pod + " stops with the last copy that would stay");
        }
    }

    private void violated(String how) {
        run.findings.violated(Rule.NEEDED_POD_STAYS, how);
    }
}
