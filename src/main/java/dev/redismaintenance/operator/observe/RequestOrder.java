package dev.redismaintenance.operator.observe;

import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.gate.Peer.Is;
import dev.redismaintenance.operator.resource.MaintenanceRequest;
import dev.redismaintenance.plan.DrainActivity;
import dev.redismaintenance.plan.DrainActivity.Demand;
import dev.redismaintenance.plan.DrainActivity.Pods;
import dev.redismaintenance.plan.DrainActivity.Signal;
import dev.redismaintenance.plan.DrainActivity.Whereabouts;
import dev.redismaintenance.plan.Presence;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Stage;
import dev.redismaintenance.plan.machine.DrainAction;
import dev.redismaintenance.plan.machine.DrainPlanner;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The one order of the requests for the pods of a cluster: which request goes first, and which has to give its turn up. This is a pure
 * function. A request waits only for an earlier one that it conflicts with, which the safety check NoOtherOperation finds out.
 *
 * <ol>
 * <li>A request that has begun goes first. So do the other pods of its worker, or two half-drained workers would wait for each other.</li>
 * <li>Among equals, the older request goes first. A drain that only a taint announces is last.</li>
 * <li>An automatic request keeps its turn until its pod serves again, unless that takes too long.</li>
 * <li>Drain tools choose their own order of workers and do not publish it. So an automatic request gives its turn up if it does not use
 *     the turn while another request waits.</li>
 * </ol>
 */
public final class RequestOrder {
    /** How long a worker keeps its turn unused. Drains retry every few seconds; cluster-autoscaler gives up after two minutes. */
    public static final Duration TURN = Duration.ofSeconds(30);
    /** How long to wait for an evicted pod to be scheduled. That takes seconds if a worker has room. */
    private static final Duration SCHEDULING_TIME = Duration.ofSeconds(10);
    /** How long a single eviction keeps its turn against others of its kind, unless it is repeated. VPA repeats it every minute. */
    private static final Duration EVICTION_PAUSE = Duration.ofSeconds(90);
    /** The number of doublings is bounded only to keep the arithmetic in range: this turn lasts about a year. */
    private static final int MOST_DOUBLINGS = 20;

    private final List<MaintenanceRequest> requests;
    private final PodRecords records;
    private final Map<String, PodFacts> pods;
    private final DrainActivity drains;
    /** The pods that have begun, by the UID of their worker's request or their own. */
    private final Map<String, Set<String>> begun;

    /** @param requests those of the cluster, also for the pods of a worker that have no NodeMaintenance yet */
    public RequestOrder(
            List<MaintenanceRequest> requests, PodRecords records, Map<String, PodFacts> pods, DrainActivity drains) {
        this.requests = requests;
        this.records = records;
        this.pods = pods;
        this.drains = drains;
        this.begun = requests.stream()
                .filter(m -> m.isSaved() && records.hasBegun(m))
                .collect(Collectors.groupingBy(
                        m -> m.root().uid(), Collectors.mapping(MaintenanceRequest::pod, Collectors.toSet())));
    }

    /**
     * Returns the facts about the other request together with its place in the order, as seen from the own request.
     *
     * @param replicates the node of the other request replicates, or no node of its shard could
     */
    Set<Is> place(MaintenanceRequest other, MaintenanceRequest own, Set<Is> facts, boolean replicates) {
        boolean hasTurn = !facts.contains(Is.SIBLING) && facts.contains(Is.BEGUN) && hasTurn(other, own, replicates);
        boolean overtakes = isOnlyAnnounced(own)
                && waits(other)
                && demand(other).filter(d -> d.signal().asks()).isPresent();
        boolean started =
                begun.getOrDefault(other.root().uid(), Set.of()).stream().anyMatch(pod -> !pod.equals(own.pod()));
        Set<Is> is = new HashSet<>(facts);
        // an update goes on only when its last pod serves again, so that a bad one stops at its first pod
        is.addAll(Is.of(
                Map.of(Is.EARLIER, isEarlier(other, own), Is.EXCLUSIVE, overtakes || (hasTurn && own.isUpdate()))));
        // a pod on its way home gives way to each request that waits, so it must not turn a refusal into a wait
        boolean staysRefused =
                own.effective().stage() == Stage.STALLED && records.presence(other) == Presence.GOING_HOME;
        return staysRefused ? is : withPrecedence(is, hasTurn || overtakes, started);
    }

