package dev.redismaintenance.operator.loop;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.operator.resource.MaintenanceRequest;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.Step;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Describes how much of the cluster a step or a release changes, and which pods the change depends on. The pass reads
 * these pods from the API server again before it makes the change.
 *
 * @param request the name of the worker's maintenance, or of the pod's maintenance if the pod belongs to no worker's
 *     maintenance
 * @param grants whether the pod is to get the {@code drainable} label, which releases it
 */
record StepImpact(Kind kind, String request, Set<String> pods, boolean grants) {
    /**
     * Before a change, the operator reads the pods of the affected shard from the API server again. This limits their
     * number, because a shard's slots may have been spread over all primaries. The cache is trusted for the rest.
     */
    private static final int MOST_COPIES = 8;

    /** How much of the cluster a change affects, from the least to the most. */
    enum Kind {
        /** The change disturbs no client, and does not choose another node for a role. */
        OWN_POD,
        /** A maintenance begins, a pod or a worker is released, or a replica changes. */
        SHARD,
        /** The change is a failover. Two failovers at the same time fail (measured). */
        FAILOVER,
        /** Slots change their owner, which concerns the majority and the memory of every primary. */
        SLOTS
    }

    /** Returns empty if the decision changes nothing but the status. */
    static Optional<StepImpact> of(PodDecisionInput wish, Decision decision) {
        Situation s = wish.situation();
        boolean grants = PodReleaseDecider.of(wish).grants(s, decision);
        MaintenanceRequest asked = wish.asked();
        boolean releases =
                grants || (decision.reason() == Reason.InMaintenance && asked.isSaved() && !asked.releases());
        boolean ends = decision instanceof Decision.Done && !asked.wants() && !asked.isReady();
        // A pod without its own NodeMaintenance can be released, but takes no step.
        Optional<Step> step =
                decision instanceof Decision.Act act && asked.isSaved() ? Optional.of(act.step()) : Optional.empty();
        if (step.isEmpty() && !releases && !ends) {
            return Optional.empty();
        }
        Kind least = releases ? Kind.SHARD : Kind.OWN_POD;
        Kind kind = Collections.max(List.of(least, step.map(StepImpact::kind).orElse(least)));
        Set<String> pods =
                kind == Kind.OWN_POD ? new HashSet<>() : pods(s, step.stream().flatMap(StepImpact::nodes));
        pods.add(s.pod().map(PodFacts::name).orElse(asked.pod()));
        return Optional.of(new StepImpact(kind, asked.root().name(), pods, grants));
    }

    /**
     * Returns whether two changes must not both be made on the basis of one reading of the cluster. For example, the
     * primary on worker A and its replica on worker B may each be able to stop, but not both. Most changes for pods of
     * the same worker do not conflict, because their safety checks already assume that the whole worker stops.
     */
    boolean conflictsWith(StepImpact other) {
        if (!Collections.disjoint(pods, other.pods)) {
            return true;
        }
        return kind != Kind.OWN_POD
                && other.kind != Kind.OWN_POD
                && (!request.equals(other.request)
                        || kind == Kind.SLOTS
                        || other.kind == Kind.SLOTS
                        || (kind == Kind.FAILOVER && other.kind == Kind.FAILOVER));
    }

    private static Kind kind(Step step) {
        return switch (step.kind()) {
            case RecordSnapshot,
                    WriteMark,
                    SetSetting,
                    SetSettings,
                    CountSlots,
                    SaveKeys,
                    Meet,
                    MeetAll,
                    RemoveMark,
                    DeleteSnapshot,
                    UpdateRecord,
                    LeaveRecord -> Kind.OWN_POD;
            case Handover -> Kind.FAILOVER;
            case RecordTransfers, MoveSlots, Adopt, StopSlots -> Kind.SLOTS;
            default -> Kind.SHARD;
        };
    }

    /**
     * Returns the nodes that take part in the step. Their pods are all read again, because a pod must get no data if
     * the webhook has just allowed its eviction.
     */
    static Stream<NodeId> nodes(Step step) {
        return switch (step) {
            case Step.Handover handover -> Stream.of(handover.to(), handover.from());
            case Step.Replicate replicate -> Stream.of(replicate.node(), replicate.primary());
            case Step.LetGo letGo -> Stream.of(letGo.node());
            case Step.RecordLoan loan -> Stream.of(loan.loan().spare());
            case Step.MoveSlots move ->
                move.transfers().stream().flatMap(transfer -> Stream.of(transfer.to(), transfer.from()));
            default -> Stream.empty();
        };
    }

    /**
     * Returns the pods of the given nodes and of the shard that is in maintenance. The pods of that shard are always
     * included, because the safety checks rely on them.
     */
    static Set<String> pods(Situation s, Stream<NodeId> nodes) {
        Stream<Member> shard = Stream.concat(s.primary().stream(), s.ownersOfShard().stream())
                .flatMap(primary -> s.view().shardOf(primary.id()))
                .distinct()
                .limit(MOST_COPIES);
        return Stream.concat(nodes.flatMap(id -> s.view().member(id).stream()), shard)
                .flatMap(member -> member.pod().stream())
                .map(PodFacts::name)
                .collect(Collectors.toCollection(HashSet::new));
    }
}
