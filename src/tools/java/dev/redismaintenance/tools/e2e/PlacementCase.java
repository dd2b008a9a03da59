package dev.redismaintenance.tools.e2e;

import java.time.Duration;

/** The cases that {@code E2E_PLACEMENT_CASES} selects. */
enum PlacementCase {
    NODE_POOL("four clusters; a node pool is replaced", ScaleLayout.FOUR_CLUSTERS, 120),
    FAILED_PRIMARY("a primary fails and returns", ScaleLayout.SAMPLE, 120),
    WORST("30 pods in three zones, each shard in one", ScaleLayout.LARGE, 900),
    LARGE_SHARDS("shards of 1 GB; a kill during one swap, a drain during another", ScaleLayout.SAMPLE, 900);

    private final String text;
    private final ScaleLayout layout;
    private final int seconds;

    PlacementCase(String text, ScaleLayout layout, int seconds) {
        this.text = text;
        this.layout = layout;
        this.seconds = seconds;
    }

    String text() {
        return text;
    }

    ScaleLayout layout() {
        return layout;
    }

    /**
     * Returns how long the operator has, after the case's last disruption, to make every cluster able to survive the
     * loss of any one worker.
     */
    Duration limit() {
        return Duration.ofSeconds(seconds);
    }
}
