package dev.redismaintenance.plan.client;

import dev.redismaintenance.cluster.client.ClientActivity;
import dev.redismaintenance.cluster.client.ClientConnection;
import dev.redismaintenance.cluster.node.NodeReport;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Finds stale clients: connections that keep sending data commands to a node that owns no slots.
 *
 * <p>Even a correct client is redirected once, when it next uses the node. A connection is therefore stale only if two
 * results of {@code CLIENT LIST}, at least a second apart, each show a new data command. The operator lists the
 * connections only if the server has redirected a command since the last check.
 *
 * @param since when this operator process first saw the server without slots
 * @param redirections the server's counter of redirected commands at the last check
 * @param sightings the latest data command of each connection, by the ID of the connection
 */
public record StaleClientSearch(
        String runId, Instant since, Instant checked, long redirections, Map<Long, Sighting> sightings) {
    /** A connection is still reported as using the wrong server for this long after its last misdirected command. */
    public static final Duration REMEMBERED = Duration.ofSeconds(10);
    /** The time that the operator needs to see two commands of a client that keeps using a server without slots. */
    public static final Duration CONFIRMATION = Duration.ofSeconds(3);

    private static final Duration IDLE_RESOLUTION = Duration.ofSeconds(1);
    private static final Duration WHILE_REDIRECTING = Duration.ofSeconds(5);
    private static final Duration WHILE_QUIET = Duration.ofSeconds(60);
    /**
     * The shortest pause between two checks, for each connection of the server. A server needs 2 to 5 microseconds to
     * list a connection (measured), so the checks take about a hundredth of its time.
     */
    private static final Duration PER_CONNECTION = Duration.ofNanos(300_000);
    /**
     * Commands that do not prove that an application still sends its requests to a server without slots. Probes,
     * exporters and slot migrations send these commands too, and a server can reject them for other reasons than a
     * redirection, such as a missing password.
     */
    private static final Set<String> NO_DATA = Set.of(
            "ping",
            "info",
            "role",
            "auth",
            "hello",
            "select",
            "client",
            "cluster",
            "config",
            "command",
            "acl",
            "slowlog",
            "commandlog",
            "latency",
            "memory",
            "module",
            "dbsize",
            "scan",
            "script",
            "function",
            "readonly",
            "readwrite",
            "monitor",
            "replconf",
            "restore-asking");

    /**
     * The latest data command that was seen on a connection.
     *
     * @param at the time at which the {@code CLIENT LIST} that showed the command had ended
     * @param repeated whether an earlier {@code CLIENT LIST} had shown an earlier data command on the same connection
     */
    public record Sighting(ClientConnection connection, Instant at, boolean repeated) {}

    public StaleClientSearch {
        sightings = Map.copyOf(sightings);
    }

    public static StaleClientSearch begin(NodeReport server, Instant now) {
        return new StaleClientSearch(
                server.runId(), now, now, server.profile().clients().redirections(), Map.of());
    }

    public boolean needsList(NodeReport server) {
        return server.profile().clients().redirections() != redirections;
    }

    /** Returns a copy that only notes the time of this check, for a check that did not run {@code CLIENT LIST}. */
    public StaleClientSearch unchanged(Instant now) {
        return new StaleClientSearch(runId, since, now, redirections, sightings);
    }

    /**
     * Returns a copy that includes the result of a {@code CLIENT LIST}, which ran between {@code from} and {@code to}.
     *
     * @param rejected the connections whose last command is of a kind that the server has rejected
     */
    public StaleClientSearch after(NodeReport server, List<ClientConnection> rejected, Instant from, Instant to) {
        Map<Long, Sighting> next = new HashMap<>(sightings);
        next.values().removeIf(sighting -> !isWithin(sighting, REMEMBERED, to));
        for (ClientConnection connection : rejected) {
            Optional<Sighting> earlier = Optional.ofNullable(sightings.get(connection.id()));
            Instant sentAfter = from.minus(connection.idle()).minus(IDLE_RESOLUTION);
            boolean isNew = !sentAfter.isBefore(earlier.map(Sighting::at).orElse(since));
            Optional<Sighting> latest = isNew && wasRedirected(connection, server)
                    ? Optional.of(new Sighting(connection, to, earlier.isPresent()))
                    : earlier;
            latest.ifPresent(sighting -> next.put(connection.id(), sighting));
        }
        return new StaleClientSearch(
                runId, since, to, server.profile().clients().redirections(), next);
    }

    /**
     * Returns whether the server has answered the connection's last command with a redirection, which shows that the
     * client uses an outdated slot map. Metrics exporters also read keys, so connections with their name are left out.
     * A replica does not redirect the reads of a connection that has sent {@code READONLY}.
     */
    private static boolean wasRedirected(ClientConnection connection, NodeReport server) {
        boolean readsHere =
                connection.readsFromReplicas() && server.own().primary().isPresent();
        return !NO_DATA.contains(connection.command()) && !connection.name().contains("exporter") && !readsHere;
    }

    public List<ClientConnection> stale() {
        return sightings.values().stream()
                .filter(sighting -> sighting.repeated() && isWithin(sighting, REMEMBERED, checked))
                .map(Sighting::connection)
                .toList();
    }

    /**
     * Returns whether the operator has watched the server for this long, and has seen no client send it a data command.
     */
    public boolean isQuietFor(Duration time) {
        return !since.plus(time).isAfter(checked) && !sawAnyWithin(time);
    }

    /**
     * Returns when to look again for clients that still use this server. The operator looks often just after the server
     * has given up its slots, and after a first misdirected command, to see whether a second one follows.
     */
    public Instant nextCheck(ClientActivity activity) {
        if (!activity.hasOtherConnections() && !sawAnyWithin(REMEMBERED)) {
            return checked.plus(WHILE_QUIET);
        }
        boolean unconfirmed = stale().isEmpty() && sawAnyWithin(CONFIRMATION);
        Duration byAge =
                unconfirmed ? Duration.ZERO : Duration.between(since, checked).dividedBy(2);
        Duration wanted = Collections.min(List.of(byAge, sawAnyWithin(REMEMBERED) ? WHILE_REDIRECTING : WHILE_QUIET));
        return checked.plus(
                Collections.max(List.of(wanted, IDLE_RESOLUTION, PER_CONNECTION.multipliedBy(activity.connected()))));
    }

    private boolean sawAnyWithin(Duration time) {
        return sightings.values().stream().anyMatch(sighting -> isWithin(sighting, time, checked));
    }

    private static boolean isWithin(Sighting sighting, Duration time, Instant now) {
        return sighting.at().plus(time).isAfter(now);
    }
}
