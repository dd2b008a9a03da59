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
 * Follows the connections of a node that owns no slots, to find those that keep sending it data commands.
 *
 * <p>Every client is redirected once, whenever it next uses the node. A connection is therefore stale only if two lists, at least a second
 * apart, each show a new data command. The server lists its connections only if it has redirected a command since the last check.
 *
 * @param since when this process first saw the server without slots
 * @param redirections the server's counter at the last check
 * @param sightings by the ID of the connection
 */
public record StaleClientSearch(
        String runId, Instant since, Instant checked, long redirections, Map<Long, Sighting> sightings) {
    /** A stale connection counts for this long after its last command was seen. */
    public static final Duration REMEMBERED = Duration.ofSeconds(10);
    /** A client that keeps sending is seen twice within this time. */
    public static final Duration CONFIRMATION = Duration.ofSeconds(3);

    private static final Duration IDLE_RESOLUTION = Duration.ofSeconds(1);
    private static final Duration WHILE_REDIRECTING = Duration.ofSeconds(5);
    private static final Duration WHILE_QUIET = Duration.ofSeconds(60);
    /** A server needs 2 to 5 microseconds to list a connection (measured), so the lists take about a hundredth of its time at most. */
    private static final Duration PER_CONNECTION = Duration.ofNanos(300_000);
    /** A server rejects these too, for example for lack of a password. Probes, exporters and migrations send them. */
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
     * @param at the end of the list that showed the connection's latest data command
     * @param repeated an earlier list had shown an earlier one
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

    /** Returns the search after a check that has listed nothing. */
    public StaleClientSearch unchanged(Instant now) {
        return new StaleClientSearch(runId, since, now, redirections, sightings);
    }

    /**
     * Returns the search after a list that was read between the two instants.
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

    /** An exporter that reads keys names its connections so. A replica answers the reads of a connection that has asked for that. */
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

    /** Returns whether the checks have covered this much time, and have seen no data command in it. */
    public boolean isQuietFor(Duration time) {
        return !since.plus(time).isAfter(checked) && !sawAnyWithin(time);
    }

    /** Checks are frequent just after the node has given up its slots, and while a connection may turn out to be stale. */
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
