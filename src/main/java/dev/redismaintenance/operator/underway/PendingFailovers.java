package dev.redismaintenance.operator.underway;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.gate.Ownership;
import dev.redismaintenance.plan.ElectionPause;
import dev.redismaintenance.plan.Remembered.Failover;
import dev.redismaintenance.plan.Step;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** Follows the failover that this process has requested in a cluster, and all recent elections there. */
public final class PendingFailovers {
    private final ForeignFailovers foreign;
    private final Consumer<Boolean> results;
    private final Map<NodeId, Sighting> sightings = new HashMap<>();
    private Optional<Failover> pending = Optional.empty();
    private ElectionPause elections = ElectionPause.NONE;

    /** What a node owned when all servers last agreed. */
    private record Sighting(Ownership.Seat seat, Instant at) {}

    /** @param results receives true when a replica is seen promoted, and false when another failover has to be requested */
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

    /** Records a failover to or from this node that, by its stored progress, an earlier process was about to request. */
    public synchronized void inherit(
            String maintenance, NodeId node, boolean takesBack, ClusterView view, Instant now) {
        foreign.inherited(node, now);
        // one that has happened must not hide that of another maintenance
        pending = pending.or(() -> Optional.of(
                        new Failover(maintenance, Optional.empty(), node, takesBack, now, 0, Optional.empty()))
                .filter(failover -> !view.agreed() || !hasHappened(failover, view)));
    }

    /** Learns from a view whether the pending failover has happened, and which shards have a new primary. */
    public synchronized void observe(ClusterView view, Instant now) {
        if (!view.agreed()) {
            return;
        }
        // an older sighting would not show when the election was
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
