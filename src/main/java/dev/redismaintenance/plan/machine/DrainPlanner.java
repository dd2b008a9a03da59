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
 * Decides which automatic maintenances of a namespace start or end, because their workers or pods are to leave or not. This is a pure
 * function. It knows no turns: {@code RequestOrder} decides those, cluster by cluster.
 *
 * <ol>
 * <li>Each worker or pod that is to leave gets its maintenance at once.</li>
 * <li>An automatic maintenance that a person has deleted is not created again during the same cordon.</li>
 * <li>A maintenance ends when its worker is schedulable again or gone, and the drained pods return. It also ends when all its pods run
 * elsewhere, and then they stay there. That happens after {@link #AWAY}, or at once if the worker will be removed.</li>
 * <li>A maintenance whose pods were scaled away or deleted ends without a restore: nothing is left to give roles or slots back to.</li>
 * </ol>
 */
public final class DrainPlanner {
    /** How long moved pods stay in maintenance while their worker may return. A reboot takes less. */
    public static final Duration AWAY = Duration.ofMinutes(15);

    /** The time since the last turn of a worker that has had none. */
    public static final Duration NEVER = Duration.ofDays(1);

    /** People delete a StatefulSet and create it again to change an immutable field. Its pods then return with their volumes. */
    static final Duration RECREATION_TIME = Duration.ofSeconds(30);

    /** The pause between two turns of a worker. A deletion becomes visible before the note that a person has declined the maintenance. */
    private static final Duration PAUSE = Duration.ofSeconds(2);

    private final List<Leaving> leaving;
    private final List<Running> running;
    private final Set<String> declined;

    /**
     * A worker or a pod that is about to be drained.
     *
     * @param why the reason, for messages
     * @param certain it will be removed, not only serviced
     * @param since how long it has been about to be drained
     * @param needed it has pods that opt in and still have to leave, and no person's NodeMaintenance names it
     * @param waited the time since its last maintenance
     * @param deadline the program that removes it waits only for minutes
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
     * @param ending whether it is being deleted
     * @param lapsed why it ends when its target is not leaving any more
     * @param scaledAway the maintenances of its pods that a scale-down has removed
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
