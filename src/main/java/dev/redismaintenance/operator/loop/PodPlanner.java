package dev.redismaintenance.operator.loop;

import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.ManagingOperator;
import dev.redismaintenance.kubernetes.PodQuery;
import dev.redismaintenance.operator.memory.ServerAnswers;
import dev.redismaintenance.operator.memory.SharedAnswers;
import dev.redismaintenance.operator.observe.Observation;
import dev.redismaintenance.operator.observe.Observer;
import dev.redismaintenance.operator.resource.ConditionList;
import dev.redismaintenance.operator.resource.Intent;
import dev.redismaintenance.operator.resource.Reported;
import dev.redismaintenance.operator.resource.StageReader;
import dev.redismaintenance.operator.underway.PendingFailovers;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Remembered;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.snapshot.Snapshot;
import java.time.Clock;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Observes a pod's cluster and has {@link PodDecider} decide. The servers' answers may be shared with other maintenances, and the pods
 * come from a cache. So before a step that can disturb clients, and before a release, it confirms the decision on fresh facts.
 */
record PodPlanner(Kubernetes kubernetes, Observer observer, Clock clock, Pace pace, OperatorSettings settings) {
    private static final Logger LOG = LoggerFactory.getLogger(PodPlanner.class);

    /** Returns empty if the decision has to be made again: the pod is of another cluster than assumed, or the facts keep changing. */
    Optional<PodPlan> plan(Reconciliation r) throws KubernetesException {
        Optional<ServerAnswers> shared = r.cluster()
                .orElseThrow()
                .answers()
                .join(r.name(), r.now(), r.reading().answered())
                // the first plan of a dry run is what a person reads, so it rests on nothing older than the request
                .filter(answers -> !Intent.dryRun(r.resource()) || Reported.answered(r.resource()));
        Optional<PodPlan> first = shared.isPresent() ? decide(r, shared.get()) : decideAfresh(r);
        Optional<Set<String>> pods = first.flatMap(plan -> DecisionDependencies.of(r, plan));
        if (pods.isEmpty()) {
            return first;
        }
        if (r.memory().idle().wake() && kubernetes.refresh(r.namespace().name())) {
            // an idle resource has used cached lists
            return Optional.empty();
        }
        // a release counts for seconds anyway, so the present round is recent enough for it
        boolean recent = shared.isEmpty() || !(first.get().decision() instanceof Decision.Act);
        if (areSnapshotsCurrent(r, first.get()) && areCurrent(r, first.get(), pods.get()) && recent) {
            return first;
        }
        Optional<PodPlan> second = decideAfresh(r);
        Optional<Set<String>> again = second.flatMap(plan -> DecisionDependencies.of(r, plan));
        return again.isEmpty() || areCurrent(r, second.get(), again.get()) ? second : Optional.empty();
    }

    /** Drops the cached snapshots and cordons before a step, and returns whether the snapshots were up to date. */
    private boolean areSnapshotsCurrent(Reconciliation r, PodPlan plan) throws KubernetesException {
        if (!kubernetes.selectsPods() || !(plan.decision() instanceof Decision.Act)) {
            return true;
        }
        List<Snapshot> cached = kubernetes.snapshots(r.namespace().name());
        kubernetes.refresh(r.namespace().name());
        return cached.equals(kubernetes.snapshots(r.namespace().name()));
    }

    /** A pod that differs is read from the API server from then on, until the cache has caught up. */
    private boolean areCurrent(Reconciliation r, PodPlan plan, Set<String> pods) throws KubernetesException {
        if (!kubernetes.selectsPods()) {
            return true;
        }
        Set<PodFacts> fresh = Set.copyOf(kubernetes.pods(r.namespace().name(), PodQuery.fresh(pods)));
        return plan.situation().view().all().stream()
                .flatMap(member -> member.pod().stream())
                .filter(pod -> pods.contains(pod.name()))
                .allMatch(fresh::contains);
    }

    private Optional<PodPlan> decideAfresh(Reconciliation r) throws KubernetesException {
        SharedAnswers rounds = r.cluster().orElseThrow().answers();
        ServerAnswers answers = rounds.begin(r.now());
        Optional<PodPlan> plan = decide(r, answers);
        rounds.share(r.name(), answers, clock.instant());
        return plan;
    }

    private Optional<PodPlan> decide(Reconciliation r, ServerAnswers answers) throws KubernetesException {
        Observation seen = observer.look(r.resource(), r.all(), !Reported.settled(r.resource()), r.now(), answers);
        if (!r.cluster().equals(Optional.of(seen.cluster()))) {
            r.memory().cluster().set(Optional.of(seen.cluster()));
            return Optional.empty();
        }
        Situation situation = withMemory(r, seen);
        PodDecider decider =
                new PodDecider(r.resource(), seen, situation, managingOperator(r, situation), settings, r.now());
        return Optional.of(new PodPlan(Optional.of(seen), situation, decider.decide()));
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
                        r.memory().keyCounts().lost(s.view(), s.begun())));
    }

    /** An earlier process may have requested a failover for any maintenance of the cluster, not only for the first that this one meets. */
    private static void inheritFailovers(Reconciliation r, Situation s, PendingFailovers failovers) {
        Map<String, NodeId> nodes = new HashMap<>();
        s.peers().forEach(peer -> peer.node().ifPresent(node -> nodes.put(peer.name(), node)));
        s.node().ifPresent(node -> nodes.put(r.name(), node));
        for (NodeMaintenance m : r.all()) {
            String name = m.getMetadata().getName();
            if (nodes.containsKey(name)
                    && StageReader.mayFailOver(m)
                    && r.namespace()
                            .find(name)
                            .filter(known -> !known.phases().isNew())
                            .isEmpty()) {
                boolean wasLeaving =
                        ConditionList.find(m, ConditionType.Restored).isPresent();
                failovers.inherit(name, nodes.get(name), wasLeaving, s.view(), r.now());
            }
        }
    }

    /** Looks the pod's operator up only if a refusal will name it. */
    private Optional<ManagingOperator> managingOperator(Reconciliation r, Situation situation) {
        Remembered.Reverted reverted = situation.remembered().reverted();
        String pod = r.resource().getSpec().getPodName();
        try {
            return reverted.slots() || reverted.label()
                    ? kubernetes.keeper(r.namespace().name(), pod)
                    : Optional.empty();
        } catch (KubernetesException e) {
            LOG.debug("the operator that manages pod {} is not known: {}", pod, e.getMessage());
            return Optional.empty();
        }
    }
}
