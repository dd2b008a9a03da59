package dev.redismaintenance.plan.replica;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.view.Loan;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.gate.UnavailableNodes;
import dev.redismaintenance.plan.ChangesByOthers;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Decisions;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.Step;
import dev.redismaintenance.plan.settings.Pin;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * What is still to be done until a spare is an in-sync replica of this primary, in place of (or beside) the node that goes?
 *
 * <ol>
 * <li>The spare that was lent before, if it still serves; else the best one, noted in the snapshot before it is touched.</li>
 * <li>It is pinned to its shard ({@link Pin}), and becomes a replica.</li>
 * <li>It is in sync.</li>
 * </ol>
 */
public final class StandIn {
    private static final int MOST_TOLD = 3;

    private final Situation s;
    private final Member source;
    private final NodeId going;
    private final UnavailableNodes away;
    private final Set<NodeId> gone;
    private final Spares spares;
    private final String duty;

    /**
     * @param away  is not counted on
     * @param going the node that gives its duty away
     * @param duty  what the spare is to take over, in words
     */
    public StandIn(Situation situation, UnavailableNodes away, Member source, NodeId going, String duty) {
        this.s = situation;
        this.source = source;
        this.going = going;
        this.away = away;
        this.gone = away.leaving();
        this.spares = new Spares(s, source, gone, going.equals(source.id()));
        this.duty = duty;
    }

    /** The one lent before that still serves. */
    public Optional<Member> lent() {
        return s.loans().stream().filter(loan -> !isOutdated(loan)).flatMap(l -> s.view().member(l.spare()).stream())
                .filter(spares::serves).findFirst();
    }

    /** Somebody has attached the node elsewhere since the loan was recorded. Only a new loan would return it there. */
    private boolean isOutdated(Loan loan) {
        return s.recorded().orElseThrow().isInOtherShard(loan, s.view())
                && s.view().member(loan.spare()).filter(m -> !m.replicaOf(source.id()) && !m.primary().equals(loan.former())).isPresent();
    }

    /**
     * The one lent before that will serve, where none does now. It answers nothing from the first byte of its copy on where it loads that as it arrives,
     * so others may not have heard yet whose replica it is: its primary knows. Once it answers, its pod's readiness is waited for only where slots would move else.
     */
    public Optional<Member> loading() {
        if (lent().isPresent() || !s.begun()) {
            return Optional.empty();
        }
        return s.loans().stream().flatMap(loan -> s.view().member(loan.spare()).stream())
                .filter(m -> m.reachable() ? m.replicaOf(source.id()) && going.equals(source.id()) : m.replicaOf(source.id()) || copies(m))
                .filter(m -> !gone.contains(m.id()) && Candidates.mayServeSoon(m) && spares.hasRoom(m))
                .findFirst();
    }

    /** Does its primary list it? */
    private boolean copies(Member spare) {
        return source.report().stream().flatMap(r -> r.replication().replicas().stream())
                .anyMatch(link -> ShardCopies.leadsTo(link, spare));
    }

    /** The one lent before, or the one that would be. */
    public Optional<Member> candidate() {
        return lent().or(() -> spares.best().flatMap(l -> s.view().member(l.spare())));
    }

    /** Returns why nodes without data were not chosen, as the end of a message; nothing if there are none. */
    public String passedOver() {
        return spares.passedOver().stream().limit(MOST_TOLD).map(why -> ". " + why).collect(Collectors.joining());
    }

    /** The next step or wait; empty when a spare is in place, and also when there is none ({@link #lent()} tells which). */
    public Optional<Decision> next() {
        Optional<Member> lent = lent();
        if (lent.isEmpty()) {
            Optional<Member> loading = loading();
            if (loading.isPresent()) {
                return loading.map(m -> Candidates.await(m, source, going));
            }
            // a replica that somebody has moved to this shard would not find back here once it is detached
            boolean stays = !going.equals(source.id()) && ChangesByOthers.exist(s);
            return spares.best().filter(loan -> !stays).map(loan -> Decisions.gated(s, s.view().afterReplicate(loan.spare(),
                    Optional.of(source.id())),
                    away, touched(loan.spare()), new Step.RecordLoan(loan), Reason.MovingReplicaDuty,
                    s.view().members().get(loan.spare()).name() + " will " + duty));
        }
        Member spare = lent.get();
        Optional<Decision> pin = Pin.pin(spare, s.recorded());
        if (pin.isPresent()) {
            return pin;
        }
        if (!spare.replicaOf(source.id())) {
            return Optional.of(Decisions.copy(s, spare, source, away, touched(spare.id()), Reason.MovingReplicaDuty,
                    spare.name() + " becomes a replica of " + source.name()));
        }
        return spare.inSync() ? Optional.empty()
                : Optional.of(BrokenReplicationLink.await(s.view(), spare, source, spare.name() + " is not in sync with " + source.name()
                        + " yet"));
    }

    private Set<NodeId> touched(NodeId spare) {
        // while the copy is made the node itself still serves, so its own shard is not asked about on its behalf
        Set<NodeId> touched = new TreeSet<>(List.of(spare));
        if (!going.equals(source.id())) {
            touched.add(going);
        }
        return touched;
    }
}
