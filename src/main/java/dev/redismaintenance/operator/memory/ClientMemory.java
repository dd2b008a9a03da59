package dev.redismaintenance.operator.memory;

import dev.redismaintenance.cluster.client.ClientPod;
import dev.redismaintenance.plan.client.StaleClientSearch;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * What the operator remembers about the Redis clients that one maintenance affects. After a restart, the operator lists
 * the clients again.
 */
public final class ClientMemory {
    private final Map<String, Optional<ClientPod>> pods = new HashMap<>();
    private Optional<StaleClientSearch> search = Optional.empty();
    private Instant nextSubscriberList = Instant.MIN;

    public Optional<StaleClientSearch> search() {
        return search;
    }

    public void setSearch(Optional<StaleClientSearch> other) {
        search = other;
    }

    /** Returns the cache of the client pods that messages name, by IP address. The caller may modify the map. */
    public Map<String, Optional<ClientPod>> pods() {
        return pods;
    }

    public boolean maySubscribersBeListed(Instant now) {
        return !now.isBefore(nextSubscriberList);
    }

    public void listSubscribersAgainAt(Instant time) {
        nextSubscriberList = time;
    }
}
