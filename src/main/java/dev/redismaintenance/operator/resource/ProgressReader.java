package dev.redismaintenance.operator.resource;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.operator.resource.ProgressRecord.Fact;
import dev.redismaintenance.operator.resource.ProgressRecord.Text;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Stage;
import java.util.Optional;
import java.util.Set;

/** Reads the {@link ProgressRecord} of a NodeMaintenance, and relates it to the present spec. */
public final class ProgressReader {

    /** The reasons of refusals that depend on the counted contents of slots. */
    private static final Set<Reason> REFUSALS_FROM_COUNTS =
            Set.of(Reason.InsufficientCapacity, Reason.KeyTooBig, Reason.LibrariesMissing);

    private ProgressReader() {}

    /** Returns the record as this version has stored it. */
    public static Optional<ProgressRecord> stored(NodeMaintenance m) {
        return ProgressText.read(m)
                .filter(stored -> !EarlierStatus.supersedes(m, stored))
                .map(ProgressText.Stored::progress);
    }

    public static ProgressRecord record(NodeMaintenance m) {
        return stored(m).or(() -> EarlierStatus.progress(m)).orElse(ProgressRecord.NONE);
    }

    public static boolean is(NodeMaintenance m, Fact fact) {
        return record(m).is(fact);
    }

    /** Returns the stage for the present spec. */
    public static Stage of(NodeMaintenance m) {
        ProgressRecord progress = record(m);
        Stage unknown = Intent.wants(m) ? Stage.ENTERING : Stage.RETURNING;
        boolean planned = progress.stage() == Stage.PLANNING || progress.stage() == Stage.PLANNED;
        return answers(progress, m) && (planned || progress.stage().returns() != Intent.wants(m))
                ? progress.stage()
                : unknown;
    }

    private static boolean answers(ProgressRecord progress, NodeMaintenance m) {
        return Long.valueOf(progress.generation()).equals(m.getMetadata().getGeneration());
    }

    /** Returns whether an operator has worked on the resource. */
    public static boolean hasStarted(NodeMaintenance m) {
        return !record(m).equals(ProgressRecord.NONE);
    }

    /** Returns whether an operator has worked on the present spec. */
    public static boolean answered(NodeMaintenance m) {
        return answers(record(m), m);
    }

    /** Returns the name of the snapshot to restore from. */
    public static Optional<String> snapshot(NodeMaintenance m) {
        return record(m).get(Text.SNAPSHOT);
    }

    public static boolean hasBegun(NodeMaintenance m) {
        return snapshot(m).isPresent();
    }

    /** Returns whether other maintenances must respect this one: it is not given up, and a dry run counts only if it had begun. */
    public static boolean holds(NodeMaintenance m) {
        return Intent.wants(m) && (!m.getSpec().isDryRun() || hasBegun(m)) && !givenUp(m);
    }

    /** Returns whether the present spec was refused for good. Nothing is done until someone changes it. */
    public static boolean givenUp(NodeMaintenance m) {
        return m.getSpec().isGiveUpWhenRefused() && of(m) == Stage.GIVEN_UP;
    }

    /** Returns whether the present spec is stalled for this reason. */
    public static boolean stalledBy(NodeMaintenance m, Reason reason) {
        ProgressRecord progress = record(m);
        return answers(progress, m) && progress.stalledBy().equals(Optional.of(reason));
    }

    /** Returns whether the present spec has the result of a dry run, or a refusal that depends on the counted contents of slots. */
    public static boolean restsOnCount(NodeMaintenance m) {
        return of(m) == Stage.PLANNED
                || (of(m).stalled()
                        && record(m)
                                .stalledBy()
                                .filter(r -> Intent.dryRun(m) || REFUSALS_FROM_COUNTS.contains(r))
                                .isPresent());
    }
}
