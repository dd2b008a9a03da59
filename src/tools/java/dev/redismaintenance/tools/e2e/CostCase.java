package dev.redismaintenance.tools.e2e;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The cases that {@code E2E_COST_CASES} selects. They differ in the operator's version, in its CPU limit, and in
 * whether they measure one large drain or a loop of drains.
 */
enum CostCase {
    PRESENT,
    EARLIER,
    PRESENT_LIMITED,
    EARLIER_LIMITED,
    PRESENT_LOOP,
    EARLIER_LOOP;

    /**
     * Returns the cases that run by default. Those that measure an earlier operator version are left out, because that
     * version has to be built from the git history.
     */
    static CostCase[] byDefault() {
        return Stream.of(values()).filter(costCase -> !costCase.earlier()).toArray(CostCase[]::new);
    }

    /** Adds to each case with a CPU limit the same case without the limit, so that one command can compare the two. */
    static List<CostCase> withBaselines(List<CostCase> selected) {
        return selected.stream()
                .flatMap(costCase -> Stream.concat(costCase.withoutLimit().stream(), Stream.of(costCase)))
                .distinct()
                .toList();
    }

    /** Returns the same case without the CPU limit, if this case has the limit. */
    Optional<CostCase> withoutLimit() {
        return switch (this) {
            case PRESENT_LIMITED -> Optional.of(PRESENT);
            case EARLIER_LIMITED -> Optional.of(EARLIER);
            case PRESENT, EARLIER, PRESENT_LOOP, EARLIER_LOOP -> Optional.empty();
        };
    }

    /** Returns the same case with the earlier version, if this case has the present version. */
    Optional<CostCase> withEarlierVersion() {
        return switch (this) {
            case PRESENT -> Optional.of(EARLIER);
            case PRESENT_LIMITED -> Optional.of(EARLIER_LIMITED);
            case PRESENT_LOOP -> Optional.of(EARLIER_LOOP);
            case EARLIER, EARLIER_LIMITED, EARLIER_LOOP -> Optional.empty();
        };
    }

    boolean earlier() {
        return this == EARLIER || this == EARLIER_LIMITED || this == EARLIER_LOOP;
    }

    boolean loop() {
        return this == PRESENT_LOOP || this == EARLIER_LOOP;
    }

    boolean limited() {
        return this == PRESENT_LIMITED || this == EARLIER_LIMITED;
    }
}
