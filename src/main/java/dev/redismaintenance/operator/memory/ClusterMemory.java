package dev.redismaintenance.operator.memory;

import dev.redismaintenance.operator.underway.ForeignFailovers;
import dev.redismaintenance.operator.underway.LeftSlots;
import dev.redismaintenance.operator.underway.OthersAtWork;
import dev.redismaintenance.operator.underway.PendingFailovers;
import dev.redismaintenance.plan.ClusterId;
import dev.redismaintenance.plan.Remembered;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * What a process remembers about one cluster, and the lock under which one maintenance at a time observes and changes it. The maintenance
 * of a worker observes without the lock, so each part is safe for any thread. No thread ever waits for the lock.
 */
public final class ClusterMemory {
    /** A failover takes about 50 ms (measured). Others would see only that the servers disagree, so its maintenance goes on alone. */
    private static final Duration FAILOVER = Duration.ofSeconds(1);

    /**
     * A worker's maintenance observes before it asks for the lock, so the pods' maintenances would always be quicker. After this time, the
     * lock is reserved for it, and the reservation lasts as long.
     */
    private static final Duration PATIENCE = Duration.ofSeconds(1);

    private final ClusterId id;
    private final ForeignFailovers foreignFailovers = new ForeignFailovers();
    private final PendingFailovers failovers;
    private final OthersAtWork othersAtWork;
    private final LeftSlots leftSlots = new LeftSlots();
    private final CrashedServers crashedServers = new CrashedServers();
    private final Absences absences = new Absences();
    private final SharedAnswers answers = new SharedAnswers();
    private final Set<String> waiting = new LinkedHashSet<>();
    private final Map<String, Instant> firstRefused = new HashMap<>();
    private Optional<Reservation> reservation = Optional.empty();
    private boolean locked;

    private record Reservation(String maintenance, Instant until) {}

    ClusterMemory(ClusterId id, BooleanSupplier holdsLease, Consumer<Boolean> failoverResults) {
        this.id = id;
        this.failovers = new PendingFailovers(foreignFailovers, failoverResults);
        this.othersAtWork = new OthersAtWork(holdsLease);
    }

    /** Takes the lock, or puts the maintenance into the queue for it. */
    public synchronized boolean tryLock(String maintenance, Instant now) {
        Optional<String> entitled = failingOver(now)
                .or(() -> reservation.filter(r -> now.isBefore(r.until())).map(Reservation::maintenance));
        if (locked || entitled.filter(other -> !other.equals(maintenance)).isPresent()) {
            waiting.add(maintenance);
            return false;
        }
        waiting.remove(maintenance);
        firstRefused.remove(maintenance);
        reservation = Optional.empty();
        locked = true;
        return true;
    }

    /** Does the same for the maintenance of a worker, which gets a reservation if it has to wait long. */
    public synchronized boolean tryLockForWorker(String maintenance, Instant now) {
        firstRefused.putIfAbsent(maintenance, now);
        return tryLock(maintenance, now);
    }

    /** Releases the lock, and returns the maintenance that has waited longest for it. */
    public synchronized Optional<String> unlock(Instant now) {
        locked = false;
        Optional<String> next =
                waiting.stream().findFirst().filter(name -> failingOver(now).isEmpty());
        next.ifPresent(waiting::remove);
        reservation = next.filter(name ->
                        !now.isBefore(firstRefused.getOrDefault(name, now).plus(PATIENCE)))
                .map(name -> new Reservation(name, now.plus(PATIENCE)));
        return next;
    }

    synchronized boolean isLocked() {
        return locked;
    }

    synchronized void keepWaiting(Set<String> maintenances) {
        waiting.retainAll(maintenances);
        firstRefused.keySet().retainAll(maintenances);
    }

    private Optional<String> failingOver(Instant now) {
        return failovers
                .pending()
                .filter(f -> f.handover().isPresent() && now.isBefore(f.asked().plus(FAILOVER)))
                .map(Remembered.Failover::maintenance);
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

    public SharedAnswers answers() {
        return answers;
    }

    public Absences absences() {
        return absences;
    }
}
