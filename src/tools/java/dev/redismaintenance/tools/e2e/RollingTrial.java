package dev.redismaintenance.tools.e2e;

import java.util.List;

/** All machines of a cluster in one layout, serviced in one way. */
record RollingTrial(PodLayout layout, Way way) {

    /** Each layout first with us and then without. */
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
