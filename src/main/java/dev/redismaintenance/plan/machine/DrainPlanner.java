package dev.redismaintenance.plan.machine;

import dev.redismaintenance.plan.DrainActivity.Pods;
import dev.redismaintenance.plan.DrainTarget;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Decides which automatic maintenances of a namespace start or end, depending on which workers are being drained and
 * which pods are to stop. This is a pure function. It does not decide which maintenance acts first:
 * {@code MaintenanceOrder} does that for each cluster.
 *
 * <ol>
 * <li>Each worker that is being drained, and each pod that is to stop, gets its maintenance at once.</li>
 * <li>An automatic maintenance that a person has deleted is not created again during the same cordon.</li>
 * <li>A maintenance ends when its worker is schedulable again or gone, and the drained pods then return. A maintenance
 *     also ends when all its pods run on other workers, and the pods then stay there. The second case applies after
 *     {@link #AWAY}, or at once if the worker will be removed.</li>
 * <li>A maintenance whose pods were scaled away or deleted ends without a restore, because no node is left to take
 *     roles or slots back.</li>
 * </ol>
 */
public final class DrainPlanner {
    /**
     * How long a maintenance waits for its worker to return after all pods have moved to other workers. A reboot takes
     * less time.
     */
    public static final Duration AWAY = Duration.ofMinutes(15);

    /** The value to use as "time since the last maintenance" for a worker that has never had one. */
    public static final Duration NEVER = Duration.ofDays(1);

    /**
     * How long a maintenance waits for a deleted StatefulSet to return. People delete a StatefulSet and create it again
     * to change an immutable field. Its pods then return with their volumes.
     */
    static final Duration RECREATION_TIME = Duration.ofSeconds(30);

    /**
     * The shortest time between two automatic maintenances of a worker. A person can reject such a maintenance by
     * deleting it, but the operator sees the deletion before the note that records the rejection. Without this pause,
     * the operator would create the maintenance again at once.
     */
    private static final Duration PAUSE = Duration.ofSeconds(2);

    private final List<Leaving> leaving;
    private final List<Running> running;
    private final Set<String> declined;

    /**
     * A worker or a pod that is about to be drained.
     *
     * @param why the reason, for messages
     * @param certain whether the target will be removed, and not only serviced
     * @param since how long the drain has been announced
     * @param needed whether the target still has protected pods that have to be evicted, and no manual NodeMaintenance
     *     names it
     * @param waited the time since the target's last maintenance
     * @param deadline whether the program that removes the target waits only for minutes
     */
    public record Leaving(
            DrainTarget target,
            String why,
            boolean certain,
            Duration since,
            boolean needed,
            Duration waited,
            boolean deadline) {}

    /**
     * An automatic maintenance.
     *
     * @param away the time since the last pod left the worker
     * @param ending whether the NodeMaintenance is being deleted
     * @param lapsed the reason to report if the maintenance ends because nobody wants to drain its target any more
     * @param scaledAway the names of the NodeMaintenances of those pods that a scale-down has removed
     */
    public record Running(
            String maintenance,
            DrainTarget target,
            Pods pods,
            Duration away,
            boolean ending,
            String lapsed,
            List<String> scaledAway) {}

    private DrainPlanner(List<Leaving> leaving, List<Running> running, Set<String> declined) {
        this.leaving = leaving;
        this.running = running;
        this.declined = declined;
    }

    /**
     * Returns which automatic maintenances to create or delete now. The caller can apply the results in any order.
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
        List<DrainAction> removed = r.scaledAway().stream()
                .<DrainAction>map(own -> new DrainAction.EndWithoutRestore(own, "a scale-down has removed its pod"))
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
        return Stream.empty();
    }

    private Stream<DrainAction> begin(Duration cordonFor) {
        return leaving.stream()
                .filter(l -> l.needed()
                        && !(l.target() instanceof DrainTarget.Worker
                                && declined.contains(l.target().name())))
                .filter(l -> l.certain() || l.since().compareTo(cordonFor) >= 0)
                .filter(l -> l.waited().compareTo(PAUSE) >= 0)
                .filter(l -> running.stream().noneMatch(r -> r.target().equals(l.target())))
                .sorted(Comparator.comparing(l -> l.target().name()))
                .map(l -> new DrainAction.Begin(l.target(), l.why(), l.deadline()));
    }

    private Optional<Leaving> find(DrainTarget target) {
        return leaving.stream().filter(l -> l.target().equals(target)).findFirst();
    }
}
