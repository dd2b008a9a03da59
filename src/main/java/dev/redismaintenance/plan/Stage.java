package dev.redismaintenance.plan;

/** How far a NodeMaintenance is. */
public enum Stage {
    /** A pod of a worker has no NodeMaintenance yet. */
    PENDING,
    /** It waits for another maintenance of its cluster. */
    QUEUED,
    /** It takes the steps into maintenance, or waits briefly for one. */
    ENTERING,
    /** It waits for a replica to get in sync, on the way into maintenance. */
    COPYING,
    /** It counts slots or moves them away. */
    MOVING_SLOTS,
    /** Its pod serves nothing and may be stopped, but its worker is not released. */
    VACATED,
    /** Its worker may be shut down. */
    RELEASED,
    /** It is a dry run that has no plan yet. */
    PLANNING,
    /** It is a dry run with a plan. */
    PLANNED,
    /** A person has to act before it goes on into maintenance. */
    STALLED,
    /** It was refused for good, and has changed nothing. */
    GIVEN_UP,
    /** It restores its node. */
    RETURNING,
    /** The rest of its return waits until other pods have left or are updated. */
    POSTPONED,
    /** A person has to act before it goes on with the return. */
    RETURN_STALLED,
    /** Nothing is left to restore. */
    ENDED;

    /**
     * Returns the stage that a decision shows.
     *
     * @param dryRun a maintenance that became a dry run in the middle of a slot move counts as one when that move has stopped
     * @param done it has what it asks for
     */
    public static Stage of(boolean entering, boolean dryRun, Reason reason, boolean stalled, boolean done) {
        if (stalled) {
            Stage refused = reason == Reason.GivenUp ? GIVEN_UP : STALLED;
            return entering ? refused : RETURN_STALLED;
        }
        Stage stage = entering ? entering(reason) : returning(reason, done);
        Stage planned = reason == Reason.Planned ? PLANNED : PLANNING;
        return dryRun && !stage.servesNothing() && stage != ENDED ? planned : stage;
    }

    private static Stage entering(Reason reason) {
        return switch (reason) {
            case InMaintenance -> RELEASED;
            case WaitingForRelease -> VACATED;
            case WaitingForTurn -> QUEUED;
            case WaitingForReplica -> COPYING;
            case CountingSlots, MovingSlots -> MOVING_SLOTS;
            default -> ENTERING;
        };
    }

    private static Stage returning(Reason reason, boolean done) {
        Stage underWay = reason.postpones() ? POSTPONED : RETURNING;
        return done ? ENDED : underWay;
    }

    /** Returns whether it changes nothing until a person, an update or another pod does something. */
    public boolean settled() {
        return switch (this) {
            case VACATED, RELEASED, PLANNING, PLANNED, STALLED, GIVEN_UP, POSTPONED, RETURN_STALLED, ENDED -> true;
            case PENDING, QUEUED, ENTERING, COPYING, MOVING_SLOTS, RETURNING -> false;
        };
    }

    /** Returns whether its node is in maintenance and serves nothing. */
    public boolean servesNothing() {
        return this == VACATED || this == RELEASED;
    }

    /** Returns whether it is on its way into maintenance, or stalled there. */
    public boolean enters() {
        return this != PENDING && this != PLANNED && !returns() && !servesNothing();
    }

    /** Returns whether it cannot go on into maintenance by itself. */
    public boolean held() {
        return this == QUEUED || this == STALLED;
    }

    public boolean stalled() {
        return this == STALLED || this == RETURN_STALLED || this == GIVEN_UP;
    }

    /** Returns whether its end was asked for. */
    public boolean returns() {
        return this == RETURNING || this == POSTPONED || this == RETURN_STALLED || this == ENDED;
    }
}
