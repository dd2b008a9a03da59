package dev.redismaintenance.operator.scenario.matrix;

import dev.redismaintenance.operator.scenario.matrix.Outcome.Harm;
import dev.redismaintenance.plan.Reason;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** The verdict on a cell. */
record Comparison(Cell cell, Maintained.Result maintained, Control.Result control) {

    Set<Harm> harms() {
        return maintained.outcome().worseThan(control.outcome(), control.failsOver());
    }

    List<Harm> unannounced() {
        return harms().stream()
                .filter(harm ->
                        maintained.announced().stream().noneMatch(cost -> cost.excuses(harm, cell, control.outcome())))
                .toList();
    }

    boolean passes() {
        return unannounced().isEmpty()
                && (maintained.unfinished().isEmpty() || refusedForMemory(cell, maintained.unfinished()));
    }

    /** A refusal that keeps a full server from evicting keys harms no client. It passes, but the page shows it. */
    static boolean refusedForMemory(Cell cell, Optional<String> ready) {
        return cell.failure() == Cell.Failure.NEAR_MEMORY_LIMIT
                && ready.filter(text -> text.startsWith(Reason.InsufficientCapacity.name()))
                        .isPresent();
    }

    String verdict() {
        if (!unannounced().isEmpty()) {
            return "**worse**: " + words(unannounced());
        }
        if (refusedForMemory(cell, maintained.unfinished())) {
            return "not worse, but the return is refused for lack of memory";
        }
        if (maintained.unfinished().isPresent()) {
            return "**unfinished**: " + maintained.unfinished().get();
        }
        List<Cost> costs = maintained.announced().stream()
                .filter(cost -> harms().stream().anyMatch(harm -> cost.excuses(harm, cell, control.outcome())))
                .sorted()
                .toList();
        return costs.isEmpty() ? "not worse" : "announced: " + words(costs);
    }

    private static String words(Collection<?> values) {
        return values.stream().map(Cell::word).collect(Collectors.joining(", "));
    }

    @Override
    public String toString() {
        return cell + ": " + verdict() + "; " + maintained.outcome() + "; control " + control.outcome();
    }
}
