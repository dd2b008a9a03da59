package dev.redismaintenance.operator.simulation.generator;

import dev.redismaintenance.memory.CallCounter;
import dev.redismaintenance.operator.drains.Disruption;
import dev.redismaintenance.operator.simulation.world.Activity;
import dev.redismaintenance.operator.simulation.world.Disturbances;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Generates a random fault of the operator's pods. In the run without the operator, only the evictions that accompany
 * the fault have an effect.
 */
record OperatorFaults(CaseRun run, RandomChoices dice) {
    /**
     * The most external calls that an operator process makes before it is killed. One reconciliation pass makes about
     * ten to a hundred calls.
     */
    private static final int LONGEST_LIFE = 1000;

    Activity any() {
        Disturbances disturbances = new Disturbances(run.namespace);
        int seconds = dice.between(15, 40);
        return switch (dice.between(0, 6)) {
            case 0, 1, 2 -> outage(seconds);
            case 3, 4 -> deaths();
            case 5 ->
                run.begin("an operator pod is frozen for " + seconds + " s")
                        .then(disturbances.freezeOperator(0, seconds));
            default ->
                run.begin("a person takes the Lease for " + seconds + " s")
                        .then(Activity.once(() -> run.leaseTaken = true))
                        .then(disturbances.blockMaintenances(seconds))
                        .then(Activity.once(() -> run.leaseTaken = false));
        };
    }

    /**
     * Takes the operator down for the given time. Meanwhile a tool such as the descheduler tries once to evict some
     * pods.
     */
    private Activity outage(int seconds) {
        List<String> pods = dice.shuffled(dice.any(run.withShards()).pods()).subList(0, dice.between(1, 3));
        return run.begin("the operator is down for " + seconds + " s, and " + pods + " are asked for once")
                .then(Activity.once(() -> run.namespace.operators.down(true)))
                .then(run.pause(2))
                .then(Activity.once(() -> pods.stream()
                        .filter(run.namespace.pods::exists)
                        .forEach(pod -> run.namespace.stop(pod, Disruption.Kind.EVICTION))))
                .then(run.pause(seconds - 2))
                .then(Activity.once(() -> run.namespace.operators.down(false)))
                .then(run.begin("the operator starts"));
    }

    private Activity deaths() {
        List<Integer> lives = new ArrayList<>(Stream.generate(() -> dice.between(1, LONGEST_LIFE))
                .limit(dice.between(0, 5))
                .toList());
        return run.begin("an operator pod is killed, and its successors after " + lives + " calls")
                .then(Activity.once(() -> {
                    run.namespace.lives(() -> new CallCounter(lives.isEmpty() ? 0 : lives.removeFirst()));
                    run.namespace.operators.kill(0);
                    run.operatorIsHindered();
                }));
    }
}
