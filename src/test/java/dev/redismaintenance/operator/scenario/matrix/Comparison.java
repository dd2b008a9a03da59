package dev.redismaintenance.operator.scenario.matrix;

import dev.redismaintenance.operator.scenario.matrix.Outcome.Harm;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Decides whether a failure did more harm during a maintenance than without the operator. The {@link Cell} is the test
 * case with the maintenance, and its {@link Control} is the same failure without the operator.
 */
record Comparison(Cell cell, CellRun.Result maintained, Control.Result control) {
    static final String NOT_WORSE = "not worse";
    static final String ANNOUNCED = "announced: ";

    Set<Harm> harms() {
        Set<Harm> harms = new TreeSet<>(maintained.outcome().worseThan(control.outcome(), control.failsOver()));
        if (maintained.returnRefused()) {
            harms.add(Harm.RETURN_REFUSED);
        }
        return harms;
    }

    List<Harm> unannounced() {
        return harms().stream()
                .filter(harm ->
                        maintained.announced().stream().noneMatch(cost -> cost.excuses(harm, cell, control.outcome())))
                .toList();
    }

    boolean passes() {
        return unannounced().isEmpty() && maintained.unfinished().isEmpty();
    }

    String verdict() {
        if (!unannounced().isEmpty()) {
            return "**worse**: " + words(unannounced());
        }
        if (maintained.unfinished().isPresent()) {
            return "**unfinished**: " + maintained.unfinished().get();
        }
        List<AnnouncedRisk> costs = maintained.announced().stream()
                .filter(cost -> harms().stream().anyMatch(harm -> cost.excuses(harm, cell, control.outcome())))
                .sorted()
                .toList();
        return costs.isEmpty() ? NOT_WORSE : ANNOUNCED + words(costs);
    }

    private static String words(Collection<?> values) {
        return values.stream().map(Cell::word).collect(Collectors.joining(", "));
    }

    @Override
    public String toString() {
        return cell + ": " + verdict() + "; " + maintained.outcome() + "; control " + control.outcome();
    }
}
