package dev.redismaintenance.operator.loop;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.pod.Cordon;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.operator.observe.Observation;
import dev.redismaintenance.operator.observe.WorkerObservation;
import dev.redismaintenance.operator.report.EventReason;
import dev.redismaintenance.operator.resource.AutomaticMaintenance;
import dev.redismaintenance.operator.resource.CascadingDeletion;
import dev.redismaintenance.operator.resource.Children;
import dev.redismaintenance.operator.resource.EvictionsAnnotation;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.EvictionRecord;
import dev.redismaintenance.plan.Step;
import dev.redismaintenance.plan.machine.WorkerSituation;
import dev.redismaintenance.server.ServerException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Carries out the steps of one reconciliation of a worker's maintenance. */
record WorkerStepRunner(Kubernetes kubernetes, StepRunner podSteps) {
    private static final Logger LOG = LoggerFactory.getLogger(WorkerStepRunner.class);

    /**
     * Takes the steps, and returns the steps that were taken. A forbidden uncordon at the end of a maintenance is left
     * out, so that the maintenance can end with the worker still cordoned.
     *
     * @param beforeFailure receives the steps that were already taken, if a later step fails
     */
    List<Decision> run(
            MaintenanceInPass r, List<Decision.Act> acts, WorkerObservation seen, Consumer<Decision> beforeFailure)
            throws KubernetesException {
        List<Decision> outcomes = new ArrayList<>();
        try {
            for (Decision.Act act : acts) {
                // Check before each further change that this operator pod still holds the Lease that locks the
                // namespace. The earlier steps may have taken so long that another operator pod has taken over.
                if (outcomes.isEmpty() || !act.changes() || r.lease().holdsFor(r.name())) {
                    run(r, act, seen).ifPresent(outcomes::add);
                }
            }
        } catch (KubernetesException e) {
            outcomes.stream().filter(Decision::changes).forEach(beforeFailure);
            throw e;
        }
        return outcomes;
    }

    private Optional<Decision> run(MaintenanceInPass r, Decision.Act act, WorkerObservation seen)
            throws KubernetesException {
        try {
            return Optional.of(act(r, act, seen));
        } catch (KubernetesException e) {
            // A forbidden uncordon only causes a warning, because it must not keep the pods from returning to service.
            if (!r.request().wants() && e.forbidden() && act.step() instanceof Step.UncordonNode) {
                warnOfRemainingCordon(r.resource(), e);
                return Optional.empty();
            }
            throw e;
        }
    }

    private Decision act(MaintenanceInPass r, Decision.Act act, WorkerObservation seen) throws KubernetesException {
        NodeMaintenance resource = r.resource();
        Step step = act.step();
        switch (step) {
            case Step.CordonNode _ -> changeCordon(seen.situation(), Cordon::with);
            case Step.UncordonNode _ -> changeCordon(seen.situation(), Cordon::without);
            case Step.DisownCordon _ -> changeCordon(seen.situation(), Cordon::disownedBy);
            case Step.BeginPod begin ->
                kubernetes.createMaintenance(Children.make(resource, begin.pod(), begin.moves(), seen.all()));
            case Step.TellPod tell ->
                kubernetes.changeMaintenance(Children.told(Children.ofPod(tell.pod(), seen.children()), resource));
            case Step.EndPod end -> end(Children.ofPod(end.pod(), seen.children()), resource);
            case Step.GiveUp g -> {
                String notes = EvictionsAnnotation.with(
                        resource,
                        List.of(new Step.EvictPod(g.pod(), g.uid(), EvictionRecord.Purpose.GIVEN_UP)),
                        r.now());
                kubernetes.annotateMaintenance(resource, EvictionsAnnotation.ANNOTATION, notes);
            }
            default -> countSlots(r, step, seen);
        }
        r.memory().log().step(act);
        return act;
    }

    private void end(NodeMaintenance child, NodeMaintenance owner) throws KubernetesException {
        Optional<NodeMaintenance> turn = CascadingDeletion.turnOf(child, owner);
        if (turn.isPresent()) {
            kubernetes.changeMaintenance(turn.get());
        }
        kubernetes.deleteMaintenance(child);
    }

    private void changeCordon(WorkerSituation s, BiFunction<Cordon, String, Cordon> change) throws KubernetesException {
        Cordon cordon = s.cordon().orElseThrow();
        kubernetes.changeCordon(s.kubernetesNode(), cordon, change.apply(cordon, s.self()));
    }

    /**
     * Starts to count the data in a pod's slots. Before a worker's maintenance begins, the operator simulates it for
     * each pod, and needs the count to know whether the slots fit on other primaries. The real maintenance reuses the
     * count.
     */
    private void countSlots(MaintenanceInPass r, Step step, WorkerObservation seen) throws KubernetesException {
        Observation look = seen.situation().stops().stream()
                .filter(one -> one.rehearsal().end() instanceof Decision.Act count
                        && count.step().equals(step))
                .map(one -> seen.ahead().get(one.pod()))
                .findFirst()
                .orElseThrow();
        r.memory().pods().add(look.asked().pod());
        try {
            podSteps.run(step, look, r.now());
        } catch (ServerException e) {
            throw new IllegalStateException("counting runs in the background and asks no server here: " + step, e);
        }
    }

    /**
     * Warns that the worker stays cordoned. The warning is an event, because the NodeMaintenance may be gone when a
     * person wonders about the cordon.
     */
    void warnOfRemainingCordon(NodeMaintenance resource, KubernetesException why) throws KubernetesException {
        String worker = resource.getSpec().getNodeName();
        // The kubectl commands come before the API server's long error message, because events are truncated.
        String message = "worker " + worker
                + " is not uncordoned. If no one else needs the cordon, run kubectl uncordon " + worker
                + " and kubectl annotate node " + worker + " " + Kubernetes.CORDONED_FOR + "-; " + why.getMessage();
        LOG.warn("{}", message);
        try {
            EventReason reason = why.refused() ? EventReason.ApiServerRefuses : EventReason.MissingPermission;
            kubernetes.event(resource, reason.event(message, ""));
        } catch (KubernetesException e) {
            e.unlessForbidden();
            LOG.warn("nor can an event say so: {}", e.getMessage());
        }
    }

    /**
     * Records on the worker that a person has deleted its automatic maintenance, so that the same cordon does not start
     * a new maintenance.
     */
    void noteDeclined(NodeMaintenance resource) throws KubernetesException {
        try {
            if (AutomaticMaintenance.declined(resource)) {
                kubernetes.noteDeclined(
                        resource.getSpec().getNodeName(), resource.getMetadata().getNamespace(), true);
            }
        } catch (KubernetesException e) {
            e.unlessForbidden();
            // The operator lacks the permission to patch the worker if automatic maintenance has been switched off. The
            // note is not needed then, because no new automatic maintenance can start.
            LOG.info("that the automatic maintenance was deleted is not noted: {}", e.getMessage());
        }
    }
}
