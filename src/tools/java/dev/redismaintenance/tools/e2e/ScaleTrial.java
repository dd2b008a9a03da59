package dev.redismaintenance.tools.e2e;

import java.util.ArrayList;
import java.util.List;

/**
 * One drain or rolling restart that {@code E2E_STORIES=scale} times. Trials on the same servers run in this order.
 * Those with the preStop hook come last, because the hook does not restore the roles for a later trial.
 */
@SuppressWarnings("ImmutableEnumChecker") // The lists are immutable.
enum ScaleTrial {
    WARM_UP("6 pods, warm-up", ScaleLayout.SAMPLE, Protection.WEBHOOK, 0),
    SAMPLE_DRAIN("6 pods, drain", ScaleLayout.SAMPLE, Protection.WEBHOOK, 0),
    SAMPLE_RESTART("6 pods, restart", ScaleLayout.SAMPLE, Protection.WEBHOOK),
    SAMPLE_HOOK("6 pods, drain", ScaleLayout.SAMPLE, Protection.HOOK, 0),
    FIVE_DRAIN("five clusters, drain", ScaleLayout.FIVE_CLUSTERS, Protection.WEBHOOK, 0),
    FIVE_RESTART("five clusters, restart", ScaleLayout.FIVE_CLUSTERS, Protection.WEBHOOK),
    FIVE_HOOK("five clusters, drain", ScaleLayout.FIVE_CLUSTERS, Protection.HOOK, 0),
    LARGE_DRAIN("30 pods, drain", ScaleLayout.LARGE, Protection.WEBHOOK, 0),
    LARGE_RESTART("30 pods, restart", ScaleLayout.LARGE, Protection.WEBHOOK),
    LARGE_HOOK("30 pods, drain", ScaleLayout.LARGE, Protection.HOOK, 0),
    ONE_WORKER("one of six workers", ScaleLayout.SIX_WORKERS, Protection.WEBHOOK, 0),
    // The replicas of the primaries on worker n run on worker n + 1. So workers 0 and 1 share a shard, and workers 0
    // and 3 do not.
    TWO_WORKERS("two workers without a common shard", ScaleLayout.SIX_WORKERS, Protection.WEBHOOK, 0, 3),
    COMMON_SHARD("two workers with a common shard", ScaleLayout.SIX_WORKERS, Protection.WEBHOOK, 0, 1),
    TWO_WORKERS_HOOK("two workers without a common shard", ScaleLayout.SIX_WORKERS, Protection.HOOK, 0, 3);

    private final String text;
    private final ScaleLayout layout;
    private final Protection protection;
    private final List<Integer> drained;

    /**
     * @param drained the indexes of the workers that are drained at once; none for a rolling restart of all clusters
     */
    ScaleTrial(String text, ScaleLayout layout, Protection protection, Integer... drained) {
        this.text = text;
        this.layout = layout;
        this.protection = protection;
        this.drained = List.of(drained);
    }

    /**
     * Returns the order in which the trials run: one warm-up, and then all rounds for one set of servers before the
     * next set. The operator and the preStop hook thus alternate, and extra workers are needed only at the end.
     */
    static List<ScaleTrial> schedule(List<ScaleTrial> trials, int rounds) {
        List<ScaleTrial> order =
                new ArrayList<>(trials.stream().filter(WARM_UP::equals).limit(1).toList());
        for (ScaleLayout layout : ScaleLayout.values()) {
            List<ScaleTrial> round = trials.stream()
                    .filter(trial -> trial != WARM_UP && trial.layout == layout)
                    .distinct()
                    .sorted()
                    .toList();
            for (int number = 0; number < rounds; number++) {
                order.addAll(round);
            }
        }
        return order;
    }

    /** Returns the trial for comparison: a drain of the same servers with a preStop hook instead of the operator. */
    ScaleTrial hook() {
        return switch (layout) {
            case SAMPLE -> SAMPLE_HOOK;
            case FOUR_CLUSTERS -> throw new IllegalStateException("no trial has the layout " + layout);
            case FIVE_CLUSTERS -> FIVE_HOOK;
            case LARGE -> LARGE_HOOK;
            case SIX_WORKERS -> TWO_WORKERS_HOOK;
        };
    }

    List<String> drainedOf(List<String> workers) {
        return drained.stream().map(workers::get).toList();
    }

    boolean restarts() {
        return drained.isEmpty();
    }

    String text() {
        return text;
    }

    ScaleLayout layout() {
        return layout;
    }

    Protection protection() {
        return protection;
    }
}
