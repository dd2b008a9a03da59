package dev.redismaintenance.plan.machine;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.gate.Peer;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Recorded;
import dev.redismaintenance.plan.Request;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.Step;
import dev.redismaintenance.plan.rehearsal.Rehearsal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Simulates the return of a worker's nodes, for a dry run. This is a pure function.
 * <ol>
 * <li>The nodes return side by side, but the plan lists them one after another. Each is rehearsed ({@link Rehearsal}) on the cluster as the
 * earlier ones leave it.</li>
 * <li>A refused node does not hold up the others, and is tried again after each of them. For example, a replica is refused until its
 * primary has its slots back.</li>
 * <li>The plan ends at a node that waits for something that only the real cluster can show.</li>
 * </ol>
 */
public final class WorkerReturn {
    private final List<Turn> turns = new ArrayList<>();

    private WorkerReturn() {
    }

    /**
     * What one node's way back is decided from.
     *
     * @param blocked why nothing can be decided at all, where it cannot
     */
    public record Candidate(Situation situation, Request request, Optional<Decision> blocked) {
    }

    private record Turn(Candidate candidate, WorkerRehearsal.One one) {
    }

    static List<WorkerPod> lastFirst(List<WorkerPod> parts) {
        List<WorkerPod> begun = new ArrayList<>(parts.stream().filter(WorkerPod::begun).toList());
        Collections.reverse(begun);
        return begun;
    }

    /** Pods in the order in which they come back: whoever does so already, whatever is asked for, then the others. One that has come to a stop is awaited by nobody. */
    public static List<String> order(List<WorkerPod> parts) {
        Stream<WorkerPod> ending = lastFirst(parts).stream().filter(p -> p.ending() && !p.stage().stalled());
        return Stream.concat(ending.map(WorkerPod::pod), toEnd(parts).stream()).distinct().toList();
    }

    /** Pods that nobody has told to come back yet. */
    static List<String> toEnd(List<WorkerPod> parts) {
        return lastFirst(parts).stream().filter(p -> !p.ending()).map(WorkerPod::pod).toList();
    }

    /** Behind what is foreseen all others come as well; the steps of those that come already are not of this plan. */
    static Stream<WorkerStep> foreseen(List<WorkerPod> parts, List<WorkerRehearsal.One> rehearsed) {
        List<String> pods = new ArrayList<>(toEnd(parts));
        List<WorkerStep> steps = new ArrayList<>();
        for (WorkerRehearsal.One one : rehearsed) {
            if (pods.remove(one.pod())) {
                steps.add(end(one.pod(), one.rehearsal().steps()));
            } else if (toEnd(parts).contains(one.pod())) {
                WorkerStep before = steps.remove(steps.size() - 1);
                steps.add(new WorkerStep(before.step(), before.target(), before.message(),
                        Stream.concat(before.within().stream(), one.rehearsal().steps().stream()).toList()));
            }
        }
        return Stream.concat(steps.stream(), pods.stream().map(pod -> end(pod, List.of())));
    }

    private static WorkerStep end(String pod, List<Rehearsal.Foreseen> within) {
        return new WorkerStep(new Step.EndPod(pod), pod, "the NodeMaintenance of pod " + pod
                + " is deleted, and the pod returns to service",
                within);
    }

    /** Slots return last, because they take long. The real maintenances do the same. */
    public static List<Candidate> slotsLast(List<Candidate> order) {
        return order.stream().sorted(Comparator.comparing(c -> c.situation().recorded().filter(Recorded::slotsMoved).isPresent())).toList();
    }

    /** @param order whose turn comes first; who is tried again has a turn more */
    public static WorkerRehearsal of(List<Candidate> order) {
        WorkerReturn all = new WorkerReturn();
        for (Candidate c : order) {
            if (!all.goesOn(c, all.rehearsed(c, c.situation(), 0))) {
                break;
            }
        }
        return new WorkerRehearsal(all.turns.stream().map(Turn::one).toList());
    }

    /** @param from the first of the turns that this situation does not know */
    private WorkerRehearsal.One rehearsed(Candidate c, Situation situation, int from) {
        Situation now = situation;
        for (Turn before : turns.subList(from, turns.size())) {
            now = after(now, before.candidate().request().name(), before.one().rehearsal());
        }
        Situation s = now;
        return new WorkerRehearsal.One(c.request().podName(),
                c.blocked().map(why -> new Rehearsal(List.of(), why, 0, s)).orElseGet(() -> Rehearsal.of(s, c.request(), false)));
    }

    private boolean goesOn(Candidate c, WorkerRehearsal.One one) {
        turns.add(new Turn(c, one));
        return one.refused() || one.arrives() && tryAgain();
    }

    private boolean tryAgain() {
        for (int i = 0; i < turns.size(); i++) {
            Turn turn = turns.get(i);
            boolean latest = turns.subList(i + 1, turns.size()).stream().noneMatch(t -> t.candidate() == turn.candidate());
            if (latest && turn.one().refused()) {
                WorkerRehearsal.One again = rehearsed(turn.candidate(), turn.one().rehearsal().last(), i + 1);
                if (!again.refused() || !again.rehearsal().steps().isEmpty()) {
                    return goesOn(turn.candidate(), again);
                }
            }
        }
        return true;
    }

    /** The situation of one node when the maintenance of another one of its cluster has ended, or has come to a stop; of another cluster nothing changes. */
    private static Situation after(Situation s, String maintenance, Rehearsal before) {
        Situation last = before.last();
        if (s.node().flatMap(last.view()::member).isEmpty()) {
            return s;
        }
        boolean ended = before.end() instanceof Decision.Done;
        List<Peer> peers = s.peers().stream().filter(p -> !ended || !p.name().equals(maintenance))
                .map(p -> p.name().equals(maintenance) ? new Peer(p.name(), p.podName(), p.node(), p.machine(),
                Peer.Is.of(Map.of(Peer.Is.EARLIER, p.earlier(), Peer.Is.BEGUN, p.begun(), Peer.Is.SETTLED, true))) : p).toList();
        Set<NodeId> lent = new HashSet<>(s.lent());
        SlotRanges guests = s.guests();
        if (last.recorded().isEmpty()) {
            // what both say is of neither of the two snapshots
            lent.retainAll(last.lent());
            guests = guests.common(last.guests());
        }
        return s.leftBy(last.view(), peers, lent, guests);
    }
}
