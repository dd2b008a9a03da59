package dev.redismaintenance.operator.memory;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.operator.underway.ForeignFailovers;
import dev.redismaintenance.operator.underway.LeftSlots;
import dev.redismaintenance.operator.underway.NamespaceLease;
import dev.redismaintenance.operator.underway.OthersAtWork;
import dev.redismaintenance.operator.underway.PendingFailovers;
import dev.redismaintenance.operator.underway.SlotWorkers;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * What a process remembers about one namespace and its resources.
 *
 * @param lock lets one reconciliation run at a time, and guards the parts that only reconciliations use
 * @param resources by name
 */
public record NamespaceMemory(
        String name,
        ReentrantLock lock,
        NamespaceLease lease,
        SlotWorkers workers,
        PendingFailovers failovers,
        ForeignFailovers foreignFailovers,
        OthersAtWork othersAtWork,
        LeftSlots leftSlots,
        CrashedServers crashedServers,
        ListedClients listedClients,
        DrainMemory drains,
        Map<String, ResourceMemory> resources) {

    /** @param failoverResults see {@link PendingFailovers} */
    public static NamespaceMemory empty(
            String name, NamespaceLease lease, SlotWorkers workers, Consumer<Boolean> failoverResults) {
        // the lock is fair, because a silent server makes a reconciliation take seconds while other resources wait
        ReentrantLock lock = new ReentrantLock(true);
        ForeignFailovers foreign = new ForeignFailovers();
        return new NamespaceMemory(
                name,
                lock,
                lease,
                workers,
                new PendingFailovers(foreign, failoverResults),
                foreign,
                new OthersAtWork(lease::holds),
                new LeftSlots(),
                new CrashedServers(),
                new ListedClients(),
                new DrainMemory(),
                new ConcurrentHashMap<>());
    }

    /** Returns the memory of this resource. A new resource of an old name starts with none. */
    public ResourceMemory of(NodeMaintenance resource) {
        String uid = resource.getMetadata().getUid();
        return resources.compute(
                resource.getMetadata().getName(),
                (key, known) -> known != null && known.uid().equals(uid) ? known : new ResourceMemory(resource));
    }

    public Optional<ResourceMemory> find(String resource) {
        return Optional.ofNullable(resources.get(resource));
    }

    /** Forgets these resources, their claims on the Lease, and the work on slots that no other one needs. Any thread may call this. */
    public void forget(Predicate<String> gone) {
        resources.keySet().removeIf(gone);
        lease.keep(resources.keySet());
        workers.keep(resources.values().stream().flatMap(r -> r.pods().stream()).collect(Collectors.toSet()));
    }

    boolean isUnused() {
        return resources.isEmpty() && workers.busy().isEmpty() && !lock.isLocked();
    }
}
