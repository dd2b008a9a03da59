package dev.redismaintenance.operator.loop;

import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.pod.StopRequest;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.operator.observe.WebhookShardObserver;
import dev.redismaintenance.operator.resource.CascadingDeletion;
import dev.redismaintenance.operator.resource.Children;
import dev.redismaintenance.operator.resource.MaintenanceRequest;
import dev.redismaintenance.operator.resource.ProgressRecord.Fact;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.pod.DeletionCostText;
import dev.redismaintenance.plan.pod.ReleaseDecision;
import dev.redismaintenance.plan.pod.ReleasePlanner;
import dev.redismaintenance.plan.pod.ReleaseRequest;
import java.time.Clock;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Confirms with the Redis servers that a released pod may still stop, at the moment when the webhook is asked. The
 * {@code drainable} label that the operator has set is therefore never enough to let a pod stop.
 */
public record DrainablePodVerifier(Kubernetes kubernetes, WebhookShardObserver shards, Clock clock) {

    private static final Logger LOG = LoggerFactory.getLogger(DrainablePodVerifier.class);

    private static final String SLOW_SERVERS = ". If its servers are only slow, raise the webhook's timeoutSeconds";

    /**
     * Returns why the released pod must keep running, as a clause that follows "because". Returns empty if the pod may
     * stop. The method waits for no server beyond the deadline.
     */
    public Optional<String> objection(String namespace, PodFacts pod, StopRequest.Kind kind, Instant deadline)
            throws KubernetesException {
        List<MaintenanceRequest> all = maintenances(namespace, pod);
        Optional<MaintenanceRequest> maintenance = maintenanceOf(pod, all);
        if (maintenance.isEmpty()) {
            return Optional.of("the maintenance that released it has ended");
        }
        Optional<Situation> seen = shards.look(maintenance.get(), all, pod, deadline);
        if (seen.isEmpty()) {
            return Optional.of("it has just changed");
        }
        Situation s = seen.get();
        ReleaseDecision release = ReleasePlanner.decide(s, ReleaseRequest.toConfirm(Optional.of(kind)));
        if (release.granted()) {
            return Optional.empty();
        }
        boolean silence = s.primary().filter(Member::reachable).isEmpty();
        return Optional.of(DeletionCostText.of(s, release.cost()) + (silence ? SLOW_SERVERS : ""));
    }

    /**
     * Removes the {@code drainable} label from each released pod that no longer has a maintenance. It also removes the
     * webhook's note of an allowed eviction, once that eviction can no longer happen.
     *
     * @param pods the cached pods, by namespace
     */
    public void removeLeftovers(Map<String, List<PodFacts>> pods) {
        pods.forEach((namespace, all) -> all.forEach(pod -> {
            try {
                removeLeftovers(namespace, pod);
            } catch (KubernetesException e) {
                LOG.warn(
                        "an outdated release of pod {}/{} is not removed yet: {}",
                        namespace,
                        pod.name(),
                        e.getMessage());
            }
        }));
    }

    private void removeLeftovers(String namespace, PodFacts pod) throws KubernetesException {
        if (pod.leave().released()
                && maintenanceOf(pod, maintenances(namespace, pod)).isEmpty()) {
            new DrainableLabeler(kubernetes).withdraw(namespace, pod);
        }
        if (pod.leave().admitted().isPresent() && !pod.leave().mayBeEvicted(clock.instant())) {
            // the webhook may have renewed the note since the pod was cached
            Optional<PodFacts> fresh =
                    kubernetes.pod(namespace, pod.name()).filter(p -> !p.leave().mayBeEvicted(clock.instant()));
            if (fresh.isPresent()) {
                kubernetes.recordAdmission(namespace, fresh.get(), Optional.empty());
            }
        }
    }

    /**
     * Returns the maintenances of the namespace. It asks the API server if the cache has no maintenance for the pod,
     * because another operator process may have created that maintenance a moment ago.
     */
    private List<MaintenanceRequest> maintenances(String namespace, PodFacts pod) throws KubernetesException {
        List<MaintenanceRequest> cached = requests(namespace);
        if (maintenanceOf(pod, cached).isPresent()) {
            return cached;
        }
        kubernetes.refreshMaintenances(namespace);
        return requests(namespace);
    }

    private List<MaintenanceRequest> requests(String namespace) throws KubernetesException {
        return MaintenanceRequest.of(CascadingDeletion.ignoredIn(kubernetes.maintenances(namespace)));
    }

    /**
     * Returns the maintenance for which the pod is allowed to stop. If the pod is labelled as in maintenance, that is a
     * maintenance of the pod itself. Any other pod must have a refused eviction or update on record, and the
     * maintenance of its worker qualifies too.
     */
    private static Optional<MaintenanceRequest> maintenanceOf(PodFacts pod, List<MaintenanceRequest> all) {
        Stream<MaintenanceRequest> candidates = pod.mark().isPresent()
                ? all.stream().filter(m -> names(m, pod) && (m.holds() || Children.isMarkedBy(m.name(), pod)))
                : all.stream()
                        .filter(m -> pod.leave().request().isPresent() && m.holds())
                        .filter(m -> (names(m, pod) && !m.is(Fact.SERVES))
                                || (m.isOfWorker() && pod.isOn(m.spec().getNodeName())));
        return candidates.min(Comparator.comparing(MaintenanceRequest::isOfWorker)
                .thenComparing(m -> m.is(Fact.SERVES))
                .thenComparing(m -> !m.holds()));
    }

    private static boolean names(MaintenanceRequest m, PodFacts pod) {
        return !m.isOfWorker() && (pod.name().equals(m.pod()) || Children.isMarkedBy(m.name(), pod));
    }
}
