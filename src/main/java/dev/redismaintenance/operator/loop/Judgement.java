package dev.redismaintenance.operator.loop;

import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.operator.observe.Observation;
import dev.redismaintenance.operator.report.PodDecision;
import dev.redismaintenance.operator.resource.ConditionList;
import dev.redismaintenance.operator.resource.Intent;
import dev.redismaintenance.operator.underway.Flights;
import dev.redismaintenance.operator.underway.SlotWorkers;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Request;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.member.Reunion;
import dev.redismaintenance.plan.pod.EnterPlanner;
import dev.redismaintenance.plan.pod.LeavePlanner;
import dev.redismaintenance.plan.pod.Promotion;
import dev.redismaintenance.plan.pod.SnapshotPlanner;
import dev.redismaintenance.plan.pod.UpgradePlanner;
import dev.redismaintenance.plan.rehearsal.Rehearsal;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;

/**
 * What is to be done for a resource, given a look?
 *
 * <ol>
 * <li>Settings that only earlier versions changed are restored first, whatever else waits ({@link UpgradePlanner}).</li>
 * <li>What hinders anything from being done is refused, unless the resource asks for something that does not need it.</li>
 * <li>A dry run asks the planner for all steps to the end ({@link Rehearsal}).</li>
 * <li>{@link EnterPlanner} or {@link LeavePlanner} decides; a snapshot that is asked for meanwhile is taken first ({@link SnapshotPlanner}).</li>
 * <li>What this operator has not been told to do is refused; what must wait for a failover under way is held back ({@link Flights}).</li>
 * </ol>
 *
 * <p>Where a move goes on that nobody wants any more, it is told to stop.
 */
final class Judgement {
    /** Phases in which a failover was or is just being asked for. */
    private static final Set<String> ASKING = Set.of(Reason.HandingOver.name(), Reason.RestoringShards.name(), Reason.WaitingForHandover.name());

    private final SlotWorkers workers;
    private final ForcedOpenings forced;
    private final Flights flights;
    private final Phases phases;
    private final OperatorSettings settings;
    private final Undone undone;
    private final CrashedServers ended;
    private final ChangedBack changedBack = new ChangedBack();

    Judgement(SlotWorkers workers, ForcedOpenings forced, Flights flights, Phases phases, OperatorSettings settings, Undone undone,
            CrashedServers ended) {
        this.undone = undone;
        this.ended = ended;
        this.workers = workers;
        this.forced = forced;
        this.flights = flights;
        this.phases = phases;
        this.settings = settings;
    }

    PodDecision decide(NodeMaintenance resource, Observation seen, Instant now) {
        ChangedBack.Finding changed = changedBack.look(resource, seen.situation(), now);
        Situation situation = ChangedBack.without(ended.in(seen.situation(), seen.endpoints(), now), changed.settings());
        Undone.Finding takenBack = undone.look(resource, situation, now);
        Request asked = seen.request(resource, now);
        Request request = takenBack.attached() ? asked.staying() : asked;
        boolean outOfPatience = !Intent.dryRun(resource) && forced.outOfPatience(resource, situation, now);
        if (outOfPatience && situation.slots().moving()) {
            workers.stop(Intent.pod(resource));
        }
        Optional<Decision> upgrade = outOfPatience ? Optional.empty() : UpgradePlanner.decide(situation, Intent.dryRun(resource));
        if (upgrade.isPresent()) {
            return PodDecision.of(upgrade.get());
        }
        Optional<Decision> blocked = seen.hindrance(resource, request, outOfPatience);
        if (blocked.isEmpty() && Intent.dryRun(resource)) {
            if (situation.slots().moving()) {
                // it was made a dry run in the middle of a move
                workers.stop(Intent.pod(resource));
            }
            Rehearsal rehearsal = Rehearsal.of(situation, request, Intent.wants(resource));
            return new PodDecision(rehearsal.decision(), Optional.of(rehearsal), false);
        }
        if (blocked.isEmpty() && takenBack.refilled()) {
            return PodDecision.of(undone.refusedSlots(resource, Promotion.since(situation, request).isPresent()));
        }
        if (blocked.isEmpty() && changed.label()) {
            return PodDecision.of(undone.refusedLabel(resource));
        }
        Decision planned = blocked.orElseGet(() -> Intent.wants(resource) ? EnterPlanner.decide(situation, request)
                : LeavePlanner.decide(situation, request, outOfPatience));
        Decision decided = seen.wanted().map(w -> SnapshotPlanner.decide(planned, situation, request, w, seen.blocked())).orElse(planned);
        inherit(resource, situation, now);
        Decision paced = flights.pace(resource.getMetadata().getNamespace(), request.name(), asAllowed(decided, situation),
                situation.view(), now);
        return new PodDecision(told(paced, changed.settings()), Optional.empty(), takenBack.attached());
    }

    private static Decision told(Decision decided, Set<String> changed) {
        return changed.isEmpty() || decided.reason() != Reason.InMaintenance ? decided
                : new Decision.Done(decided.reason(), decided.message() + "; another program has changed " + String.join(" and ", changed)
                        + " back twice, so the operator no longer sets it", decided.gates());
    }

    void forget(String uid) {
        changedBack.forget(uid);
    }

    /** Without the setting it is a person who introduces the servers to each other. */
    private Decision asAllowed(Decision planned, Situation s) {
        if (settings.healRestartedClusters() || planned.reason() != Reason.Reuniting) {
            return planned;
        }
        String byHand = Reunion.byHand(s);
        return new Decision.Refuse(Reason.Scattered, planned.message() + ". This operator may not do that "
                + "(redis-maintenance.heal-restarted-clusters=true allows it). Do it by hand" + (byHand.isEmpty() ? "" : ": " + byHand),
                planned.gates());
    }

    /** At the first turn of a new process: what the status says the one before it was about to ask for. */
    private void inherit(NodeMaintenance resource, Situation situation, Instant now) {
        boolean asked = ConditionList.find(resource, ConditionType.Ready).filter(c -> ASKING.contains(c.getReason())).isPresent();
        if (asked && situation.node().isPresent() && !phases.knows(resource)) {
            boolean wasLeaving = ConditionList.find(resource, ConditionType.Restored).isPresent();
            flights.inherit(resource.getMetadata().getNamespace(), resource.getMetadata().getName(), situation.node().get(), wasLeaving, now);
        }
    }
}
