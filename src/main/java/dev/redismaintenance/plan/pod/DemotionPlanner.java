package dev.redismaintenance.plan.pod;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Loan;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.gate.GateName;
import dev.redismaintenance.gate.Moment;
import dev.redismaintenance.gate.Room;
import dev.redismaintenance.gate.Verdict;
import dev.redismaintenance.plan.AssumedOutages;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Decisions;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Request;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.replica.Candidates;
import dev.redismaintenance.plan.replica.StandIn;
import dev.redismaintenance.plan.replica.TakeoverChecks;
import dev.redismaintenance.plan.settings.Pin;
import dev.redismaintenance.plan.slots.SlotsOut;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * How does a primary give up its slots? The safest way that the request allows, and after which its shard has the copies that it needs.
 *
 * <ol>
 * <li>Its best replica takes over. One that is away for a moment is waited for: any other way copies the whole shard.</li>
 * <li>A spare becomes a replica first ({@link StandIn}): where there is none, or where the shard would have too few after the
 * handover.</li>
 * <li>The slots move ({@link SlotsOut}); fewer voters are left then. Once slots have been told to go, the rest follows them.</li>
 * </ol>
 *
 * <p>A node that was promoted during its maintenance waits for the failed one before it takes another way than the first
 * ({@link Promotion}).
 *
 * <p>Unless the request names the way, none is taken on which the node could not come back as it is now. A node whose disk is full has only
 * the first way: with any other change of the cluster it would have to write its {@code nodes.conf}, and end ({@code
 * clusterSaveConfigOrDie}).
 */
final class DemotionPlanner {
    private enum Way {
        HANDOVER,
        AWAIT,
        SPARE,
        SLOTS,
        NONE
    }

    private final Situation s;
    private final Request request;
    private final Member target;
    private final AssumedOutages departure;
    private final Candidates candidates;
    private final StandIn standIn;

    DemotionPlanner(Situation situation, Request request, Member target, AssumedOutages departure) {
        this.s = situation;
        this.request = request;
        this.target = target;
        this.departure = departure;
        this.candidates = new Candidates(
                s, target, departure.steps().leaving(), request.demoteNode().orElse(false));
        this.standIn = new StandIn(
                s,
                departure.steps(),
                target,
                target.id(),
                "become a replica of " + target.name() + " and take over its shard");
    }

    /** Before anything is changed. Empty: the gates pass. */
    Optional<Decision> admit() {
        Way way = way();
        return diskFull(way).or(() -> admit(way));
    }

    private Optional<Decision> admit(Way way) {
        return switch (way) {
            case HANDOVER -> admitHandover(s.view(), heir().orElseThrow(), departure.touched());
            case SPARE -> {
                Member spare = standIn.candidate().orElseThrow();
                Set<NodeId> touched = new TreeSet<>(departure.touched());
                touched.add(spare.id());
                yield admitHandover(with(spare), heir().orElse(spare), touched);
            }
            case SLOTS -> slotsOut().admit(departure.admission(request.scope())).map(this::afterHandover);
            case AWAIT, NONE -> {
                List<Verdict> verdicts = Decisions.ask(s, s.view(), departure.steps(), departure.touched());
                yield Decisions.blocked(Moment.WITHOUT_HEIR, verdicts, Reason.GateRefused)
                        .or(() -> Optional.of(
                                way == Way.AWAIT
                                        ? await()
                                        : new Decision.Refuse(Reason.NoEligibleReplica, nobody(), verdicts)));
            }
        };
    }

    /** After closing. Empty: nothing is left to do for its slots. */
    Optional<Decision> next() {
        Way way = way();
        return awaitFailedNode(way).or(() -> diskFull(way)).or(() -> next(way));
    }

    /** Any way but a handover copies the whole shard from what may be its only copy. */
    private Optional<Decision> awaitFailedNode(Way way) {
        boolean couldHandOver =
                request.demoteNode().orElse(true) && s.transfers().isEmpty();
        return couldHandOver && way != Way.HANDOVER && way != Way.AWAIT
                ? Promotion.await(s, request)
                : Optional.empty();
    }

    private Optional<Decision> next(Way way) {
        return switch (way) {
            case HANDOVER -> Optional.of(handOver(heir().orElseThrow()));
            case AWAIT -> Optional.of(await());
            // Pinned first: with one replica more than it needs, the shard would lose one to a shard that has none.
            case SPARE -> Pin.replicasOf(s, target).or(standIn::next);
            case SLOTS -> slotsOut().move().map(this::afterHandover);
            case NONE -> Optional.of(Decisions.refuse(Reason.NoEligibleReplica, nobody()));
        };
    }

    private SlotsOut slotsOut() {
        return new SlotsOut(s, target, departure, request.demoteNode().isPresent());
    }

