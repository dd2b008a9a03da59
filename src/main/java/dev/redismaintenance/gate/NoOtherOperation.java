package dev.redismaintenance.gate;

import static dev.redismaintenance.gate.GateName.NoOtherOperation;

import dev.redismaintenance.cluster.view.Rollout;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Is no other maintenance in the way ({@link ConflictingMaintenances}), nobody else moving slots or failing over, and no owner
 * updating its pods?
 * Two failovers at a time were measured to fail, and a failover of a shard whose slots are in a job may lose their keys (valkey#2724).
 *
 * <p>An update of the pods by their owner refuses before anything was done, and is waited for afterwards; one that stands
 * still, with none to be replaced any more, is none.
 *
 * <p>A failover that was not ours, by hand or by an election, is waited for while it goes on and for a while after it: whoever fails over
 * one shard goes on to the next, and where a primary has failed another may.
 */
final class NoOtherOperation implements Gate {
    @Override
    public Verdict ask(Question question) {
        OtherOperations others = question.others();
        List<String> foreign = foreignMoves(question);
        if (!foreign.isEmpty()) {
            return Verdict.waiting(NoOtherOperation, "someone else is moving slots: " + ClusterHealthy.some(foreign)
                    + ". The maintenance waits until they have arrived");
        }
        if (!others.takeovers().isEmpty()) {
            return Verdict.waiting(NoOtherOperation, text(others.takeovers().getFirst()));
        }
        Optional<String> conflict = ConflictingMaintenances.of(question);
        if (conflict.isPresent()) {
            return Verdict.waiting(NoOtherOperation, conflict.get());
        }
        List<Rollout> unpaced = others.rollouts().stream().filter(r -> !r.paced()).toList();
        if (!unpaced.isEmpty()) {
            String updates = unpaced.stream().map(r -> text(r)).collect(Collectors.joining("; "))
                    + ". Wait until the update is complete";
            return question.begun() ? Verdict.waiting(NoOtherOperation, updates) : Verdict.refused(NoOtherOperation, updates);
        }
        return Verdict.passed(NoOtherOperation, "no other maintenance is in the way, no shard is failing over, and "
                + (others.rollouts().isEmpty() ? "the pods are not being updated" : "the update of the pods waits for the operator"));
    }

    private static String text(Rollout rollout) {
        return "the pods of " + rollout.owner() + " are being updated"
                + (rollout.away().isEmpty() ? "" : "; not ready or being replaced: " + ClusterHealthy.some(rollout.away()))
                + (rollout.toCome().isEmpty() ? "" : "; still to be replaced: " + ClusterHealthy.some(rollout.toCome()));
    }

    private static String text(Takeover t) {
        if (t.from().isEmpty()) {
            return "an election has started that no maintenance requested, and no replica has won it. The maintenance waits " + seconds(t)
                    + " s more until the cluster is stable";
        }
        String shard = "the shard with slots " + t.slots() + " ";
        if (t.to().isEmpty()) {
            return shard + "is failing over: " + t.from().get() + " pauses its writes for a replica that someone has asked to take over. "
                    + "The maintenance waits until this is complete";
        }
        return shard + (t.from().equals(t.to()) ? "has failed over and back to " + t.to().get() : "has failed over from " + t.from().get() + " to " + t.to().get())
                + ", and no maintenance requested it. The maintenance waits " + seconds(t) + " s more, in case another failover follows";
    }

    private static long seconds(Takeover t) {
        return Math.max(1, t.left().toSeconds());
    }

    private static List<String> foreignMoves(Question question) {
        Moving moving = question.moving();
        Stream<String> open = question.now().openSlots().stream().filter(o -> !moving.ours().contains(o.slot()) && !moving.left().contains(o.slot()))
                .map(o -> ClusterHealthy.text(question.now(), o));
        Stream<String> jobs = question.now().activeJobs().stream().filter(j -> !moving.isOurs(j))
                .map(j -> "slots " + j.slots() + " from " + question.now().nameOf(j.source()) + " to " + question.now().nameOf(j.target()));
        return Stream.concat(open, jobs).distinct().toList();
    }

}
