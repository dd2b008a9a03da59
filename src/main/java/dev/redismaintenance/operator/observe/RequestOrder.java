package dev.redismaintenance.operator.observe;

import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.gate.Peer.Is;
import dev.redismaintenance.operator.resource.MaintenanceRequest;
import dev.redismaintenance.plan.DrainActivity;
import dev.redismaintenance.plan.DrainActivity.Demand;
import dev.redismaintenance.plan.DrainActivity.Pods;
import dev.redismaintenance.plan.DrainActivity.Signal;
import dev.redismaintenance.plan.DrainActivity.Whereabouts;
import dev.redismaintenance.plan.MaintenanceStage;
import dev.redismaintenance.plan.PodWorkerPresence;
import dev.redismaintenance.plan.Reason;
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
 * Orders the requests for the pods of a cluster. It decides which request goes first, and which request has to give up
 * its turn. A turn is the time in which a request acts while conflicting requests wait. A request waits for an earlier
 * request only if the safety check NoOtherOperation finds a conflict between the two. This is a pure function.
 *
 * <ol>
 * <li>A request that has begun goes first. The requests for the other pods of its worker go first too, because two
 *     half-drained workers would otherwise wait for each other.</li>
 * <li>Among requests that are equally far, the older request goes first. A drain that only a taint has announced is
 *     last.</li>
 * <li>An automatic request keeps its turn until its pod serves again, unless that takes too long.</li>
 * <li>An automatic request gives up its turn if its pod is not evicted while another request waits. Drain tools choose
 *     their own order of workers and do not publish it, so the operator may have prepared the wrong worker first.</li>
 * </ol>
 */
public final class RequestOrder {
    /**
     * How long a worker keeps its turn while none of its pods is evicted. Drains retry every few seconds, and
     * cluster-autoscaler gives up after two minutes.
     */
    public static final Duration TURN = Duration.ofSeconds(30);
    /** How long to wait for an evicted pod to be scheduled. That takes seconds if a worker has room. */
    private static final Duration SCHEDULING_TIME = Duration.ofSeconds(10);
    /**
     * How long the eviction of a single pod keeps its turn against other single evictions without being repeated. The
     * Vertical Pod Autoscaler repeats its evictions every minute.
     */
    private static final Duration EVICTION_PAUSE = Duration.ofSeconds(90);
    /**
     * Each unused turn doubles the length of the next turn. This limit only prevents an overflow, because the longest
     * turn lasts about a year.
     */
    private static final int MOST_DOUBLINGS = 20;

    private final List<MaintenanceRequest> requests;
    private final LiveSnapshotIndex records;
    private final Map<String, PodFacts> pods;
    private final DrainActivity drains;
    /**
     * The pods whose maintenances have begun, by the UID of their worker's request. A pod without such a request is
     * listed under the UID of its own request.
     */
    private final Map<String, Set<String>> begun;

