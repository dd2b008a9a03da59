package dev.redismaintenance.tools.e2e;

import java.util.List;

/** One combination of a pod layout and a way to service every worker. */
record RollingTrial(PodLayout layout, Way way) {

    /** Returns each layout with each way, first with the operator and then without. */
    static List<RollingTrial> all(Options options) {
        return options.layouts().stream()
                .flatMap(layout -> options.ways().stream().map(way -> new RollingTrial(layout, way)))
                .toList();
    }

    @Override
    public String toString() {
        return "%s, every machine by %s".formatted(layout.text(), way.text());
    }
}
