package dev.redismaintenance.tools.e2e;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Repeats measurements in rounds, so that a machine that becomes slower or faster affects all contenders alike. */
final class Rounds {
    private Rounds() {}

    /**
     * Measures each contender once in each round. Every second round takes the contenders in reverse order.
     *
     * @param measurement returns empty if the run has failed
     * @return the runs of each contender, in the order of the given list
     */
    static <C, R> Map<C, Runs<R>> measure(List<C> contenders, int rounds, Function<C, Optional<R>> measurement) {
        Map<C, List<Optional<R>>> attempts = new LinkedHashMap<>();
        for (int round = 0; round < rounds; round++) {
            for (C contender : round % 2 == 0 ? contenders : contenders.reversed()) {
                attempts.computeIfAbsent(contender, _ -> new ArrayList<>()).add(measurement.apply(contender));
            }
        }
        Map<C, Runs<R>> runs = new LinkedHashMap<>();
        attempts.forEach((contender, results) -> runs.put(contender, Runs.of(results)));
        return runs;
    }
}
