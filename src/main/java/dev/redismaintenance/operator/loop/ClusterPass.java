package dev.redismaintenance.operator.loop;

import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.operator.memory.ClusterMemory;
import dev.redismaintenance.operator.memory.KnownClusters;
import dev.redismaintenance.operator.memory.ServerAnswerCache;
import dev.redismaintenance.operator.observe.Observer;
import dev.redismaintenance.operator.resource.MaintenanceIntent;
import dev.redismaintenance.plan.Trouble;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs one reconciliation pass for a Redis cluster. A pass observes the cluster once, plans for all pods, acts, and
 * reports. {@link #run} shows the whole sequence.
 *
 * <p>A pass never waits for the result of a step. The next pass observes that result. The operator may be killed after
 * any call, and a new process then continues from what it observes. A pass that finds nothing new writes nothing.
 */
record ClusterPass(
        PodDecisionInputReader reader,
        StaleCacheCheck check,
        PodPlanExecutor pods,
        Supplier<PodEvictor> evictors,
        PlacementRepairReconciler repairs,
        OperatorSettings settings) {

    /** @param resources the NodeMaintenances of the cluster's pods */
    void run(PassContext pass, ClusterMemory cluster, List<MaintenanceInPass> resources, PassResult result) {
        // 1. Observe. The pass reads the cluster only once, however many pods are in maintenance.
        ServerAnswerCache answers = new ServerAnswerCache();
        Observer.Round round = reader.survey().observer().begin(pass.requests(), pass.now(), answers);
        Stream<MaintenanceInPass> workers = pass.all().stream()
                .filter(m -> MaintenanceIntent.hasNodeName(m) && MaintenanceIntent.wants(m))
                .map(m -> MaintenanceInPass.of(pass, m));
        Map<String, MaintenanceInPass> byRequest = new HashMap<>();
        List<PodDecisionInput> wishes = new ArrayList<>();
        for (MaintenanceInPass r : Stream.concat(resources.stream(), workers).toList()) {
            for (PodDecisionInput wish : result.attempt(r, () -> Optional.of(observe(r, cluster, round, result)))
                    .orElse(List.of())) {
                byRequest.put(wish.asked().uid(), r);
                wishes.add(wish);
            }
        }

        // 2. Reconnect a restarted cluster, and repair the placement. During a maintenance, the repair only finishes an
        // exchange of two replicas that it has begun, so that the maintenance finds a replica in each shard.
        if (repairs.run(pass, cluster, answers, result)) {
            return;
        }

        // 3. Plan for all pods, in one pure function.
        ClusterPlanner.Plan plan = ClusterPlanner.plan(wishes, settings);
        plan.errors().forEach((uid, error) -> result.fail(byRequest.get(uid), error));

        // 4. Confirm with the API server that the cached objects behind the planned steps and releases are current.
        List<PodPlan> confirmed;
        try {
            confirmed = check.confirm(pass, plan.pods());
        } catch (KubernetesException e) {
            confirmed =
                    plan.pods().stream().filter(pod -> pod.effect().isEmpty()).toList();
            plan.pods().stream()
                    .filter(pod -> pod.effect().isPresent())
                    .forEach(pod -> result.fail(byRequest.get(pod.asked().uid()), e));
        }

        // 5. Act and report. For each pod, write its drainable label, its progress and its status, and then take its
        // step. Pods that only need a status update come first.
        PodEvictor evictor = evictors.get();
        Map<Boolean, List<PodPlan>> byEffect = confirmed.stream()
                .collect(Collectors.partitioningBy(pod -> pod.effect().isPresent()));
        carryOut(byEffect.get(false), byRequest, evictor, result);
        carryOut(byEffect.get(true), byRequest, evictor, result);
    }

    /**
     * Carries out the plans, and first labels all pods that may stop as {@code drainable}. Statuses and events come
     * afterwards, because they take five API writes for each pod, and the drain would have to wait for them.
     */
    private void carryOut(
            List<PodPlan> plans, Map<String, MaintenanceInPass> byRequest, PodEvictor evictor, PassResult result) {
        List<PodPlan> toReport = new ArrayList<>();
        for (PodPlan pod : plans) {
            MaintenanceInPass r = byRequest.get(pod.asked().uid());
            if (pod.asked().isSaved()) {
                result.attempt(r, () -> Optional.of(pods.labelEarly(r, pod))).ifPresent(toReport::add);
            } else {
                result.attempt(r, () -> Optional.of(pods.label(r, pod)));
            }
        }
        for (PodPlan pod : toReport) {
            MaintenanceInPass r = byRequest.get(pod.asked().uid());
            result.finish(r, () -> pods.carryOut(r, pod, evictor));
        }
    }

    private List<PodDecisionInput> observe(
            MaintenanceInPass r, ClusterMemory cluster, Observer.Round round, PassResult result)
            throws KubernetesException {
        if (!r.request().isOfWorker()) {
            return observePod(r, round, result).stream().toList();
        }
        List<PodDecisionInput> wishes = new ArrayList<>();
        KnownClusters known = r.namespace().clusters();
        for (String pod : PodsWithoutMaintenance.of(
                reader.kubernetes(), r.request(), r.pass().requests())) {
            if (known.passOf(pod).equals(cluster)) {
                reader.readHeld(r, pod, cluster, round)
                        .ifPresentOrElse(
                                wishes::add, () -> result.wake(r.namespace().itemOf(pod)));
            }
        }
        return List.copyOf(wishes);
    }

    private Optional<PodDecisionInput> observePod(MaintenanceInPass r, Observer.Round round, PassResult result)
            throws KubernetesException {
        r.memory().pods().add(r.request().pod());
        Optional<Trouble> refusal = Supported.option(r.request(), settings.overrideGates());
        try {
            if (refusal.isEmpty()) {
                r.lease().renew();
                Optional<PodDecisionInput> wish = reader.read(r, round);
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
        result.finish(r, () -> pods.labelReportAndAct(r, refused));
        return Optional.empty();
    }
}
