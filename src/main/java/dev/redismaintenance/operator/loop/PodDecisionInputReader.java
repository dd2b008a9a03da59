package dev.redismaintenance.operator.loop;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.ManagingOperator;
import dev.redismaintenance.operator.memory.ClusterMemory;
import dev.redismaintenance.operator.observe.Observation;
import dev.redismaintenance.operator.observe.Observer;
import dev.redismaintenance.operator.observe.PodReleaseObserver;
import dev.redismaintenance.operator.resource.ProgressReader;
import dev.redismaintenance.operator.resource.ProgressRecord.Fact;
import dev.redismaintenance.operator.underway.PendingFailovers;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.RememberedFacts;
import dev.redismaintenance.plan.Situation;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Builds the input for the decision about a pod. It observes the pod's cluster, and adds what this process remembers
 * from earlier observations.
 */
record PodDecisionInputReader(Kubernetes kubernetes, PodReleaseObserver survey, Pace pace) {
    private static final Logger LOG = LoggerFactory.getLogger(PodDecisionInputReader.class);

    /**
     * Returns empty if the pod turns out to belong to another cluster than assumed. The method remembers the right
     * cluster for the resource, so that the pass of that cluster can take over.
     */
    Optional<PodDecisionInput> read(MaintenanceInPass r, Observer.Round round) throws KubernetesException {
        Observation seen = round.look(r.request(), !r.request().isReady());
        Optional<ClusterMemory> cluster = Optional.of(seen.cluster());
        if (!r.memory().cluster().getAndSet(cluster).equals(cluster)) {
            return Optional.empty();
        }
        Situation situation = withMemory(r, seen);
        return Optional.of(new PodDecisionInput(
                seen,
                situation,
                managingOperator(r, situation),
                r.memory().phases().waited(r.now()),
                r.memory().deferrals().get(),
                r.now()));
    }

    /**
     * Reads the state of the Redis cluster for a pod whose eviction the webhook refuses, and that has no
     * NodeMaintenance of its own. Returns empty if the pod turns out not to belong to {@code cluster}.
     *
     * @param r the maintenance of the pod's worker
     */
    Optional<PodDecisionInput> readHeld(MaintenanceInPass r, String pod, ClusterMemory cluster, Observer.Round round)
            throws KubernetesException {
        Observation seen = survey.look(r.request(), pod, round);
        if (!seen.cluster().equals(cluster)
                && seen.situation().target().filter(node -> !node.isolated()).isPresent()) {
            return Optional.empty();
        }
        PendingFailovers failovers = seen.cluster().failovers();
        failovers.observe(seen.situation().view(), r.now());
        RememberedFacts remembered = RememberedFacts.ofFailovers(failovers.pending(), failovers.elections());
        return Optional.of(new PodDecisionInput(
                seen,
                seen.situation().with(remembered),
                Optional.empty(),
                r.memory().phases().waited(r.now()),
                0,
                r.now()));
    }

    /** Updates the memory from an observation, and returns the situation with the remembered facts. */
    private Situation withMemory(MaintenanceInPass r, Observation seen) {
        NodeMaintenance resource = r.resource();
        Situation s = seen.situation();
        PendingFailovers failovers = seen.cluster().failovers();
        inheritFailovers(r, s, failovers);
        failovers.observe(s.view(), r.now());
        return s.with(seen.cluster().crashedServers().markedIn(s.view(), seen.endpoints(), r.now()))
                .with(new RememberedFacts(
                        r.memory().reverted().observe(resource, s, r.now()),
                        r.memory().forcedOpening().outOfPatience(resource, s, pace.waitsTooLong(), r.now()),
                        failovers.pending(),
                        failovers.elections(),
                        r.memory().fullCopies().repeated(s.view()),
                        r.memory().keyCounts().lost(s.view(), s.begun()),
                        seen.asked().runsOfPod(r.pass().requests())));
    }

    /**
     * Learns from the progress annotations of the NodeMaintenances which failovers an earlier operator pod has
     * requested, so that this one waits for them too. All maintenances of the cluster are read, because the failover
     * may belong to one that this operator pod has not reconciled yet.
     */
    private static void inheritFailovers(MaintenanceInPass r, Situation s, PendingFailovers failovers) {
        Map<String, NodeId> nodes = new HashMap<>();
        s.peers().forEach(peer -> peer.node().ifPresent(node -> nodes.put(peer.name(), node)));
        s.node().ifPresent(node -> nodes.put(r.name(), node));
        for (NodeMaintenance m : r.all()) {
            String name = m.getMetadata().getName();
            if (nodes.containsKey(name)
                    && ProgressReader.is(m, Fact.FAILOVER)
                    && r.namespace()
                            .find(name)
                            .filter(known -> !known.phases().isNew())
                            .isEmpty()) {
                boolean wasReturning = ProgressReader.record(m).stage().returns();
                failovers.inherit(name, nodes.get(name), wasReturning, s.view(), r.now());
            }
        }
    }

    /** Returns the Redis operator that manages the pod. It is looked up only if a refusal is going to name it. */
    private Optional<ManagingOperator> managingOperator(MaintenanceInPass r, Situation situation) {
        RememberedFacts.Reverted reverted = situation.remembered().reverted();
        String pod = r.request().pod();
        try {
            boolean copies = !situation.remembered().repeatedCopies().isEmpty()
                    || r.request().isStalledBy(Reason.CopyRestarts);
            return reverted.slots() || reverted.label() || copies
                    ? kubernetes.keeper(r.namespace().name(), pod)
                    : Optional.empty();
        } catch (KubernetesException e) {
            LOG.debug("the operator that manages pod {} is not known: {}", pod, e.getMessage());
            return Optional.empty();
        }
    }
}
