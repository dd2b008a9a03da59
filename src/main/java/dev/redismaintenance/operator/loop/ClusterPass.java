package dev.redismaintenance.operator.loop;

import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.operator.memory.ServerAnswers;
import dev.redismaintenance.operator.observe.Observer;
import dev.redismaintenance.plan.Trouble;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * One pass over a cluster: it observes once, plans for all pods, acts, and reports. {@link #run} is the whole of it.
 *
 * <p>No step waits for its result, which the next pass observes. A pass may be cut after any call, and a new process continues from what
 * it observes. A pass that finds nothing new writes nothing.
 */
record ClusterPass(WishReader reader, PlanCheck check, PodLoop pods, OperatorSettings settings) {

    /** @param resources the NodeMaintenances of the cluster's pods, by name */
    void run(Pass pass, Map<String, Reconciliation> resources, PassResult result) {
        // 1. Observe. The cluster is read once, however many pods are in maintenance.
        Observer.Round round = reader.observer().begin(pass.requests(), pass.now(), new ServerAnswers());
        List<Wish> wishes = new ArrayList<>();
        for (Reconciliation r : resources.values()) {
            result.attempt(r, () -> observe(r, round, result)).ifPresent(wishes::add);
        }

        // 2. Plan for all pods, in one pure function.
        ClusterPlanner.Plan plan = ClusterPlanner.plan(wishes, settings);
        plan.errors().forEach((name, error) -> result.fail(resources.get(name), error));

        // 3. Confirm with the API server what the steps and releases depend on.
        List<PodPlan> confirmed;
        try {
            confirmed = check.confirm(pass, plan.pods());
        } catch (KubernetesException e) {
            confirmed =
                    plan.pods().stream().filter(pod -> pod.effect().isEmpty()).toList();
            plan.pods().stream()
                    .filter(pod -> pod.effect().isPresent())
                    .forEach(pod -> result.fail(resources.get(pod.name()), e));
        }

        // 4. Act and report for each pod: its label, its status, and then the step that the status names.
        for (PodPlan pod : confirmed) {
            Reconciliation r = resources.get(pod.name());
            result.finish(r, () -> pods.carryOut(r, pod));
        }
    }

    private Optional<Wish> observe(Reconciliation r, Observer.Round round, PassResult result)
            throws KubernetesException {
        r.memory().pods().add(r.resource().getSpec().getPodName());
        Optional<Trouble> refusal = Supported.option(r.resource(), settings.overrideGates());
        try {
            if (refusal.isEmpty()) {
                r.lease().renew();
                Optional<Wish> wish = reader.read(r, round);
                if (wish.isEmpty()) {
                    result.wake(r.namespace().itemOf(r.resource()));
                }
                return wish;
            }
        } catch (KubernetesException e) {
            e.unlessForbidden();
            refusal = Optional.of(ErrorReporter.forbidden(e));
        }
        PodPlan refused = PodPlan.refused(refusal.get());
        result.finish(r, () -> pods.carryOut(r, refused));
        return Optional.empty();
    }
}
