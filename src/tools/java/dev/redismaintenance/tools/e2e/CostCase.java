package dev.redismaintenance.tools.e2e;

/** What {@code E2E_COST_CASES} selects: the version that drains ten of 30 pods, and whether its pods have a CPU limit. */
enum CostCase {
    PRESENT,
    EARLIER,
    PRESENT_LIMITED,
    EARLIER_LIMITED;

    boolean earlier() {
        return this == EARLIER || this == EARLIER_LIMITED;
    }

    boolean limited() {
        return this == PRESENT_LIMITED || this == EARLIER_LIMITED;
    }
}
