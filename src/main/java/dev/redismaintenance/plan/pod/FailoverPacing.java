package dev.redismaintenance.plan.pod;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.node.Setting;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.slots.Transfer;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.ElectionPause;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.RememberedFacts;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.Step;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Holds a step back while a failover is pending, or while the servers would refuse another election.
 *
 * <p>A server answers {@code CLUSTER FAILOVER} with OK, and shows the result later or never. The operator takes no step
 * until the result shows. Otherwise a maintenance could see the old roles and end as restored, and the failover would
 * happen afterwards. A failover that the servers give up pauses the shard's writes for up to twice
 * {@link Setting#FAILOVER_TIMEOUT} (5 s by default), so the next attempt waits that long.
 */
public final class FailoverPacing {
    private static final Duration SHORTEST_WAIT = Duration.ofSeconds(10);
    /**
     * After this many failed failovers, the status asks a person to look, and the operator retries only once in each
     * {@link #PAUSE}.
     */
    private static final int TRIES = 3;

    private static final Duration PAUSE = Duration.ofSeconds(60);

    private FailoverPacing() {}

    /** Returns the planned decision unchanged, or a wait or refusal if it comes too soon after a failover. */
    public static Decision apply(Decision decision, Situation s, String maintenance, Instant now) {
        return s.remembered()
                .failover()
                .flatMap(failover -> whilePending(failover, decision, s.view(), maintenance, now))
                .orElseGet(() -> decision instanceof Decision.Act act ? unlessTooSoon(act, s, now) : decision);
    }

    private static Optional<Decision> whilePending(
            RememberedFacts.Failover failover, Decision decision, ClusterView view, String maintenance, Instant now) {
        Duration age = Duration.between(failover.asked(), now);
        if (failover.denied().isPresent()) {
            return failover.handover()
                    .filter(h ->
                            decision instanceof Decision.Act act && act.step().equals(h) && age.compareTo(PAUSE) < 0)
                    .map(h -> new Decision.Refuse(
                            Reason.CommandNotPermitted,
                            failover.denied().get() + ". No role has changed. The operator tries again every "
                                    + PAUSE.toSeconds() + " s",
                            decision.gates()));
        }
        // the nodes disagree while this maintenance's failover takes effect, so that is reported as a wait for the
        // failover
        boolean ownViews = failover.maintenance().equals(maintenance) && decision.reason() == Reason.WaitingForViews;
        if ((decision instanceof Decision.Act || ownViews) && age.compareTo(timeout(view, failover.watched())) < 0) {
            String which = failover.handover()
                    .map(h -> "to " + view.nameOf(h.to()) + " was requested")
                    .orElse("may have been requested before the operator started");
            String message = "a failover " + which + "; its result is not visible yet";
            return Optional.of(new Decision.Wait(Reason.WaitingForHandover, message, decision.gates()));
        }
        return failover.handover()
                .filter(h -> decision instanceof Decision.Act act && act.step().equals(h))
                .filter(h -> failover.tries() >= TRIES && age.compareTo(PAUSE) < 0)
                .map(h -> view.nameOf(h.to()) + " was asked " + failover.tries() + " times to take over from "
                        + view.nameOf(h.from())
                        + " and was not promoted. Check the logs of both servers. The operator tries again every "
                        + PAUSE.toSeconds() + " s")
                .map(message -> new Decision.Refuse(Reason.HandoverFailed, message, decision.gates()));
    }

    private static Duration timeout(ClusterView view, NodeId node) {
        return view.member(node)
                .flatMap(Member::report)
                .flatMap(report -> report.setting(Setting.FAILOVER_TIMEOUT))
                .map(millis -> Duration.ofMillis(Long.parseLong(millis)).multipliedBy(2))
                .filter(twice -> twice.compareTo(SHORTEST_WAIT) > 0)
                .orElse(SHORTEST_WAIT);
    }

    private static Stream<NodeId> takers(Step step) {
        if (step instanceof Step.MoveSlots move) {
            return move.transfers().stream().map(Transfer::to);
        }
        return step instanceof Step.Handover handover ? Stream.of(handover.to()) : Stream.empty();
    }

    private static Decision unlessTooSoon(Decision.Act act, Situation s, Instant now) {
        ElectionPause elections = s.remembered().elections();
        if (act.step() instanceof Step.LetGo letGo && elections.stillAsked(letGo.node(), now)) {
            String message = "clients still send commands to " + s.view().nameOf(letGo.node())
                    + ", which redirects them to the new primary";
            return new Decision.Wait(Reason.WaitingForClients, message, act.gates());
        }
        Optional<PodFacts> evicted = takers(act.step())
                .flatMap(id -> s.view().member(id).flatMap(Member::pod).stream())
                .filter(pod -> pod.leave().mayBeEvicted(now))
                .findFirst();
        if (evicted.isPresent()) {
            String message = "pod " + evicted.get().name()
                    + " takes nothing over for a few seconds, because its eviction may be under way";
            return new Decision.Wait(Reason.WaitingForPod, message, act.gates());
        }
        if (act.step() instanceof Step.Handover h && elections.lasts(h, s.view(), now)) {
            String message = s.view().nameOf(h.to()) + " cannot take over from "
                    + s.view().nameOf(h.from()) + " yet: Redis allows no new election until four times the "
                    + Setting.NODE_TIMEOUT + " has passed";
            return new Decision.Wait(Reason.WaitingForElection, message, act.gates());
        }
        return act;
    }
}