    /**
     * Adds for how long a request with these facts goes first.
     *
     * @param hasTurn it goes first even while it rests
     * @param started it has begun, or another pod of its worker has
     */
    public static Set<Is> withPrecedence(Set<Is> facts, boolean hasTurn, boolean started) {
        boolean earlier = facts.contains(Is.EARLIER);
        boolean sibling = facts.contains(Is.SIBLING);
        boolean atWork = !facts.contains(Is.SETTLED) && facts.contains(Is.BEGUN);
        boolean asks = !facts.contains(Is.SETTLED) && facts.contains(Is.WANTING);
        Set<Is> is = new HashSet<>(facts);
        is.addAll(Is.of(Map.of(
                Is.BEFORE_WORKER, hasTurn || atWork || (asks && (earlier || (started && !sibling))),
                Is.BEFORE_POD, atWork || (earlier && (hasTurn || (asks && (started || sibling)))),
                Is.BEFORE_STEP, atWork && earlier)));
        return is;
    }

    /** The request of a worker's pod is as old as that of the worker. */
    private boolean isEarlier(MaintenanceRequest other, MaintenanceRequest own) {
        return Comparator.comparingInt(this::rank)
                                .thenComparing(MaintenanceRequest::root, MaintenanceRequest.OLDEST_FIRST)
                                .thenComparing(amongSiblings())
                                .compare(other, own)
                        < 0
                && !records.isAway(own);
    }

    /** A pod that joins its shard again is first, because the others may wait for its copy. A pod that is closed to go home can wait. */
    private int rank(MaintenanceRequest m) {
        if (records.isAway(m)) {
            return 0;
        }
        if (isOnlyAnnounced(m)) {
            return 3;
        }
        return records.presence(m) == Presence.GOING_HOME ? 2 : 1;
    }

    /** Pods return in reverse order, so that each finds its shard as it left it. Slots return last, because they take long. */
    private Comparator<MaintenanceRequest> amongSiblings() {
        return Comparator.comparing((MaintenanceRequest m) -> !m.returns())
                .thenComparing(m -> m.returns() && records.movedSlots(m))
                .thenComparingInt(
                        m -> m.returns() ? -m.origin().turn() : m.origin().turn())
                .thenComparing(MaintenanceRequest::uid);
    }

    private boolean isOnlyAnnounced(MaintenanceRequest m) {
        return m.isOfDrain()
                && !begun.containsKey(m.root().uid())
                && demand(m).filter(d -> !d.signal().asks()).isPresent();
    }

    /** A pod that cannot be restored holds up only updates, and only if its own update may be the cause. */
    private boolean hasTurn(MaintenanceRequest m, MaintenanceRequest own, boolean replicates) {
        boolean stuck = m.stage() == Stage.RETURN_STALLED && !(own.isUpdate() && m.isUpdate() && !replicates);
        boolean serves = m.stage().settled()
                && Optional.ofNullable(pods.get(m.pod()))
                        .filter(PodFacts::ready)
                        .isPresent();
        return own.automatic()
                && m.automatic()
                && !isPostponed(m)
                && !(records.isAway(m) && (own.isUpdate() || serves))
                && !stuck
                && (!m.wants() || isAwaited(m));
    }

    /** A pod whose slots return last stays in maintenance while its worker waits, for example to be uncordoned. */
    private static boolean isPostponed(MaintenanceRequest m) {
        return m.stage() == Stage.POSTPONED || (m.wants() && m.root().stage() == Stage.POSTPONED);
    }

    /** When the wait for a pod is over, the safety checks count the pod as down. */
    private boolean isAwaited(MaintenanceRequest m) {
        Whereabouts pod = drains.of(m.uid());
        boolean inTime = switch (pod.place()) {
            case HERE, ELSEWHERE -> true;
            case UNPLACED, SCALED_AWAY, DELETED -> pod.away().compareTo(SCHEDULING_TIME) < 0;
            case ARRIVING -> pod.away().compareTo(DrainPlanner.AWAY) < 0;
        };
        return !pod.fails() && (inTime || !m.root().wants());
    }

