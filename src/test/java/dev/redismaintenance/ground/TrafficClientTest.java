package dev.redismaintenance.ground;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.redismaintenance.server.FakeServer;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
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

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void one_redirection_corrects_all_slots_only_if_the_map_reloads(boolean reloads) throws Exception {
        AtomicInteger port = new AtomicInteger();
        try (FakeServer former = FakeServer.answering(words -> "-LOADING\r\n");
                FakeServer successor = FakeServer.answering(words -> switch (words.get(0)) {
                    case "CLUSTER" -> "*1\r\n*3\r\n:0\r\n:16383\r\n*2\r\n$9\r\n127.0.0.1\r\n:" + port + "\r\n";
                    case "HELLO" -> "*2\r\n$5\r\nproto\r\n:2\r\n";
                    default -> "+OK\r\n";
                })) {
            port.set(successor.port());
            HostAndPort before = new HostAndPort("127.0.0.1", former.port());
            HostAndPort after = new HostAndPort("127.0.0.1", successor.port());
            JedisClientConfig access = DefaultJedisClientConfig.builder().build();
            SlotMap map = new SlotMap(() -> List.of(after), access, reloads);
            map.moved(1, before);

            map.moved(0, after);

            assertEquals(after, map.owner(0));
            assertEquals(reloads ? after : before, map.owner(1));
        }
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
