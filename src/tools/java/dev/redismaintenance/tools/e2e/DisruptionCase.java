package dev.redismaintenance.tools.e2e;

import static dev.redismaintenance.tools.e2e.Requirement.NOTHING_LOST;
import static dev.redismaintenance.tools.e2e.Requirement.NO_FAILED_REQUEST;
import static dev.redismaintenance.tools.e2e.Requirement.NO_FAILOVER;
import static dev.redismaintenance.tools.e2e.Requirement.NO_MAINTENANCE;
import static dev.redismaintenance.tools.e2e.Requirement.NO_RESTART;
import static dev.redismaintenance.tools.e2e.Requirement.ROLES_AS_BEFORE;
import static dev.redismaintenance.tools.e2e.Variation.LAST_POD_PRIMARY;
import static dev.redismaintenance.tools.e2e.Variation.LITTLE_DATA;
import static dev.redismaintenance.tools.e2e.Variation.NO_PERSISTENCE;
import static dev.redismaintenance.tools.e2e.Variation.SHARD_ON_ONE_WORKER;
import static dev.redismaintenance.tools.e2e.Variation.SLOW_COPY;
import static dev.redismaintenance.tools.e2e.Variation.VALKEY_8;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The evictions, updates and deletions that {@code E2E_CASES} selects. {@code docs/reference/tools.md} describes each.
 */
@SuppressWarnings("ImmutableEnumChecker") // The steps have no state, and the set is never changed.
enum DisruptionCase {
    DEFAULTS(DisruptionSteps::drainUpdateAndDelete, NO_PERSISTENCE, LITTLE_DATA),
    ONE_WORKER(DisruptionSteps::drainOne),
    DRAINS(DisruptionSteps::drainInTurn),
    SHARED_WORKER(DisruptionSteps::drainOne, NO_PERSISTENCE, SHARD_ON_ONE_WORKER),
    NO_REPLICAS(DisruptionSteps::drainOne, NO_PERSISTENCE, Variation.NO_REPLICAS),
    COPYING_REPLICA(DisruptionSteps::drainWhileReplicaCopies, NO_PERSISTENCE, SLOW_COPY),
    RESTART(DisruptionSteps::restart, NO_PERSISTENCE, LITTLE_DATA),
    SLOW_RESTART(DisruptionSteps::restart, NO_PERSISTENCE, SLOW_COPY),
    LARGE_SHARDS(DisruptionSteps::restartLargeShards, NO_PERSISTENCE, Variation.LARGE_SHARDS),
    UPGRADE(DisruptionSteps::upgrade, VALKEY_8),
    BAD_UPDATE(DisruptionSteps::rollBackBadUpdate, LAST_POD_PRIMARY),
    EVICTION(DisruptionSteps::evictRepeatedly),
    DRY_RUN(DisruptionSteps::evictAsDryRun),
    CORDONS(DisruptionSteps::cordonTwo),
    ALL_CORDONED(DisruptionSteps::cordonAllAndDrain),
    OPERATOR_DRAINED(DisruptionSteps::drainBothOperatorPods, NO_PERSISTENCE),
    OPERATOR_FROZEN(DisruptionSteps::disruptWhileFrozen, NO_PERSISTENCE, LITTLE_DATA),
    OPERATOR_STOPPED(DisruptionSteps::drainWithoutOperator),
    SCALE_DOWN(DisruptionSteps::scaleDownAndUp, LAST_POD_PRIMARY),
    DELETION(DisruptionSteps::deletePrimary),
    HOOK_DRAIN(DisruptionSteps::drainOne),
    HOOK_DELETION(DisruptionSteps::deletePrimary, NO_PERSISTENCE),
    HOOK_OPERATOR_STOPPED(DisruptionSteps::drainWithoutOperator, NO_PERSISTENCE),
    EXPIRY(DisruptionSteps::evictOnce),
    NO_ROOM(DisruptionSteps::evictWithoutRoom, NO_PERSISTENCE, Variation.NO_REPLICAS),
    NAMESPACE_DELETED(DisruptionSteps::deleteOperatorNamespace),
    UNINSTALL(DisruptionSteps::uninstall);

