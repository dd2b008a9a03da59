package dev.redismaintenance.operator.memory;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Holds everything that the operator process remembers, by namespace. The class is thread-safe. */
public final class OperatorMemory {
    /**
     * The memory of a namespace is kept this long after its last use, because crashed servers and recent elections also
     * matter to the next maintenance.
     */
    private static final Duration KEPT = CrashedServers.REMEMBERED;

    private final Function<String, NamespaceMemory> factory;
    private final Clock clock;
    private final Map<String, Entry> namespaces = new HashMap<>();
    private boolean stopping;
    private volatile boolean checksDrains;

    private record Entry(NamespaceMemory memory, Instant lastUse) {}

    public OperatorMemory(Function<String, NamespaceMemory> factory, Clock clock) {
        this.factory = factory;
        this.clock = clock;
    }

    /** Returns the memory of a namespace, and creates it if necessary. */
    public synchronized NamespaceMemory of(String namespace) {
        Entry known = namespaces.get(namespace);
        NamespaceMemory memory = known == null ? factory.apply(namespace) : known.memory();
        namespaces.put(namespace, new Entry(memory, clock.instant()));
        if (stopping) {
            memory.lease().end();
        }
        return memory;
    }

    public synchronized List<NamespaceMemory> all() {
        return namespaces.values().stream().map(Entry::memory).toList();
    }

    /** Forgets the namespaces in which nothing has happened for a long time. */
    public synchronized void expire() {
        Instant limit = clock.instant().minus(KEPT);
        namespaces
                .values()
                .removeIf(e -> e.lastUse().isBefore(limit) && e.memory().isUnused());
        all().forEach(memory -> memory.clusters().expire(limit));
    }

    /** Records that this process runs the check for drains, which fills the {@link DrainMemory} of each namespace. */
    public void expectDrainChecks() {
        checksDrains = true;
    }

    public boolean checksDrains() {
        return checksDrains;
    }

    /** Prepares the shutdown: this operator pod no longer takes or renews the Leases that lock namespaces. */
    public synchronized void stopTakingLeases() {
        stopping = true;
        all().forEach(memory -> memory.lease().end());
    }
}
