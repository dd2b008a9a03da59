package dev.redismaintenance.cluster.client;

import java.util.Optional;
import java.util.Set;

/**
 * What {@code INFO} says about the clients of a server. These counters tell whether a costly {@code CLIENT LIST} can find anything.
 *
 * @param connected includes the connection that asks
 * @param redirections changes whenever the server has turned a command away because it does not own the slot
 * @param traits those of its connections; they are listed only for a dry run
 * @param failure why they could not be listed
 */
public record ClientActivity(
        long connected,
        long shardChannels,
        long cachedScripts,
        long redirections,
        Set<ClientTrait> traits,
        Optional<String> failure) {
    public static final ClientActivity NONE = new ClientActivity(0, 0, 0, 0);
    /** A line of {@code CLIENT LIST} has up to 425 bytes (measured, Redis 8.8), so this many make an answer of 13 MB. */
    public static final int MOST_LISTED = 30_000;

    public ClientActivity {
        traits = Set.copyOf(traits);
    }

    public ClientActivity(long connected, long shardChannels, long cachedScripts, long redirections) {
        this(connected, shardChannels, cachedScripts, redirections, Set.of(), Optional.empty());
    }

    public ClientActivity listed(Set<ClientTrait> found, Optional<String> error) {
        return new ClientActivity(connected, shardChannels, cachedScripts, redirections, found, error);
    }

    public boolean hasOtherConnections() {
        return connected > 1;
    }
}
