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
 * Plans the next steps for all pods of a cluster. It is a pure function of one observation.
 *
 * <ol>
 * <li>The wishes are decided in order, each by {@link PodDecider}. The safety checks let a wish wait only for one ahead of it.</li>
 * <li>A step or a release can make another decision on the same observation wrong ({@link Effect}). That one is deferred to the next
 *     pass, in which it comes first.</li>
 * </ol>
 */
final class ClusterPlanner {
    /** A worker that may be shut down has to learn at once that it no longer may. A deleted primary has only seconds. */
    private static final Comparator<Wish> ORDER = Comparator.comparing(
                    (Wish w) -> !w.asked().releases())
            .thenComparing(w -> DeletionPlanner.of(w.situation())
                    .filter(DeletionPlanner::isPrimary)
                    .isEmpty())
            .thenComparingInt(w -> -w.deferrals())
            .thenComparing(w -> !w.situation().begun())
            .thenComparingLong(
                    w -> w.situation().peers().stream().filter(Peer::earlier).count());

    /** Reports come before any step can outdate them. The step that reaches furthest gets the newest observation, and ends are last. */
    private static final Comparator<PodPlan> CARRIED_OUT = Comparator.comparing(
                    (PodPlan plan) -> plan.effect().isPresent())
            .thenComparing(ClusterPlanner::ends)
            .thenComparing(
                    plan -> plan.effect().map(Effect::kind).orElse(Effect.Kind.OWN_POD), Comparator.reverseOrder())
            .thenComparing(PodPlan::name);

    private ClusterPlanner() {}

    /** @param errors by the UID of a request, the exception that its decision has met. It does not keep the others from being planned */
    record Plan(List<PodPlan> pods, Map<String, RuntimeException> errors) {}

    static Plan plan(List<Wish> wishes, OperatorSettings settings) {
        List<PodPlan> plans = new ArrayList<>();
        Map<String, RuntimeException> errors = new HashMap<>();
        for (Wish wish : wishes.stream().sorted(ORDER).toList()) {
            try {
                plans.add(after(plans, wish, settings));
            } catch (RuntimeException e) {
                errors.put(wish.asked().uid(), e);
            }
        }
        plans.replaceAll(plan -> awaitsFailover(plan, plans) ? plan.defer() : plan);
        plans.sort(CARRIED_OUT);
        return new Plan(plans, errors);
    }

    private static PodPlan after(List<PodPlan> ahead, Wish next, OperatorSettings settings) {
        Wish wish = knowingWhatEnds(ahead, next);
        PodDecision decided = new PodDecider(wish, settings).decide();
        Optional<Effect> effect = Effect.of(wish, decided.decision());
        boolean conflicts = effect.isPresent()
                && ahead.stream().flatMap(other -> other.effect().stream()).anyMatch(effect.get()::conflictsWith);
        PodPlan plan = new PodPlan(wish, decided, effect);
        return conflicts ? plan.defer() : plan;
    }

    /** The maintenance that ends last answers for the placement, so it has to know of those that end in the same pass. */
    private static Wish knowingWhatEnds(List<PodPlan> ahead, Wish wish) {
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

    /** The pods of a worker are released together. Their statuses would otherwise change with each failover. */
    private static boolean awaitsFailover(PodPlan plan, List<PodPlan> all) {
        return plan.decision().reason() == Reason.InMaintenance
                && plan.effect().isPresent()
                && all.stream()
                        .flatMap(other -> other.effect().stream())
                        .anyMatch(effect -> effect.kind() == Effect.Kind.FAILOVER);
    }
}
