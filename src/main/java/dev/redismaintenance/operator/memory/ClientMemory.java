package dev.redismaintenance.operator.memory;

import dev.redismaintenance.cluster.client.ClientPod;
import dev.redismaintenance.plan.client.StaleClientSearch;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** What a process remembers about the clients of one maintenance. A new process lists them again. */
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

    /** Returns the pods of the named clients by their address, which the caller may change. */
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
