package dev.redismaintenance.operator.memory;

import dev.redismaintenance.cluster.client.ClientTrait;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** Keeps what a dry run has found among the connections of a server, so that a dry run that stays lists them only once a minute. */
public final class ListedClients {
    private static final Duration KEPT = Duration.ofMinutes(1);

    private final Map<Key, Listing> listings = new ConcurrentHashMap<>();

    /** A new dry run, or a changed one, gets a new list. */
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
