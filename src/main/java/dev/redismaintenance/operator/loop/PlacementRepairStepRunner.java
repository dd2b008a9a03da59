package dev.redismaintenance.operator.loop;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.PlacementRepairRequest;
import dev.redismaintenance.operator.memory.ClusterMemory;
import dev.redismaintenance.operator.memory.NamespaceMemory;
import dev.redismaintenance.operator.observe.PlacementRepairObserver;
import dev.redismaintenance.operator.report.EventReason;
import dev.redismaintenance.plan.Decisions;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Step;
import dev.redismaintenance.plan.client.ShardChannelImpact;
import dev.redismaintenance.plan.client.ShardSubscribers;
import dev.redismaintenance.plan.repair.RepairDecision;
import dev.redismaintenance.plan.repair.RepairPlanner;
import dev.redismaintenance.plan.repair.RepairSituation;
import dev.redismaintenance.server.Endpoint;
import dev.redismaintenance.server.ServerException;
import dev.redismaintenance.server.Servers;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Takes one step of a repair: it takes the Lease, stores the record, sends the command, and publishes an event. */
record PlacementRepairStepRunner(
        Kubernetes kubernetes,
        Servers servers,
        ShardSubscriberDisconnector subscribers,
        ReconciliationListener listener) {
    private static final Logger LOG = LoggerFactory.getLogger(PlacementRepairStepRunner.class);

    /** Returns false if another process has the Lease, if the cache is outdated, or if a server has refused the step. */
    boolean take(
            NamespaceMemory namespace,
            PlacementRepairRequest request,
            PlacementRepairObserver.Seen seen,
            ClusterMemory cluster,
            RepairDecision.Act act)
            throws KubernetesException {
        String claim = RepairPlanner.NAME + " of " + request.report().name();
        if (namespace.lease().take(claim).isPresent()) {
            return false;
        }
        try {
            if (!new StaleCacheCheck(kubernetes)
                    .confirms(
                            namespace.name(), podsOfShards(act, seen.situation().view()))) {
                return false;
            }
            // The write fails if the resource has changed since it was read, so no step follows from an outdated
            // record.
            kubernetes.recordRepair(namespace.name(), request.report(), act.record());
            return act.step().isEmpty()
                    || (namespace.lease().holds() && send(namespace.name(), request, seen, cluster, act));
        } catch (KubernetesException e) {
            if (e.forbidden()) {
                publish(
                        namespace.name(),
                        request,
                        EventReason.RepairStepFailed.event(act.message() + ": " + e.getMessage(), ""));
            }
            throw e;
        } finally {
            namespace.lease().leave(claim);
        }
    }

    /**
     * Returns the pods of the shards in which the step changes a role. The caller reads these pods again, because one
     * of them may have just been asked to stop.
     */
    private static List<PodFacts> podsOfShards(RepairDecision.Act act, ClusterView view) {
        Stream<NodeId> nodes = act.step().stream().flatMap(step -> switch (step) {
            case Step.Handover handover -> Stream.of(handover.to());
            case Step.Replicate replicate -> Stream.of(replicate.node(), replicate.primary());
            default -> Stream.empty();
        });
        return nodes.flatMap(id -> view.primaryOf(id).stream())
                .flatMap(primary -> Stream.concat(Stream.of(primary), view.replicasOf(primary.id()).stream()))
                .flatMap(node -> node.pod().stream())
                .distinct()
                .toList();
    }

    private boolean send(
            String namespace,
            PlacementRepairRequest request,
            PlacementRepairObserver.Seen seen,
            ClusterMemory cluster,
            RepairDecision.Act act) {
        Step step = act.step().orElseThrow();
        RepairSituation s = seen.situation();
        Set<NodeId> affected =
                ShardChannelImpact.affected(s.cluster(), Decisions.act(step, Reason.RestoringShards, act.message()));
        subscribers.renew(cluster.repair().subscribers(), affected, s.view(), seen.endpoints());
        cluster.repair().stepped(s.now());
        listener.repairStep(step);
        LOG.info("repair of the placement: {}", act.message());
        try {
            if (step instanceof Step.Handover handover) {
                cluster.failovers().begin(RepairPlanner.NAME, handover, s.now());
            }
            run(step, seen.endpoints());
        } catch (ServerException e) {
            LOG.warn("the step has failed: {}", e.getMessage());
            String occasion = s.now().truncatedTo(ChronoUnit.HOURS).toString();
            publish(
                    namespace,
                    request,
                    EventReason.RepairStepFailed.event(act.message() + ": " + e.getMessage(), occasion));
            return false;
        }
        publish(
                namespace,
                request,
                EventReason.RepairStep.event(act.message(), s.now().toString()));
        return true;
    }

    void run(Step step, Map<NodeId, Endpoint> endpoints) throws ServerException {
        switch (step) {
            case Step.Handover handover -> servers.failover(endpoints.get(handover.to()));
            case Step.Replicate replicate -> servers.replicate(endpoints.get(replicate.node()), replicate.primary());
            case Step.SetSetting setting -> servers.set(endpoints.get(setting.node()), setting.name(), setting.value());
            case Step.Meet meet -> StepRunner.meet(servers, meet, endpoints);
            case Step.MeetAll all -> {
                for (Step.Meet meet : all.meetings()) {
                    StepRunner.meet(servers, meet, endpoints);
                }
            }
            default -> throw new IllegalStateException("a repair cannot take the step " + step);
        }
    }

    /**
     * Closes the client connections that have lost their sharded subscriptions through an earlier step of the repair.
     */
    void closeEndedSubscribers(
            NamespaceMemory namespace,
            PlacementRepairRequest request,
            PlacementRepairObserver.Seen seen,
            ClusterMemory cluster) {
        Map<NodeId, ShardSubscribers> noted = cluster.repair().subscribers();
        RepairSituation s = seen.situation();
        Set<NodeId> changed = ShardSubscriberDisconnector.changed(noted, s.view());
        List<String> closed = subscribers.renew(noted, changed, s.view(), seen.endpoints());
        noted.keySet()
                .removeIf(node -> changed.contains(node) || !cluster.repair().hasJustStepped(s.now()));
        if (!closed.isEmpty()) {
            publish(namespace.name(), request, ShardSubscriberDisconnector.event(closed, s.now()));
        }
    }

    /**
     * Publishes the event, and only logs a failure. A failed event must not interrupt the repair while a shard lacks
     * its replica.
     */
    void publish(String namespace, PlacementRepairRequest request, Kubernetes.Event event) {
        try {
            for (PodFacts pod : request.pods().stream().limit(1).toList()) {
                kubernetes.controllerEvent(namespace, pod, event);
            }
        } catch (KubernetesException e) {
            LOG.warn("the event {} was not published: {}", event.reason(), e.getMessage());
        }
    }
}
