package dev.redismaintenance.tools.e2e;

import java.util.Locale;
import java.util.function.Consumer;

/**
 * The situations that {@code E2E_RESTRAINT_CASES} selects, in which the operator must not do more than is needed.
 * {@code docs/reference/tools.md} describes each.
 */
@SuppressWarnings("ImmutableEnumChecker") // The steps have no state.
enum RestraintCase {
    OPERATOR_DOWN(run -> new MigrationSteps(run).operatorDown()),
    SECOND_DRAIN(run -> new MigrationSteps(run).secondDrain()),
    DEAD_REPLICA(run -> new MigrationSteps(run).deadReplica()),
    SPOT_NOTICE(run -> new MigrationSteps(run).spotNotice()),
    SPOT_NOTICE_IN_DRAIN(run -> new MigrationSteps(run).spotNoticeInDrain()),
    TWO_DATABASES(run -> new ServerFaultSteps(run).twoDatabases()),
    MSETEX(run -> new ServerFaultSteps(run).msetex()),
    TRIMMED_STREAM(run -> new ServerFaultSteps(run).trimmedStream()),
    REBALANCE(run -> new OwnerSteps(run).rebalance()),
    REMOVED_REPLICA(run -> new OwnerSteps(run).removedReplica()),
    HOST_PATH(run -> new OwnerSteps(run).hostPath()),
    PROXY(run -> new OwnerSteps(run).proxy()),
    RESTORED_BACKUP(run -> new OwnerSteps(run).restoredBackup()),
    EMPTY_REPLICA(run -> new CauseSteps(run).emptyReplica()),
    TLS_ROLLBACK(run -> new CauseSteps(run).tlsRollback()),
    NEVER_STARTED(run -> new CauseSteps(run).neverStarted()),
    ONLY_POD(run -> new CauseSteps(run).onlyPod()),
    FAILED_BUDGET(run -> new CauseSteps(run).failedBudget()),
    FAILED_NEW_BUDGET(run -> new CauseSteps(run).failedNewBudget()),
    NO_MASTERAUTH(run -> new CauseSteps(run).noMasterauth()),
    BOTH_COPIES(run -> new DeletionSteps(run).bothCopies()),
    COPYING_REPLICA(run -> new DeletionSteps(run).copyingReplica()),
    REPLACED_DISK(run -> new DeletionSteps(run).replacedDisk()),
    REPLACED_PRIMARY(run -> new DeletionSteps(run).replacedPrimary()),
    UNSAVED_LAST_COPY(run -> new DeletionSteps(run).unsavedLastCopy()),
    SAVED_LAST_COPIES(run -> new DeletionSteps(run).savedLastCopies()),
    HANGING_SERVER(run -> new DeletionSteps(run).hangingLastCopy()),
    PREEMPTED_COPY(run -> new DeletionSteps(run).preemptedLastCopy()),
    HELD_LEASE(run -> new DeletionSteps(run).heldLease()),
    NEW_IMAGE(run -> new DeletionSteps(run).newImage()),
    DEFERRED_RESIZE(run -> new DeletionSteps(run).deferredResize()),
    SLOTS_ON_VOLUME(run -> new ScaleDownSteps(run).slotsOnVolume()),
    MISSING_SECRET(run -> new ScaleDownSteps(run).missingSecret()),
    SHRINKING_UPDATE(run -> new ScaleDownSteps(run).scaleDownWithUpdate()),
    SCALE_TO_ZERO(run -> new ScaleDownSteps(run).scaleToZero()),
    DELETED_SET(run -> new ScaleDownSteps(run).deletedStatefulSet()),
    HELM_UNINSTALL(run -> new ScaleDownSteps(run).uninstalledRelease()),
    UNJOINED_POD(run -> new RequestSteps(run).unjoinedPod()),
    SILENT_PRIMARY(run -> new RequestSteps(run).silentPrimary()),
    READINESS_PROBE(run -> new RequestSteps(run).readinessProbe());

    private final Consumer<RestraintRun> steps;

    RestraintCase(Consumer<RestraintRun> steps) {
        this.steps = steps;
    }

    void run(RestraintRun run) {
        steps.accept(run);
    }

    /** Returns the name in {@code E2E_RESTRAINT_CASES}, which is also the name of the case's cluster. */
    String text() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
