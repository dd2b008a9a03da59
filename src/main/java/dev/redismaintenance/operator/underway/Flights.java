package dev.redismaintenance.operator.underway;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.node.Setting;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Step;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Is a failover under way, and may the next step be taken?
 *
 * <p>The servers answer OK and show the outcome later, or never. Until it shows, no step is taken at all: whoever leaves in
 * that moment would take the cluster for restored, and the failover would come after. A failover that the servers give up
 * stalls the shard's writes for up to twice the manual failover timeout, which is 5 s where nobody has raised it ({@link
 * Setting#FAILOVER_TIMEOUT}), so a second one is asked for only after that, and {@link #BOUND} at least; after {@link #TRIES} a person is
 * told, and it is tried on with pauses of {@link #PAUSE}.
 *
 * <p>A new process does not know what its predecessor asked for a moment ago, but the status says that it was about to: then
 * {@link #inherit} holds the first step back as long.
 */
public final class Flights {
    static final Duration BOUND = Duration.ofSeconds(10);
    static final Duration PAUSE = Duration.ofSeconds(60);
    static final int TRIES = 3;

    private final Map<String, Flight> byNamespace = new ConcurrentHashMap<>();
    private final ElectionPause elections = new ElectionPause();
    private final ForeignFailovers foreign;
    private final Consumer<Boolean> told;

    /** @param told of each failover whether the replica was promoted: true when it is seen, false when another one has to be asked for */
    public Flights(ForeignFailovers foreign, Consumer<Boolean> told) {
        this.foreign = foreign;
        this.told = told;
    }

    /**
     * @param asking   name of the maintenance that asked for it
     * @param handover empty for one that a predecessor may have asked for
     * @param watched  the node that shows whether it has landed
     * @param serves   whether that node owns slots then
     */
    private record Flight(String asking, Optional<Step.Handover> handover, NodeId watched, boolean serves, Instant asked, int tries) {
    }

    /** What a predecessor may have asked for a moment ago: the node was to take its role back, or to give it away. */
    public void inherit(String namespace, String asking, NodeId node, boolean takesBack, Instant now) {
        foreign.inherited(namespace, node, now);
        byNamespace.putIfAbsent(namespace, new Flight(asking, Optional.empty(), node, takesBack, now, 0));
    }

    /** The decision, or what has to be waited for instead. */
    public Decision pace(String namespace, String asking, Decision decision, ClusterView view, Instant now) {
        elections.seen(namespace, view, now);
        Optional<Flight> begun = Optional.ofNullable(byNamespace.get(namespace));
        begun.filter(f -> landed(f, view)).flatMap(Flight::handover).ifPresent(h -> {
            elections.held(h, now);
            told.accept(true);
        });
        Optional<Flight> flight = begun.filter(f -> !landed(f, view));
        if (flight.isEmpty()) {
            byNamespace.remove(namespace);
            return unlessTooSoon(decision, view, now);
        }
        Flight f = flight.get();
        Duration age = Duration.between(f.asked(), now);
        // views that differ are what a failover that is landing looks like
        boolean held = decision instanceof Decision.Act || f.asking().equals(asking) && decision.reason() == Reason.WaitingForViews;
        if (held && age.compareTo(bound(view, f.watched())) < 0) {
            return new Decision.Wait(Reason.WaitingForHandover, "a failover "
                    + f.handover().map(h -> "to " + name(view, h.to()) + " was requested").orElse("may have been requested before the "
                    + "operator started")
                    + "; its result is not visible yet", decision.gates());
        }
        if (!(decision instanceof Decision.Act act)) {
            return decision;
        }
        boolean same = f.handover().filter(act.step()::equals).isPresent();
        if (same && f.tries() >= TRIES && age.compareTo(PAUSE) < 0) {
            return new Decision.Refuse(Reason.HandoverFailed, name(view, f.handover().get().to()) + " was asked " + f.tries() + " times to take over from "
                    + name(view, f.handover().get().from()) + " and was not promoted. Check the logs of both servers. The operator tries "
                    + "again every "
                    + PAUSE.toSeconds() + " s", List.copyOf(act.gates()));
        }
        return unlessTooSoon(decision, view, now);
    }

    private static Duration bound(ClusterView view, NodeId node) {
        Duration twice = view.member(node).flatMap(Member::report).flatMap(r -> r.setting(Setting.FAILOVER_TIMEOUT))
                .map(Long::parseLong).map(Duration::ofMillis).map(timeout -> timeout.multipliedBy(2)).orElse(BOUND);
        return twice.compareTo(BOUND) > 0 ? twice : BOUND;
    }

    private Decision unlessTooSoon(Decision decision, ClusterView view, Instant now) {
        if (decision instanceof Decision.Act act && act.step() instanceof Step.LetGo g && elections.stillAsked(g.node(), now)) {
            return new Decision.Wait(Reason.WaitingForClients, "clients still send commands to " + name(view, g.node())
                    + ", which redirects them to the new primary", act.gates());
        }
        return decision instanceof Decision.Act act && act.step() instanceof Step.Handover h && elections.lasts(h, view, now)
                ? new Decision.Wait(Reason.WaitingForElection, name(view, h.to()) + " cannot take over from " + name(view,
                h.from())
                        + " yet: Redis allows no new election until four times the " + Setting.NODE_TIMEOUT + " has passed", act.gates())
                : decision;
    }

    /** To be called before the failover is asked for. */
    public void begin(String namespace, String asking, Step.Handover handover, Instant now) {
        elections.held(handover, now);
        Optional.ofNullable(byNamespace.get(namespace)).flatMap(Flight::handover).ifPresent(unseen -> told.accept(false));
        foreign.asked(namespace, handover, now);
        byNamespace.compute(namespace, (ns, f) -> new Flight(asking, Optional.of(handover), handover.to(), true, now,
                f != null && f.handover().filter(handover::equals).isPresent() ? f.tries() + 1 : 1));
    }

    private static boolean landed(Flight f, ClusterView view) {
        return view.agreed() && view.member(f.watched()).filter(m -> m.voter() == f.serves()).isPresent();
    }

    private static String name(ClusterView view, NodeId id) {
        return view.member(id).map(Member::name).orElse(id.brief());
    }
}
