package dev.redismaintenance.tools.e2e;

/** What {@code E2E_COST_CASES} selects: the version, whether its pods have a CPU limit, and one large drain or a loop of drains. */
enum CostCase {
    PRESENT,
    EARLIER,
    PRESENT_LIMITED,
    EARLIER_LIMITED,
    PRESENT_LOOP,
    EARLIER_LOOP;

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
