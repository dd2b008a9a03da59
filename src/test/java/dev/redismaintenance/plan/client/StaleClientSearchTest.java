package dev.redismaintenance.plan.client;

import static dev.redismaintenance.plan.client.Reports.connection;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.cluster.client.ClientActivity;
import dev.redismaintenance.cluster.client.ClientConnection;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Reason;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class StaleClientSearchTest {
    private static final ClientActivity BUSY = new ClientActivity(10, 0, 0, 0);

    private final Reports reports = new Reports();
    private StaleClientSearch search = StaleClientSearch.begin(reports.asReplica, at(0));

    private static Instant at(int second) {
        return Instant.parse("2026-01-01T00:00:00Z").plusSeconds(second);
    }

    private List<Long> list(int second, ClientConnection... connections) {
        search = search.after(reports.asReplica, List.of(connections), at(second), at(second));
        return search.stale().stream().map(ClientConnection::id).sorted().toList();
    }

    @Test
    void only_a_connection_with_two_commands_after_the_handover_is_stale() {
        assertEquals(List.of(), list(1, connection(1, "set", 0), connection(2, "set", 0), connection(3, "set", 30)));
        assertEquals(List.of(1L), list(2, connection(1, "set", 0), connection(2, "set", 1), connection(3, "set", 0)));
        assertEquals(List.of(1L), list(4, connection(1, "set", 0), connection(2, "set", 3), connection(3, "set", 2)));
    }

    @Test
    void a_slow_client_is_named_at_its_second_command() {
        assertEquals(List.of(), list(60, connection(1, "get", 40)));
        assertEquals(List.of(), list(90, connection(1, "get", 70)));
        assertEquals(List.of(1L), list(150, connection(1, "get", 40)));
    }

    @Test
    void probes_exporters_migrations_and_replica_reads_are_never_stale() {
        ClientConnection[] others = {
            connection(1, "ping", 0),
            connection(2, "info", 0),
            connection(3, "config", 0),
            connection(4, "restore-asking", 0),
            new ClientConnection(5, "10.0.0.5", "redis_exporter", "", "", Duration.ZERO, "N", "strlen", 0, 0),
            new ClientConnection(6, "10.0.0.6", "", "", "", Duration.ZERO, "r", "get", 0, 0)
        };
        list(1, others);

        assertEquals(List.of(), list(3, others));
        assertTrue(search.isQuietFor(StaleClientSearch.CONFIRMATION));
    }

    @Test
    void a_client_is_no_longer_named_ten_seconds_after_its_last_command() {
        list(1, connection(1, "set", 0));
        list(2, connection(1, "set", 0));

        assertEquals(1, search.unchanged(at(11)).stale().size());
        assertEquals(List.of(), search.unchanged(at(12)).stale());
        assertTrue(search.unchanged(at(12)).isQuietFor(StaleClientSearch.REMEMBERED));
    }

    @Test
    void the_server_lists_nothing_unless_it_has_redirected_a_command() {
        assertFalse(search.needsList(reports.asReplica));
        assertTrue(search.needsList(
                reports.nodeWith(new ClientActivity(2, 0, 0, 1)).report().orElseThrow()));
    }

    @Test
    void checks_become_rarer_with_time_and_with_many_connections() {
        assertEquals(at(1), search.nextCheck(BUSY));
        assertEquals(at(3), search.nextCheck(new ClientActivity(10_000, 0, 0, 0)));
        assertEquals(at(60), search.nextCheck(ClientActivity.NONE));
        assertEquals(at(660), search.unchanged(at(600)).nextCheck(BUSY));
        list(600, connection(1, "set", 0));
        assertEquals(at(601), search.nextCheck(BUSY));
        list(601, connection(1, "set", 0));
        assertEquals(at(606), search.nextCheck(BUSY));
    }

    @Test
    void the_wait_ends_with_silence_or_at_its_limit_and_never_takes_a_release_back() {
        Decision ready = new Decision.Done(Reason.InMaintenance, "", List.of());
        Member node = reports.nodeWith(BUSY);
        ClientWait wait = new ClientWait(Duration.ofSeconds(30), at(0), false);
        assertEquals(
                Optional.of(Reason.WaitingForClients),
                wait.instead(ready, node, search, at(0)).map(Decision::reason));
        assertEquals(Optional.empty(), wait.instead(ready, node, search.unchanged(at(3)), at(3)));

        list(1, connection(1, "set", 0));
        list(29, connection(1, "set", 0));
        assertTrue(wait.instead(ready, node, search, at(29)).isPresent());
        assertEquals(Optional.empty(), wait.instead(ready, node, search, at(30)));
        assertEquals(
                Optional.empty(),
                new ClientWait(Duration.ofSeconds(30), at(0), true).instead(ready, node, search, at(29)));
        assertEquals(
                Optional.empty(), new ClientWait(Duration.ZERO, at(60), false).instead(ready, node, search, at(29)));
    }

    @Test
    void ten_thousand_stale_clients_make_a_short_message_with_the_setting() {
        String longest = "x".repeat(65);
        List<ClientConnection> stale = LongStream.range(0, 20_000)
                .mapToObj(id -> new ClientConnection(
                        id,
                        "host-" + id / 2,
                        longest,
                        "Lettuce(spring-data-redis_v3.5.5)",
                        longest,
                        Duration.ZERO,
                        "N",
                        "set",
                        0,
                        0))
                .toList();

        String message = new StaleClientText(stale).message("cache-0", host -> Optional.empty());

        assertTrue(
                message.startsWith("10000 clients") && message.endsWith("; and 9995 more") && message.length() < 2000,
                message);
        assertTrue(
                message.substring(0, 1000).contains("spring.data.redis.lettuce.cluster.refresh.adaptive=true"),
                message);
        assertTrue(message.substring(0, 1000).contains("validateClusterNodeMembership(false)"), message);
    }

    @Test
    void a_server_with_too_many_connections_is_not_listed() {
        assertEquals(Optional.empty(), ClientAccess.cannotList(reports.nodeWith(new ClientActivity(30_000, 0, 0, 0))));
        assertEquals(
                Optional.of("cache-0 has more than 30000 connections, which are too many to list"),
                ClientAccess.cannotClose(reports.nodeWith(new ClientActivity(30_001, 0, 0, 0))));
    }
}
