package dev.redismaintenance.operator.memory;

import dev.redismaintenance.cluster.node.Copies;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Reason;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Remembers since when a resource has been in its phase, and why its last step failed. Only pacing and the status depend on it.
 */
public final class PhaseTracker {
    private Optional<Phase> current = Optional.empty();

    /**
     * @param since    when this reason was first met by this process
     * @param advanced when what is waited for was last seen to get further, which only copies show; at first the beginning
     * @param copies   the furthest that they have come
     * @param failure  of the last attempt at the step, when it failed
     */
    public record Phase(Reason reason, Instant since, Instant advanced, Copies copies, Optional<Failure> failure) {
        public Duration waited(Instant now) {
            return Duration.between(since, now);
        }

        /** For how long nothing has got further. */
        public Duration stood(Instant now) {
            return Duration.between(advanced, now);
        }

        /** At this very look something has got further. */
        public boolean advances(Instant now) {
            return advanced.equals(now) && advanced.isAfter(since);
        }

        private Phase seen(Copies present, Instant now) {
            return new Phase(reason, since, reason == Reason.WaitingForReplica && present.furtherThan(copies) ? now : advanced, present.and(copies), failure);
        }

        /** The step is tried again all the same; a missing permission is told as such until it is granted. */
        public Decision told(Decision decision) {
            if (failure.isEmpty() || !(decision instanceof Decision.Act act)) {
                return decision;
            }
            Failure f = failure.get();
            return f.refused().isPresent() ? new Decision.Refuse(f.refused().get(), f.message(), act.gates())
                    : new Decision.Act(act.step(), act.reason(), act.message() + ". The last attempt failed: " + f.message(), act.gates());
        }
    }

    /**
     * @param message what the server said, or the API server
     * @param refused why a person has to act, where the API server does not let this operator do it
     */
    public record Failure(String message, Optional<Reason> refused) {
    }

    /** The phase that this decision belongs to: the present one, or one that it begins. */
    public Phase at(Decision decision, Copies copies, Instant now) {
        current = current.filter(p -> p.reason() == decision.reason()).map(p -> p.seen(copies, now))
                .or(() -> Optional.of(new Phase(decision.reason(), now, now, copies, Optional.empty())));
        return current.get();
    }

    /** Why the step failed is told until the decision changes. */
    public void failed(Failure failure) {
        current = current.map(p -> new Phase(p.reason(), p.since(), p.advanced(), p.copies(), Optional.of(failure)));
    }

    /** Returns for how long the reason of the last decision has lasted. */
    public Duration waited(Instant now) {
        return current.map(phase -> phase.waited(now)).orElse(Duration.ZERO);
    }

    /** Returns for how long the decisions have had this reason. */
    public Duration waitedFor(Reason reason, Instant now) {
        return current.filter(phase -> phase.reason() == reason).isPresent() ? waited(now) : Duration.ZERO;
    }

    /** Returns whether this process has decided nothing for the resource yet. */
    public boolean isNew() {
        return current.isEmpty();
    }

    void reset() {
        current = Optional.empty();
    }
}
