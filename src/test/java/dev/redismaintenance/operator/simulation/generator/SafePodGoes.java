package dev.redismaintenance.operator.simulation.generator;

import dev.redismaintenance.memory.Pods;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Checks that the webhook does not keep refusing pods that could safely stop. The pods of a cluster stop one after the
 * other, so it is enough that any one of the refused pods stops in time.
 */
final class SafePodGoes implements Oracle {
    /**
     * The seconds for which the webhook may refuse pods that could safely stop. Such pods can be queued behind another
     * request. In the worst case, they wait 90 seconds behind an eviction that nobody repeats.
     */
    private static final int LONGEST_HOLD = 130;

    private final CaseRun run;
    private final WebhookAnswerLog refusals;
    private final Map<String, Integer> heldFor = new HashMap<>();

    SafePodGoes(CaseRun run, WebhookAnswerLog refusals) {
        this.run = run;
        this.refusals = refusals;
    }

    @Override
    public void beforeStop(TrueCluster cluster, String pod) {
        heldFor.remove(cluster.name);
    }

    @Override
    public void afterSecond() {
        List<WebhookAnswerLog.Held> all = refusals.held();
        for (TrueCluster cluster : run.clusters) {
            List<WebhookAnswerLog.Held> held = all.stream()
                    .filter(one -> cluster.pods().contains(one.pod()))
                    .toList();
            boolean needless = !held.isEmpty()
                    && !run.operatorWasHinderedWithin(1)
                    && held.stream().allMatch(one -> isSafe(cluster, one))
                    && !held.stream().allMatch(one -> isExempt(cluster, one));
            if (!needless) {
                heldFor.remove(cluster.name);
            } else if (heldFor.merge(cluster.name, 1, Integer::sum) > LONGEST_HOLD) {
                run.findings.violated(
                        Rule.SAFE_POD_GOES,
                        held.get(0).pod() + " is held for nothing: "
                                + held.get(0).message());
            }
        }
    }

    /**
     * Returns whether the held pod could stop without harm. A running primary could stop if a replica can take over
     * that is neither on a cordoned worker nor in a manual maintenance.
     */
    private boolean isSafe(TrueCluster cluster, WebhookAnswerLog.Held held) {
        String pod = held.pod();

        if (cluster.primaryFor(pod).isEmpty()) {
            return true;
        }
        List<String> copies = cluster.otherCopies(pod).stream()
                .filter(other -> !cluster.isBroken(other) && !isBesideReleasedPod(other))
                .toList();
        if (!cluster.servers.up(pod)) {
            return !copies.isEmpty() || (held.update() && cluster.volumes != Volumes.NONE);
        }
        if (!cluster.ownsSlots(pod)) {
            return !copies.isEmpty();
        }
        return cluster.hasMajority()
                && !cluster.isBroken(pod)
                && copies.stream().anyMatch(this::isOpen);
    }

    /**
     * Returns whether a pod on the same worker is in a manual maintenance that is Ready. The operator must then assume
     * that the whole worker can go down (invariant 3 in docs/development.md).
     */
    private boolean isBesideReleasedPod(String pod) {
        Pods pods = run.namespace.pods;
        return run.personsMaintenances.entrySet().stream()
                .filter(one -> run.namespace.isReleased(one.getKey()))
                .flatMap(one -> Stream.ofNullable(one.getValue().getPodName()))
                .anyMatch(released -> pods.machineOf(released).equals(pods.machineOf(pod)));
    }

    private boolean isOpen(String pod) {
        return !run.namespace.pods.cordoned(run.namespace.pods.machineOf(pod))
                && run.personsMaintenances.values().stream().noneMatch(spec -> run.names(spec, pod));
    }

    private boolean isExempt(TrueCluster cluster, WebhookAnswerLog.Held held) {
        Pods pods = run.namespace.pods;
        Set<String> released = run.releasedWorkers();
        List<String> others = cluster.pods().stream()
                .filter(other -> !other.equals(held.pod()))
                .toList();
        boolean away = cluster.primaryFor(held.pod()).isPresent()
                && others.stream()
                        .anyMatch(other -> !pods.exists(other)
                                || pods.isTerminating(other)
                                || released.contains(pods.machineOf(other)));
        boolean badUpdate = held.update()
                && others.stream()
                        .anyMatch(other -> refusals.isUpdated(other)
                                && run.namespace.wasEvicted(other)
                                && cluster.isBroken(other));
        return run.findings.exempts(
                        Exemption.BUDGET_KEEPS_POD,
                        !held.update() && !pods.scheduler().budgetsAllow(held.pod()))
                || run.findings.exempts(Exemption.ANOTHER_POD_IS_AWAY, away)
                || run.findings.exempts(Exemption.UPDATED_POD_IS_BROKEN, badUpdate);
    }
}