    /**
     * @param requests the requests of the cluster, including the implied requests for a worker's pods that have no
     *     NodeMaintenance yet
     */
    public RequestOrder(
            List<MaintenanceRequest> requests,
            LiveSnapshotIndex records,
            Map<String, PodFacts> pods,
            DrainActivity drains) {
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
     * Returns the given facts about the other request, extended by the facts that say whether the other request goes
     * before the own request.
     *
     * @param replicates whether the node of the other request serves its shard, or cannot replicate only because its
     *     primary is down
     */
    Set<Is> place(MaintenanceRequest other, MaintenanceRequest own, Set<Is> facts, boolean replicates) {
        boolean hasTurn = !facts.contains(Is.SIBLING) && facts.contains(Is.BEGUN) && hasTurn(other, own, replicates);
        boolean overtakes = isOnlyAnnounced(own)
                && waits(other)
                && demand(other).filter(d -> d.signal().asks()).isPresent();
        boolean started =
                begun.getOrDefault(other.root().uid(), Set.of()).stream().anyMatch(pod -> !pod.equals(own.pod()));
        Set<Is> is = new HashSet<>(facts);
        // An update continues only when its previous pod serves again, so that a bad update stops at its first pod.
        is.addAll(Is.of(
                Map.of(Is.EARLIER, isEarlier(other, own), Is.EXCLUSIVE, overtakes || (hasTurn && own.isUpdate()))));
        // A pod that is moving back to its worker gives way to every waiting request. Its maintenance therefore gets no
        // precedence over a stalled request, whose refusal would otherwise turn into a wait.
        boolean staysRefused = own.effective().stage() == MaintenanceStage.STALLED
                && records.presence(other) == PodWorkerPresence.GOING_HOME;
        return staysRefused ? is : withPrecedence(is, hasTurn || overtakes, started);
    }

    /**
     * Adds the facts that say up to which point the other request goes first: until a pod of the own worker has begun,
     * until the own pod has begun, or at every step.
     *
     * @param hasTurn whether the other request has the turn, so that it goes first even while it takes no steps
     * @param started whether the other request, or the request for another pod of its worker, has begun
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

    /**
     * Returns whether the other request comes first. The request for a worker's pod counts as being as old as the
     * worker's request.
     */
    private boolean isEarlier(MaintenanceRequest other, MaintenanceRequest own) {
        return Comparator.comparingInt(this::rank)
                                .thenComparing(MaintenanceRequest::root, MaintenanceRequest.OLDEST_FIRST)
                                .thenComparing(amongSiblings())
                                .compare(other, own)
                        < 0
                && !records.isAway(own);
    }

    /**
     * Returns the priority of a request, where a lower number goes first. A pod that rejoins its shard on another
     * worker is first, because other requests may need its copy of the shard. A pod that only moves back to its
     * original worker can wait.
     */
    private int rank(MaintenanceRequest m) {
        if (records.isAway(m)) {
            return 0;
        }
        if (isOnlyAnnounced(m)) {
            return 3;
        }
        return records.presence(m) == PodWorkerPresence.GOING_HOME ? 2 : 1;
    }

    /**
     * Orders the pods of one worker. They return to service in the reverse order of their entry into maintenance, so
     * that each pod finds its shard as it left it. Pods whose slots were migrated return last, because moving the slots
     * back takes long.
     */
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

    /**
     * Returns whether the automatic request {@code m} has the turn, so that the own request has to wait. A pod that
     * cannot be restored loses its turn. It keeps blocking only the next pod of an update, and only if its own update
     * may have caused the failure.
     */
    private boolean hasTurn(MaintenanceRequest m, MaintenanceRequest own, boolean replicates) {
        boolean stuck =
                m.stage() == MaintenanceStage.RETURN_STALLED && !(own.isUpdate() && m.isUpdate() && !replicates);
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

    /**
     * Returns whether the return to service of the pod or its worker is postponed. A pod whose slots return last stays
     * in maintenance while its worker's maintenance waits, for example for an uncordon.
     */
    private static boolean isPostponed(MaintenanceRequest m) {
        return m.stage() == MaintenanceStage.POSTPONED || (m.wants() && m.root().stage() == MaintenanceStage.POSTPONED);
    }

    /**
     * Returns whether the other requests still wait for this request's pod to serve again. Once they stop waiting,
     * their safety checks count the pod as down.
     */
    private boolean isAwaited(MaintenanceRequest m) {
        Whereabouts pod = drains.of(m.uid());
        boolean inTime = switch (pod.place()) {
            case HERE, ELSEWHERE -> true;
            case UNPLACED, SCALED_AWAY, DELETED -> pod.away().compareTo(SCHEDULING_TIME) < 0;
            case ARRIVING -> pod.away().compareTo(DrainPlanner.AWAY) < 0;
        };
        return !pod.fails() && (inTime || !m.root().wants());
    }

    /** Returns the actions that end the automatic maintenances which block other requests without using their turn. */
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
        // A node that has moved no slots and borrows no spare is an ordinary replica as soon as its maintenance ends.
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
                .filter(other -> !awaitsPreviousPodOfUpdate(other) && losesTurn(m, demand, other))
                .findFirst()
                .map(other ->
                        "no pod was evicted from it, and " + isWaiting(other) + ". This one gets another turn later")
                .or(() -> Optional.of("nobody has repeated its request, and a primary of its cluster needs its replica")
                        .filter(why -> needed && demand.silence().compareTo(TURN) >= 0))
                .map(why -> new DrainAction.End(m.root().name(), why, false, true));
    }

    /**
     * Returns whether the request {@code m} has left its turn unused for so long that the waiting request gets the
     * turn. Each turn without an eviction doubles the length of the next turn, and a paused drain gives way at once
     * only the first time. These rules keep two competing drain tools from taking the turn from each other for ever.
     */
    private boolean losesTurn(MaintenanceRequest m, Demand demand, MaintenanceRequest other) {
        Signal waiting = demand(other).orElseThrow().signal();
        int doublings =
                other.isUpdate() && isEvictionRefusedByBudget(m) ? 0 : Math.min(demand.fruitless(), MOST_DOUBLINGS);
        boolean unused = (demand.signal() == Signal.PAUSE && demand.fruitless() == 0)
                || demand.quiet().compareTo(TURN.multipliedBy(1L << doublings)) >= 0;
        boolean comesBack =
                demand.signal() == Signal.EVICTION && demand.silence().compareTo(EVICTION_PAUSE) < 0 && !waits(m);
        return unused && (waiting == Signal.REQUEST || (waiting == Signal.EVICTION && !comesBack));
    }

    /**
     * Returns whether the pod still exists although the webhook has admitted its eviction, which means that a
     * PodDisruptionBudget has refused the eviction. A longer turn would not help this pod. A waiting update can use the
     * turn, because no budget holds an update.
     */
    private boolean isEvictionRefusedByBudget(MaintenanceRequest m) {
        return Optional.ofNullable(pods.get(m.pod()))
                .flatMap(pod -> pod.leave().admitted())
                .isPresent();
    }

    /**
     * Returns whether the request is for a pod of an update whose previous pod does not serve again yet. The update
     * could not use a turn during that time.
     */
    private boolean awaitsPreviousPodOfUpdate(MaintenanceRequest m) {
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
