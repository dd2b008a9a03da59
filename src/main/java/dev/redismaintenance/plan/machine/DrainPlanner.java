package dev.redismaintenance.plan.machine;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * For which Kubernetes Node does a maintenance begin by itself, or end?
 *
 * <ol>
 * <li>A person who deletes an automatic one has decided for the time of this cordon.</li>
 * <li>One ends when its Kubernetes Node is schedulable again or gone; then pods that were drained return to it. It also ends when all its
 * pods run elsewhere, and they stay there: at once where the machine will be removed or another one is waiting, for its pods have to serve
 * before those can leave; else after {@link #AWAY}.</li>
 * <li>One after another: the next begins when the pods of the one before have left their machine, and as far as others have taken them,
 * are ready there.</li>
 * <li>Programs drain several machines in an order of their own, and nothing tells which. So when nobody has come for the pods of one for
 * {@link #TURN}, and others wait, it ends and the next has its turn. Each comes again until all are drained.</li>
 * </ol>
 *
 * <p>A pure function of one look at a namespace.
 */
public final class DrainPlanner {
    /** Drains ask again every few seconds; cluster-autoscaler gives up after two minutes. */
    public static final Duration TURN = Duration.ofSeconds(30);

    /** A reboot takes less. */
    public static final Duration AWAY = Duration.ofMinutes(15);

    /** A pod that was evicted is made anew and placed within seconds, where there is a place. */
    static final Duration PLACED = Duration.ofSeconds(10);

    /** The one before is seen to be gone before it is seen that a person wanted that. */
    private static final Duration PAUSE = Duration.ofSeconds(2);

    private final List<Leaving> leaving;
    private final List<Running> running;
    private final Set<String> declined;

    /**
     * A Kubernetes Node that is about to go.
     *
     * @param why     in words
     * @param certain it will be removed, and not only serviced
     * @param since   it has been so for this long
     * @param pods    pods run there that ask for automatic maintenance
     * @param taken   a person's NodeMaintenance names it
     * @param waited  since its last turn
     */
    public record Leaving(
            String machine,
            String why,
            boolean certain,
            Duration since,
            boolean pods,
            boolean taken,
            Duration waited) {}

    /** Where are the pods of an automatic maintenance? */
    public enum Pods {
        /** At least one is on the machine still. */
        HERE,
        /** None is, and for some there is no other machine so far. */
        UNPLACED,
        /** All are on other machines, and not all are ready. */
        ARRIVING,
        /** All are on other machines, and ready. */
        ELSEWHERE
    }

    /**
     * An automatic maintenance.
     *
     * @param quiet  for this long it has been in maintenance, or has waited for a person; nothing while it gets on
     * @param away   since the last pod has left the machine
     * @param ending it is being deleted
     */
    public record Running(
            String maintenance, String machine, Duration quiet, Pods pods, Duration away, boolean ending) {
        /** Nobody else's pods leave before. */
        boolean holdsUp() {
            return ending
                    || switch (pods) {
                        case HERE -> true;
                        case UNPLACED -> away.compareTo(PLACED) < 0;
                        case ARRIVING -> away.compareTo(AWAY) < 0;
                        case ELSEWHERE -> false;
                    };
        }
    }

    private DrainPlanner(List<Leaving> leaving, List<Running> running, Set<String> declined) {
        this.leaving = leaving;
        this.running = running;
        this.declined = declined;
    }

    /**
     * @param declined  Kubernetes Nodes for which a person does not want it
     * @param cordonFor how long a cordon has to last
     */
    public static Optional<DrainAction> next(
            List<Leaving> leaving, List<Running> running, Set<String> declined, Duration cordonFor) {
        DrainPlanner p = new DrainPlanner(leaving, running, declined);
        return Stream.<Supplier<Optional<DrainAction>>>of(p::forget, p::end, () -> p.takeTurns(cordonFor))
                .flatMap(step -> step.get().stream())
                .findFirst();
    }

    private Optional<DrainAction> forget() {
        return declined.stream()
                .filter(machine -> leaves(machine).isEmpty())
                .sorted()
                .findFirst()
                .map(DrainAction.Forget::new);
    }

    private Optional<DrainAction> end() {
        return running.stream()
                .filter(r -> !r.ending())
                .flatMap(r ->
                        over(r)
                                .map(why -> new DrainAction.End(
                                        r.maintenance(),
                                        why,
                                        leaves(r.machine()).isPresent()))
                                .stream())
                .map(DrainAction.class::cast)
                .findFirst();
    }

    private Optional<String> over(Running r) {
        Optional<Leaving> machine = leaves(r.machine());
        if (machine.isEmpty()) {
            return Optional.of("Kubernetes Node " + r.machine() + " is schedulable again, or gone");
        }
        boolean forGood = machine.get().certain() || r.away().compareTo(AWAY) >= 0;
        return r.pods() == Pods.ELSEWHERE && forGood
                ? Optional.of("all its pods run on other Kubernetes Nodes")
                : Optional.empty();
    }

    private Optional<DrainAction> takeTurns(Duration cordonFor) {
        Optional<Leaving> next = leaving.stream()
                .filter(l -> l.pods() && !l.taken() && !declined.contains(l.machine()))
                .filter(l -> l.certain() || l.since().compareTo(cordonFor) >= 0)
                .filter(l -> l.waited().compareTo(PAUSE) >= 0)
                .filter(l -> running.stream().noneMatch(r -> r.machine().equals(l.machine())))
                .min(Comparator.comparing(Leaving::waited)
                        .reversed()
                        .thenComparing(l -> !l.certain())
                        .thenComparing(Comparator.comparing(Leaving::since).reversed())
                        .thenComparing(Leaving::machine));
        if (next.isEmpty()) {
            return Optional.empty();
        }
        String waiting = "Kubernetes Node " + next.get().machine() + " is waiting";
        if (running.stream().noneMatch(r -> r.pods() == Pods.ELSEWHERE || r.holdsUp())) {
            return next.map(l -> new DrainAction.Begin(l.machine(), l.why()));
        }
        return end(r -> r.pods() == Pods.ELSEWHERE, "all its pods run on other Kubernetes Nodes, and " + waiting, true)
                .or(() -> end(
                        r -> r.pods() == Pods.HERE && r.quiet().compareTo(TURN) >= 0,
                        "no pod was evicted from it, and " + waiting + ". This one gets another turn later",
                        false));
    }

    private Optional<DrainAction> end(Predicate<Running> which, String why, boolean stay) {
        return running.stream()
                .filter(r -> !r.ending())
                .filter(which)
                .findFirst()
                .map(r -> new DrainAction.End(r.maintenance(), why, stay));
    }

    private Optional<Leaving> leaves(String machine) {
        return leaving.stream().filter(l -> l.machine().equals(machine)).findFirst();
    }
}
