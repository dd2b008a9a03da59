package dev.redismaintenance.tools.e2e;

/** Which kinds of stories are there? */
enum ScenarioKind {
    /** One machine is serviced, in each {@link Trial}. */
    MACHINE,
    /** All machines are, one after another, in each {@link RollingTrial}. */
    ROLLING
}
