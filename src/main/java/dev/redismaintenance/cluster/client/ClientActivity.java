package dev.redismaintenance.cluster.client;

import java.util.Optional;
import java.util.Set;

/**
 * Holds what {@code INFO} says about the clients of a Redis server. From these cheap counters, the operator decides
 * whether the costly {@code CLIENT LIST} is worth sending.
 *
 * @param connected the number of client connections, including the operator's own connection
 * @param redirections a counter that changes whenever the server rejects a command because it does not own the slot
 * @param usedMsetex whether the server's statistics show {@code MSETEX}. The operator reads them only on versions
 *     that mishandle that command
 * @param traits the client behaviours that a maintenance would disturb, such as blocking commands. The operator
 *     collects them only in a dry run
 * @param failure why the operator could not list the connections
 */
public record ClientActivity(
        long connected,
        long shardChannels,
        long cachedScripts,
        long redirections,
        boolean usedMsetex,
        Set<ClientTrait> traits,
        Optional<String> failure) {
    public static final ClientActivity NONE = new ClientActivity(0, 0, 0, 0);
    /**
     * The operator lists at most this many connections. A line of {@code CLIENT LIST} has up to 425 bytes (measured,
     * Redis 8.8), so the answer can reach 13 MB.
     */
    public static final int MOST_LISTED = 30_000;

    public ClientActivity {
        traits = Set.copyOf(traits);
    }

    public ClientActivity(long connected, long shardChannels, long cachedScripts, long redirections) {
        this(connected, shardChannels, cachedScripts, redirections, false, Set.of(), Optional.empty());
    }

    public ClientActivity listed(Set<ClientTrait> found, Optional<String> error) {
        return new ClientActivity(connected, shardChannels, cachedScripts, redirections, usedMsetex, found, error);
    }

    public ClientActivity withMsetex(boolean used) {
        return new ClientActivity(connected, shardChannels, cachedScripts, redirections, used, traits, failure);
    }

    public boolean hasOtherConnections() {
        return connected > 1;
    }
}
