package dev.redismaintenance.plan.machine;

import dev.redismaintenance.plan.ClusterId;
import dev.redismaintenance.plan.DrainTarget;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Decides which automatic maintenances of a namespace start or end. This is a pure function.
 *
 * <ol>
 * <li>Each worker or pod that is to leave gets its maintenance at once. Its pods then wait, cluster by cluster, for the maintenances that
 * they conflict with. The safety check NoOtherOperation decides that, because it takes a view of the servers.</li>
 * <li>An automatic maintenance that a person has deleted is not created again during the same cordon.</li>
 * <li>A maintenance ends when its worker is schedulable again or gone, and the drained pods return. It also ends when all its pods run
 * elsewhere, and then they stay there. That happens after {@link #AWAY}, or at once if the worker will be removed.</li>
 * <li>A pod that runs elsewhere gets its slots back, and frees its spare, if another pod of its cluster is waiting.</li>
 * <li>A maintenance whose pods were scaled away or deleted ends without a restore: nothing is left to give roles or slots back to.</li>
 * <li>Drain tools choose their own order of workers and do not publish it. So if no pod is evicted for {@link #TURN} while a real request
 * waits in the same cluster, the maintenance ends. Each fruitless turn of a worker doubles the length of its next one.
 * A drain that has paused ({@link Signal#PAUSE}) gives its first turn up at once.</li>
 * <li>A maintenance whose request nobody has repeated for {@link #TURN} ends when a primary of its cluster waits for a replica, whoever has
 * asked for that primary.</li>
 * </ol>
 */
public final class DrainPlanner {
    /** How long a worker keeps its turn unused. Drains retry every few seconds; cluster-autoscaler gives up after two minutes. */
    public static final Duration TURN = Duration.ofSeconds(30);

    /** How long moved pods stay in maintenance while their worker may return. A reboot takes less. */
    public static final Duration AWAY = Duration.ofMinutes(15);

    /** The time since the last turn of a worker that has had none. */
    public static final Duration NEVER = Duration.ofDays(1);

    /** How long to wait for an evicted pod to be scheduled. That takes seconds if a worker has room. */
    static final Duration SCHEDULING_TIME = Duration.ofSeconds(10);

    /** People delete a StatefulSet and create it again to change an immutable field. Its pods then return with their volumes. */
    static final Duration RECREATION_TIME = Duration.ofSeconds(30);

    /** How long a single eviction keeps its turn against others of its kind, unless it is repeated. VPA repeats it every minute. */
    static final Duration EVICTION_PAUSE = Duration.ofSeconds(90);

    /** The pause between two turns of a worker. A deletion becomes visible before the note that a person has declined the maintenance. */
    private static final Duration PAUSE = Duration.ofSeconds(2);

    /** The number of doublings is bounded only to keep the arithmetic in range: this turn lasts about a year. */
    private static final int MOST_DOUBLINGS = 20;

    private final List<Leaving> leaving;
    private final List<Running> running;
    private final Set<String> declined;

    /** What shows that pods are to leave. */
    public enum Signal {
        /** The webhook has seen no eviction, so at most a taint announces the drain. */
        ANNOUNCEMENT,
        /** The tool has given up and opened the worker again. Its preparation has copied no data, so it is quickly repeated. */
        PAUSE,

        /** Single pods are evicted while their worker stays in service. */
        EVICTION,
        /** A drain or an update asks for the pods. Without the webhook, a cordon or a taint has to be taken for that. */
        REQUEST;

        boolean asks() {
            return this == EVICTION || this == REQUEST;
        }
    }

    /**
     * A worker or a pod that is about to be drained.
     *
     * @param why the reason, for messages
     * @param certain it will be removed, not only serviced
     * @param since how long it has been about to be drained
     * @param needed it has pods that opt in and still have to leave, and no person's NodeMaintenance names it
     * @param waited the time since its last turn
     * @param clusters those of its pods, as far as they are known
     * @param deadline the program that removes it waits only for minutes
     */
    public record Leaving(
            DrainTarget target,
            String why,
            Signal signal,
            boolean certain,
            Duration since,
            boolean needed,
            Duration waited,
            Set<ClusterId> clusters,
            boolean deadline) {}

    /** The location of the pods of an automatic maintenance. */
    public enum Pods {
        /** At least one pod is still on the worker. */
        HERE,
        /** All pods have left the worker, and some are not scheduled yet. */
        UNPLACED,
        /** A scale-down has removed all pods that are still in maintenance, and the maintenance would wait for them. */
        SCALED_AWAY,
        /** The pods that are still in maintenance do not exist, and neither does their StatefulSet. */
        DELETED,
        /** All are on other workers, and not all are ready. */
        ARRIVING,
        /** All are on other workers, and ready unless they were down before. */
        ELSEWHERE;

        /** Returns whether conflicting maintenances still wait for such a pod. After that, the safety checks count it as down. */
        public boolean areAwaited(Duration away) {
            return switch (this) {
                case HERE, ELSEWHERE -> true;
                case UNPLACED, SCALED_AWAY, DELETED -> away.compareTo(SCHEDULING_TIME) < 0;
                case ARRIVING -> away.compareTo(AWAY) < 0;
            };
        }
    }

    /**
     * One pod of an automatic maintenance.
     *
     * @param maintenance the pod's own, or its worker's while it has none
     * @param waits it cannot go on: it waits for its turn, or is refused
     * @param begun it has a snapshot, and was not asked to end
     * @param ordinary on another worker, it is an ordinary node and keeps nothing that others may need
     */
    public record PodTurn(
            String maintenance, ClusterId cluster, boolean waits, boolean begun, Pods where, boolean ordinary) {}

    /**
     * An automatic maintenance.
     *
     * @param quiet how long none of its pods has made progress
     * @param silence the time since its last request
     * @param away the time since the last pod left the worker
     * @param ending whether it is being deleted
     * @param fruitless how many earlier turns of the worker have ended without an eviction
     * @param lapsed why it ends when its target is not leaving any more
     * @param awaited the clusters in which another maintenance waits for a replica that is away
     */
    public record Running(
            String maintenance,
            DrainTarget target,
            Duration quiet,
            Duration silence,
            Pods pods,
            Duration away,
            boolean ending,
            int fruitless,
            String lapsed,
            List<PodTurn> turns,
            Set<ClusterId> awaited) {}

    private DrainPlanner(List<Leaving> leaving, List<Running> running, Set<String> declined) {
        this.leaving = leaving;
        this.running = running;
        this.declined = declined;
    }

    /**
     * Returns actions that do not depend on each other.
     *
     * @param declined the workers whose automatic maintenance a person has deleted
     * @param cordonFor how long a cordon must last before a maintenance starts
     */
    public static List<DrainAction> next(
            List<Leaving> leaving, List<Running> running, Set<String> declined, Duration cordonFor) {
        DrainPlanner p = new DrainPlanner(leaving, running, declined);
        return Stream.of(p.forgetDeclined(), running.stream().flatMap(p::end), p.begin(cordonFor))
                .flatMap(actions -> actions)
                .toList();
    }

    public static String schedulable(String machine) {
        return "worker " + machine + " is schedulable again, or gone";
    }

    private Stream<DrainAction> forgetDeclined() {
        return declined.stream()
                .filter(machine -> find(new DrainTarget.Worker(machine)).isEmpty())
                .sorted()
                .map(DrainAction.Forget::new);
    }

    private Stream<DrainAction> end(Running r) {
        if (r.pods() == Pods.SCALED_AWAY) {
            return Stream.of(new DrainAction.EndWithoutRestore(r.maintenance(), "a scale-down has removed its pods"));
        }
        if (r.pods() == Pods.DELETED && r.away().compareTo(RECREATION_TIME) >= 0) {
            return Stream.of(
                    new DrainAction.EndWithoutRestore(r.maintenance(), "its pods and their StatefulSet were deleted"));
        }
        List<DrainAction> removed = r.turns().stream()
                .filter(turn -> turn.where() == Pods.SCALED_AWAY)
                .<DrainAction>map(turn ->
                        new DrainAction.EndWithoutRestore(turn.maintenance(), "a scale-down has removed its pod"))
                .toList();
        if (r.ending() || !removed.isEmpty()) {
            return removed.stream();
        }
        Optional<Leaving> target = find(r.target());
        if (target.isEmpty()) {
            return Stream.of(new DrainAction.End(r.maintenance(), r.lapsed(), false));
        }
        if (r.pods() == Pods.ELSEWHERE && (target.get().certain() || r.away().compareTo(AWAY) >= 0)) {
            String why = r.target() instanceof DrainTarget.Pod
                    ? "the pod was replaced"
                    : "all its pods run on other workers";
            return Stream.of(new DrainAction.End(r.maintenance(), why, true));
        }
        List<DrainAction> moved = endMovedPods(r);
        return moved.isEmpty() ? endUnusedTurn(r, target.get().signal()).or(() -> endIdle(r)).stream() : moved.stream();
    }

    private static Optional<DrainAction> endIdle(Running r) {
        boolean needed = r.turns().stream()
                .anyMatch(turn -> turn.begun()
                        && turn.where() == Pods.HERE
                        && turn.ordinary()
                        && r.awaited().contains(turn.cluster()));
        String why = "nobody has repeated its request, and a primary of its cluster needs its replica";
        return Optional.<DrainAction>of(new DrainAction.End(r.maintenance(), why, false, true))
                .filter(end -> needed && r.silence().compareTo(TURN) >= 0);
    }

    /** These pods must serve before the next ones of their cluster can leave. Those of other clusters may still return to their worker. */
    private List<DrainAction> endMovedPods(Running r) {
        Map<PodTurn, Running> awaited = new LinkedHashMap<>();
        r.turns().stream()
                .filter(turn -> turn.begun() && turn.where() == Pods.ELSEWHERE && !turn.ordinary())
                .forEach(turn ->
                        waitingIn(turn.cluster(), r.target()).findFirst().ifPresent(other -> awaited.put(turn, other)));
        if (!awaited.isEmpty() && awaited.size() == r.turns().size()) {
            String why = "all its pods run on other workers, and "
                    + isWaiting(awaited.values().iterator().next());
            return List.of(new DrainAction.End(r.maintenance(), why, true));
        }
        return awaited.entrySet().stream()
                .<DrainAction>map(e -> new DrainAction.End(
                        e.getKey().maintenance(),
                        "its pod runs on another worker, and " + isWaiting(e.getValue()),
                        true))
                .toList();
    }

    private Optional<DrainAction> endUnusedTurn(Running r, Signal signal) {
        // a paused drain gives way at once only the first time, or two tools could undo each other's work for ever
        boolean unused = (signal == Signal.PAUSE && r.fruitless() == 0)
                || r.quiet().compareTo(TURN.multipliedBy(1L << Math.min(r.fruitless(), MOST_DOUBLINGS))) >= 0;
        // an announced drain that has changed nothing loses nothing, and would otherwise go first because it is older
        boolean onlyAnnounced = !signal.asks() && r.turns().stream().noneMatch(PodTurn::begun);
        boolean comesBack = signal == Signal.EVICTION
                && r.silence().compareTo(EVICTION_PAUSE) < 0
                && r.turns().stream().noneMatch(PodTurn::waits);
        return r.turns().stream()
                .filter(turn -> onlyAnnounced || (unused && turn.begun() && turn.where() == Pods.HERE))
                .flatMap(turn -> waitingIn(turn.cluster(), r.target()))
                .filter(other ->
                        signalOf(other) == Signal.REQUEST || (signalOf(other) == Signal.EVICTION && !comesBack))
                .findFirst()
                .map(other -> new DrainAction.End(
                        r.maintenance(),
                        "no pod was evicted from it, and " + isWaiting(other) + ". This one gets another turn later",
                        false,
                        !onlyAnnounced));
    }

    private Stream<DrainAction> begin(Duration cordonFor) {
        return leaving.stream()
                .filter(l -> l.needed()
                        && !(l.target() instanceof DrainTarget.Worker
                                && declined.contains(l.target().name())))
                .filter(l -> l.certain() || l.since().compareTo(cordonFor) >= 0)
                .filter(l -> l.waited().compareTo(PAUSE) >= 0)
                .filter(l -> running.stream().noneMatch(r -> r.target().equals(l.target())))
                .filter(l -> l.signal() != Signal.ANNOUNCEMENT || !isRequestWaiting(l))
                .sorted(Comparator.comparing((Leaving l) -> l.signal() == Signal.ANNOUNCEMENT)
                        .thenComparing(Comparator.comparing(Leaving::waited).reversed())
                        .thenComparing(l -> !l.certain())
                        .thenComparing(Comparator.comparing(Leaving::since).reversed())
                        .thenComparing(l -> l.target().name()))
                .map(l -> new DrainAction.Begin(l.target(), l.why(), l.deadline()));
    }

    private boolean isRequestWaiting(Leaving announced) {
        return announced.clusters().stream()
                .flatMap(cluster -> waitingIn(cluster, announced.target()))
                .anyMatch(other -> signalOf(other).asks());
    }

    private Stream<Running> waitingIn(ClusterId cluster, DrainTarget besides) {
        return running.stream()
                .filter(other -> !other.ending()
                        && !other.target().equals(besides)
                        && find(other.target()).isPresent())
                .filter(other -> other.turns().stream()
                        .anyMatch(turn -> turn.waits() && turn.cluster().equals(cluster)));
    }

    private static String isWaiting(Running other) {
        return other.target().text() + " is waiting";
    }

    private Signal signalOf(Running r) {
        return find(r.target()).orElseThrow().signal();
    }

    private Optional<Leaving> find(DrainTarget target) {
        return leaving.stream().filter(l -> l.target().equals(target)).findFirst();
    }
}
