package dev.redismaintenance.operator.loop;

import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.PodQuery;
import dev.redismaintenance.snapshot.Snapshot;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Defers the steps and releases that were planned from an outdated cache. It reads the objects that they depend on from
 * the API server, once for all plans of a pass.
 */
record StaleCacheCheck(Kubernetes kubernetes) {
    /**
     * Compares the cached pods on which the plans rest with the API server, and postpones each plan whose pods have
     * changed. Later reconciliations read such a pod from the API server until the cache has caught up.
     */
    List<PodPlan> confirm(PassContext pass, List<PodPlan> plans) throws KubernetesException {
        Set<String> needed = plans.stream()
                .flatMap(plan -> plan.effect().stream())
                .flatMap(effect -> effect.pods().stream())
                .collect(Collectors.toSet());
        if (needed.isEmpty() || !kubernetes.selectsPods()) {
            return plans;
        }
        String namespace = pass.namespace().name();
        List<Snapshot> snapshots = kubernetes.snapshots(namespace);
        kubernetes.refresh(namespace);
        boolean outdated = pass.missedMaintenance(kubernetes) || !snapshots.equals(kubernetes.snapshots(namespace));
        Map<String, PodFacts> fresh = fresh(namespace, needed);
        return plans.stream()
                .map(plan -> plan.effect().isPresent() && (outdated || differs(plan, fresh)) ? plan.defer() : plan)
                .toList();
    }

    /** Returns whether the pods on the API server still equal the given pods. */
    boolean confirms(String namespace, List<PodFacts> seen) throws KubernetesException {
        if (seen.isEmpty() || !kubernetes.selectsPods()) {
            return true;
        }
        Map<String, PodFacts> fresh =
                fresh(namespace, seen.stream().map(PodFacts::name).collect(Collectors.toSet()));
        return seen.stream().allMatch(pod -> facts(fresh, pod.name()).equals(Optional.of(pod.withoutTimeOfRequest())));
    }

    private Map<String, PodFacts> fresh(String namespace, Set<String> names) throws KubernetesException {
        return kubernetes.pods(namespace, PodQuery.fresh(names)).stream()
                .collect(Collectors.toMap(PodFacts::name, pod -> pod));
    }

    private static boolean differs(PodPlan plan, Map<String, PodFacts> fresh) {
        Map<String, PodFacts> seen = plan.seen().orElseThrow().pods();
        return plan.effect().orElseThrow().pods().stream()
                .anyMatch(pod -> !facts(seen, pod).equals(facts(fresh, pod)));
    }

    /**
     * Returns the pod without the time of the last request to stop it. A controller repeats its request every few
     * seconds, so a lagging cache would always differ in that time.
     */
    private static Optional<PodFacts> facts(Map<String, PodFacts> pods, String name) {
        return Optional.ofNullable(pods.get(name)).map(PodFacts::withoutTimeOfRequest);
    }
}
