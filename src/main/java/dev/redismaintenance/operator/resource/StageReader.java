package dev.redismaintenance.operator.resource;

import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.MoveStatus;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Stage;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Derives the {@link Stage} of a NodeMaintenance. Other maintenances, and the operator after a restart, learn its progress from here. */
public final class StageReader {
    /** The reasons of {@code Ready} while a failover may have been requested. */
    private static final Set<Reason> FAILING_OVER =
            Set.of(Reason.HandingOver, Reason.RestoringShards, Reason.WaitingForHandover);

    private static final Map<String, Reason> REASONS =
            Stream.of(Reason.values()).collect(Collectors.toUnmodifiableMap(Reason::name, reason -> reason));

    private StageReader() {}

    public static Stage of(NodeMaintenance m) {
        boolean wanted = Intent.wants(m);
        Optional<Reason> reason = reason(m).filter(known -> Reported.answered(m));
        if (Reported.answered(m) && Reported.is(m, ConditionType.Stalled)) {
            Stage entering = reason.equals(Optional.of(Reason.GivenUp)) ? Stage.GIVEN_UP : Stage.STALLED;
            return wanted ? entering : Stage.RETURN_STALLED;
        }
        Stage unknown = wanted ? Stage.ENTERING : Stage.RETURNING;
        return reason.map(known -> wanted ? entering(m, known) : returning(m, known))
                .orElse(unknown);
    }

    private static Stage entering(NodeMaintenance m, Reason reason) {
        Stage stage =
                switch (reason) {
                    case InMaintenance -> Stage.RELEASED;
                    case WaitingForRelease -> Stage.VACATED;
                    case WaitingForTurn -> Stage.QUEUED;
                    case WaitingForReplica -> Stage.COPYING;
                    case CountingSlots, MovingSlots -> Stage.MOVING_SLOTS;
                    default -> Stage.ENTERING;
                };
        return stage.servesNothing() ? stage : dryRun(m, reason).orElse(stage);
    }

    private static Stage returning(NodeMaintenance m, Reason reason) {
        if (Reported.is(m, ConditionType.Ready)) {
            return Stage.ENDED;
        }
        return dryRun(m, reason).orElse(reason.postpones() ? Stage.POSTPONED : Stage.RETURNING);
    }

    /** A maintenance that became a dry run in the middle of a slot move counts as one when that move has stopped. */
    private static Optional<Stage> dryRun(NodeMaintenance m, Reason reason) {
        boolean moving = Optional.ofNullable(m.getStatus().getMove())
                .map(MoveStatus::getTotalBytes)
                .isPresent();
        return Optional.of(reason == Reason.Planned ? Stage.PLANNED : Stage.PLANNING)
                .filter(stage -> Intent.dryRun(m) && !moving);
    }

    /** Returns the reason of {@code Ready}, if this version knows it. */
    public static Optional<Reason> reason(NodeMaintenance m) {
        return ConditionList.find(m, ConditionType.Ready).map(ready -> REASONS.get(ready.getReason()));
    }

    /** Returns whether the status releases the worker. It counts for an earlier generation too, because somebody may have read it. */
    public static boolean releases(NodeMaintenance m) {
        return Intent.wants(m)
                && Reported.is(m, ConditionType.Ready)
                && reason(m).equals(Optional.of(Reason.InMaintenance));
    }

    /** Returns whether other maintenances must respect this one: it is not given up, and a dry run counts only if it had begun. */
    public static boolean holds(NodeMaintenance m) {
        return Intent.wants(m) && (!m.getSpec().isDryRun() || Reported.notedBegun(m)) && !givenUp(m);
    }

    /** Returns whether the present spec was refused for good. Nothing is done until someone changes it. */
    public static boolean givenUp(NodeMaintenance m) {
        return Reported.answered(m)
                && m.getMetadata().getDeletionTimestamp() == null
                && reason(m).equals(Optional.of(Reason.GivenUp));
    }

    /** Returns whether it is ending, nothing hinders it, and it has not found its node restored yet. */
    public static boolean restores(NodeMaintenance m) {
        return Reported.exists(m)
                && !Intent.wants(m)
                && !Intent.dryRun(m)
                && !Reported.is(m, ConditionType.Stalled)
                && !Reported.restored(m);
    }

    /** Returns whether the process that wrote the status may have requested a failover afterwards. */
    public static boolean mayFailOver(NodeMaintenance m) {
        return !Intent.dryRun(m) && reason(m).filter(FAILING_OVER::contains).isPresent();
    }
}