    private final Consumer<DisruptionSteps> steps;
    private final Set<Variation> variations;

    DisruptionCase(Consumer<DisruptionSteps> steps, Variation... variations) {
        this.steps = steps;
        this.variations = Set.of(variations);
    }

    void run(DisruptionSteps on) {
        steps.accept(on);
    }

    Set<Variation> variations() {
        return variations;
    }

    /**
     * Returns whether the end-to-end test {@code E2E_STORIES=webhook} runs this case. Large shards need too much time
     * and memory for it, so only the benchmark runs them.
     */
    boolean tested() {
        return this != LARGE_SHARDS;
    }

    /** Whether the benchmark measures this case with the protection. */
    boolean compares(Protection protection) {
        return this != LARGE_SHARDS || protection == Protection.TUNED_HOOK || protection == Protection.WEBHOOK;
    }

    /** Whether the benchmark has this case. */
    boolean compared() {
        return benchmark().isPresent();
    }

    /** Returns the description of this case in the benchmark's overview, if the benchmark has it. */
    Optional<String> benchmark() {
        return switch (this) {
            case ONE_WORKER -> Optional.of("a drain, with a replica in sync on another worker");
            case DRAINS -> Optional.of("three workers are drained in turn");
            case SHARED_WORKER -> Optional.of("a drain of both copies of a shard");
            case NO_REPLICAS -> Optional.of("a drain of a shard without a replica");
            case COPYING_REPLICA -> Optional.of("a drain while the replica is still copying");
            case RESTART -> Optional.of("a rolling restart");
            case SLOW_RESTART -> Optional.of("a rolling restart with slow copies");
            case LARGE_SHARDS -> Optional.of("a rolling restart with shards of 1 GB");
            case DELETION -> Optional.of("a deletion of a primary");
            default -> Optional.empty();
        };
    }

    Protection protection() {
        return Set.of(HOOK_DRAIN, HOOK_DELETION, HOOK_OPERATOR_STOPPED).contains(this)
                ? Protection.HOOK_AND_WEBHOOK
                : Protection.WEBHOOK;
    }

    /**
     * Returns the Helm values for the operator. Some cases wait until the operator gives up on an eviction that nobody
     * retries, so they shorten that wait to 30 seconds. Others need pods at rest to fail open.
     */
    String chartValues() {
        return switch (this) {
            case EXPIRY, NO_ROOM -> "automatic: { webhook: { requestSeconds: 30 } }\n";
            case OPERATOR_STOPPED, HOOK_OPERATOR_STOPPED -> "automatic: { webhook: { failClosed: Held } }\n";
            default -> Installation.DEFAULTS;
        };
    }

    List<Requirement> requirements() {
        return switch (this) {
            case DEFAULTS,
                    OPERATOR_FROZEN,
                    ONE_WORKER,
                    DRAINS,
                    SHARED_WORKER,
                    NO_REPLICAS,
                    COPYING_REPLICA,
                    RESTART,
                    SLOW_RESTART,
                    LARGE_SHARDS,
                    UPGRADE,
                    BAD_UPDATE,
                    EVICTION,
                    ALL_CORDONED,
                    OPERATOR_DRAINED,
                    DELETION,
                    SCALE_DOWN,
                    HOOK_DELETION,
                    HOOK_DRAIN -> List.of(NOTHING_LOST, NO_FAILED_REQUEST, ROLES_AS_BEFORE);
            case EXPIRY, NO_ROOM -> List.of(NOTHING_LOST, NO_FAILED_REQUEST, ROLES_AS_BEFORE, NO_RESTART);
            case DRY_RUN, CORDONS ->
                List.of(NOTHING_LOST, NO_FAILED_REQUEST, ROLES_AS_BEFORE, NO_RESTART, NO_MAINTENANCE, NO_FAILOVER);
            case HOOK_OPERATOR_STOPPED -> List.of(NOTHING_LOST, NO_FAILED_REQUEST, NO_MAINTENANCE);
            case OPERATOR_STOPPED, NAMESPACE_DELETED, UNINSTALL -> List.of(NO_MAINTENANCE);
        };
    }

    /** Returns the name in {@code E2E_CASES}. */
    String text() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
