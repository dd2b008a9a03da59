package dev.redismaintenance.server.reply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.redismaintenance.cluster.client.ClientConnection;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClientListTextTest {
    private static final String OF_REDIS_7 =
            "id=4 addr=[fd00::7]:41286 laddr=[fd00::1]:6379 fd=9 name=%s age=9 idle=3 flags=rP db=0 sub=1 psub=2 "
                    + "ssub=5 multi=-1 events=r cmd=client|list user=default redir=-1 resp=2";

    @Test
    void a_line_without_a_library_and_with_an_ipv6_address_is_read() {
        assertEquals(
                List.of(new ClientConnection(4, "fd00::7", "", "", "", Duration.ofSeconds(3), "rP", "client", 3, 5)),
                ClientListText.parse(OF_REDIS_7.formatted("") + "\n"));
    }

    @Test
    void a_line_of_redis_before_7_0_3_is_read_as_having_no_shard_channels() {
        assertEquals(
                List.of(new ClientConnection(4, "fd00::7", "", "", "", Duration.ofSeconds(3), "rP", "client", 3, 0)),
                ClientListText.parse(OF_REDIS_7.formatted("").replace("ssub=5 ", "")));
    }

    @Test
    void a_name_cannot_forge_a_field_and_is_cut() {
        ClientConnection read = ClientListText.parse(
                        OF_REDIS_7.formatted("idle=0,cmd=set\u001b") + " lib-name=" + "x".repeat(100_000))
                .get(0);

        assertEquals(
                List.of("idle=0,cmd=set?", "client", "x".repeat(64) + "~"),
                List.of(read.name(), read.command(), read.library()));
        assertEquals(Duration.ofSeconds(3), read.idle());
    }

    @Test
    void a_line_without_an_id_is_refused() {
        assertThrows(IllegalArgumentException.class, () -> ClientListText.parse("hello"));
    }
}
