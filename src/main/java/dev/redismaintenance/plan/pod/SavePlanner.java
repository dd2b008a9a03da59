package dev.redismaintenance.plan.pod;

import dev.redismaintenance.cluster.node.Persistence;
import dev.redismaintenance.cluster.text.Plural;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.gate.Room;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Decisions;
import dev.redismaintenance.plan.PendingSave;
import dev.redismaintenance.plan.PendingSaves;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.Step;
import java.util.List;
import java.util.Optional;

/**
 * Has the servers save after a slot migration, before a pod is released or a maintenance ends. The saves that hold the
 * maintenance come first, because the old file of the source is the only copy on a disk until then.
 */
public final class SavePlanner {
    private final Situation s;
    private final Reason reason;
    private final List<PendingSave> due;

    private SavePlanner(Situation s, Reason reason) {
        this.s = s;
        this.reason = reason;
        PendingSaves pending = s.slots().unsaved();
        this.due = pending.all().stream()
                .filter(save -> save.holds() == pending.holds()
                        && s.view().member(save.node()).isPresent())
                .toList();
    }

    /**
     * Returns the planned decision, or what has to happen before it. A maintenance that waits for something else saves
     * meanwhile, because that wait can last.
     *
     * @param mayHold false if a person has asked to end the maintenance as it is. The saves are then only tried
     */
    public static Decision apply(Decision planned, Situation s, boolean entering, boolean mayHold) {
        if (s.slots().unsaved().all().isEmpty() || s.view().blind()) {
            return planned;
        }
        SavePlanner planner = new SavePlanner(s, entering ? Reason.MovingSlots : Reason.TakingSlotsBack);
        boolean completes = planned instanceof Decision.Done
                || planned.reason() == Reason.WaitingForRelease
                || planned.reason() == Reason.CleaningUp;
        if (completes && mayHold) {
            return planner.start(false).or(planner::refusal).orElseGet(planner::await);
        }
        boolean rests = !(planned instanceof Decision.Act) && planned.reason() != Reason.CountingSlots;
        return completes || rests ? planner.start(true).orElse(planned) : planned;
    }

    /** @param once whether to leave out the servers that were asked before, so that a refused command hides nothing */
    private Optional<Decision> start(boolean once) {
        List<Member> ready = due.stream()
                .filter(save -> !s.slots().moving() && save.savesBefore().isPresent())
                .filter(save -> !(once && save.attempts() > 0) && obstacle(save).isEmpty())
                .map(this::member)
                .filter(node -> node.report()
                        .filter(report -> report.persistence().saves().running().isEmpty())
                        .isPresent())
                .toList();
        if (ready.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(
                Decisions.act(new Step.SaveKeys(ready.stream().map(Member::id).toList()), reason, saving(ready)));
    }

    private Optional<Decision> refusal() {
        return due.stream()
                .filter(PendingSave::holds)
                .flatMap(save -> obstacle(save).stream()
                        .map(why -> Decisions.refuse(
                                Reason.KeysNotSaved,
                                "the moved keys are not on the disk of "
                                        + member(save).name() + ", " + why)))
                .findFirst();
    }

    /** Returns why the operator cannot have the server save, followed by the next step for a person. */
    private Optional<String> obstacle(PendingSave save) {
        Member node = member(save);
        if (!node.reachable()) {
            return Optional.of("which " + node.noAnswer() + ". Bring its server back");
        }
        Persistence disk = node.report().orElseThrow().persistence();
        if (disk.saves().running().isPresent()) {
            return Optional.empty();
        }
        if (disk.lastSaveFailed() && disk.saves().begun() > save.savesBefore().orElse(Long.MAX_VALUE)) {
            return Optional.of("because its save has failed. Check its log for a lack of disk space or memory, repair"
                    + " that, and run BGSAVE on it");
        }
        if (PendingSaves.lacksPermission(node)) {
            return Optional.of("because the operator's Redis user lacks +bgsave. Run BGSAVE on it");
        }
        return Room.cannotFork(node)
                .map(why -> "because a background save would not fit into its container memory limit. Run SAVE on it,"
                        + " which blocks its clients until the file is written");
    }

    private Decision await() {
        return Decisions.wait(reason, saving(due.stream().map(this::member).toList()));
    }

    private static String saving(List<Member> nodes) {
        return "saving the RDB file of "
                + Plural.some(nodes.stream().map(Member::name).toList()) + " after the slot migration";
    }

    private Member member(PendingSave save) {
        return s.view().member(save.node()).orElseThrow();
    }
}