    /** Returns the ends of the automatic maintenances that keep others waiting for nothing. */
    public List<DrainAction.End> givingWay() {
        return requests.stream()
                .filter(m -> m.wants() && m.root().wants() && m.snapshot().isPresent())
                .flatMap(m -> demand(m).flatMap(demand -> givesWay(m, demand)).stream())
                .toList();
    }

    private Optional<DrainAction.End> givesWay(MaintenanceRequest m, Demand demand) {
        List<MaintenanceRequest> waiting = requests.stream()
                .filter(other -> !other.root().uid().equals(m.root().uid())
                        && other.root().wants()
                        && waits(other))
                .toList();
        List<MaintenanceRequest> automatic =
                waiting.stream().filter(other -> demand(other).isPresent()).toList();
        // the node has moved no slots and borrows no spare, so it is an ordinary replica as soon as it is opened
        boolean ordinary = pods.containsKey(m.pod()) && !records.movedSlots(m) && !records.borrows(m);
        Pods place = drains.of(m.uid()).place();
        if (place == Pods.ELSEWHERE && !ordinary) {
            return automatic.stream()
                    .findFirst()
                    .map(other -> new DrainAction.End(
                            m.name(), "its pod runs on another worker, and " + isWaiting(other), true, false));
        }
        if (place != Pods.HERE) {
            return Optional.empty();
        }
        boolean needed =
                ordinary && waiting.stream().anyMatch(other -> other.effective().isStalledBy(Reason.ReplicaAway));
        return automatic.stream()
                .filter(other -> !awaitsReturn(other) && losesTurn(m, demand, other))
                .findFirst()
                .map(other ->
                        "no pod was evicted from it, and " + isWaiting(other) + ". This one gets another turn later")
                .or(() -> Optional.of("nobody has repeated its request, and a primary of its cluster needs its replica")
                        .filter(why -> needed && demand.silence().compareTo(TURN) >= 0))
                .map(why -> new DrainAction.End(m.root().name(), why, false, true));
    }

    /** Each fruitless turn doubles the next one, and a paused drain gives way at once only the first time. So two tools come to an end. */
    private boolean losesTurn(MaintenanceRequest m, Demand demand, MaintenanceRequest other) {
        Signal waiting = demand(other).orElseThrow().signal();
        int doublings = other.isUpdate() && outlastsEviction(m) ? 0 : Math.min(demand.fruitless(), MOST_DOUBLINGS);
        boolean unused = (demand.signal() == Signal.PAUSE && demand.fruitless() == 0)
                || demand.quiet().compareTo(TURN.multipliedBy(1L << doublings)) >= 0;
        boolean comesBack =
                demand.signal() == Signal.EVICTION && demand.silence().compareTo(EVICTION_PAUSE) < 0 && !waits(m);
        return unused && (waiting == Signal.REQUEST || (waiting == Signal.EVICTION && !comesBack));
    }

    /** The webhook has admitted the eviction, so a budget has refused it. A longer turn would not help, and no budget holds an update. */
    private boolean outlastsEviction(MaintenanceRequest m) {
        return Optional.ofNullable(pods.get(m.pod()))
                .flatMap(pod -> pod.leave().admitted())
                .isPresent();
    }

    /** An update could not use the turn while its last pod does not serve again. */
    private boolean awaitsReturn(MaintenanceRequest m) {
        return m.isUpdate()
                && requests.stream()
                        .anyMatch(last -> last.isUpdate()
                                && !last.wants()
                                && !last.pod().equals(m.pod())
                                && hasTurn(last, m, false));
    }

    private boolean waits(MaintenanceRequest m) {
        return m.effective().stage().held()
                && m.effective().holds()
                && drains.of(m.uid()).place() == Pods.HERE;
    }

    private static String isWaiting(MaintenanceRequest other) {
        return other.target().text() + " is waiting";
    }

    private Optional<Demand> demand(MaintenanceRequest m) {
        return Optional.ofNullable(drains.demands().get(m.target())).filter(demand -> m.automatic());
    }
}
