package dev.redismaintenance.plan.pod;

import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.replica.BrokenReplicationLink;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Turns the wait for a replica into a refusal if its full copy starts again and again. The primary buffers all writes during a copy, and
 * closes the link when the buffer exceeds its limit ({@code closeClientOnOutputBufferLimitReached}). The next copy meets the same limit.
 */
public final class FullSyncLoop {
    /**
     * The status reasons that a maintenance can show while it waits for a replica's full copy. They alternate during
     * one copy, because Redis refuses {@code CLUSTER NODES} while it loads data.
     */
    private static final Set<Reason> WAITS =
            Set.of(Reason.WaitingForReplica, Reason.WaitingForPod, Reason.ServerLoading);

    private FullSyncLoop() {}

    /**
     * Returns the planned decision, or a refusal if the awaited copy keeps restarting.
     *
     * @param reported whether the maintenance is already stalled for this reason. An earlier operator process may have
     *     counted the copies for longer than this process
     * @param otherOperator sentences about another operator that may be the cause
     */
    public static Decision explain(Decision planned, Situation s, boolean reported, Optional<String> otherOperator) {
        if (!(planned instanceof Decision.Wait) || !WAITS.contains(planned.reason())) {
            return planned;
        }
        return Stream.concat(s.node().stream(), s.loans().stream().map(loan -> loan.spare()))
                .flatMap(node -> s.view().primaryOf(node).stream())
                .filter(primary -> reported || s.remembered().repeatedCopies().contains(primary.id()))
                .filter(primary -> !copying(s, primary).isEmpty())
                .findFirst()
                .<Decision>map(primary ->
                        new Decision.Refuse(Reason.CopyRestarts, message(s, primary, otherOperator), planned.gates()))
                .orElse(planned);
    }

    private static List<String> copying(Situation s, Member primary) {
        return s.view().replicasOf(primary.id()).stream()
                .filter(r -> !r.inSync() && !r.failing())
                .map(Member::name)
                .sorted()
                .toList();
    }

    private static String message(Situation s, Member primary, Optional<String> otherOperator) {
        String failure = primary.name() + " has begun several full copies, but "
                + String.join(" and ", copying(s, primary)) + " did not get in sync. ";
        return failure
                + s.view().replicasOf(primary.id()).stream()
                        .filter(replica -> !replica.inSync())
                        .flatMap(replica -> BrokenReplicationLink.olderVersion(replica, primary).stream())
                        .findFirst()
                        .or(() -> otherOperator)
                        .orElseGet(() -> usualCause(primary));
    }

    private static String usualCause(Member primary) {
        return "Most likely the writes during a copy exceed client-output-buffer-limit for replicas: raise it on "
                + primary.name();
    }
}
