package dev.redismaintenance.plan.machine;

import dev.redismaintenance.plan.Reason;
import java.util.Optional;

/**
 * One of the cluster nodes on a Kubernetes Node that goes into maintenance as a whole.
 *
 * @param pod     it runs in
 * @param state   how far its own NodeMaintenance is
 * @param told    that NodeMaintenance says what the request says now
 * @param reason  why it is where it is, as far as this version knows the word
 * @param message the same for a person
 * @param moves   it is to serve on another machine
 * @param seat    where the pod is now; empty where there is none
 */
public record Part(String pod, State state, boolean told, Optional<Reason> reason, String message, boolean moves, Optional<PodLocation> seat) {

    /** How far the NodeMaintenance of one pod is. */
    public enum State {
        /** There is none yet. */
        AHEAD,
        /** It is on its way. */
        ENTERING,
        /** It is a dry run. */
        PLANNED,
        /** It is in maintenance. */
        IN,
        /** It serves nothing any more, and its machine may not go down before others there have followed. */
        LEFT,
        /** A person has to do something, on the way in or out. */
        STALLED,
        /** It is being deleted, and has not come to a stop. */
        ENDING,
        /** It is being deleted, and a person has to do something. */
        ENDING_STALLED,
        /** Somebody has switched it off. */
        OFF;

        /** Nothing there has to leave any more. */
        public boolean out() {
            return this == IN || this == LEFT;
        }

        public boolean ending() {
            return this == ENDING || this == ENDING_STALLED;
        }
    }

    public static Part ahead(String pod) {
        return new Part(pod, State.AHEAD, true, Optional.empty(), "", false, Optional.empty());
    }

    /** It serves nothing, and not there: whatever is done to it keeps nobody from servicing that machine. */
    public boolean hasLeft(String machine) {
        return state != State.AHEAD && !moves && seat.flatMap(PodLocation::machine).filter(machine::equals).isEmpty();
    }

    public boolean begun() {
        return state != State.AHEAD;
    }
}