    private Optional<Decision> diskFull(Way way) {
        if (way == Way.HANDOVER || way == Way.AWAIT) {
            return Optional.empty();
        }
        return TakeoverChecks.cannotWrite(target)
                .map(why -> Decisions.refuse(
                        Reason.DiskFull,
                        target.name() + " " + why
                                + " and would stop at the next change of the cluster. Free disk "
                                + "space in this pod. Until then only an in-sync replica can "
                                + "take over: "
                                + candidates.whyNone()));
    }

    private Way way() {
        boolean mayGiveUpRole = request.demoteNode().orElse(true);
        if (s.recorded()
                        .filter(r -> r.thisActivation() && !r.transfers().isEmpty())
                        .isPresent()
                || !mayGiveUpRole) {
            return Way.SLOTS;
        }
        Optional<Member> heir = heir();
        if (heir.isPresent() && tooFewCopies(inSync(s.view()), heir.get()).isEmpty()) {
            boolean copying = standIn.loading().isPresent()
                    || standIn.lent().filter(spare -> !spare.inSync()).isPresent();
            return copying && tooFewCopies(s.view(), heir.get()).isPresent() ? Way.SPARE : Way.HANDOVER;
        }
        if (candidates.returning().isPresent()) {
            return Way.AWAIT;
        }
        if (standIn.loading().isPresent()
                || standIn.candidate()
                        .filter(spare -> tooFewCopies(inSync(with(spare)), heir.orElse(spare))
                                .isEmpty())
                        .isPresent()) {
            return Way.SPARE;
        }
        if (request.demoteNode().isEmpty()) {
            return Way.SLOTS;
        }
        // the gate says why not
        return heir.isPresent() ? Way.HANDOVER : Way.NONE;
    }

    /** Its own replica before a spare, which has to go home. */
    private Optional<Member> heir() {
        List<Loan> loans = s.loans();
        return candidates.best(
                m -> loans.stream().noneMatch(loan -> loan.spare().equals(m.id())));
    }

    private ClusterView with(Member spare) {
        return s.view().afterReplicate(spare.id(), Optional.of(target.id()));
    }

    /** That replicas get in sync is waited for: it does not decide about the way. */
    private ClusterView inSync(ClusterView view) {
        ClusterView inSync = view;
        for (Member replica : view.replicasOf(target.id())) {
            inSync = replica.available() ? inSync.settled(replica.id()) : inSync;
        }
        return inSync;
    }

    /** Why the shard would have too few when this one has taken over, where it would. */
    private Optional<String> tooFewCopies(ClusterView before, Member heir) {
        return Decisions.ask(s, before.afterHandover(target.id(), heir.id()), departure.steps(), Set.of(target.id()))
                .stream()
                .filter(v -> v.gate() == GateName.RedundancyKept && v.answer() == Verdict.Answer.Refused)
                .map(Verdict::message)
                .findFirst();
    }

    private Optional<Decision> admitHandover(ClusterView before, Member heir, Set<NodeId> touched) {
        return Decisions.blocked(
                Moment.STEP,
                Decisions.ask(
                        s, before.afterHandover(target.id(), heir.id()), departure.admission(request.scope()), touched),
                Reason.GateRefused);
    }

    /** Where not even the slots can move, both has to be known. */
    private Decision afterHandover(Decision slots) {
        Optional<String> why =
                slots instanceof Decision.Refuse && request.demoteNode().isEmpty()
                        ? whyNoHandover(slots.reason() != Reason.GateRefused)
                        : Optional.empty();
        return why.<Decision>map(w -> new Decision.Refuse(
                        slots.reason(), w + ". The slots cannot move either: " + slots.message(), slots.gates()))
                .orElse(slots);
    }

    private Optional<String> whyNoHandover(boolean forLackOfTakers) {
        Optional<Member> heir = heir();
        return heir.isPresent()
                ? tooFewCopies(inSync(s.view()), heir.get())
                        .map(few -> heir.get().name() + " cannot take over: " + few)
                : Optional.of("no replica can take over (" + candidates.whyNone() + ")")
                        .filter(w -> forLackOfTakers
                                && !s.view().replicasOf(target.id()).isEmpty());
    }

    private Decision await() {
        return Candidates.await(candidates.returning().orElseThrow(), target, target.id());
    }

    private Decision handOver(Member to) {
        String message = "failing over the shard of " + target.name() + " (slots " + target.slots() + ") to " + to.name()
                + to.pod().map(PodFacts::besides).orElse("");
        return Candidates.handOver(s, target, to, departure.steps(), target.id(), Reason.HandingOver, message);
    }

    private String nobody() {
        return "no node can take over from " + target.name() + ": no replica (" + candidates.whyNone()
                + ") and no spare node"
                + Room.cannotFork(target)
                        .map(why -> " (" + target.name() + " " + why + ")")
                        .orElse("")
                + ". Add a replica or an empty node on another machine, wait until one is available, or remove "
                + "demoteNode so that the slots may move";
    }
}
