package dev.redismaintenance.operator.underway;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.gate.Ownership;
import dev.redismaintenance.plan.ElectionPause;
import dev.redismaintenance.plan.RememberedFacts.Failover;
import dev.redismaintenance.plan.Step;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Tracks the failover that this process has requested in a cluster until it has happened. It also tracks all recent
 * elections in that cluster.
 */
public final class PendingFailovers {
    private final ForeignFailovers foreign;
    private final Consumer<Boolean> results;
    private final Map<NodeId, Sighting> sightings = new HashMap<>();
    private Optional<Failover> pending = Optional.empty();
    private ElectionPause elections = ElectionPause.NONE;

    /** The role and slots that a node had when all servers last agreed, with the time of that observation. */
    private record Sighting(Ownership.Seat seat, Instant at) {}

    /**
     * Creates the tracker for one cluster.
     *
     * @param results receives true when a replica is seen to be promoted, and false when a failover has to be requested
     *     again
     */
    public PendingFailovers(ForeignFailovers foreign, Consumer<Boolean> results) {
        this.foreign = foreign;
        this.results = results;
    }

    /** Records a failover just before it is requested. */
    public synchronized void begin(String maintenance, Step.Handover handover, Instant now) {
        elections = elections.after(handover.from(), handover.to(), now);
        pending.flatMap(Failover::handover).ifPresent(unseen -> results.accept(false));
        foreign.asked(handover, now);
        int earlier = pending.filter(f -> f.handover().equals(Optional.of(handover)))
                .map(Failover::tries)
                .orElse(0);
        pending = Optional.of(new Failover(
                maintenance, Optional.of(handover), handover.to(), true, now, earlier + 1, Optional.empty()));
    }

    /** Records that the server has refused the pending failover for lack of a permission. */
    public synchronized void denied(String why) {
        pending = pending.map(failover -> failover.deniedBecause(why));
    }

    /**
     * Takes over a failover to or from this node that the operator may have requested before it restarted, according to
     * the progress annotation of the NodeMaintenance.
     */
    public synchronized void inherit(
            String maintenance, NodeId node, boolean takesBack, ClusterView view, Instant now) {
        foreign.inherited(node, now);
        // Do not record a failover that has already happened. Only one failover can be pending, so it would hide the
        // failover of another maintenance.
        pending = pending.or(() -> Optional.of(
                        new Failover(maintenance, Optional.empty(), node, takesBack, now, 0, Optional.empty()))
                .filter(failover -> !view.agreed() || !hasHappened(failover, view)));
    }

    /** Learns from a view whether the pending failover has happened, and which shards have a new primary. */
    public synchronized void observe(ClusterView view, Instant now) {
        if (!view.agreed()) {
            return;
        }
        // Forget old observations. A comparison with them would show that an election happened, but not when.
        sightings.values().removeIf(s -> s.at().plus(ForeignFailovers.FRESH).isBefore(now));
        Map<NodeId, Ownership.Seat> before = new HashMap<>();
        sightings.forEach((id, sighting) -> before.put(id, sighting.seat()));
        Ownership seen = Ownership.of(view);
        seen.since(new Ownership(before, 0)).forEach(c -> elections = elections.after(c.from(), c.to(), now));
        seen.seats().forEach((id, seat) -> sightings.put(id, new Sighting(seat, now)));
        if (pending.filter(f -> hasHappened(f, view)).isPresent()) {
            pending.flatMap(Failover::handover).ifPresent(handover -> {
                elections = elections.after(handover.from(), handover.to(), now);
                results.accept(true);
            });
            pending = Optional.empty();
        }
    }

    private static boolean hasHappened(Failover f, ClusterView view) {
        return view.member(f.watched()).filter(m -> m.voter() == f.serves()).isPresent();
    }

    public synchronized Optional<Failover> pending() {
        return pending;
    }

    public synchronized ElectionPause elections() {
        return elections;
    }
}
