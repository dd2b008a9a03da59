package dev.redismaintenance.operator.memory;

import dev.redismaintenance.cluster.client.ClientTrait;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Caches what a dry run has found in the client list of a server. A dry run is reconciled for as long as it exists, and
 * this cache limits it to one listing per server and minute.
 */
public final class ClientListCache {
    private static final Duration KEPT = Duration.ofMinutes(1);

    private final Map<Key, Listing> listings = new ConcurrentHashMap<>();

    /** The key includes the UID and the generation, so that a new or changed dry run lists the clients again. */
    public record Key(String resourceUid, Long generation, String runId) {}

    /** @param failure why the server did not list its connections */
    public record Listing(Set<ClientTrait> traits, Optional<String> failure, Instant at) {}

    public Listing of(Key key, Instant now, Supplier<Listing> list) {
        listings.values().removeIf(listing -> !listing.at().plus(KEPT).isAfter(now));
        Listing listing = Optional.ofNullable(listings.get(key)).orElseGet(list);
        listings.put(key, listing);
        return listing;
    }
}
