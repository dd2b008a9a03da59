package dev.redismaintenance.plan.pod;

import dev.redismaintenance.cluster.pod.LeaveRequest;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.plan.AutomaticRequest;
import dev.redismaintenance.plan.Hold;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Situation;
import java.time.Duration;
import java.util.Optional;

/** Decides whether a pod that the webhook holds may go although its maintenance does not advance. A hold has to protect something. */
public final class ReleasePlanner {
    /** Most refusals last only while gossip spreads. The maintenance is the better way then, because it waits for the pod's return. */
    private static final Duration STEADY = Duration.ofSeconds(3);

    private ReleasePlanner() {}

    /**
     * What keeps a maintenance from advancing.
     *
     * @param stalled it is a refusal, or a wait that has lasted too long
     */
    public record Obstacle(Reason reason, boolean stalled, Duration lasted) {}

    /** Returns true if the pod may go, false if it is needed, and empty if its release stays as it is. */
    public static Optional<Boolean> mayGo(Situation s, Obstacle obstacle) {
        Optional<LeaveRequest.Kind> kind =
                s.pod().flatMap(pod -> pod.leave().request()).map(LeaveRequest::kind);
        if (kind.isEmpty() || s.automatic().flatMap(AutomaticRequest::kind).isEmpty()) {
            return Optional.of(false);
        }
        return mayGo(s, obstacle, kind.get());
    }

    /** Returns whether a drain that stays stalled for this reason would get the pod. */
    public static boolean leavesStalledDrain(Situation s, Reason reason) {
        return s.pod().isPresent()
                && mayGo(s, new Obstacle(reason, true, STEADY), LeaveRequest.Kind.Drain)
                        .orElse(false);
    }

    private static Optional<Boolean> mayGo(Situation s, Obstacle obstacle, LeaveRequest.Kind kind) {
        if (obstacle.reason().hold() == Hold.NOTHING) {
            return Optional.of(true).filter(go -> obstacle.stalled());
        }
        boolean steady = obstacle.lasted().compareTo(STEADY) >= 0
                && s.remembered().failover().isEmpty();
        Optional<Boolean> whenSteady = Optional.of(true).filter(go -> steady);
        return switch (DeletionCost.of(s)) {
            case NOTHING -> whenSteady;
            case VOLUME -> isHeldForUpdate(s.pod().orElseThrow(), kind) ? whenSteady : Optional.of(false);
            case COPY ->
                whenSteady.filter(go ->
                        obstacle.reason().hold() == Hold.SHARD && obstacle.stalled() && !staysForPrimary(s, kind));
            case WRITES, ELECTION, LAST_COPY, UNKNOWN -> Optional.of(false);
        };
    }

    /**
     * An update keeps the volume, and may be what repairs the server. The webhook lets it pass unless a script keeps the container running.
     * The label of a pod in maintenance would outlast the server's return.
     */
    private static boolean isHeldForUpdate(PodFacts pod, LeaveRequest.Kind kind) {
        return kind == LeaveRequest.Kind.Update
                && pod.reach().started().isPresent()
                && pod.mark().isEmpty();
    }

    /** A drain that a primary holds up gains nothing from a replica's eviction, and a local volume would keep that copy down meanwhile. */
    private static boolean staysForPrimary(Situation s, LeaveRequest.Kind kind) {
        return kind == LeaveRequest.Kind.Drain
                && s.pod().flatMap(PodFacts::kubernetesNode).stream()
                        .flatMap(worker -> s.view().onMachine(worker).stream())
                        .flatMap(id -> s.view().member(id).stream())
                        .anyMatch(Member::voter);
    }
}
