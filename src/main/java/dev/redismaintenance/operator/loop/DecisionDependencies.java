package dev.redismaintenance.operator.loop;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.operator.resource.StageReader;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.Step;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Names the pods on which a disruptive decision depends. */
final class DecisionDependencies {
    /** A shard's slots may be spread over every primary. Of more copies than this, the rest are taken from the cache. */
    private static final int MOST_COPIES = 8;

    /** These steps disturb no client and choose no node. */
    private static final Set<Step.Kind> HARMLESS = Set.of(
            Step.Kind.TakeSnapshot,
            Step.Kind.RecordSnapshot,
            Step.Kind.WriteMark,
            Step.Kind.SetSetting,
            Step.Kind.SetSettings,
            Step.Kind.CountSlots,
            Step.Kind.Meet,
            Step.Kind.MeetAll,
            Step.Kind.RemoveMark,
            Step.Kind.DeleteSnapshot);

    private DecisionDependencies() {}

    /** Returns empty if the decision needs no confirmation. */
    static Optional<Set<String>> of(Reconciliation r, PodPlan plan) {
        Situation s = plan.situation();
        Decision decision = plan.decision();
        if (decision instanceof Decision.Act act) {
            return HARMLESS.contains(act.step().kind()) ? Optional.empty() : Optional.of(of(s, act.step()));
        }
        boolean releasesWorker = decision.reason() == Reason.InMaintenance && !StageReader.releases(r.resource());
        boolean releasesPod = DrainableLabeler.grants(r, s, decision);
        return releasesWorker || releasesPod ? Optional.of(pods(s, Stream.empty())) : Optional.empty();
    }

    /** Every node of the step counts, because a pod whose eviction was just admitted must get no data. */
    static Set<String> of(Situation s, Step step) {
        return pods(s, nodes(step));
    }

    private static Stream<NodeId> nodes(Step step) {
        if (step instanceof Step.Handover handover) {
            return Stream.of(handover.to(), handover.from());
        } else if (step instanceof Step.Replicate replicate) {
            return Stream.of(replicate.node(), replicate.primary());
        } else if (step instanceof Step.LetGo letGo) {
            return Stream.of(letGo.node());
        } else if (step instanceof Step.RecordLoan loan) {
            return Stream.of(loan.loan().spare());
        } else if (step instanceof Step.MoveSlots move) {
            return move.transfers().stream().flatMap(transfer -> Stream.of(transfer.to(), transfer.from()));
        }
        return Stream.empty();
    }

    /** The copies of the own shard always count, because the safety checks rely on them. */
    private static Set<String> pods(Situation s, Stream<NodeId> nodes) {
        Stream<Member> shard = Stream.concat(s.node().flatMap(s.view()::primaryOf).stream(), s.ownersOfShard().stream())
                .flatMap(primary -> s.view().shardOf(primary.id()))
                .distinct()
                .limit(MOST_COPIES);
        return Stream.concat(nodes.flatMap(id -> s.view().member(id).stream()), shard)
                .flatMap(member -> member.pod().stream())
                .map(PodFacts::name)
                .collect(Collectors.toSet());
    }
}
