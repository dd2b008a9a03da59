package dev.redismaintenance.operator.loop;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.ManagingOperator;
import dev.redismaintenance.operator.memory.ClusterMemory;
import dev.redismaintenance.operator.observe.Observation;
import dev.redismaintenance.operator.observe.Observer;
import dev.redismaintenance.operator.observe.ReleaseSurvey;
import dev.redismaintenance.operator.resource.ProgressReader;
import dev.redismaintenance.operator.resource.ProgressRecord.Fact;
import dev.redismaintenance.operator.underway.PendingFailovers;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Remembered;
import dev.redismaintenance.plan.Situation;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Observes a pod's cluster, and adds what this process remembers of earlier observations. */
record WishReader(Kubernetes kubernetes, ReleaseSurvey survey, Pace pace) {
    private static final Logger LOG = LoggerFactory.getLogger(WishReader.class);

    /**
     * Returns empty if the pod is of another cluster than assumed. The memory of the resource then has the right one.
     */
    Optional<Wish> read(Reconciliation r, Observer.Round round) throws KubernetesException {
        Observation seen = round.look(r.request(), !r.request().isReady());
        Optional<ClusterMemory> cluster = Optional.of(seen.cluster());
        if (!r.memory().cluster().getAndSet(cluster).equals(cluster)) {
            return Optional.empty();
        }
        Situation situation = withMemory(r, seen);
        return Optional.of(new Wish(
                seen,
                situation,
                managingOperator(r, situation),
                r.memory().phases().waited(r.now()),
                r.memory().deferrals().get(),
                r.now()));
    }

    /**
     * Observes a held pod that has no NodeMaintenance. Returns empty if it is a member of another cluster than that of the pass.
     *
     * @param r that of the pod's worker
     */
    Optional<Wish> readHeld(Reconciliation r, String pod, ClusterMemory cluster, Observer.Round round)
            throws KubernetesException {
        Observation seen = survey.look(r.request(), pod, round);
        if (!seen.cluster().equals(cluster)
                && seen.situation().target().filter(node -> !node.isolated()).isPresent()) {
            return Optional.empty();
        }
        PendingFailovers failovers = seen.cluster().failovers();
        failovers.observe(seen.situation().view(), r.now());
        Remembered remembered = Remembered.ofFailovers(failovers.pending(), failovers.elections());
        return Optional.of(new Wish(
                seen,
                seen.situation().with(remembered),
                Optional.empty(),
                r.memory().phases().waited(r.now()),
                0,
                r.now()));
    }

    /** Updates the memory from an observation, and returns the situation with the remembered facts. */
    private Situation withMemory(Reconciliation r, Observation seen) {
        NodeMaintenance resource = r.resource();
        Situation s = seen.situation();
        PendingFailovers failovers = seen.cluster().failovers();
        inheritFailovers(r, s, failovers);
        failovers.observe(s.view(), r.now());
        return s.with(seen.cluster().crashedServers().markedIn(s.view(), seen.endpoints(), r.now()))
                .with(new Remembered(
                        r.memory().reverted().observe(resource, s, r.now()),
                        r.memory().forcedOpening().outOfPatience(resource, s, pace.waitsTooLong(), r.now()),
                        failovers.pending(),
                        failovers.elections(),
                        r.memory().fullCopies().repeated(s.view()),
                        r.memory().keyCounts().lost(s.view(), s.begun()),
                        seen.asked().runsOfPod(r.pass().requests())));
    }

    /** An earlier process may have requested a failover for any maintenance of the cluster, not only for the first that this one meets. */
    private static void inheritFailovers(Reconciliation r, Situation s, PendingFailovers failovers) {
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
                boolean wasLeaving = ProgressReader.record(m).stage().returns();
                failovers.inherit(name, nodes.get(name), wasLeaving, s.view(), r.now());
            }
        }
    }

    /** Looks the pod's operator up only if a refusal will name it. */
    private Optional<ManagingOperator> managingOperator(Reconciliation r, Situation situation) {
        Remembered.Reverted reverted = situation.remembered().reverted();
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
