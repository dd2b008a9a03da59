package dev.redismaintenance.operator.simulation.generator;

import dev.redismaintenance.operator.simulation.world.Activity;
import java.util.List;
import java.util.function.Function;

/**
 * Generates the random events of a case: one to three series of requests such as drains, and in parallel faults and
 * changes by the cluster's owner.
 */
final class Events {
    private Events() {}

    /**
     * Starts the random events of a test case: drains and other requests to stop pods, faults, and manual changes of
     * the cluster.
     *
     * @param granted an activity that ends when the first request has finished or got stuck. Some faults wait for it.
     *     It ends in the same second with and without the operator, so that both runs have the same faults at the same
     *     time.
     */
    static void draw(CaseRun run, RandomChoices dice, Activity granted) {
        RandomChoices ofRequests = dice.part();
        Requests requests = new Requests(run, ofRequests);
        int series = ofRequests.any(List.of(1, 1, 1, 1, 2, 2, 2, 2, 2, 3));
        for (int i = 0; i < series; i++) {
            Activity all = i == 0 ? run.pause(8) : moment(run, ofRequests, granted);
            for (int left = ofRequests.any(List.of(1, 1, 1, 1, 1, 1, 2, 2, 4)); left > 0; left--) {
                all = all.then(requests.any()).then(Activity.once(run::requestIsOver));
            }
            run.start(all);
        }
        some(run, dice.part(), granted, List.of(0, 0, 0, 1, 1, 2), own -> new ServerFaults(run, own).any());
        some(run, dice.part(), granted, List.of(0, 0, 1), own -> new OperatorFaults(run, own).any());
        some(run, dice.part(), granted, List.of(0, 0, 1, 1, 2), own -> new OwnerChanges(run, own).any());
    }

    /**
     * Starts the deletions of a run. The deletions are generated last, so that a seed yields the same other events with
     * and without deletions.
     */
    static void drawDeletions(CaseRun run, RandomChoices dice, Activity granted) {
        some(run, dice.part(), granted, List.of(0, 1, 1, 1, 2), own -> new Deletions(run, own).any());
    }

    private static void some(
            CaseRun run,
            RandomChoices dice,
            Activity granted,
            List<Integer> counts,
            Function<RandomChoices, Activity> event) {
        for (int left = dice.any(counts); left > 0; left--) {
            RandomChoices own = dice.part();
            run.start(moment(run, own, granted).then(event.apply(own)));
        }
    }

    /**
     * Returns an activity that delays a fault or another event until a random moment: either around the start of the
     * test case's first drain, update or maintenance, or soon after its end.
     */
    private static Activity moment(CaseRun run, RandomChoices dice, Activity granted) {

        return dice.oneIn(2) ? run.pause(dice.between(3, 35)) : granted.then(run.pause(dice.between(0, 20)));
    }
}
