package dev.redismaintenance.cluster.client;

import java.time.Duration;

/**
 * One line of {@code CLIENT LIST}. The client chooses {@code name}, {@code library} and {@code version}; each may be
 * empty.
 *
 * @param id the ID of the connection. The server never uses an ID twice while the server runs
 * @param idle whole seconds since the last command, so the true time can be almost one second longer
 * @param command the last command, in lower case and without its subcommand
 * @param channels the subscribed channels and patterns, without shard channels
 */
public record ClientConnection(
        long id,
        String host,
        String name,
        String library,
        String version,
        Duration idle,
        String flags,
        String command,
        int channels,
        int shardChannels) {
    /** Returns whether the client has sent {@code READONLY}, after which a replica answers its reads. */
    public boolean readsFromReplicas() {
        return flags.contains("r");
    }

    public boolean isBlocked() {
        return flags.contains("b");
    }

    /** Only the start of the name is compared, because Spring Data Redis appends its own name to the name "Lettuce". */
    public boolean isLettuce() {
        return library.startsWith("Lettuce");
    }
}
