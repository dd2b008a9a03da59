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
 * Decides which of two conflicting maintenance requests in one cluster goes first. The request that goes first has the
 * "turn": it acts while the other waits. The safety check NoOtherOperation decides whether two requests conflict. This
 * class does no I/O.
 *
 * <ol>
 * <li>A request that has begun goes first. The requests for the other pods of its worker go first too, because two
 *     half-drained workers would otherwise wait for each other.</li>
 * <li>Otherwise the older request goes first. A drain that an autoscaler has only announced with a taint is last.</li>
 * <li>An automatic request keeps its turn until its pod serves again, unless that takes too long.</li>
 * <li>An automatic request gives up its turn if its pod is not evicted while another request waits. Drain tools do not
 *     publish their order of workers, so the operator may have prepared the wrong worker first.</li>
 * </ol>
 */
public final class MaintenanceOrder {
    /**
     * How long a worker's maintenance may keep other drains waiting while none of its pods is evicted. Drains retry
     * every few seconds, and cluster-autoscaler gives up after two minutes.
     */
    public static final Duration TURN = Duration.ofSeconds(30);
    /** How long to wait for an evicted pod to be scheduled. That takes seconds if a worker has room. */
    private static final Duration SCHEDULING_TIME = Duration.ofSeconds(10);
    /**
     * How long the maintenance for one pod's eviction keeps other such evictions waiting, in the hope that the refused
     * eviction is retried. The Vertical Pod Autoscaler retries every minute.
     */
    private static final Duration EVICTION_PAUSE = Duration.ofSeconds(90);
    /**
     * Each time a drain goes first but evicts nothing, its next attempt gets twice as much time. This limit only
     * prevents an overflow: twenty doublings give about a year.
     */
    private static final int MOST_DOUBLINGS = 20;

    private final List<MaintenanceRequest> requests;
    private final LiveSnapshotIndex records;
    private final Map<String, PodFacts> pods;
    private final DrainActivity drains;
    /**
     * The pods whose maintenances have begun. The key is the UID of the worker's NodeMaintenance that owns the pod's
     * NodeMaintenance, or the UID of the latter if it has no owner.
     */
    private final Map<String, Set<String>> begun;

    /**
     * @param requests the requests of the cluster, including the implied requests for a worker's pods that have no
     *     NodeMaintenance yet
     */
    public MaintenanceOrder(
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
     * Returns {@code facts}, which describe the maintenance {@code other}, plus the flags that say whether {@code own}
     * has to wait for {@code other}.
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
        // In a rolling update, each pod waits until the previous pod serves again. A broken new version therefore takes
        // down only one pod.
        is.addAll(Is.of(
                Map.of(Is.EARLIER, isEarlier(other, own), Is.EXCLUSIVE, overtakes || (hasTurn && own.isUpdate()))));
        // Moving a pod back to its worker is never urgent, so a stalled maintenance is not queued behind that move. Its
        // status would otherwise say that it waits, and hide the refusal that a person has to fix.
        boolean staysRefused = own.effective().stage() == MaintenanceStage.STALLED
                && records.presence(other) == PodWorkerPresence.GOING_HOME;
        return staysRefused ? is : withPrecedence(is, hasTurn || overtakes, started);
    }

    /**
     * Adds the flags that say when a maintenance has to wait for another one: before the first pod of its worker begins
     * ({@code BEFORE_WORKER}), before its own pod begins ({@code BEFORE_POD}), or before every step
     * ({@code BEFORE_STEP}).
     *
     * @param hasTurn whether the other maintenance goes first even while it is idle, for example while its pod restarts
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
     * Returns whether the automatic maintenance {@code m} goes first, so that {@code own} has to wait. If the pod of
     * {@code m} cannot be restored, nobody waits for it, with one exception. If a rolling update has left that pod
     * unable to replicate, the update's next pod still waits, because the new version may be broken.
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
                && !awaitsDeferredResize(m)
                && !(records.isAway(m) && (own.isUpdate() || serves))
                && !stuck
                && (!m.wants() || isAwaited(m));
    }

    /** The kubelet may defer a resize for days, and a drain may be what makes room for it. */
    private boolean awaitsDeferredResize(MaintenanceRequest m) {
        PodFacts pod = pods.get(m.pod());
        return pod != null
                && pod.closed()
                && pod.reach().container().resizePending()
                && m.deletion().filter(request -> request.means(pod)).isPresent();
    }

    /**
     * Returns whether the operator has postponed the pod's return to service. That includes a pod that stays in
     * maintenance because the end of its worker's maintenance is postponed, for example until an uncordon.
     */
    private static boolean isPostponed(MaintenanceRequest m) {
        return m.stage() == MaintenanceStage.POSTPONED || (m.wants() && m.root().stage() == MaintenanceStage.POSTPONED);
    }

    /**
     * Returns whether other maintenances should still wait for this request's pod to serve again. After a time limit
     * they go ahead, and their safety checks treat the pod as down.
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

    /**
     * Finds the automatic maintenances that keep others waiting without need, for example because their drain has
     * stopped evicting. Returns an instruction to end each of them.
     */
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
        // Ending the maintenance is quick if it has migrated no slots and has borrowed no node from outside the shard.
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
     * Returns whether {@code m} has gone without an eviction for so long that the waiting maintenance {@code other}
     * goes first. The limit starts at {@link #TURN}, and doubles each time {@code m} wastes it. A paused drain gives
     * way at once, but only the first time. Without these rules, two drain tools could displace each other for ever.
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
     * Returns whether a PodDisruptionBudget has refused the pod's eviction. The sign is that the pod still exists
     * although the webhook has admitted the eviction. More time would not help this pod, so a waiting rolling update,
     * which budgets do not affect, should go first.
     */
    private boolean isEvictionRefusedByBudget(MaintenanceRequest m) {
        return Optional.ofNullable(pods.get(m.pod()))
                .flatMap(pod -> pod.leave().admitted())
                .isPresent();
    }

    /**
     * Returns whether the request is for a pod of a rolling update whose previous pod does not serve again yet. The
     * update cannot continue anyway, so no other maintenance has to give way to it.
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
