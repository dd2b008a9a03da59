package dev.redismaintenance.plan.rehearsal;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.slots.Transfer;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.gate.Room;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.PendingSave;
import dev.redismaintenance.plan.PendingSaves;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.SlotPlan;
import dev.redismaintenance.plan.Step;
import dev.redismaintenance.plan.Trouble;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Foresees that the operator could not have a target save after a slot migration. */
public final class SaveForecast {

    private SaveForecast() {}

    /** Returns the result of a dry run that would stall for this cause, and for no other. */
    public static Optional<Decision> refusal(Rehearsal rehearsal) {
        return of(rehearsal)
                .filter(any -> !(rehearsal.end() instanceof Decision.Refuse))
                .map(why -> new Decision.Refuse(
                        why.reason(),
                        "dry run: nothing was changed. The maintenance would stall: " + why.message(),
                        rehearsal.end().gates()));
    }

    /** Returns why the rehearsed maintenance would wait for a save point. */
    public static Optional<Trouble> of(Rehearsal rehearsal) {
        List<Transfer> transfers = rehearsal.steps().stream()
                .flatMap(one -> one.step() instanceof Step.MoveSlots move ? move.transfers().stream() : Stream.empty())
                .toList();
        if (transfers.isEmpty()) {
            return Optional.empty();
        }
        // The servers still report their memory from before the move.
        Situation s = rehearsal.last();
        Map<NodeId, Long> incoming = SlotPlan.of(transfers, s.slots().counted()).incoming();
        return PendingSaves.NONE.before(new Step.MoveSlots(transfers), s.view()).all().stream()
                .filter(PendingSave::holds)
                .flatMap(save -> s.view().member(save.node()).stream())
                .flatMap(target -> obstacle(target, incoming.getOrDefault(target.id(), 0L)).stream()
                        .map(why -> new Trouble(
                                Reason.KeysNotSaved,
                                "slots would move to " + target.name() + ", which could not save their keys, because "
                                        + why + ", or add a replica on another worker")))
                .findFirst();
    }

    private static Optional<String> obstacle(Member target, long incoming) {
        if (PendingSaves.lacksPermission(target)) {
            return Optional.of("the operator's Redis user lacks +bgsave. Grant that");
        }
        return Room.cannotFork(target, incoming)
                .map(why -> "a background save would not fit into its container memory limit. Raise that");
    }
}
