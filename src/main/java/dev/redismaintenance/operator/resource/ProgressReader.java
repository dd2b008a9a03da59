package dev.redismaintenance.operator.resource;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.operator.resource.ProgressRecord.Fact;
import dev.redismaintenance.plan.MaintenanceStage;
import java.util.Optional;

/** Reads the {@link ProgressRecord} of a NodeMaintenance, and relates it to the present spec. */
public final class ProgressReader {

    private ProgressReader() {}

    /**
     * Returns the record from the annotation, unless an earlier version of the operator has continued the maintenance
     * since the record was written.
     */
    public static Optional<ProgressRecord> stored(NodeMaintenance m) {
        return ProgressAnnotation.read(m)
                .filter(stored -> !LegacyStatusReader.supersedes(m, stored))
                .map(ProgressAnnotation.Stored::progress);
    }

    public static ProgressRecord record(NodeMaintenance m) {
        return stored(m).or(() -> LegacyStatusReader.progress(m)).orElse(ProgressRecord.NONE);
    }

    public static boolean is(NodeMaintenance m, Fact fact) {
        return record(m).is(fact);
    }

    /**
     * Returns the recorded stage if it applies to the current spec. Otherwise returns the stage with which that spec
     * starts, which is {@code ENTERING} or {@code RETURNING}.
     */
    public static MaintenanceStage of(NodeMaintenance m) {
        ProgressRecord progress = record(m);
        MaintenanceStage unknown = MaintenanceIntent.wants(m) ? MaintenanceStage.ENTERING : MaintenanceStage.RETURNING;
        boolean planned = progress.stage() == MaintenanceStage.PLANNING || progress.stage() == MaintenanceStage.PLANNED;
        boolean answered =
                Long.valueOf(progress.generation()).equals(m.getMetadata().getGeneration());
        return answered && (planned || progress.stage().returns() != MaintenanceIntent.wants(m))
                ? progress.stage()
                : unknown;
    }
}
