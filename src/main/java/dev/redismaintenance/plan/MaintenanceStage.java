package dev.redismaintenance.plan;

/** The progress of a NodeMaintenance. */
public enum MaintenanceStage {
    /** The maintenance of a whole worker has not yet created the NodeMaintenance for this pod. */
    PENDING,
    /** The maintenance waits for another maintenance of its cluster. */
    QUEUED,
    /** The maintenance is taking its node out of service, or waits briefly between two steps. */
    ENTERING,
    /** The maintenance waits for a replica to get in sync before it takes its node out of service. */
    COPYING,
    /** The maintenance counts the keys in its node's slots, or moves the slots away. */
    MOVING_SLOTS,
    /** The pod serves nothing and is safe to stop, but its worker is not yet safe to shut down. */
    VACATED,
    /** The operator has confirmed that the pod's worker is safe to shut down. */
    RELEASED,
    /** The maintenance is a dry run that has no plan yet. */
    PLANNING,
    /** The maintenance is a dry run with a plan. */
    PLANNED,
    /** A person has to act before the maintenance can take its node out of service. */
    STALLED,
    /** The maintenance was refused permanently, and has changed nothing. */
    GIVEN_UP,
    /** The maintenance is returning its node to service. */
    RETURNING,
    /** The remaining steps of the return to service wait until other pods have been evicted or updated. */
    POSTPONED,
    /** A person has to act before the return to service can continue. */
    RETURN_STALLED,
    /** Nothing is left to restore. */
    ENDED;

    /**
     * Derives the stage of a maintenance from the reason of its latest decision.
     *
     * @param dryRun whether the maintenance is a dry run. If it became a dry run in the middle of a slot migration,
     *     this is true only once the migration has stopped
     * @param done whether the maintenance has reached the state that its spec asks for
     */
    public static MaintenanceStage of(boolean entering, boolean dryRun, Reason reason, boolean stalled, boolean done) {
        if (stalled) {
            MaintenanceStage refused = reason == Reason.GivenUp ? GIVEN_UP : STALLED;
            return entering ? refused : RETURN_STALLED;
        }
        MaintenanceStage stage = entering ? entering(reason) : returning(reason, done);
        MaintenanceStage planned = reason == Reason.Planned ? PLANNED : PLANNING;
        return dryRun && !stage.servesNothing() && stage != ENDED ? planned : stage;
    }

    private static MaintenanceStage entering(Reason reason) {
        return switch (reason) {
            case InMaintenance -> RELEASED;
            case WaitingForRelease -> VACATED;
            case WaitingForTurn -> QUEUED;
            case WaitingForReplica -> COPYING;
            case CountingSlots, MovingSlots -> MOVING_SLOTS;
            default -> ENTERING;
        };
    }

    private static MaintenanceStage returning(Reason reason, boolean done) {
        MaintenanceStage underWay = reason.postpones() ? POSTPONED : RETURNING;
        return done ? ENDED : underWay;
    }

    /** Returns whether the maintenance changes nothing until a person, an update or another pod does something. */
    public boolean settled() {
        return switch (this) {
            case VACATED, RELEASED, PLANNING, PLANNED, STALLED, GIVEN_UP, POSTPONED, RETURN_STALLED, ENDED -> true;
            case PENDING, QUEUED, ENTERING, COPYING, MOVING_SLOTS, RETURNING -> false;
        };
    }

    /** Returns whether the node is in maintenance and serves nothing. */
    public boolean servesNothing() {
        return this == VACATED || this == RELEASED;
    }

    /**
     * Returns whether the maintenance has yet to take its node out of service. That includes a maintenance that is
     * stalled or was refused.
     */
    public boolean enters() {
        return this != PENDING && this != PLANNED && !returns() && !servesNothing();
    }

    /**
     * Returns whether the maintenance waits for its turn or for a person before it can take its node out of service.
     */
    public boolean held() {
        return this == QUEUED || this == STALLED;
    }

    public boolean stalled() {
        return this == STALLED || this == RETURN_STALLED || this == GIVEN_UP;
    }

    /** Returns whether the maintenance was told to end, so that its node is returning to service or has returned. */
    public boolean returns() {
        return this == RETURNING || this == POSTPONED || this == RETURN_STALLED || this == ENDED;
    }
}
