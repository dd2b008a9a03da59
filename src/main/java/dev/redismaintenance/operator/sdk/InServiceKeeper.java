package dev.redismaintenance.operator.sdk;

import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.PodQuery;
import dev.redismaintenance.operator.report.RefusalEvents;
import dev.redismaintenance.operator.resource.Children;
import dev.redismaintenance.operator.resource.MaintenanceRequest;
import dev.redismaintenance.operator.resource.ProgressRecord.Fact;
import dev.redismaintenance.plan.pod.InService;
import dev.redismaintenance.snapshot.RedisNodePodFinder;
import dev.redismaintenance.snapshot.Snapshot;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the readiness gate of pods that declare it: {@link InService} says what it should say, from a fresh read of the pod, of
 * the maintenances and of their snapshots. Also for pods that no maintenance was ever asked for: without somebody to say that they are in
 * service they would never be Ready. It remembers nothing and writes nothing while all is as it should be.
 */
public final class InServiceKeeper {
    private static final Logger LOG = LoggerFactory.getLogger(InServiceKeeper.class);
    private final Kubernetes kubernetes;

    public InServiceKeeper(Kubernetes kubernetes) {
        this.kubernetes = kubernetes;
    }

    public void keep(String namespace, String podName) throws KubernetesException {
        Optional<PodFacts> pod = kubernetes.pod(namespace, podName).filter(p -> p.inService().declared());
        if (pod.isEmpty()) {
            return;
        }
        Optional<Boolean> write = staysInService(namespace, pod.get()) ? InService.toKeep(pod.get())
                : InService.toWrite(pod.get(), begun(namespace, pod.get()));
        if (write.isPresent()) {
            LOG.info("{}/{} is {}", namespace, podName, write.get() ? "in service" : "out of service");
            try {
                kubernetes.sayInService(namespace, pod.get(), write.get());
            } catch (KubernetesException e) {
                new RefusalEvents(kubernetes)
                        .publish(namespace, List.of(podName), "the readiness gate of pod " + podName + " is not set", e);
                throw e;
            }
        }
    }

    /**
     * A maintenance that the webhook has started leaves the pod Ready. The cluster's own budget would refuse to evict two unready pods,
     * and a StatefulSet with OrderedReady would not update one.
     */
    private boolean staysInService(String namespace, PodFacts pod) throws KubernetesException {
        List<MaintenanceRequest> its = MaintenanceRequest.of(kubernetes.maintenances(namespace)).stream()
                .filter(m -> pod.name().equals(m.pod()) || Children.isMarkedBy(m.name(), pod))
                .filter(m -> m.wants() ? !m.is(Fact.SERVES) : !m.is(Fact.RESTORED) || m.automatic())
                        .toList();
        return !its.isEmpty() && its.stream().allMatch(m -> m.requestedBy().isPresent());
    }

    private boolean begun(String namespace, PodFacts pod) throws KubernetesException {
        List<MaintenanceRequest> unfinished = MaintenanceRequest.of(kubernetes.maintenances(namespace)).stream()
                .filter(m -> !m.isOfWorker())
                .filter(m -> m.wants() ? !m.is(Fact.SERVES) : !m.is(Fact.RESTORED)).toList();
        List<MaintenanceRequest> its = unfinished.stream().filter(m -> pod.name().equals(m.pod())).toList();
        boolean renamed = its.isEmpty() && pod.mark().isEmpty() && pod.reach().controller().filter(c -> !c.statefulSet()).isPresent();
        List<MaintenanceRequest> asked = renamed ? unfinished : its;
        if (asked.isEmpty()) {
            return false;
        }
        Set<String> uids = asked.stream().map(m -> m.uid()).collect(Collectors.toSet());
        List<Snapshot> recorded = kubernetes.snapshots(namespace).stream()
                .filter(s -> uids.stream().anyMatch(s::isFor)).toList();
        return renamed ? madeAnew(namespace, pod, recorded) : !recorded.isEmpty() || its.stream().anyMatch(MaintenanceRequest::hasBegun);
    }

    /** Its maintenance was begun in a pod of another name, and has not marked this one yet. */
    private boolean madeAnew(String namespace, PodFacts pod, List<Snapshot> recorded) throws KubernetesException {
        List<Snapshot> possible = recorded.stream().filter(s -> RedisNodePodFinder.mayBeIn(s, pod)).toList();
        if (possible.isEmpty()) {
            return false;
        }
        List<PodFacts> pods = kubernetes.pods(namespace, PodQuery.ownedBy(pod.reach().controller().stream().toList())
                .and(PodQuery.fresh(List.of(pod.name()))));
        return possible.stream().flatMap(s -> RedisNodePodFinder.of(s, pods, name -> Optional.empty()).stream())
                .anyMatch(p -> p.name().equals(pod.name()));
    }
}
