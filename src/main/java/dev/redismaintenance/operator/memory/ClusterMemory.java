package dev.redismaintenance.operator.memory;

import dev.redismaintenance.operator.underway.ForeignFailovers;
import dev.redismaintenance.operator.underway.LeftSlots;
import dev.redismaintenance.operator.underway.OthersAtWork;
import dev.redismaintenance.operator.underway.PendingFailovers;
import dev.redismaintenance.plan.ClusterId;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** What a process remembers about one cluster. The maintenance of a worker observes beside its pass, so each part is thread-safe. */
public final class ClusterMemory {
    private final ClusterId id;
    private final ForeignFailovers foreignFailovers = new ForeignFailovers();
    private final PendingFailovers failovers;
    private final OthersAtWork othersAtWork;
    private final LeftSlots leftSlots = new LeftSlots();
    private final CrashedServers crashedServers = new CrashedServers();
    private final Absences absences = new Absences();

    ClusterMemory(ClusterId id, BooleanSupplier holdsLease, Consumer<Boolean> failoverResults) {
        this.id = id;
        this.failovers = new PendingFailovers(foreignFailovers, failoverResults);
        this.othersAtWork = new OthersAtWork(holdsLease);
    }

    public ClusterId id() {
        return id;
    }

    public PendingFailovers failovers() {
        return failovers;
    }

    public ForeignFailovers foreignFailovers() {
        return foreignFailovers;
    }

    public OthersAtWork othersAtWork() {
        return othersAtWork;
    }

    public LeftSlots leftSlots() {
        return leftSlots;
    }

    public CrashedServers crashedServers() {
        return crashedServers;
    }

    public Absences absences() {
        return absences;
    }
}
