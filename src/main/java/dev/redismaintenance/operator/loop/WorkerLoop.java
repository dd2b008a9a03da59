package dev.redismaintenance.operator.loop;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.pod.Cordon;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.PodQuery;
import dev.redismaintenance.operator.observe.WorkerObservation;
import dev.redismaintenance.operator.observe.WorkerObserver;
import dev.redismaintenance.operator.resource.MaintenanceIntent;
import dev.redismaintenance.operator.resource.MaintenanceRequest;
import dev.redismaintenance.operator.resource.ProgressReader;
import dev.redismaintenance.operator.resource.ProgressRecord.Fact;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Trouble;
import dev.redismaintenance.plan.machine.EvictionPlanner;
import dev.redismaintenance.plan.machine.WorkerPlanner;
import dev.redismaintenance.plan.machine.WorkerPod;
import dev.redismaintenance.plan.machine.WorkerSituation;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Reconciles a maintenance with {@code nodeName}, in a pass of its own: it observes, decides, acts and reports. It changes no pod
 * and no server. It cordons the worker, asks the passes of the clusters for its pods, and sums their reports up.
 */
record WorkerLoop(
        Kubernetes kubernetes,
        WorkerObserver observer,
        WorkerStepRunner runner,
        LeaseGuard leases,
        ReconciliationListener listener,
        Pace pace,
        OperatorSettings settings) {

    ReconcileResult reconcile(MaintenanceInPass r, PassResult result) throws KubernetesException {
        WorkerObservation seen = WorkerObserver.fromResources(r.resource(), r.all());
        try {
            r.lease().renew();
            PodQuery here = PodQuery.on(r.resource().getSpec().getNodeName());
            Optional<List<PodFacts>> pods = kubernetes.selectsPods() && r.request().wants()
                    ? Optional.of(kubernetes.pods(r.namespace().name(), here))
                    : Optional.empty();
            seen = observer.look(r.resource(), r.all(), cordon(r.resource()), r.now());
            r.memory()
                    .pods()
                    .retainAll(seen.situation().parts().stream()
                            .map(WorkerPod::pod)
                            .toList());
            List<Decision> decided = decide(r.request(), seen.situation());
            if (needsFreshFacts(r, decided.get(0)) && isOutdated(r, here, pods)) {
                return ReconcileResult.after(pace.afterStep());
            }
            Decision checked = new ApiWritePreflight(kubernetes).ofWorker(r, seen, decided.get(0));
            PodsWithoutMaintenance.of(kubernetes, r.request(), r.pass().requests()).forEach(pod -> result.wake(r.namespace().itemOf(pod)));
            if (new EvictionRequestWriter(kubernetes).request(r, seen.situation(), decided)) {
                seen.children().forEach(child -> result.wake(r.namespace().itemOf(child)));
            }
            return carryOut(r, seen, checked.equals(decided.get(0)) ? decided : List.of(checked));
        } catch (KubernetesException e) {
            e.unlessForbidden();
            return reporter().report(r, seen, ErrorReporter.forbidden(e).refusal());
        }
    }

    private static boolean needsFreshFacts(MaintenanceInPass r, Decision decision) {
        return decision.changes() || (decision instanceof Decision.Done && !r.request().isReady());
    }

    /** A pod that has started on the worker a moment ago must not be missed. */
    private boolean isOutdated(MaintenanceInPass r, PodQuery here, Optional<List<PodFacts>> cached) throws KubernetesException {
        kubernetes.refresh(r.namespace().name());
        return r.pass().missedMaintenance(kubernetes)
                || (cached.isPresent() && !uids(cached.get(), here).equals(uids(kubernetes.pods(r.namespace().name(), here), here)));
    }

    private static List<String> uids(List<PodFacts> pods, PodQuery here) {
        return pods.stream().filter(here::matches).map(PodFacts::uid).toList();
    }

    /** An operator that may not read the Kubernetes Node cannot uncordon it either. That must not keep the pods from returning. */
    private Optional<Cordon> cordon(NodeMaintenance resource) throws KubernetesException {
        try {
            return kubernetes.cordon(resource.getSpec().getNodeName());
        } catch (KubernetesException e) {
            if (MaintenanceIntent.wants(resource) || !e.forbidden()) {
                throw e;
            }
            if (ProgressReader.is(resource, Fact.CLOSED)) {
                runner.warnOfRemainingCordon(resource, e);
            }
            return Optional.empty();
        }
    }

    private List<Decision> decide(MaintenanceRequest resource, WorkerSituation situation) {
        Optional<Trouble> unsupported = Supported.option(resource, settings.overrideGates());
        return unsupported
                .map(trouble -> List.of(trouble.refusal()))
                .orElseGet(() -> resource.wants() ? WorkerPlanner.enter(situation, resource.dryRun()) : WorkerPlanner.leave(situation,
                        !resource.spec().isSkipShardsRestore(), resource.dryRun()));
    }

    /** Takes all steps among the decisions, and reports the first that was taken, or else the first decision. */
    private ReconcileResult carryOut(MaintenanceInPass r, WorkerObservation seen, List<Decision> wanted) throws KubernetesException {
        List<Decision> decisions = wanted.stream().map(new EvictionPlanner(seen.situation())::meanwhile).toList();
        List<Decision.Act> acts = decisions.stream()
                .filter(Decision.Act.class::isInstance)
                .map(Decision.Act.class::cast)
                .toList();
        Decision decision =
                decisions.stream().filter(Decision::changes).findFirst().orElse(decisions.get(0));
        // a periodic recount leaves the status as it is
        boolean recount = decision.reason() == Reason.CountingSlots && r.request().restsOnCount();
        if (recount && decision instanceof Decision.Wait) {
            return ReconcileResult.after(pace.waiting());
        }
        boolean awaitsPods = decision.reason() == Reason.EnteringNodes || !decisions.equals(wanted);
        // the pods that it waits for take the Lease in a moment, and the other operator process would begin their work too
        if (acts.isEmpty() && (!awaitsPods || seen.situation().standsStill())) {
            r.lease().leave(r.name());
        }
        LeaseGuard.Admission admission = leases.admit(r, decision);
        if (admission.deferred().isPresent()) {
            return admission.deferred().get();
        }
        if (!(admission.decision() instanceof Decision.Act)) {
            return reporter().report(r, seen, admission.decision());
        }
        if (kubernetes.hasLaterGeneration(r.resource())) {
            return ReconcileResult.after(pace.afterStep());
        }
        Consumer<Decision> count = step -> listener.decided(r.resource(), step);
        List<Decision> outcomes = runner.run(r, acts, seen, count);
        if (outcomes.isEmpty()) {
            WorkerObservation without = seen.with(seen.situation().withoutCordon());
            return carryOut(r, without, decide(r.request(), without.situation()));
        }
        try {
            ReconcileResult result =
                    recount ? ReconcileResult.after(pace.afterStep()) : reporter().report(r, seen, outcomes.get(0));
            outcomes.stream().skip(1).filter(Decision::changes).forEach(count);
            return result;
        } catch (KubernetesException e) {
            outcomes.stream().filter(Decision::changes).forEach(count);
            throw e;
        }
    }

    private WorkerStatusReporter reporter() {
        return new WorkerStatusReporter(kubernetes, runner, leases, listener, pace);
    }
}
