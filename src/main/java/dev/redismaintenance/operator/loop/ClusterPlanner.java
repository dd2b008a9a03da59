package dev.redismaintenance.operator.loop;

import dev.redismaintenance.gate.Peer;
import dev.redismaintenance.operator.report.PodDecision;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.Step;
import dev.redismaintenance.plan.pod.DeletionPlanner;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Plans the next steps for all pods of a cluster. The plan is a pure function of one observation.
 *
 * <ol>
 * <li>{@link PodDecider} decides for one request after the other. The safety checks make a request wait only for
 *     requests that are ahead of it.</li>
 * <li>The step or the release of one pod can invalidate a later decision that is based on the same observation
 *     ({@link StepImpact}). The later decision is then deferred to the next pass, where it moves up in the order.</li>
 * </ol>
 */
final class ClusterPlanner {
    /**
     * The order of the decisions. Released maintenances come first, because a release that has become unsafe must be
     * withdrawn at once. Primaries that are being deleted come next, because they have only seconds to fail over.
     */
    private static final Comparator<PodDecisionInput> ORDER = Comparator.comparing(
                    (PodDecisionInput w) -> !w.asked().releases())
            .thenComparing(w -> DeletionPlanner.of(w.situation())
                    .filter(DeletionPlanner::isPrimary)
                    .isEmpty())
            .thenComparingInt(w -> -w.deferrals())
            .thenComparing(w -> !w.situation().begun())
            .thenComparingLong(
                    w -> w.situation().peers().stream().filter(Peer::earlier).count());

    /**
     * The order in which plans are carried out. Plans that only write a status come first, before a step can make that
     * status outdated. The step with the widest impact follows, while the observation is still fresh. Steps that end a
     * maintenance come last.
     */
    private static final Comparator<PodPlan> EXECUTION_ORDER = Comparator.comparing(
                    (PodPlan plan) -> plan.effect().isPresent())
            .thenComparing(ClusterPlanner::ends)
            .thenComparing(
                    plan -> plan.effect().map(StepImpact::kind).orElse(StepImpact.Kind.OWN_POD),
                    Comparator.reverseOrder())
            .thenComparing(PodPlan::name);

    private ClusterPlanner() {}

    /**
     * The plans for the pods of one cluster.
     *
     * @param errors the exceptions that were thrown while deciding, by the UID of the request. The other requests are
     *     still planned
     */
    record Plan(List<PodPlan> pods, Map<String, RuntimeException> errors) {}

    static Plan plan(List<PodDecisionInput> wishes, OperatorSettings settings) {
        List<PodPlan> plans = new ArrayList<>();
        Map<String, RuntimeException> errors = new HashMap<>();
        for (PodDecisionInput wish : wishes.stream().sorted(ORDER).toList()) {
            try {
                plans.add(planNext(plans, wish, settings));
            } catch (RuntimeException e) {
                errors.put(wish.asked().uid(), e);
            }
        }
        plans.replaceAll(plan -> awaitsFailover(plan, plans) ? plan.defer() : plan);
        plans.sort(EXECUTION_ORDER);
        return new Plan(plans, errors);
    }

    private static PodPlan planNext(List<PodPlan> ahead, PodDecisionInput next, OperatorSettings settings) {
        PodDecisionInput wish = withoutEndingPeers(ahead, next);
        PodDecision decided = new PodDecider(wish, settings).decide();
        Optional<StepImpact> effect = StepImpact.of(wish, decided.decision());
        boolean conflicts = effect.isPresent()
                && ahead.stream().flatMap(other -> other.effect().stream()).anyMatch(effect.get()::conflictsWith);
        PodPlan plan = new PodPlan(wish, decided, effect);
        return conflicts ? plan.defer() : plan;
    }

    /**
     * Hides from a pod's decision the other maintenances that are already planned to end. The last maintenance of a
     * cluster to end checks how primaries and replicas are spread over the workers. If two ended together and saw each
     * other, neither would do so.
     */
    private static PodDecisionInput withoutEndingPeers(List<PodPlan> ahead, PodDecisionInput wish) {
        Set<String> ended =
                ahead.stream().filter(ClusterPlanner::ends).map(PodPlan::name).collect(Collectors.toSet());
        Situation s = wish.situation();
        List<Peer> peers =
                s.peers().stream().filter(peer -> !ended.contains(peer.name())).toList();
        return wish.in(s.with(s.others().with(peers, s.lent(), s.guests())));
    }

    private static boolean ends(PodPlan plan) {
        return !plan.deferred()
                && plan.decision().reason() == Reason.CleaningUp
                && plan.decision() instanceof Decision.Act act
                && act.step() instanceof Step.DeleteSnapshot;
    }

    /**
     * Returns whether a pod that could be allowed to stop has to wait, because a failover is planned for another pod.
     * The pods of a worker are allowed to stop together, or each failover would change their statuses again.
     */
    private static boolean awaitsFailover(PodPlan plan, List<PodPlan> all) {
        return plan.decision().reason() == Reason.InMaintenance
                && plan.effect().isPresent()
                && all.stream()
                        .flatMap(other -> other.effect().stream())
                        .anyMatch(effect -> effect.kind() == StepImpact.Kind.FAILOVER);
    }
}
