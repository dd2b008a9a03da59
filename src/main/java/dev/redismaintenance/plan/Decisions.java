package dev.redismaintenance.plan;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.gate.GateName;
import dev.redismaintenance.gate.Gates;
import dev.redismaintenance.gate.SafetyCheckPhase;
import dev.redismaintenance.gate.Moving;
import dev.redismaintenance.gate.Question;
import dev.redismaintenance.gate.Room;
import dev.redismaintenance.gate.UnavailableNodes;
import dev.redismaintenance.gate.Verdict;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** What entering and leaving share: asking the gates before a step, and turning their answers into a decision. */
public final class Decisions {
    private Decisions() {
    }

    /** The gates' answers for a change of the cluster from what the situation shows to {@code after}. */
    public static List<Verdict> ask(Situation s, ClusterView after, UnavailableNodes away, Set<NodeId> touched) {
        return ask(s, after, away, touched, Map.of(), Optional.empty());
    }

    private static List<Verdict> ask(Situation s, ClusterView after, UnavailableNodes away, Set<NodeId> touched, Map<NodeId, Long> sending,
            Optional<Step> step) {
        Map<NodeId, List<String>> denied = MissingAclCommands.lacking(s, after, step);
        return s.rights().overrides().apply(Gates.ask(new Question(s.view(), after, away, touched, denied, s.others(), s.begun(),
                new Moving(Map.of(), 0, s.ours(), s.slots().left(), s.rights().keyLoss(), sending, s.node()), excused(s, after))));
    }

    /** A failover needs only the majority's votes, and may be on the way to the update that repairs a failed shard. Slots need all. */
    private static Set<NodeId> excused(Situation s, ClusterView after) {
        return s.automatic().map(AutomaticRequest::failedShards)
                .filter(failed -> !failed.isEmpty() && after.voters().count() == s.view().voters().count()).orElse(Set.of());
    }

    /** As {@link #ask}, for a change that moves slots: the account needs more, and both ends need room. */
    public static List<Verdict> askForSlots(Situation s, SlotPlan plan, UnavailableNodes away, Set<NodeId> touched) {
        Map<NodeId, List<String>> denied = new TreeMap<>(s.denied());
        s.rights().slotsDenied().forEach((id, commands) -> denied.merge(id, commands,
                (a, b) -> Stream.concat(a.stream(), b.stream()).distinct().toList()));
        Set<NodeId> all = new TreeSet<>(touched);
        plan.transfers().forEach(t -> all.add(t.to()));
        Map<NodeId, Long> sending = new TreeMap<>();
        plan.transfers().forEach(t -> Optional.ofNullable(s.slots().counted().get(t.from()))
                .filter(inventory -> !Room.way(s.view(), t, s.rights().keyLoss()).atomic())
                .ifPresent(inventory -> sending.merge(t.from(), Room.forKeys(inventory, t.slots()), Math::max)));
        return s.rights().overrides().apply(Gates.ask(new Question(s.view(), s.view().afterMoves(plan.transfers()), away, all, denied,
                s.others(), s.begun(),
                new Moving(plan.incoming(), plan.unplaced(), s.ours(), s.slots().left(), s.rights().keyLoss(), sending, s.node()),
                        Set.of())));
    }

    /**
     * Empty when all gates passed that have a say at this moment, else the wait or the refusal. A wait comes first: what it waits for may
     * change the rest.
     */
    public static Optional<Decision> blocked(SafetyCheckPhase moment, List<Verdict> all, Reason whenRefused) {
        List<Verdict> verdicts = moment.heard(all);
        Optional<Decision> wait = verdicts.stream().filter(v -> v.answer() == Verdict.Answer.Waiting).findFirst()
                .map(v -> new Decision.Wait(v.gate() == GateName.NoOtherOperation ? Reason.WaitingForTurn : Reason.WaitingForViews,
                        v.message(), verdicts));
        return wait.or(() -> verdicts.stream().filter(v -> v.answer() == Verdict.Answer.Refused).findFirst()
                .map(v -> new Decision.Refuse(v.gate() == GateName.CapacityAvailable ? Reason.InsufficientCapacity : whenRefused,
                        v.message(), verdicts)));
    }

    /** The step, if the gates let it pass in this very situation. */
    public static Decision gated(Situation s, ClusterView after, UnavailableNodes away, Set<NodeId> touched, Step step, Reason reason, String message) {
        List<Verdict> verdicts = ask(s, after, away, touched, Map.of(), Optional.of(step));
        return blocked(SafetyCheckPhase.STEP, verdicts, Reason.GateRefused)
                .orElseGet(() -> new Decision.Act(step, reason, message, verdicts));
    }

    /** The node becomes a replica by a full copy that only the maintenance makes necessary: the primary must have room to fork for it. */
    public static Decision copy(Situation s, Member node, Member primary, UnavailableNodes away, Set<NodeId> touched, Reason reason, String message) {
        Step step = new Step.Replicate(node.id(), primary.id());
        List<Verdict> verdicts = ask(s, s.view().afterReplicate(node.id(), Optional.of(primary.id())), away, touched,
                Map.of(primary.id(), Room.forFork(primary)), Optional.of(step));
        return blocked(SafetyCheckPhase.STEP, verdicts, Reason.GateRefused)
                .orElseGet(() -> new Decision.Act(step, reason, message, verdicts));
    }

    /** Makes the node a replica of the primary, if the gates pass. */
    public static Decision replicate(Situation s, NodeId node, NodeId primary, UnavailableNodes away, Set<NodeId> touched, Reason reason,
            String message) {
        return gated(s, s.view().afterReplicate(node, Optional.of(primary)), away, touched, new Step.Replicate(node, primary), reason,
                message);
    }

    /** The replica becomes an empty primary. */
    public static Decision letGo(Situation s, Member replica, Set<NodeId> touched, Reason reason, String message) {
        return gated(s, s.view().afterReplicate(replica.id(), Optional.empty()), s.awayWithoutTarget(), touched,
                new Step.LetGo(replica.id()), reason, message);
    }

    /** Would this server refuse {@code CONFIG SET}? */
    public static boolean settingsDenied(Situation s, NodeId server) {
        return s.denied().getOrDefault(server, List.of()).contains("config|set");
    }

    public static Decision act(Step step, Reason reason, String message) {
        return new Decision.Act(step, reason, message, List.of());
    }

    public static Decision wait(Reason reason, String message) {
        return new Decision.Wait(reason, message, List.of());
    }

    public static Decision refuse(Reason reason, String message) {
        return new Decision.Refuse(reason, message, List.of());
    }

    public static Decision planned(String message) {
        return new Decision.Planned(Reason.Planned, message, List.of());
    }
}
