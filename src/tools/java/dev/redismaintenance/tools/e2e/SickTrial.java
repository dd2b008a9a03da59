package dev.redismaintenance.tools.e2e;

import java.util.List;
import java.util.stream.Stream;

/** One combination of a fault on a worker and a way to drain that worker. */
record SickTrial(Fault fault, Way way) {
    /** What is wrong with the worker. */
    enum Fault {
        CRASHING_REPLICA("crashing replica"),
        NO_POWER("no power");

        private final String text;

        Fault(String text) {
            this.text = text;
        }

        String text() {
            return text;
        }
    }

    /** Returns the selected trials. Those that power a worker off need the script that {@code E2E_POWER} names. */
    static List<SickTrial> all(Options options) {
        return Stream.of(Fault.values())
                .filter(fault -> options.stories().contains(ScenarioKind.SICK))
                .filter(fault -> fault != Fault.NO_POWER || options.power().isPresent())
                .flatMap(fault ->
                        options.ways().stream().filter(way -> way != Way.OURS).map(way -> new SickTrial(fault, way)))
                .toList();
    }

    @Override
    public String toString() {
        return "%s, %s".formatted(fault.text(), way.text());
    }
}
