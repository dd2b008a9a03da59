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
 * What a step or a release changes, and on which pods it depends. Those pods are read again before it is carried out.
 *
 * @param request the maintenance of the worker, or else that of the pod
 * @param grants the pod is to get the label that lets it go
 */
record Effect(Kind kind, String request, Set<String> pods, boolean grants) {
    /** A shard's slots may be spread over every primary. Of more copies than this, the rest are taken from the cache. */
    private static final int MOST_COPIES = 8;

    /** How far a change reaches. */
    enum Kind {
        /** It disturbs no client and chooses no node. */
        OWN_POD,
        /** A maintenance begins, a pod or a worker is released, or a replica changes. */
        SHARD,
        /** Two failovers at a time fail (measured). */
        FAILOVER,
        /** Slots change their owner, which concerns the majority and the memory of every primary. */
        SLOTS
    }

    /** Returns empty if the decision only goes into the status. */
    static Optional<Effect> of(Wish wish, Decision decision) {
        Situation s = wish.situation();
        boolean grants = PodRelease.of(wish).grants(s, decision);
        MaintenanceRequest asked = wish.asked();
        boolean releases =
                grants || (decision.reason() == Reason.InMaintenance && asked.isSaved() && !asked.releases());
        boolean ends = decision instanceof Decision.Done && !asked.wants() && !asked.isReady();
        // a pod without a NodeMaintenance can only be released
        Optional<Step> step =
                decision instanceof Decision.Act act && asked.isSaved() ? Optional.of(act.step()) : Optional.empty();
        if (step.isEmpty() && !releases && !ends) {
            return Optional.empty();
        }
        Kind least = releases ? Kind.SHARD : Kind.OWN_POD;
        Kind kind = Collections.max(List.of(least, step.map(Effect::kind).orElse(least)));
        Set<String> pods =
                kind == Kind.OWN_POD ? new HashSet<>() : pods(s, step.stream().flatMap(Effect::nodes));
        pods.add(s.pod().map(PodFacts::name).orElse(asked.pod()));
        return Optional.of(new Effect(kind, asked.root().name(), pods, grants));
    }

    /** The pods of one worker count each other as gone. Those of different workers do so only once the other has acted. */
    boolean conflictsWith(Effect other) {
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

    /** Every node of the step counts, because a pod whose eviction was just admitted must get no data. */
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

    /** The copies of the own shard always count, because the safety checks rely on them. */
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
