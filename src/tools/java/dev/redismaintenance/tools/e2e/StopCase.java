package dev.redismaintenance.tools.e2e;

import java.util.Locale;
import java.util.Set;
import java.util.function.Function;

/** The planned stops that {@code E2E_STOP_CASES} selects. {@code docs/benchmarks/stops.md} describes each. */
@SuppressWarnings("ImmutableEnumChecker") // The steps have no state.
enum StopCase {
    DELETION(StopSteps::deletePrimary),
    REPLICA(StopSteps::deleteReplica),
    RESIZE(StopSteps::resizePrimary),
    SCALE_DOWN(StopSteps::scaleDownAfterDrain),
    ANNOTATION_REMOVED(StopSteps::updateWithoutAnnotation),
    ANNOTATION_GONE(StopSteps::updateLongAfterAnnotation),
    EVICTION(StopSteps::evictOnce),
    DRY_RUN(StopSteps::drainAsDryRun),
    DELETING_DRAIN(StopSteps::drainWithoutEvictions),
    PREEMPTION(StopSteps::preemptPrimary),
    TAINT(StopSteps::taintWorker),
    FROZEN(StopSteps::deleteWhileFrozen),
    OTHER_PODS(StopSteps::deleteOtherPods),
    LAST_COPY(StopSteps::scaleShardAway),
    ALL_PODS(StopSteps::deleteAllPods),
    ALL_AT_ONCE(StopSteps::deleteAllPodsAtOnce),
    ALL_PODS_SAVED(StopSteps::deleteAllPods),
    NAMESPACE(StopSteps::deleteNamespace),
    LIMITED_CPU(StopSteps::evictRepeatedly);

    private final Function<StopSteps, StopSteps.Outcome> steps;

    StopCase(Function<StopSteps, StopSteps.Outcome> steps) {
        this.steps = steps;
    }

    StopSteps.Outcome run(StopSteps on) {
        return steps.apply(on);
    }

    /** Whether the case destroys the cluster. The test does not check what the client has noticed in such a case. */
    boolean endsCluster() {
        return Set.of(LAST_COPY, NAMESPACE).contains(this);
    }

    /** Whether one run is enough, because the case shows only that something works. */
    boolean once() {
        return Set.of(ANNOTATION_GONE, DELETING_DRAIN, PREEMPTION, TAINT, LAST_COPY)
                .contains(this);
    }

    Set<Variation> variations() {
        return this == ALL_PODS_SAVED ? Set.of() : Set.of(Variation.NO_PERSISTENCE, Variation.RESTARTING_RESIZE);
    }

    String chartValues() {
        return this == LIMITED_CPU ? "resources: { limits: { cpu: 200m } }\n" : Installation.DEFAULTS;
    }

    /** Returns the name in {@code E2E_STOP_CASES}. */
    String text() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
