package dev.redismaintenance.ground;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.redismaintenance.server.FakeServer;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.CommandArguments;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.JedisClientConfig;
import redis.clients.jedis.Protocol;

class TrafficClientTest {
    private static final String OLD_VALUE = "$1\r\n7\r\n";

    @Test
    void a_primary_that_redirects_soon_after_an_old_value_had_been_replaced() throws Exception {
        AtomicInteger reads = new AtomicInteger();
        assertEquals(true, overtaken(() -> reads.incrementAndGet() < 5 ? OLD_VALUE : "-MOVED 0 127.0.0.1:1\r\n"));
    }

    @Test
    void a_primary_that_keeps_returning_the_old_value_has_lost_a_write() throws Exception {
        assertEquals(false, overtaken(() -> OLD_VALUE));
    }

    private static boolean overtaken(Supplier<String> reads) throws Exception {
        try (FakeServer server = FakeServer.answering(words -> switch (words.get(0)) {
            case "GET" -> reads.get();
            case "HELLO" -> "*2\r\n$5\r\nproto\r\n:2\r\n";
            default -> "+OK\r\n";
        })) {
            HostAndPort address = new HostAndPort("127.0.0.1", server.port());
            JedisClientConfig access = DefaultJedisClientConfig.builder().build();
            try (TrafficClient client =
                    new TrafficClient(new SlotMap(() -> List.of(address), access), access, new LongAdder())) {
                CommandArguments get = new CommandArguments(Protocol.Command.GET).add("key");
                client.call(0, get);
                return client.wasOvertaken(get);
            }
        }
    }
}
