package dev.redismaintenance.plan;

import dev.redismaintenance.cluster.text.PodText;
import java.util.List;
import java.util.Set;

/** Why something could not be looked at. */
public record Trouble(Reason reason, String message) {
    private static final Set<Reason> PASSING = Set.of(Reason.PodNotRunning, Reason.PodFailing, Reason.NodeUnreachable,
            Reason.ServerLoading, Reason.ServerRefuses);

    /**
     * It may be over by itself, as it often is when a pod has come back: what has begun waits for that, and a person need not act at once.
     */
    public boolean passes() {
        return PASSING.contains(reason);
    }

    /** Returns whether no server has answered at all, not even with an error. */
    public boolean noAnswer() {
        return reason == Reason.PodNotRunning || reason == Reason.PodFailing || reason == Reason.NodeUnreachable;
    }

    /** Returns the same trouble with the name of the pod in its message. */
    public Trouble about(String pod) {
        return new Trouble(reason, PodText.about(pod, message));
    }

    /** Nothing is done for it. */
    public Decision refusal() {
        return new Decision.Refuse(reason, message, List.of());
    }

    /** Nothing is begun before it is over, and nobody has to act where it surely ends by itself. */
    public Decision beforeBeginning() {
        return reason == Reason.ServerLoading ? new Decision.Wait(reason, message, List.of()) : refusal();
    }
}
