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
 * Decides which automatic maintenance of a namespace starts or ends next. This is a pure function.
 *
 * <ol>
 * <li>An automatic maintenance that a person has deleted is not created again during the same cordon.</li>
 * <li>A maintenance ends when its worker is schedulable again or gone, and the drained pods return. It also ends when all its pods run
 * elsewhere, and then they stay there. That happens after {@link #AWAY}, or at once if the worker will be removed or another worker is
 * waiting: these pods must serve before the next ones can leave.</li>
 * <li>A maintenance whose pods were scaled away ends without a restore: nothing is left to give roles or slots back to.</li>
 * <li>Maintenances run one after another. The next starts when the pods of the previous one have left their worker, and those that were
 * scheduled elsewhere are ready.</li>
 * <li>Drain tools choose their own order of workers and do not publish it. So if no pod is evicted for {@link #TURN} while other workers
 * wait, the maintenance ends and the next starts. Each fruitless turn of a worker doubles the length of its next one.</li>
 * </ol>
 *
 * <p>A pod that was asked to leave alone takes its turn like a worker, under the name that {@link #ofPod} gives it.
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

    /** The pause between two turns of a worker. A deletion becomes visible before the note that a person has declined the maintenance. */
    private static final Duration PAUSE = Duration.ofSeconds(2);

    /** The number of doublings is bounded only to keep the arithmetic in range: this turn lasts about a year. */
    private static final int MOST_DOUBLINGS = 20;

    /** No name of a Kubernetes Node contains a space. */
    private static final String POD = "pod ";

    private final List<Leaving> leaving;
    private final List<Running> running;
    private final Set<String> declined;

    /**
     * A Kubernetes Node that is about to be drained.
     *
     * @param why     the reason, for messages
     * @param certain the worker will be removed, not only serviced
     * @param since   how long it has been about to be drained
     * @param pods    whether it runs pods that opt in to automatic maintenance
     * @param taken   whether a person's NodeMaintenance names it
     * @param waited  the time since its last turn
     */
    public record Leaving(
            String machine,
            String why,
            boolean certain,
            Duration since,
            boolean pods,
            boolean taken,
            Duration waited) {}

    /** The location of the pods of an automatic maintenance. */
    public enum Pods {
        /** At least one pod is still on the worker. */
        HERE,
        /** All pods have left the worker, and some are not scheduled yet. */
        UNPLACED,
        /** A scale-down has removed all pods that are still in maintenance, and the maintenance would wait for them. */
        SCALED_AWAY,
        /** All are on other machines, and not all are ready. */
        ARRIVING,
        /** All are on other machines, and ready unless they were down before. */
        ELSEWHERE
    }

    /**
     * An automatic maintenance.
     *
     * @param quiet  how long it has been Ready or has waited for a person; zero while it makes progress
     * @param away   the time since the last pod left the worker
     * @param ending whether it is being deleted
     * @param fruitless how many earlier turns of the worker have ended without an eviction
     * @param lapsed why it ends when its worker is not leaving any more
     */
    public record Running(
            String maintenance,
            String machine,
            Duration quiet,
            Pods pods,
            Duration away,
            boolean ending,
            int fruitless,
            String lapsed) {
        public Running(String maintenance, String machine, Duration quiet, Pods pods, Duration away, boolean ending) {
            this(maintenance, machine, quiet, pods, away, ending, 0, schedulable(machine));
        }

        boolean turnIsOver() {
            return pods == Pods.HERE
                    && quiet.compareTo(TURN.multipliedBy(1L << Math.min(fruitless, MOST_DOUBLINGS))) >= 0;
        }

        /** Returns whether the next maintenance must wait for this one. */
        boolean blocksNext() {
            return ending
                    || switch (pods) {
                        case HERE -> true;
                        case UNPLACED, SCALED_AWAY -> away.compareTo(SCHEDULING_TIME) < 0;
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
     * @param declined  the Kubernetes Nodes whose automatic maintenance a person has deleted
     * @param cordonFor how long a cordon must last before a maintenance starts
     */
    public static Optional<DrainAction> next(
            List<Leaving> leaving, List<Running> running, Set<String> declined, Duration cordonFor) {
        DrainPlanner p = new DrainPlanner(leaving, running, declined);
        return Stream.<Supplier<Optional<DrainAction>>>of(
                        p::forgetDeclined, p::endScaledAway, p::endFinished, () -> p.takeTurns(cordonFor))
                .flatMap(step -> step.get().stream())
                .findFirst();
    }

    /** Returns the name under which a single pod takes its turn. */
    public static String ofPod(String pod) {
        return POD + pod;
    }

    /** Returns the pod if the name is one of {@link #ofPod}. */
    public static Optional<String> podOf(String name) {
        return name.startsWith(POD) ? Optional.of(name.substring(POD.length())) : Optional.empty();
    }

    public static String schedulable(String machine) {
        return "Kubernetes Node " + machine + " is schedulable again, or gone";
    }

    private static String text(String name) {
        return podOf(name).isPresent() ? name : "Kubernetes Node " + name;
    }

    private Optional<DrainAction> forgetDeclined() {
        return declined.stream()
                .filter(machine -> findLeaving(machine).isEmpty())
                .sorted()
                .findFirst()
                .map(DrainAction.Forget::new);
    }

    private Optional<DrainAction> endScaledAway() {
        return running.stream()
                .filter(r -> r.pods() == Pods.SCALED_AWAY)
                .findFirst()
                .map(r -> new DrainAction.EndWithoutRestore(r.maintenance(), "a scale-down has removed its pods"));
    }

    private Optional<DrainAction> endFinished() {
        for (Running r : running) {
            Optional<String> why = r.ending() ? Optional.empty() : reasonToEnd(r);
            if (why.isPresent()) {
                boolean stay = findLeaving(r.machine()).isPresent();
                return Optional.of(new DrainAction.End(r.maintenance(), why.get(), stay));
            }
        }
        return Optional.empty();
    }

    private Optional<String> reasonToEnd(Running r) {
        Optional<Leaving> machine = findLeaving(r.machine());
        if (machine.isEmpty()) {
            return Optional.of(r.lapsed());
        }
        boolean permanent = machine.get().certain() || r.away().compareTo(AWAY) >= 0;
        return r.pods() == Pods.ELSEWHERE && permanent
                ? Optional.of(
                        podOf(r.machine()).isPresent()
                                ? "the pod was replaced"
                                : "all its pods run on other Kubernetes Nodes")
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
        String waiting = text(next.get().machine()) + " is waiting";
        if (running.stream().noneMatch(r -> r.pods() == Pods.ELSEWHERE || r.blocksNext())) {
            return next.map(l -> new DrainAction.Begin(l.machine(), l.why()));
        }
        return end(r -> r.pods() == Pods.ELSEWHERE, "all its pods run on other Kubernetes Nodes, and " + waiting, true)
                .or(() -> running.stream()
                        .filter(r -> !r.ending() && r.turnIsOver())
                        .findFirst()
                        .map(r -> new DrainAction.End(
                                r.maintenance(),
                                "no pod was evicted from it, and " + waiting + ". This one gets another turn later",
                                false,
                                true)));
    }

    private Optional<DrainAction> end(Predicate<Running> which, String why, boolean stay) {
        return running.stream()
                .filter(r -> !r.ending())
                .filter(which)
                .findFirst()
                .map(r -> new DrainAction.End(r.maintenance(), why, stay));
    }

    private Optional<Leaving> findLeaving(String machine) {
        return leaving.stream().filter(l -> l.machine().equals(machine)).findFirst();
    }
}
